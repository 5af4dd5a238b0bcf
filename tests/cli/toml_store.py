"""A folder with the store of toml_forms/, and its TOML file by tables."""

import os
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from support.folders import run_folder
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
FILES = Path(__file__).resolve().parent / "toml_forms"
FILE = (FILES / "my.toml").read_text()


def file_with(tables):
    """my.toml with other keys in these tables. None leaves one out, and a new header adds one."""
    top, *parts = re.split(r"^(\[.*\])\n", FILE, flags=re.MULTILINE)
    merged = dict(zip(parts[::2], parts[1::2], strict=True)) | tables
    return top + "".join(f"{header}\n{keys.strip()}\n\n" for header, keys in merged.items() if keys is not None)


def client_program(*words):
    command = ", ".join(f'"{word}"' for word in ("python3", "-S", "{here}/client.py", *words))
    return {"[client]": f"port = 8080\ncommand = [{command}]", "[client.read]": None, "[client.write]": None, "[client.cas]": None}


class StoreCase(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.home = run_folder()
        shutil.copytree(FILES, self.home, dirs_exist_ok=True)
        self.latest = self.home / "store/latest"

    def log_of(self, node):
        return (self.latest / "nodes" / node / "log").read_text()

    def clew(self, file, *words, code=0, **environment):
        (self.home / "my.toml").write_text(file)
        done = subprocess.run([CLEW, *seeded(self, words)], cwd=self.home, capture_output=True, text=True,
                              timeout=600, check=False,
                              env=os.environ | {"TMPDIR": str(self.home), "LC_ALL": "C.UTF-8"} | environment)
        self.assertEqual(done.returncode, code, done.stderr[-3000:] + done.stdout[:6000])
        return done
