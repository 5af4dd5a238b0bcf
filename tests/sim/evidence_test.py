"""What a default run and a search must do before they may pass: failover, wall clocks and final reads."""

import json
import os
import sys
from pathlib import Path

from simulator_test import CLEW, Case, run, setUpModule  # noqa: F401
from support.seeds import seeded

COMMAND = [os.path.realpath(sys.executable), "-BS", str(Path(__file__).with_name("flawed_raft.py"))]
LEADER = 'leader = { request = "GET /status", leader = "/leader", term = "/term" }'
SYSTEM = """
defaults = { nodes = 3, rate = 40 }
lists.peers = "{address}"
[client]
port = 8080
read = { request = "GET /kv/{key}", value = "/value", absent = 404, timeout = "250ms" }
write = { request = "PUT /kv/{key}", body = "{value}", fail = { status = 503, text = "no leader" } }
"""


class Store(Case):
    def check(self, flaw, *words, code, lines=LEADER, command="test"):
        server = json.dumps([*COMMAND, flaw, "{address}", "{peers}", "{data}"])
        (self.home / "raft.toml").write_text(f"{lines}\nservice.command = {server}\n{SYSTEM}")
        done = run(CLEW, *seeded(self, [command, "raft.toml", "--cluster=sim", *words]), cwd=self.home)
        self.assertEqual(done.returncode, code, done.stderr[-2000:] + done.stdout[:4000])
        return json.loads((self.home / "store/latest/results.json").read_text())

    def assert_found(self, results, anomaly):
        self.assertTrue(any(anomaly in it for it in results["fingerprints"]), results["fingerprints"])


def rounds_of(results):
    return {it["id"].split("#")[0] for it in results["faults"] if it["verified"]}


class Failover(Store):
    def test_a_correct_store_gets_each_fault_of_the_leader_and_ends_in_time(self):
        results = self.check("Sound", "--time-limit=30", code=0)
        held = [it for it in results["faults"] if it["id"].startswith(("leader-", "calibration")) and it.get("saw_until") and it["fault"] not in ("canary", "hold")]
        self.assertEqual({(it["fault"], it["target"]) for it in held},
                         {("kill", "leader"), ("partition", "leader"), ("pause", "leader")})
        self.assertLessEqual({"clock-behind", "clock-ahead", "clock-lease"}, rounds_of(results))
        self.assertLess(results["duration_ns"], 40e9)

    def test_a_leader_that_is_never_replaced(self):
        self.assert_found(self.check("NoFailover", code=1), "no-progress")

    def test_a_frozen_leader_that_is_never_replaced(self):
        self.assert_found(self.check("NeedsClosedConnection", "--time-limit=25", code=1), "no-progress")

    def test_a_leader_that_clew_does_not_know(self):
        self.assert_found(self.check("NoFailover", code=1, lines=""), "no-progress")

    def test_a_search_finds_it_in_its_first_run(self):
        self.check("NoFailover", "--fail-fast", "--jobs=1", "--minimize-for=0", "--budget=9m", code=1, command="explore")
        self.assertEqual(json.loads((self.home / "store/explore/latest/exploration.json").read_text())["passed"], 0)

    def test_a_system_may_say_that_it_has_none(self):
        results = self.check("NoFailover", "--time-limit=40", code=0, lines=LEADER + '\nfacts.lacks = ["failover"]')
        self.assertNotIn("leader-cut", rounds_of(results))


class Clocks(Store):
    def test_an_outage_under_a_wrong_clock(self):
        self.assert_found(self.check("SkewStopsAll", "--time-limit=25", code=1), "no-progress")

    def test_writes_that_are_ordered_by_the_wall_clock(self):
        self.assert_found(self.check("LatestStampWins", "--fail-fast", code=1), "cas-register")

    def test_a_lease_on_the_wall_clock(self):
        self.assert_found(self.check("WallClockLease", "--fail-fast", code=1), ":clock.")

    def test_a_system_may_need_synchronized_clocks(self):
        lines = LEADER + '\nfacts.lacks = ["skew-tolerance"]'
        results = self.check("LatestStampWins", "--time-limit=25", code=0, lines=lines)
        self.assertNotIn("clock", {it["fault"] for it in results["faults"]})


class FinalReads(Store):
    MANY_KEYS = "--nodes=1", "--nemesis=none", "--rate=100", "--ops-per-key=10"

    def test_a_server_that_hangs_in_them(self):
        self.assert_found(self.check("HangsInFinalReads", *self.MANY_KEYS, "--time-limit=8", code=1), "no-recovery")

    def test_they_go_on_while_reads_succeed(self):
        results = self.check("SlowFinalReads", *self.MANY_KEYS, "--time-limit=8", "--op-timeout=5s", code=0)
        self.assertGreater(results["duration_ns"], 80e9)
        self.assertEqual(results["coverage"]["unread_keys"], 0)
