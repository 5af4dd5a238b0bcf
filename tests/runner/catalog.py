#!/usr/bin/env python3
"""Applies tests/suites.toml to the tests of a build.

    catalog.py ctest BUILD              prints the commands that define the tests for ctest
    catalog.py targets BUILD [WORD...]  prints what must be built for `ctest WORD...`
    catalog.py left-out                 prints what the tier leaves out

CLEW_TEST_TIER is default, all or nightly. Each tier includes those before it.
"""

import fnmatch
import functools
import json
import os
import re
import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from programs import programs_of
from python_tests import SKIPPED, TESTS

TIERS = ["default", "all", "nightly"]
SUITES = tomllib.loads((TESTS / "suites.toml").read_text())


@functools.cache
def expression(patterns):
    return re.compile("|".join(map(fnmatch.translate, patterns)) or "(?!)")


def has(group, name):
    def matches(key):
        return expression(tuple(group.get(key, []))).match(name) is not None
    return matches("tests") and not matches("except")


def tiers_after(tier):
    return TIERS[TIERS.index(tier) + 1:]


def selected(build, tier, from_sources):
    groups = [group for later in tiers_after(tier) for group in SUITES[later]]
    return [test for program in programs_of(build) for test in program.tests(from_sources)
            if not any(has(group, test.name) for group in groups)]


@functools.cache
def can_simulate(build):
    simulate = build / "clew-simulate"
    return simulate.exists() and subprocess.run([simulate, "1", "true"], capture_output=True, timeout=120,
                                                check=False).returncode == 0


def definition(test, build, tier):
    command, targets = test.command, test.program.targets
    if tier != "nightly" and has(SUITES["virtual-time"], test.name):
        targets = [*targets, "simulator"]
        if can_simulate(build):
            command = [build / "clew-simulate", "1", *command]
    is_slow = not test.is_unit and any(has(group, test.name) for later in TIERS[1:] for group in SUITES[later])
    properties = {
        "LABELS": ";".join(["unit" if test.is_unit else "whole", *test.program.folder.relative_to(TESTS).parts]),
        "ENVIRONMENT": f"CLEW_BINARY={build}/clew;CLEW_TEST_TARGETS={','.join(targets)}",
        # Here a version manager has already put the real python3 before its shim, which is slow to start.
        "ENVIRONMENT_MODIFICATION": f"PATH=set:{os.environ['PATH']}",
        "PROCESSORS": 3 if is_slow else 2,
        "COST": 20 if is_slow else 0,
        "TIMEOUT": 3600 if tier == "nightly" else 900,
    }
    if test.program.kind == "gtest":
        properties["SKIP_REGULAR_EXPRESSION"] = r"\[  SKIPPED \]"
        properties["FAIL_REGULAR_EXPRESSION"] = r"\] Running 0 tests"
    else:
        properties["SKIP_RETURN_CODE"] = SKIPPED
    for group in SUITES["scheduling"]:
        if has(group, test.name):
            properties |= group["properties"]

    def quoted(words):
        return " ".join(f"[==[{word}]==]" for word in words)
    return (f"add_test({quoted([test.name, *command])})\n"
            f"set_tests_properties({quoted([test.name])} PROPERTIES {' '.join(map(quoted, properties.items()))})")


def targets_for(build, tier, words):
    """ctest itself applies -R, -L and the like, to the names in the sources."""
    with tempfile.TemporaryDirectory() as folder:  # In BUILD it would overwrite the log of the last run.
        Path(folder, "CTestTestfile.cmake").write_text("\n".join(
            definition(test, build, tier) for test in selected(build, tier, from_sources=True)))
        listing = subprocess.run(["ctest", "--test-dir", folder, "--show-only=json-v1", *words],
                                 capture_output=True, text=True, timeout=300, check=False)
    if listing.returncode != 0 or "{" not in listing.stdout:
        sys.exit(listing.stderr or listing.stdout)
    tests = json.loads(listing.stdout[listing.stdout.index("{"):])["tests"]
    if not tests:  # The words may name a parameter, which only the built program knows.
        return {target for program in programs_of(build) for target in program.targets
                if any(name.endswith("/") for name in program.names_in(program.unit_files + program.whole_files))}
    return {target for test in tests for each in test["properties"] if each["name"] == "ENVIRONMENT"
            for target in each["value"][-1].partition("=")[2].split(",") if target}


def main():
    tier = os.environ.get("CLEW_TEST_TIER") or "default"
    if tier not in TIERS:
        sys.exit(f"CLEW_TEST_TIER is '{tier}'; use one of {', '.join(TIERS)}")
    match sys.argv[1:]:
        case ["ctest", build]:
            for test in selected(Path(build), tier, from_sources=False):
                print(definition(test, Path(build), tier))
        case ["targets", build, *words]:
            print(*sorted(targets_for(Path(build), tier, words)))
        case ["left-out"]:
            for later in tiers_after(tier):
                print(f"Left out, and run by ./clew self-test --{later}:", "; ".join(it["what"] for it in SUITES[later]))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
