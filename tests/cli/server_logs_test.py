"""Whole runs of a store that logs its secrets and its exceptions."""

import base64
import contextlib
import json
import os
import random
import re
import stat
import subprocess
import sys
import tarfile
import time
import unittest
import zlib
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster
from support.seeds import seed_for, seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
STORE = Path(__file__).with_name("telling_store.py").resolve()
PLAIN = f"""
single-server = true
facts.lacks = ["persistence"]
options = {{ quirk = {{ default = "none" }}, token = {{ default = "" }} }}
[client]
port = 8080
read = {{ request = "GET /kv/{{key}}", absent = 404 }}
write = {{ request = "PUT /kv/{{key}}", body = "{{value}}" }}
[service]
command = ["{sys.executable}", "-BS", "{STORE}", "{{quirk}}", "{{address}}", "{{data}}"]
"""
WITH_SECRETS = ('env-file = "settings.env"' + PLAIN + """
[service.environment]
TOLD_VARIABLE = "{env:STORE_VARIABLE}"
TOLD_FILE = "{file:key}"
TOLD_OPTION = "{token}"
TOLD_PASSWORD = "pear-Window-7730"
TOLD_DATABASE = "{env:DATABASE}"
TOLD_CLASS = "{env:CLASS}"
TOLD_OTHER_CLASS = "{env:OTHER_CLASS}"
[[setup]]
request = "GET /init"
keep = { issued = "/token" }
""")
# The last three are parts of the names of classes.
SECRETS = ["plum-Harbour-2284", "fig-Kettle-80461", "lime-Anchor-1199", "pear-Window-7730", "quince-Lantern-5521",
           "ledgerdb", "WalError", "HTTPError"]


def traces_of(secret):
    """The start of the secret, as a message that is cut may have it, and the same in base64 at each offset."""
    start = secret[:10].encode()
    return [start] + [base64.b64encode(b"..."[:offset] + start)[4:10 + offset // 2] for offset in range(3)]


def readable_by_others(folder):
    for path in folder.iterdir():
        if not path.is_symlink() and path.stat().st_mode & (stat.S_IRGRP | stat.S_IROTH):
            yield from readable_by_others(path) if path.is_dir() else [path]


def with_packed_parts(content):
    """A report has its logs deflated and in base64."""
    for part in [content, *map(base64.b64decode, re.findall(rb">([A-Za-z0-9+/=]{40,})</script", content))]:
        with contextlib.suppress(zlib.error):
            content += zlib.decompress(part)
    return content


class Runs(unittest.TestCase):
    def setUp(self):
        self.home, self.printed = run_folder(), b""
        (self.home / "plain.toml").write_text(PLAIN)
        (self.home / "secret.toml").write_text(WITH_SECRETS)
        (self.home / "key").write_text(SECRETS[1] + "\n")
        (self.home / "settings.env").write_text("DATABASE={}\nCLASS={}\nOTHER_CLASS={}\n".format(*SECRETS[5:]))

    def start(self, system, quirk, *more):
        words = ["test", system, "--quirk", quirk, "--rate=100", "--nemesis=none", *more]
        return subprocess.Popen([CLEW, *seeded(self, words + ["--token", SECRETS[2]] * (system == "secret.toml"))], cwd=self.home,
                                env=os.environ | {"STORE_VARIABLE": SECRETS[0]}, umask=0o022, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def end(self, process):
        self.output = process.communicate(timeout=300)[0]
        self.printed += self.output
        return process.returncode

    def simulate(self, system, quirk, *more):
        return self.end(self.start(system, quirk, "--cluster=sim", "--time-limit=2", *more))

    def clew(self, *words):
        """Without the secrets in its environment."""
        return self.end(subprocess.Popen([CLEW, *words], cwd=self.home, umask=0o022, stdout=subprocess.PIPE, stderr=subprocess.STDOUT))

    def last_run(self):
        return max(self.home.glob("store/*/2*"), key=lambda it: it.name)

    def results(self):
        return json.loads((self.last_run() / "results.json").read_text())


class Exceptions(Runs):
    def test_each_ends_as_its_kind_demands(self):
        for quirk, code, words in [("own-error", 1, "ledgerdb.wal.WalError"), ("no-file", 1, "FileNotFoundError"), ("refused", 2, "no fault explains it"),
                                   ("unavailable", 0, "uncaught-exception"), ("catches", 0, "stack-trace")]:
            with self.subTest(quirk):
                self.assertEqual(self.simulate("plain.toml", quirk), code, self.output)
                self.assertIn(words, (self.last_run() / "summary.md").read_text())

    def test_a_flood_is_trimmed_and_hides_none(self):
        self.assertEqual(self.simulate("plain.toml", "flood", "--max-log-mb=1"), 1, self.output)
        self.assertIn(b"WalError", self.output)
        self.assertLess((self.last_run() / "nodes/n1/log").stat().st_size, 1_100_000)

    def test_a_form_that_fits_any_line_is_refused(self):
        (self.home / "plain.toml").write_text(PLAIN + "[log]\ncaught = ['retrying|']\n")
        self.assertEqual(self.simulate("plain.toml", "none"), 254)
        self.assertRegex(self.output, rb"plain.toml:\d+: .*matches even an empty line")


class Secrets(Runs):
    def derive_and_expect_no_leak(self):
        """Returns the exit code of the check."""
        run = self.last_run()
        code = self.clew("check", run, "--verbose")
        self.clew("report", run)
        self.clew("report", run, "--diagram=0s..1s")
        self.clew("export", run, "--to=edn")
        self.assertEqual(self.clew("export", run, "--to=bundle", "-o", "run.tar.gz"), 0, self.output)
        texts = {"the output": self.printed} | {path: path.read_bytes() for path in readable_by_others(self.home / "store")}
        with tarfile.open(self.home / "run.tar.gz") as bundle:
            texts |= {"the bundle's " + it.name: bundle.extractfile(it).read() for it in bundle}
        for place, content in texts.items():
            content = with_packed_parts(content)
            self.assertEqual([it for it in SECRETS if any(trace in content for trace in traces_of(it))], [], place)
        return code

    def test_masking_changes_no_verdict(self):
        for quirk in "none", "own-error", "panic", "exit", "catches", "unavailable":
            with self.subTest(quirk):
                code, self.printed = self.simulate("plain.toml", quirk), b""
                subprocess.run(["rm", "-rf", self.home / "store"], check=True)
                self.assertEqual(code, 0 if quirk in {"none", "catches", "unavailable"} else 1, self.output)
                self.assertEqual(self.simulate("secret.toml", quirk), code, self.output)
                self.assertIn(self.last_run() / "nodes/n1/log", list(readable_by_others(self.home / "store")))
                first = self.results()
                self.assertEqual(self.derive_and_expect_no_leak(), code)
                self.assertEqual(self.results().get("tolerated"), first.get("tolerated"))
                self.assertEqual(self.results()["sentence"].split(" exactly in ")[0], first["sentence"].split(" exactly in ")[0])

    def test_a_run_that_is_killed_at_any_moment_leaks_none(self):
        require_cluster()
        rng = random.Random(seed_for(self.id()))
        for quirk, cluster, moment in [("own-error", "lab", "wal.WalError"), ("panic", "lab", "out of bounds"), ("none", "lab", "issued"),
                                       ("own-error", "sim", "wal.WalError"), ("exit", "lab", "FATAL")]:
            with self.subTest(quirk=quirk, cluster=cluster):
                subprocess.run(["rm", "-rf", self.home / "store"], check=True)
                process = self.start("secret.toml", quirk, f"--cluster={cluster}", "--time-limit=1000")
                deadline = time.monotonic() + 120
                while not any(moment in log.read_text() for log in self.home.glob("store/*/2*/nodes/n1/log")):
                    self.assertLess(time.monotonic(), deadline)
                    time.sleep(0.01)
                time.sleep(rng.random() ** 2)
                process.kill()
                self.end(process)
                code = self.derive_and_expect_no_leak()
                if moment in {"wal.WalError", "out of bounds"}:
                    self.assertEqual(code, 1, "the check still finds the crash")

    def test_compressing_a_run_opens_nothing(self):
        self.assertEqual(self.simulate("secret.toml", "none"), 0, self.output)
        self.assertEqual(self.clew("prune", "--uncompressed=0"), 0, self.output)
        archive = self.last_run() / "recording.tar.gz"
        self.assertEqual(stat.S_IMODE(archive.stat().st_mode), 0o600)
        self.assertEqual(self.derive_and_expect_no_leak(), 0)
