#!/usr/bin/env python3
"""Runs clang-tidy on C++ files, several in one translation unit.

Most of clang-tidy's time goes into the standard headers, so many files share them.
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
from dataclasses import dataclass
from pathlib import Path

TOP = Path(__file__).resolve().parent.parent
PUBLIC_HEADERS = TOP / "checkers/library/include"
BATCH_SIZE = 160
PASSED = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "clew-lint")

Flags = tuple[str, ...]


def read_flags(database: Path) -> dict[Path, Flags]:
    flags = {}
    for entry in json.loads(database.read_text()):
        words = shlex.split(entry["command"].replace(" -isystem ", " -isystem"))
        flags[Path(entry["file"])] = tuple(words[1 : words.index("-o")])
    return flags


def flags_of(file: Path, known: dict[Path, Flags]) -> Flags:
    """A header, or a source outside the build, takes those of the nearest source."""
    if file in known:
        return known[file]
    if file.with_suffix(".cpp") in known:
        return known[file.with_suffix(".cpp")]
    nearest = max(known, key=lambda it: len(os.path.commonprefix([it.parts, file.parts])))
    return known[nearest]


@functools.cache
def headers_of(file: Path) -> list[Path]:
    """Those of the project that it names."""
    names = re.findall(r'^#include ["<](.+\.h)[">]', file.read_text(), re.MULTILINE)
    return [folder / name for name in names for folder in (TOP, file.parent, PUBLIC_HEADERS) if (folder / name).is_file()]


@functools.cache
def with_all_headers(file: Path) -> frozenset[Path]:
    return frozenset([file]).union(*map(with_all_headers, headers_of(file)))


@functools.cache
def content_hash(file: Path) -> str:
    return hashlib.sha256("".join([file.read_text(), *map(content_hash, headers_of(file))]).encode()).hexdigest()


def quick_command() -> tuple[str, ...]:
    """The checks of Debian's default version, run by one that skips the system's headers and so takes a quarter of the time."""
    listed = subprocess.check_output(["clang-tidy", f"--config-file={TOP}/.clang-tidy", "--list-checks"], text=True)
    checks = re.findall(r"^ +(?!clang-analyzer)(\S+)$", listed, re.MULTILINE)
    return "clang-tidy-22", f"--checks=-*,{','.join(checks)}"


def analyzer_command() -> tuple[str, ...]:
    """With its default limit, and the standard library inlined, it would take hours."""
    limits = "-Xclang", "-analyzer-config", "-Xclang", "max-nodes=5000,c++-stdlib-inlining=false"
    return "clang-tidy-22", "--checks=-*,clang-analyzer-core*,clang-analyzer-cplusplus*", *(f"--extra-arg={it}" for it in limits)


@functools.cache
def linter_hash(program: str) -> str:
    version = subprocess.check_output([program, "--version"], text=True)
    return version + content_hash(TOP / ".clang-tidy") + content_hash(Path(__file__))


def unified_source(files: list[Path]) -> str:
    """Headers come first, so that a clash with a private name is an error of the source that has it."""
    ordered = sorted(set(files).union(*map(headers_of, files)), key=lambda it: (it.suffix != ".h", it))
    return "".join(f'#undef main\n#define main main_{at}\n#include "{file}"  // NOLINT\n' for at, file in enumerate(ordered))


def blamed_file(diagnostic: str, files: frozenset[Path]) -> Path | None:
    """Its place; for one in a template of the system, the file that instantiates it."""
    places = re.findall(r"^(/.+?):\d+:\d+: (?:error: |note: .*requested here)", diagnostic, re.MULTILINE)
    return next((file for file in map(Path, places) if file in files), None)


@dataclass
class Linter:
    command: tuple[str, ...]
    flags: dict[Path, Flags]

    def pass_mark(self, file: Path) -> Path:
        key = f"{file} {self.command} {self.flags[file]} {content_hash(file)} {linter_hash(self.command[0])}"
        return PASSED / hashlib.sha256(key.replace(str(TOP), "").encode()).hexdigest()

    def run(self, main: Path, files: list[Path]) -> subprocess.CompletedProcess[str]:
        # The filter keeps the headers out that are exempt.
        shown = "^(" + "|".join(re.escape(str(file)) for file in files) + ")$"
        command = [*self.command, "--quiet", f"--config-file={TOP}/.clang-tidy", f"--header-filter={shown}"]
        if main.suffix == ".h":
            command.append("--extra-arg-before=-xc++-header")
        # Targets differ only in the macros and include paths that they add.
        flags = dict.fromkeys(flag for file in files for flag in self.flags[file])
        command += ["--warnings-as-errors=*", str(main), "--", *flags, "-w", "-ferror-limit=0", f"-I{PUBLIC_HEADERS}"]
        return subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)

    def lint(self, files: list[Path]) -> tuple[str, list[Path]]:
        """What clang-tidy objects to, and the files left for another batch because their names clash."""
        with tempfile.TemporaryDirectory() as folder:
            main = Path(folder, "UnifiedSource.cpp")  # By this name, the analyzer looks at what it includes.
            main.write_text(unified_source(files))
            done = self.run(main if len(files) > 1 else files[0], files)
        if done.returncode != 0 and len(files) == 1:
            return f"{done.stdout}{done.stderr}clang-tidy exited with {done.returncode} on {files[0]}\n", []
        texts = re.split(r"^(?=(?:/.+?:\d+:\d+: )?error: )", done.stdout, flags=re.MULTILINE)[1:]
        parsed = frozenset[Path]().union(*map(with_all_headers, files))
        blamed = {text: blamed_file(text, parsed) for text in texts}
        broken = {file for text, file in blamed.items() if "[clang-diagnostic-" in text}
        # A compiler error spoils only the files that include its place, unless it is fatal.
        left = [file for file in files if broken & with_all_headers(file)]
        if done.returncode != int(bool(texts)) or None in broken or left == files or "file not found" in done.stdout:
            halves = [self.lint(half) for half in split(files, -(-len(files) // 2))]
            return halves[0][0] + halves[1][0], halves[0][1] + halves[1][1]
        objections = {text: file for text, file in blamed.items() if file not in {*left, *broken}}
        if set(objections.values()) <= set(files):
            PASSED.mkdir(parents=True, exist_ok=True)
            for file in set(files) - {*left, *objections.values()}:
                self.pass_mark(file).touch()
        return "".join(objections), left

    def batches(self, files: list[Path], size: int) -> list[list[Path]]:
        # To a user of the library, clew::History and its like are other types.
        users = [file for file in files if PUBLIC_HEADERS / "clew/namespace.h" in with_all_headers(file)
                 and "-DCLEW_BUILDING_LIBRARY" not in self.flags[file]]
        return split([file for file in files if file not in users], size) + split(users, size)


def split(files: list[Path], size: int) -> list[list[Path]]:
    """As few batches as `size` allows, about equally large."""
    count = -(-len(files) // size)
    return [files[len(files) * at // count : len(files) * (at + 1) // count] for at in range(count)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--thorough", action="store_true", help="run the static analyzer instead")
    parser.add_argument("database", type=Path, help="compile_commands.json of a build without unity files")
    parser.add_argument("files", type=Path, nargs="+")
    arguments = parser.parse_args()
    known = read_flags(arguments.database)
    files = sorted({each.resolve() for each in arguments.files})
    command = analyzer_command() if arguments.thorough else quick_command()
    linter = Linter(command, {file: flags_of(file, known) for file in files})
    files = [file for file in files if not linter.pass_mark(file).exists()]
    objections = ""
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        while files:
            batches, files = linter.batches(files, BATCH_SIZE), []
            for said, left in pool.map(linter.lint, batches):
                print(said, end="", flush=True)
                objections += said
                files += left
    return 1 if objections else 0


if __name__ == "__main__":
    sys.exit(main())
