"""Each experiment on its own fails the builds that it aims at, and passes the sound one, in our Raft and in a store in Python.

CLEW_TEST_SEEDS is the number of seeds for each; the default is 1.
"""

import os
import subprocess
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve().with_name("clew-subjects")
ROOT = Path(__file__).resolve().parents[2]
SEEDS = int(os.environ.get("CLEW_TEST_SEEDS", "1"))

# Each build is one of raft/bugs.h, and a class of sim/mechanism_flaws.py: no-fsync is NoFsync there.
BUILDS = {
    "leader-paused": ["no-failover-after-pause"],
    "leader-resumes": ["no-leader-check"],
    "leader-cut": ["no-failover-after-cut", "no-leader-check", "no-commit-quorum"],
    "leader-killed": ["no-failover-after-kill"],
    "minority-away": ["needs-all-nodes", "needs-one-follower"],
    "all-lose-power": ["no-fsync"],
    "followers-lose-power": ["no-follower-fsync"],
    "followers-cannot-write": ["ignores-write-errors"],
    "followers-cannot-sync": ["ignores-write-errors"],
    "all-killed": ["restart-loses-deletes", "restart-cuts-values"],
    "stale-candidate": ["votes-for-any-log"],
    "all-campaign": ["votes-twice"],
    "writes-race": ["compares-early"],
    "followers-paused": ["fails-pending-writes"],
    "follower-lags": ["followers-read-alone", "followers-compare-alone"],
    "responses-lost": ["applies-twice"],
    "deposed-leads": ["no-truncation"],
    "snapshot-leads": ["snapshot-keeps-deleted"],
    "new-member-leads": ["add-fails", "no-state-for-new-members", "ignores-removals"],
    "clock-behind": ["waits-for-wall-clock", "orders-by-wall-clock"],
    "clock-ahead": ["expires-by-wall-clock"],
    "clock-lease": ["lease-on-wall-clock"],
    "disk-hangs": ["no-failover-after-pause"],  # A server whose only thread hangs looks like a paused one.
    "connections-hang": ["no-connection-timeout"],
}
# For systems that have roles, or that lack a leader or failover. Neither store is one.
FOR_OTHER_SYSTEMS = {"role-cut", "role-leader-killed", "node-cut", "node-paused", "all-clocks-behind"}


class Table(unittest.TestCase):
    def test_names_each_experiment(self):
        self.assertEqual({it.stem for it in (ROOT / "nemesis/experiments").glob("*.toml")}, BUILDS.keys() | FOR_OTHER_SYSTEMS)


def play(test, experiment, build):
    require_cluster("simulator")
    for _ in range(SEEDS):
        words = seeded(test, ["test", *test.system(build), "--cluster=sim", f"--nemesis=scenario:{experiment}", "--fail-fast"])
        with test.subTest(words[-1]):
            done = subprocess.run([CLEW, *words], cwd=run_folder(), capture_output=True, text=True, timeout=600, check=False)
            test.assertEqual(done.returncode, 0 if build == "sound" else 2 if build in test.undecided else 1, done.stderr[-1000:] + done.stdout)


class OurRaft(unittest.TestCase):
    undecided = ("ignores-removals",)  # Its experiment is never met.

    def system(self, build):
        return ["raft"] if build == "sound" else ["raft", "--bug=" + {"applies-twice": "M18"}.get(build, build)]


class PythonStore(unittest.TestCase):
    undecided = "add-fails", "ignores-removals"  # A request that has never worked may be a mistake in the TOML file.

    def system(self, build):
        return [ROOT / "tests/sim/mechanism_flaws.toml", f"--flaw={build.title().replace('-', '')}"]


class WithoutKnownLeader(unittest.TestCase):
    undecided = ()

    def system(self, build):
        original, flaw = PythonStore.system(self, build)
        lines = original.read_text().replace("{here}", str(original.parent)).partition("[members]")[0].splitlines()
        copy = Path(run_folder()) / "leaderless.toml"
        copy.write_text("\n".join(it for it in lines if not it.startswith(("leader =", "elected ="))))
        return [copy, flaw]

    def test_all_clocks_behind(self):
        for build in "sound", "orders-by-wall-clock":
            play(self, "all-clocks-behind", build)


for case in [(experiment, build) for experiment, builds in BUILDS.items() for build in ["sound", *builds]]:
    for store in OurRaft, PythonStore:
        setattr(store, "test_" + "_with_".join(case).replace("-", "_"), lambda self, case=case: play(self, *case))
del store  # The loader would find that class twice.
