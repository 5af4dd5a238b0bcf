#!/usr/bin/env python3
"""Runs transactions on real servers: is each known anomaly found, and each declared level kept?

    tests/bench/transactions.py [REGEX] [--seeds 1 2 3] [--tiup FOLDER]

Prints the rows below that match REGEX. The rows of tidb-cluster need
the folder that tests/subjects/tidb/build fills. A run that ends otherwise than it should keeps its folder.

Exit code: 1 if a level was not kept, or an anomaly was found with no seed.
"""
import argparse
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "harness/systems/described/example"
# For rows that give no time limit.
SHORT = ["--nemesis=none", "--time-limit=6", "--rate=0", "--concurrency=9"]
CLUSTER = "tidb-cluster --nodes=3 --two-phase-commit --regions=0 --time-limit=20 --nemesis-interval=10s"

# The arguments of `clew test`, and a pattern for an anomaly that must be found; None: it must be valid.
ROWS = [
    ("galera --nodes=1 --transactions=plain --isolation=snapshot-isolation", "lost-update"),
    ("galera --nodes=1 --transactions=plain --expect=promised", None),
    ("galera --nodes=3 --sync-wait=0", "realtime"),
    ("galera --nodes=3 --sync-wait=0 --expect=promised", None),
    ("galera --nodes=3 --transactions=snapshot --expect=promised", None),
    ("galera --nodes=3", None),
    ("tidb --transactions=optimistic --isolation=serializable", "G2-item"),
    ("tidb --transactions=optimistic --expect=promised", None),
    ("tidb", None),
    # The bug shows about once in 10,000 transactions.
    (("postgres.toml@12.3 --expect=promised --nemesis=none --rate=0 --concurrency=24 --writes-per-key=4 "
      "--time-limit=60 --fail-fast"), "G2-item"),
    ("postgres.toml@12.3 --isolation=snapshot-isolation", None),
    ("postgres.toml@15 --expect=promised", None),
    ("consul --nodes=3", None),
    ("etcd --time-limit=30", None),
    # Not kill: this TiDB may panic when it starts during a fault.
    (f"{CLUSTER} --nemesis=partition:leader", None),
]


def run_once(given, row, seed):
    """The results.json of one run, and its folder."""
    store = pathlib.Path(tempfile.mkdtemp(prefix="clew-transactions-"))
    words = [given.binary.resolve(), "test", *row.split(), f"--workload={given.workload}", f"--seed={seed}",
             f"--store={store}"]
    words += [] if "--time-limit" in row else SHORT
    words += [f"--tiup={given.tiup.resolve()}"] if row.startswith("tidb-cluster") else []
    done = subprocess.run(words, cwd=EXAMPLES, capture_output=True, text=True, timeout=1200, check=False)
    results = store / "latest/results.json"
    if not results.exists():
        sys.exit(f"{row}: {done.stderr[-1000:]}")
    return json.loads(results.read_text()), store


def anomalies_in(results):
    return {each["class"] for checker in results["checkers"] for each in checker["anomalies"]}


def measure(given, row, anomaly):
    """Prints the row of the table. Returns whether it is as it should be."""
    good, committed, found = 0, [], set()
    for seed in given.seeds:
        results, store = run_once(given, row, seed)
        committed.append(results["ops"]["ok"])
        found |= anomalies_in(results)
        if any(re.search(anomaly, name) for name in anomalies_in(results)) if anomaly else results["exit"] == 0:
            good += 1
            shutil.rmtree(store)
        else:
            print(f"seed {seed}: {results['sentence']} See {store}", file=sys.stderr)
    outcome = f"{'found' if anomaly else 'valid'}, {good} of {len(given.seeds)}"
    print(f"| `{row}` | {outcome} | {', '.join(sorted(found))} | {min(committed):,} to {max(committed):,} |", flush=True)
    return good > 0 if anomaly else good == len(given.seeds)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("regex", nargs="?", default="")
    parser.add_argument("--seeds", nargs="+", type=int, default=[1, 2, 3])
    parser.add_argument("--workload", default="list-append", choices=["list-append", "rw-register"])
    parser.add_argument("--tiup", type=pathlib.Path, default=ROOT / "build/tiup")
    parser.add_argument("--binary", type=pathlib.Path, default=ROOT / "build/release/clew")
    given = parser.parse_args()
    outcomes = [measure(given, row, anomaly) for row, anomaly in ROWS if re.search(given.regex, row)]
    return 0 if outcomes and all(outcomes) else 1


if __name__ == "__main__":
    sys.exit(main())
