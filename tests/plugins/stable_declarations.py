#!/usr/bin/python3 -B
"""stable_declarations.py BUILD COMPILER: compiles a use of each stable declaration of each release against today's headers.

The releases are those with options in tests/data/released, and docs/reference/compatibility.md names the headers.
It runs in Debian's own Python, which has libclang.
"""

import collections
import re
import subprocess
import sys
import tempfile
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
LIBRARY = "checkers/library/include"
RELEASES = sorted(it.name.partition("-")[0] for it in TOP.glob("tests/data/released/*-options.json"))
SAMPLE = """namespace clew { enum class E { a, b }; struct S { int x; int y; }; int f(int, S = {});
struct I { virtual int g() const = 0; virtual void h(int); }; }"""
BREAKS = [("a, b", "a"), ("int x; int y", "int y; int x"), ("int x", "long x"), (" = {}", ""), ("int f", "void f"),
          ("h(int)", "h(int) = 0"), ("h(int)", "h(long)"), ("g() const", "g()")]


def skip(reason):
    print("skipped:", reason)
    sys.exit(77)


try:
    from declaration_uses import PRELUDE, uses_by_header
except ModuleNotFoundError:
    skip("libclang is missing: apt-get install python3-clang-19")


def flags(root):
    return ["-std=c++20", f"-I{root}", f"-I{root}/{LIBRARY}", "-w"]


def stable_headers(root):
    """Those of the library, and those for plug-ins. The two have types of the same names."""
    table = (TOP / "docs/reference/compatibility.md").read_text().partition("## Stable headers")[2]
    patterns = re.findall(r"`([\w/*]+\.h)`", table)
    return [sorted(it.relative_to(root) for pattern in patterns for it in folder.glob(pattern)) for folder in (root / LIBRARY, root)]


def released_uses(work):
    found = collections.defaultdict(dict)
    for commit in RELEASES:
        archive = subprocess.run(["git", "-C", TOP, "archive", commit, "*.h"], capture_output=True, timeout=120, check=False)
        if archive.returncode != 0:
            skip(f"commit {commit} is not in this clone; run: git fetch --unshallow")
        root = work / commit
        root.mkdir()
        subprocess.run(["tar", "-xC", root], input=archive.stdout, timeout=120, check=True)
        for headers in stable_headers(root):
            for header, uses in uses_by_header(root, headers, flags(root)).items():
                found[header] |= dict.fromkeys(uses, commit)
    return found


def broken(header, uses, command):
    """The compiler's errors, each with its use. A header is compiled alone, so that no other makes up for it."""
    lines = [f"namespace use_{at} {{ {use} }}  // {uses[use]}" for at, use in enumerate(uses)]
    source = f'#include "{header}"\n{PRELUDE}#line 1 "uses"\n' + "\n".join(lines)
    done = subprocess.run([*command, "-fsyntax-only", "-xc++", "-"], input=source, capture_output=True, text=True, timeout=600, check=False)
    errors = {int(line): text for line, text in reversed(re.findall(r"^uses:(\d+):\d+: error: (.*)", done.stderr, re.MULTILINE))}
    return [f"{header}: {text}\n    {lines[line - 1]}" for line, text in errors.items()] or [done.stderr] * (done.returncode != 0)


def missed_breaks(work, compiler):
    sample = work / "sample.h"
    sample.write_text(SAMPLE)
    uses = dict.fromkeys(uses_by_header(work, [sample], flags(work))[sample])
    yield from broken(sample, uses, [compiler, *flags(work)])
    for old, new in BREAKS:
        sample.write_text(SAMPLE.replace(old, new))
        if not broken(sample, uses, [compiler, *flags(work)]):
            yield f"a change from '{old}' to '{new}' would go unnoticed"


def main(build, compiler):
    with tempfile.TemporaryDirectory() as folder:
        errors, found = list(missed_breaks(Path(folder), compiler)), released_uses(Path(folder))
    for header, uses in found.items():
        errors += broken(header, uses, [compiler, *flags(TOP), f"-I{build}/moved_headers"])
    print(*errors, f"{sum(map(len, found.values()))} uses of {len(found)} headers of {len(RELEASES)} releases: {len(errors)} errors", sep="\n")
    return 1 if errors or not any(found.values()) else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) == 3 else __doc__)
