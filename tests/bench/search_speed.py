#!/usr/bin/env python3
"""Measures the CPU seconds that `clew explore` takes to find a bug, for one or more builds of clew-subjects.

The builds take turns on one core. The result is the geometric mean over bugs and seeds, and a miss counts as the
budget. Starting and calibrating count; minimizing and storing do not. Tune the search on `tuning` only.
"""

import argparse
import contextlib
import json
import os
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import BinaryIO

RAFT_OPTIONS = {7: " --lease", 30: " --nemesis damage,kill,partition"}
RAFT = {f"M{n}": f"raft --election 1s --bug M{n}{RAFT_OPTIONS.get(n, '')}" for n in range(1, 35) if n != 28}
PUBLISHED = {
    "etcd-15220": "etcd@3.4.23 --known-bugs --operations all",
    "etcd-18089": "etcd@3.4.23 --known-bugs --operations deletes,watches,compaction",
    "etcd-18667": "etcd@3.4.23 --guarded-writes",
    "etcd-14370": "etcd@3.5.1 --nodes 1",
    "nats-7564": "nats@2.12.1",
    "pysyncobj-84": "pysyncobj.toml@0.3.15",
}
BUGS = RAFT | PUBLISHED | {"etcd-20418": "etcd@3.4.23"}  # The last takes minutes, so it is in neither set.
SAMPLE = [name for name in RAFT if int(name[1:]) % 3 == 0] + list(PUBLISHED)[2::3]
SETS = {"sample": SAMPLE, "tuning": [name for name in RAFT | PUBLISHED if name not in SAMPLE]}
EXAMPLES = Path(__file__).resolve().parents[2] / "harness/systems/described/example"
WALL_PER_CPU = 10  # Ends a search that hangs.
ELECTED = b" became leader at term ", b" leads in term ", b"to LEADER at term ", b"become leader of group, term="


class Search:
    """A search in a folder of its own."""

    def __init__(self, clew: Path, bug: str, seed: int, budget: int, folder: Path) -> None:
        self.budget, self.folder = budget, folder
        system, *options = BUGS.get(bug, bug).split()
        self.command = [str(clew), "explore", str(EXAMPLES / system) if ".toml" in system else system, *options,
                        f"--seed={seed}", f"--budget={budget * WALL_PER_CPU}s", "--jobs=1", "--minimize-for=0",
                        f"--store={folder}", "--quiet", "--config=none"]

    def run(self, *options: str) -> Iterator[float]:
        """Yields the CPU seconds of the search and its finished runs, until they exceed the budget."""
        with subprocess.Popen([*self.command, *options], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                              env=os.environ | {"TMPDIR": str(self.folder)}) as self.process:
            try:
                while self.process.poll() is None:
                    yield (seconds := self.cpu_seconds())
                    if seconds >= self.budget:
                        return
                    time.sleep(0.04)
                sys.exit(f"{' '.join(self.command)} ended early: {self.process.communicate()[1]}")
            finally:
                self.stop()

    def cpu_seconds(self) -> float:
        fields = Path(f"/proc/{self.process.pid}/stat").read_text().rsplit(")")[-1].split()
        return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")

    def stop(self) -> None:
        for _ in range(20):  # The second interrupt skips the storing.
            self.process.send_signal(signal.SIGINT)
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.process.wait(0.3)
                return
        self.process.kill()


def time_to_finding(search: Search) -> tuple[float, str]:
    for _ in search.run("--fail-fast"):
        if any(search.folder.glob("explore/*/finding-1.*")) and (seconds := search.cpu_seconds()) < search.budget:
            search.stop()
            results = json.loads(next(search.folder.glob("explore/*/exploration.json")).read_text())
            # The interrupt leaves no time to confirm a crash or a stall.
            return seconds, results["findings"][0]["cause"] if results["findings"] else results["troubles"][-1]["pattern"]
    return search.budget, "missed"


def elections_per_minute(search: Search) -> tuple[float, str]:
    """Counted in the servers' logs, which are held open because the search deletes them after each run."""
    logs: dict[Path, BinaryIO] = {}
    spent = 0.0
    for seconds in search.run():
        spent = seconds
        for path in set(search.folder.glob("clew-*/store/*/2*/nodes/*/*log")) - set(logs):
            with contextlib.suppress(FileNotFoundError):
                logs[path] = path.open("rb")
    elections = sum(any(words in line for words in ELECTED) for log in logs.values() for line in log)
    if elections == 0:
        sys.exit("no election was counted: only etcd, raft, Ratis and SOFAJRaft are understood, and the budget must last several runs")
    return 60 * elections / spent, f"{elections} in {spent:.0f} s"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", nargs="+", type=Path, help="programs clew-subjects; the ratios are to the first")
    parser.add_argument("--bugs", nargs="+", default=["tuning"], metavar="BUG",
                        help="tuning (default), sample, names such as M4 and etcd-20418, or a system with its "
                             "options, such as 'etcd --bin FILE'")
    parser.add_argument("--seeds", nargs="+", type=int, default=[1, 2, 3])
    parser.add_argument("--budget", type=int, default=120, help="CPU seconds for each search")
    parser.add_argument("--elections", action="store_true", help="count elections per CPU minute instead")
    arguments = parser.parse_args()
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    measure = elections_per_minute if arguments.elections else time_to_finding
    figures: list[list[float]] = [[] for _ in arguments.builds]
    bugs = [bug for name in arguments.bugs for bug in SETS.get(name, [name])]
    for bug in bugs:
        for seed in arguments.seeds:
            cells = []
            for build, column in zip(arguments.builds, figures, strict=True):
                # With one seed for all bugs, a lucky first run would count for each.
                own_seed = 100 * seed + [*BUGS, *bugs].index(bug)
                with tempfile.TemporaryDirectory() as folder:
                    figure, remark = measure(Search(build.resolve(), bug, own_seed, arguments.budget, Path(folder)))
                column.append(figure)
                cells.append(f"{figure:7.1f} {remark[:32]:32}")
            print(f"{bug:12} seed {own_seed:<5}", *cells, flush=True)
    means = [statistics.geometric_mean(column) for column in figures]
    for build, mean in zip(arguments.builds, means, strict=True):
        print(f"geometric mean {mean:7.1f}  ratio {mean / means[0]:.2f}  {build}")


if __name__ == "__main__":
    main()
