"""Stores with many consensus groups: what clew does for one group, it does for each."""

import json
import os
import sys
from pathlib import Path

from evidence_test import SYSTEM
from simulator_test import CLEW, Case, run, setUpModule  # noqa: F401
from support.seeds import seeded

COMMAND = [os.path.realpath(sys.executable), "-BS", str(Path(__file__).with_name("sharded_raft.py"))]
FAULTY = "3"
EACH_NODE = "whether each node serves each group"
PLACES = 'leader = "/leader"\nterm = "/term"\nreplicas = "/replicas"\n'
KEYS = 'key = { request = "GET /group/{key}", group = "/group" }\n'
LISTED = '[leader]\nrequest = "GET /groups"\neach = "/groups"\ngroup = "/id"\n' + PLACES
NAMED = '[leader]\nrequest = "GET /status/{group}"\ngroups = [1, 2, 3, 4]\n' + PLACES
STATE = '[state]\nrequest = "GET /state/{group}"\nhash = "/cells"\n'
LOG = '[log]\ngroup = "group {group}:"\nleads = "group {group}: elected in term {term}"\n'


class Store(Case):
    def clew(self, flaw, *words, code, tables=LISTED + KEYS + LOG, groups=4, command="test"):
        server = json.dumps([*COMMAND, flaw, str(groups), FAULTY, "{address}", "{peers}", "{data}"])
        (self.home / "shards.toml").write_text(f"service.command = {server}\n{SYSTEM}{tables}")
        done = run(CLEW, *seeded(self, [command, "shards.toml", "--cluster=sim", *words]), cwd=self.home)
        self.assertEqual(done.returncode, code, done.stderr[-2000:] + done.stdout[:4000])
        return done.stdout + done.stderr

    def results(self):
        return json.loads((self.home / "store/latest/results.json").read_text())

    def gaps(self):
        return " ".join(it["what"] for it in self.results()["coverage"]["not_tested"])

    def schedule(self, fault, target, lasts):
        (self.home / "faults.toml").write_text(f"[[fault]]\nfault='{fault}'\ntarget='{target}'\nat='2s'\nlasts='{lasts}'")
        return "--schedule=faults.toml"

    def leader_of(self, group, time):
        return [it["node"] for it in self.results()["leaders"] if it["group"] == group and it["from_ns"] <= time][-1]


class Claims(Store):
    def test_a_sound_store_passes_with_each_leader_hit(self):
        self.clew("Sound", "--nodes=5", "--time-limit=45", code=0, tables=LISTED + KEYS + LOG + STATE)
        groups = self.results()["groups"]
        self.assertEqual([it["name"] for it in groups], ["1", "2", "3", "4"])
        self.assertEqual(groups[0]["replicas"], ["n2", "n3", "n4"])
        self.assertTrue(all(it["aimed"] and it["leader_hits"] and it["keys"] and it["logged_elections"] for it in groups), groups)
        evidence = {it["name"]: it["count"] for it in self.results()["claims"]}
        self.assertTrue(evidence["one-leader"] and evidence["convergence"], evidence)
        first = self.results()["coverage"]["exam"]["experiments"][0]
        self.assertEqual((first["status"], first["met_cases"]), ("met", len(groups)))

    def test_a_group_that_needs_one_node(self):
        self.assertIn(f"No write of group {FAULTY} succeeded", self.clew("NeedsOneNode", code=1))

    def test_a_node_that_fails_one_group(self):
        said = self.clew("ReplicaRefuses", self.schedule("pause", f"leader@{FAULTY}", "6s"), "--time-limit=15", code=1)
        self.assertRegex(said, f"n3 served no (read|write) of group {FAULTY}")

    def test_without_a_map_its_keys_are_the_finding(self):
        # The 60 s begin only when one of the few busy keys falls into that group.
        said = self.clew("NeedsOneNode", self.schedule("kill", "n3", "150s"), "--time-limit=155", code=1, tables=NAMED)
        self.assertRegex(said, r"No write of key \S+ succeeded")
        self.assertIn(EACH_NODE, self.gaps())

    def test_a_group_without_its_majority_owes_nothing(self):
        both = self.schedule("kill", "n2+n3", "80s")  # Two replicas of group 1, of five nodes.
        self.clew("Sound", "--nodes=5", both, "--time-limit=90", code=0)
        first = self.results()["groups"][0]
        self.assertGreater(first["longest_outage_ns"], 60e9)
        self.assertLess(first["longest_stall_ns"], 10e9)

    def test_the_gates_count_the_outage_of_one_group(self):
        words = self.schedule("kill", "n3", "20s"), "--time-limit=25", "--gate=outage<10s"
        self.assertRegex(self.clew("NeedsOneNode", *words, code=3), f"outage<10s.*group {FAULTY}")
        self.clew("Sound", *words, code=0)

    def test_replicas_are_compared_within_each_group(self):
        said = self.clew("ReplicaKeepsJunk", "--nodes=5", "--nemesis=none", "--time-limit=5", code=1, tables=LISTED + KEYS + STATE)
        self.assertIn(f"group {FAULTY}", said)


class Faults(Store):
    def test_a_finding_names_the_leader_of_its_group(self):
        said = self.clew("DeposedLeaderReads", "--fail-fast", code=1)
        finding = self.results()["findings"][0]
        self.assertEqual(finding["group"], FAULTY)
        self.assertRegex(said, rf"n\d (still claimed to lead|had led) group {FAULTY} in term")

    def test_a_target_names_a_group(self):
        for target, is_leader in ("leader@2", True), ("follower@2", False):
            self.clew("Sound", "--nodes=5", self.schedule("pause", target, "2s"), "--time-limit=6", code=0, tables=NAMED + KEYS)
            fault = self.results()["faults"][0]
            [node] = fault["hit"]["nodes"]
            self.assertIn(node, ["n3", "n4", "n5"])
            self.assertEqual((fault["group"], node == self.leader_of("2", fault["applied_ns"])), ("2", is_leader))

    def test_the_report_says_which_groups_were_never_hit(self):
        self.clew("Sound", "--nodes=5", self.schedule("pause", "n1", "1s"), "--time-limit=4", code=0)
        self.assertRegex(self.gaps(), "the groups? [^:]*1.*2")  # They have no replica on n1.
        self.assertNotIn(EACH_NODE, self.gaps())


class Files(Store):
    def test_mistakes_are_named_with_their_line(self):
        for tables, message in [
            (LISTED + "groups = [1]", "each does not go with groups"),
            (NAMED.replace("[1, 2, 3, 4]", "[1, 1]"), "groups has 1 twice"),
            (NAMED.replace("{group}", ""), r"write \{group\}"),
            (LISTED + 'key = { request = "GET /group" }', r"write \{key\}"),
            ('[leader]\nrequest = "GET /"\n' + PLACES, "replicas is for a system with groups"),
        ]:
            self.assertRegex(self.clew("Sound", "--dry-run", code=254, tables=tables), r"shards.toml:\d+: .*" + message)

    def test_an_unknown_group_is_refused(self):
        self.assertIn("'9'", self.clew("Sound", self.schedule("kill", "leader@9", "1s"), code=4, tables=NAMED + KEYS))
