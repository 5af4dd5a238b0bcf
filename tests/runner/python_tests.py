#!/usr/bin/env python3
"""python_tests.py FILE [Class[.test]...]: runs the unittests of a file, as ctest does.

CLEW_BINARY names the program under test; the default is build/release/clew.
Exits with 77 if a test was skipped, and with 1 if one failed or none ran.
"""

import importlib
import os
import sys
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parent.parent
SKIPPED = 77


def load(file):
    os.environ.setdefault("CLEW_BINARY", str(TESTS.parent / "build/release/clew"))
    sys.dont_write_bytecode = True
    sys.path[:0] = [str(file.parent), str(TESTS)]
    return importlib.import_module(file.stem)


def names_in(file):
    """Class.test for each test, but only Class where its tests share a set-up."""
    for suite in unittest.defaultTestLoader.loadTestsFromModule(load(file)):
        for test in suite:
            if test.setUpClass.__func__ is not unittest.TestCase.setUpClass.__func__:
                yield type(test).__name__
                break
            yield test.id().partition(".")[2]


def main():
    if len(sys.argv) < 2:
        return __doc__
    result = unittest.main(load(Path(sys.argv[1]).resolve()), argv=sys.argv[1:], exit=False).result
    importlib.import_module("support.folders").clean_up(result.wasSuccessful())
    for _, reason in result.skipped:
        print("skipped:", reason)
    if result.wasSuccessful() and result.skipped:
        return SKIPPED
    return 0 if result.wasSuccessful() and result.testsRun > 0 else 1


if __name__ == "__main__":
    sys.exit(main())
