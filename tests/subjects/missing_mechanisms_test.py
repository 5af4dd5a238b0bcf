"""The default test fails each build of our Raft that lacks a whole mechanism, and passes the sound one.

It runs in the simulator, or in the cluster that CLEW_TEST_CLUSTER names.
"""

import json
import os
import re
import subprocess
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve().with_name("clew-subjects")
CLUSTER = os.environ.get("CLEW_TEST_CLUSTER", "sim")
BUILDS = re.findall(r'Bug::\w+,\s*"([a-z-]+)"', (Path(__file__).parent / "raft/bugs.h").read_text())

# For each build, the checks of which one must fail. A run ends at its first violation, and which that is can depend on the seed.
WRONG_DATA = {"linearizable", "members"}
FORGETFUL = WRONG_DATA | {"leaders"}  # Such a node forgets its vote too.
LEFT_BEHIND = {"rejoin", "members"}
OUTAGE = {"progress", "connectivity"}
CHECKS = {
    "no-failover": {"progress"},
    "no-failover-after-kill": {"progress"},
    "no-failover-after-cut": {"progress"},
    "no-failover-after-pause": {"progress"},
    "no-vote-count": WRONG_DATA | {"leaders"},
    "no-replication": {"linearizable"},
    "no-commit-quorum": WRONG_DATA,
    "no-read-index": {"linearizable"},
    "no-compare": {"linearizable"},
    "no-fsync": FORGETFUL | {"crash-states"},
    "no-persistence": FORGETFUL,
    "no-recovery": {"server-health"},
    "no-torn-write-recovery": {"server-health", "crash-states"},
    "no-catch-up": LEFT_BEHIND,
    "no-snapshot-transfer": LEFT_BEHIND,
    "no-snapshot-restore": WRONG_DATA,
    "no-state-for-new-members": WRONG_DATA,
    "no-reconnect": {"rejoin"},
    "no-disconnect-handling": {"server-health"},
    "no-leader-check": {"linearizable"} | OUTAGE,
    "needs-all-nodes": OUTAGE,
    "needs-one-follower": OUTAGE,
    "no-follower-fsync": FORGETFUL | {"crash-states"},
    "ignores-write-errors": FORGETFUL,
    "restart-loses-deletes": WRONG_DATA,
    "restart-cuts-values": WRONG_DATA,
    "second-restart-loses-all": FORGETFUL | {"crash-states"},
    "votes-for-any-log": WRONG_DATA,
    "votes-twice": FORGETFUL,
    "compares-early": {"linearizable"},
    "fails-pending-writes": WRONG_DATA,
    "followers-read-alone": {"linearizable"},
    "followers-compare-alone": {"linearizable"},
    "no-truncation": WRONG_DATA,
    "snapshot-keeps-deleted": WRONG_DATA,
    "add-fails": {"joins"},
    "waits-for-wall-clock": OUTAGE | LEFT_BEHIND,
    "orders-by-wall-clock": WRONG_DATA,
    "expires-by-wall-clock": WRONG_DATA,
    "lease-on-wall-clock": {"linearizable"} | OUTAGE | LEFT_BEHIND,
    "no-connection-timeout": {"gray-failures"},
}
# Only crash states tear a write in a default test, and the simulator has none.
NEEDS_LAB = {"no-torn-write-recovery"}


class DefaultTest(unittest.TestCase):
    def run_build(self, build, code):
        cluster, folder = "lab" if build in NEEDS_LAB else CLUSTER, run_folder()
        require_cluster("simulator" if cluster == "sim" else "/dev/fuse")
        words = seeded(self, ["test", "raft", f"--cluster={cluster}", "--fail-fast", *([f"--bug={build}"] if build else [])])
        done = subprocess.run([CLEW, *words], cwd=folder, capture_output=True, text=True, timeout=600, check=False)
        self.assertEqual(done.returncode, code, done.stderr[-1000:] + done.stdout)
        return json.loads((folder / "store/latest/results.json").read_text())

    def test_sound(self):
        held = {it["name"] for it in self.run_build("", 0)["claims"] if it["status"] == "held"}
        self.assertEqual({"linearizability", "durability", "progress", "one-leader", "convergence", "server-health", "recovery"} - held, set())

    def test_ignores_removals(self):
        self.assertIn("new-member-leads", self.run_build("ignores-removals", 2)["sentence"])

    def check(self, build):
        results = self.run_build(build, 1)
        failed = {it["name"] for it in results["checkers"] if it["verdict"] == "invalid"}
        self.assertTrue(failed & CHECKS[build], f"{failed}: {results['sentence']}")


for each in {*BUILDS, *CHECKS} - {"ignores-removals"}:
    setattr(DefaultTest, "test_" + each.replace("-", "_"), lambda self, build=each: self.check(build))
