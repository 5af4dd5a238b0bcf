#!/usr/bin/env python3
"""Counts the injected bugs whose wrong branch is in the first diagram of their report.

diagram_hits.py CLEW_SUBJECTS STORE BUG...
"""

import re
import subprocess
import sys
from pathlib import Path

MARK = "takes the wrong branch"


def failing_run(clew, store, bug):
    for seed in (1, 2):
        done = subprocess.run([clew, "test", "raft", f"--bug={bug}", "--log-bug", "--cluster=sim", "--nodes=3",
                               "--rate=100", "--time-limit=40", "--fail-fast", f"--seed={seed}", f"--store={store}"],
                              capture_output=True, text=True, timeout=900, check=False)
        if done.returncode == 1:
            return store / "latest"
        if done.returncode not in (0, 2):
            sys.exit(done.stderr)
    return None


def main(clew, store, *bugs):
    for bug in bugs:
        run = failing_run(clew, Path(store, bug), bug)
        if run is None:
            print(f"{bug}: no failure", flush=True)
            continue
        svg = re.search(r'<div class="broad">.*?</svg>', (run / "report.html").read_text(), re.DOTALL)[0]
        drawn = re.findall(rf'data-kind="log" data-node="(\w+)" data-ns="(\d+)"><title>[^<]*{MARK}', svg)
        logged = sum(log.read_text().count(MARK) for log in run.glob("nodes/*/log"))
        print(f"{bug}: {len(drawn)} of {logged} drawn:", *(f"{node}@{int(ns) / 1e9:.4f}" for node, ns in drawn), flush=True)


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
