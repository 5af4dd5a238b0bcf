#!/usr/bin/env python3
"""Runs clang-tidy on C++ files, several in one translation unit.

Most of clang-tidy's time goes into the standard headers, so files with the same compiler flags share them.
A file that has passed is skipped until it, a project header that it includes, its flags or the linter changes.
"""

import argparse
import functools
import hashlib
import json
import os
import re
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

TOP = Path(__file__).resolve().parent.parent
BATCH_SIZE = 64
# A tenth of the static analyzer's default: the rest is spent on a few long functions.
SHALLOW = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=20000"]
PARSE_ONLY = "--checks=-*,misc-unused-alias-decls"  # clang-tidy refuses to run without any check.
PASSED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "clew-lint")

Flags = tuple[str, ...]


def read_flags(database: Path) -> dict[Path, Flags]:
    flags = {}
    for entry in json.loads(database.read_text()):
        words = shlex.split(entry["command"])
        flags[Path(entry["file"])] = tuple(words[1 : words.index("-o")])
    return flags


def flags_of(file: Path, known: dict[Path, Flags]) -> Flags:
    """A header, or a source outside the build, takes those of the nearest source."""
    if file in known:
        return known[file]
    nearest = max(known, key=lambda it: (len(os.path.commonpath([it, file])), it.stem == file.stem))
    return known[nearest]


@functools.cache
def content_hash(file: Path) -> str:
    text = file.read_text()
    folders = [TOP, file.parent, TOP / "checkers/library/include"]
    headers = [folder / name for name in re.findall(r'^#include ["<](.+\.h)[">]', text, re.MULTILINE) for folder in folders]
    return hashlib.sha256("".join([text, *(content_hash(it) for it in headers if it.is_file())]).encode()).hexdigest()


@functools.cache
def linter_hash() -> str:
    version = subprocess.check_output(["clang-tidy", "--version"], text=True)
    return version + content_hash(TOP / ".clang-tidy") + content_hash(Path(__file__))


def pass_mark(file: Path, flags: Flags) -> Path:
    key = f"{file} {flags} {content_hash(file)} {linter_hash()}".replace(str(TOP), "")
    return PASSED / hashlib.sha256(key.encode()).hexdigest()


def run_tidy(main: Path, flags: Flags, report: list[Path], *options: str) -> subprocess.CompletedProcess[str]:
    # The filter keeps the headers out that are exempt.
    shown = "^(" + "|".join(re.escape(str(file)) for file in report) + ")$"
    command = ["clang-tidy", "--quiet", f"--config-file={TOP}/.clang-tidy", f"--header-filter={shown}", *options]
    if main.suffix == ".h":
        command.append("--extra-arg-before=-xc++-header")
    command += ["--warnings-as-errors=*", str(main), "--", *flags, "-w", f"-I{TOP}/checkers/library/include"]
    return subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)


def lint(files: list[Path], flags: Flags) -> tuple[str, list[Path]]:
    """What clang-tidy objects to, and the files left for another batch because their private names collide."""
    if len(files) == 1:
        done = run_tidy(files[0], flags, files)
    else:
        with tempfile.TemporaryDirectory() as folder:
            # By this name the analyzer knows to treat the included sources as main files.
            main = Path(folder, "UnifiedSource.cpp")
            main.write_text("".join(f'#include "{file}"  // NOLINT\n' for file in files))
            parsed = run_tidy(main, (*flags, "-ferror-limit=0"), files, PARSE_ONLY)
            if parsed.returncode != 0:
                blamed = re.findall(r"^(.+?):\d+:\d+: error: ", parsed.stdout, re.MULTILINE)
                # The first file always stays, so that each batch lints at least one.
                apart = [file for file in files[1:] if str(file) in blamed] or files[len(files) // 2 :]
                objections, left = lint([file for file in files if file not in apart], flags)
                return objections, left + apart
            done = run_tidy(main, flags, files)
    if done.returncode == 0:
        PASSED.mkdir(parents=True, exist_ok=True)
        for file in files:
            pass_mark(file, flags).touch()
        return "", []
    return done.stdout or f"clang-tidy exited with {done.returncode} on {files[0]}\n", []


def split(files: list[Path], size: int) -> list[list[Path]]:
    """As few batches as `size` allows, about equally large."""
    count = -(-len(files) // size)
    return [files[len(files) * at // count : len(files) * (at + 1) // count] for at in range(count)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--thorough", action="store_true", help="each file by itself, with the analyzer at full depth")
    parser.add_argument("database", type=Path, help="compile_commands.json of a build without unity files")
    parser.add_argument("files", type=Path, nargs="+")
    arguments = parser.parse_args()
    known = read_flags(arguments.database)
    groups: dict[Flags, list[Path]] = {}
    for file in sorted(each.resolve() for each in arguments.files):
        flags = flags_of(file, known) + (() if arguments.thorough else tuple(SHALLOW))
        if not pass_mark(file, flags).exists():
            groups.setdefault(flags, []).append(file)
    size = 1 if arguments.thorough else BATCH_SIZE
    objections = ""
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        while groups:
            batches = [(batch, flags) for flags, files in groups.items() for batch in split(files, size)]
            groups = {}
            for (_, flags), (said, left) in zip(batches, pool.map(lambda batch: lint(*batch), batches), strict=True):
                print(said, end="", flush=True)
                objections += said
                if left:
                    groups.setdefault(flags, []).extend(left)
    return 1 if objections else 0


if __name__ == "__main__":
    sys.exit(main())
