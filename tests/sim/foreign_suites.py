#!/usr/bin/env python3
"""foreign_suites.py CLEW-SIMULATE [SUITE...]: runs tests of Go's and CPython's own libraries in the
simulator, and lists those that fail or that it refuses. A SUITE is go:PACKAGE or python:MODULE.
It needs go, and a python3 that has its `test` package. Exits with 1 unless EXPECTED names each."""

import fnmatch
import re
import subprocess
import sys
import tempfile

SUITES = ["go:time", "go:sync", "go:os", "go:net"] + [
    "python:test_" + name for name in ("threading", "socket", "selectors", "epoll", "time")
]
# The tests that may fail or be refused, by the reason.
EXPECTED = {
    "access times": ["TestRootChtimes", "TestChtimesOmit"],
    "files of /proc": ["TestDirFSReadFileProc", "TestReadFileProc"],
    "named pipes": ["TestFIFONonBlockingEOF", "TestFifoEOF"],
    "UDP-Lite": ["*UDPLITE*"],
    "also fails on Linux if Python imports threading at its start": ["ThreadTests.test_import_from_another_thread"],
}


def is_expected(test):
    return any(fnmatch.fnmatch(test, pattern) for patterns in EXPECTED.values() for pattern in patterns)


def simulate(program, folder, *command):
    words = [program, "1", "/bin/sh", "-c", 'cd "$0" && exec "$@"', folder, *command]
    done = subprocess.run(words, capture_output=True, text=True, errors="replace", timeout=900, check=False)
    refusal = re.search(r"cannot simulate .*?: it (.*?);", done.stderr)
    return done.stdout, refusal and refusal[1]


def without_refused(run, started):
    """A refusal ends the whole suite, so it runs again without the test that had started last."""
    refused = {}
    while True:
        output, refusal = run(list(refused))
        if not refusal:
            return output, refused
        name = re.findall(started, output, re.MULTILINE)[-1]
        if name in refused:
            sys.exit(f"{name}: {refusal}")
        refused[name] = refusal


def go_suite(program, package):
    root = subprocess.check_output(["go", "env", "GOROOT"], text=True).strip()
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["go", "test", "-c", "-o", f"{folder}/test", package], check=True)

        def run(skipped):
            options = ["-test.short", "-test.v", "-test.parallel=1", f"-test.skip=^({'|'.join(skipped)})$"]
            return simulate(program, f"{root}/src/{package}", f"{folder}/test", *options)

        output, refused = without_refused(run, r"^=== (?:RUN|CONT) +(\w+)")
    results = dict(map(reversed, re.findall(r"^--- (PASS|FAIL): (\w+)", output, re.MULTILINE)))
    failed = [name for name, result in results.items() if result == "FAIL"]
    return len(results) - len(failed), failed, refused, re.search("^(PASS|FAIL)$", output, re.MULTILINE)


def python_suite(program, module):
    def run(skipped):
        options = [word for name in skipped for word in ("-i", name)]
        return simulate(program, "/tmp", sys.executable, "-u", "-m", "test", "-v", module, *options)

    output, refused = without_refused(run, r"^\w+ \(test\.\w+\.(\w+)")  # Its whole class.
    failed = sorted(set(re.findall(r"^(?:FAIL|ERROR): \w+ \(test\.\w+\.([\w.]+)", output, re.MULTILINE)))
    return len(re.findall(r" \.\.\. ok$", output, re.MULTILINE)), failed, refused, "\nRan " in output


def main():
    is_good = True
    for suite in sys.argv[2:] or SUITES:
        language, name = suite.split(":")
        passed, failed, refused, has_ended = (go_suite if language == "go" else python_suite)(sys.argv[1], name)
        print(f"{suite}: {passed} passed, {len(failed)} failed, {len(refused)} refused", flush=True)
        print("".join(f"  failed: {test}\n" for test in failed), end="")
        print("".join(f"  refused: {test}: it {why}\n" for test, why in refused.items()), end="")
        unexpected = [test for test in (*failed, *refused) if not is_expected(test)]
        print("".join(f"  not expected: {test}\n" for test in unexpected), end="")
        is_good = is_good and bool(has_ended) and passed > 0 and not unexpected
    return 0 if is_good else 1


if __name__ == "__main__":
    sys.exit(main())
