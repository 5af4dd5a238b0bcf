#!/usr/bin/env python3
"""Runs each published bug and its cure, one at a time, and prints a table row for each.

Exits with 1 unless each shows often enough within two minutes, and each cure passes twice. With --cluster sim a
bug must show for one of the seeds that clew tries, a second run must be identical, and the cure must pass that seed.
"""

import argparse
import json
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

RUNS, CURES, LONGEST = 5, 2, 120


def attempt(clew, name, *options):
    """The exit code of one run, and its seconds."""
    store, began = tempfile.mkdtemp(prefix="clew-bugs-"), time.monotonic()
    command = [clew, "reproduce", name, "--quiet", "--store", store, *options]
    done = subprocess.run(command, capture_output=True, text=True, timeout=3600, check=False)
    if done.returncode == (0 if options else 1):
        shutil.rmtree(store)
    else:
        print(f"{name} {' '.join(options)}: exit {done.returncode}, kept in {store}\n{done.stdout}{done.stderr}", file=sys.stderr)
    return done.returncode, time.monotonic() - began


def measure(clew, bug, given):
    runs, needed = [], given.at_least
    while len(runs) < RUNS and not (given.short and sum(code == 1 for code, _ in runs) >= needed):
        runs.append(attempt(clew, bug["name"]))
    times = sorted(seconds for code, seconds in runs if code == 1)
    cures = 0 if not bug["cure"] else 1 if given.short else CURES
    passed = sum(attempt(clew, bug["name"], "--fixed")[0] == 0 for _ in range(cures))
    took = f"{times[0]:.0f} to {times[-1]:.0f} s" if times else ""
    cells = [f"[{bug['name']}]({bug['link']})", bug["summary"], bug["system"].split("@")[1]]
    cells += [f"{len(times)} of {len(runs)}", took, f"`{bug['cure']}`", f"{passed} of {cures}"]
    print(f"| {' | '.join(cells)} |", flush=True)
    return sum(seconds <= LONGEST for seconds in times) >= needed and passed == cures


def simulate(clew, bug, _given):
    with tempfile.TemporaryDirectory() as store:
        command = [clew, "reproduce", bug["name"], "--cluster=sim", "--quiet", "--store", store]
        began = time.monotonic()
        done = subprocess.run(command, capture_output=True, text=True, timeout=7200, check=False)
        took = time.monotonic() - began
    if done.returncode != 1:
        print(f"| {bug['name']} | exit {done.returncode} {done.stderr.strip()} |", flush=True)
        return False
    seed = re.findall(r"--seed=(\d+)", done.stdout)[-1]
    repeats = "The failure is repeatable" in done.stdout.rsplit("This run was simulated")[-1]
    cured = not bug["cure"] or attempt(clew, bug["name"], "--fixed", "--cluster=sim", f"--seed={seed}")[0] == 0
    cells = [bug["name"], seed, f"{took:.0f} s", *("yes" if it else "no" for it in (repeats, cured))]
    print(f"| {' | '.join(cells)} |", flush=True)
    return repeats and cured


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--clew", default=Path(__file__).resolve().parents[2] / "build/release/clew")
    parser.add_argument("--at-least", type=int, default=4, help=f"how many of {RUNS} runs must show a bug")
    parser.add_argument("--short", action="store_true", help="stop once so many have, and try the cure once")
    parser.add_argument("--cluster", choices=["lab", "sim"], default="lab")
    parser.add_argument("names", nargs="*", help="default: all")
    arguments = parser.parse_args()
    bugs = json.loads(subprocess.check_output([arguments.clew, "list", "bugs", "--json"], timeout=60))
    if unknown := set(arguments.names) - {bug["name"] for bug in bugs}:
        parser.error(f"unknown bugs: {', '.join(sorted(unknown))}")
    chosen = [bug for bug in bugs if bug["name"] in arguments.names or not arguments.names]
    method = simulate if arguments.cluster == "sim" else measure
    held = [method(arguments.clew, bug, arguments) for bug in chosen]
    return 0 if all(held) else 1


if __name__ == "__main__":
    sys.exit(main())
