"""Verdicts on stores that are unlike etcd, in one way each."""

import json

from simulator_test import HERE, PYTHON, Case, setUpModule  # noqa: F401

SYSTEM = f"""
defaults = {{ nodes = 1, rate = 40 }}
options.trait = {{ default = "none", help = "see traits.py" }}
service.command = {json.dumps([PYTHON, "-BS", str(HERE / "servers/traits.py"), "{trait}", "{node}", "{folder}"])}
[client]
port = 8080
read = {{ request = "GET /{{key}}", value = "/value" }}
write = {{ request = "PUT /{{key}}", body = "{{value}}" }}
"""
# These are atomic only on one node.
MORE = """cas = { request = "POST /{key}", body = "[{old}, {new}]", refused = 409 }
add = { request = "PATCH /{key}", body = "{value}" }
"""


class Traits(Case):
    def setUp(self):
        super().setUp()
        (self.home / "one.toml").write_text("single-server = true" + SYSTEM + MORE)
        (self.home / "three.toml").write_text(SYSTEM.replace("nodes = 1", "nodes = 3"))

    def play(self, trait, fault, *words, code, seconds=5, system="one.toml"):
        (self.home / "faults.toml").write_text(f'fault = [{{ fault = "{fault}", target = "n1", at = "2s", lasts = "1s" }}]')
        return self.clew("test", system, "--cluster=sim", f"--trait={trait}", "--schedule=faults.toml", f"--time-limit={seconds}", *words, code=code)


class Runs(Traits):
    def test_an_operation_that_dies_is_awaited_and_found(self):
        self.assertIn("No cas succeeded", self.play("cas-dies", "kill", code=1))
        self.play("none", "kill", code=0)

    def test_a_refused_call_is_named_and_no_finding(self):
        self.assertIn("refused the system call copy_file_range on n1", self.play("copies", "kill", code=2))

    def test_data_out_of_reach_of_a_power_loss_is_no_pass(self):
        self.assertIn("they wrote to /tmp/journal", self.play("journal-in-tmp", "power-loss", code=2, seconds=20))
        self.assertIn("they wrote to .state/journal", self.play("journal-in-dot-folder", "power-loss", code=2, seconds=20))

    def test_a_response_of_the_wrong_type_is_an_incident(self):
        self.assertIn('a list of all elements, not "OK"', self.play("text-for-set", "pause", "--workload=set", code=2))

    def test_a_witness_need_not_refuse_by_a_rule(self):
        (self.home / "three.toml").write_text("witnesses = 1" + (self.home / "three.toml").read_text())
        self.play("witness", "kill", code=0, system="three.toml")

    def test_the_next_fault_does_not_cure_a_stuck_node_unseen(self):
        self.assertIn("A NODE", self.clew("test", "three.toml", "--cluster=sim", "--trait=stuck-until-restart", code=1))
        self.assertNotIn("leader-cut#1", (self.latest() / "clew.log").read_text(), "a run that has failed gets no overtime")

    def test_a_cluster_that_does_not_form_is_unknown(self):
        words = ["--trait=never-forms", "--start-faults", "--nemesis=none", "--time-limit=1", "--test-count=8"]
        self.assertRegex(self.clew("test", "one.toml", "--cluster=sim", *words, code=2), r"the cluster did not form: a \S+ hit n1 ")


class KnownIssues(Traits):
    ISSUE = '[[known_issue]]\nfingerprint = "*:dead-operation:*"\nreason = "DB-1"\n'

    def test_a_file_waives_a_finding_also_in_a_replay_without_it(self):
        (self.home / "known.toml").write_text(self.ISSUE)
        self.assertIn("KNOWN ISSUES ONLY", self.play("cas-dies", "kill", "--known-issues=known.toml", code=0))
        (self.home / "known.toml").unlink()
        self.assertIn("KNOWN ISSUES ONLY", self.clew("replay", "latest"))
        self.assertIn("known.toml", self.play("none", "kill", "--known-issues=known.toml", code=254))
        self.assertIn("no table [[known_issue]]", self.play("none", "kill", "--known-issues=one.toml", code=254))

    def test_a_known_bug_is_named_and_still_fails(self):
        with (self.home / "one.toml").open("a") as file:
            file.write(self.ISSUE.replace("known_issue", "known_bug"))
        self.assertIn("known bug: DB-1", self.play("cas-dies", "kill", code=1))
        self.assertEqual(self.recorded("results.json")["known_bugs"], ["DB-1"])


class Searches(Traits):
    def test_a_workload_that_always_crashes_is_a_finding(self):
        words = ["--trait=add-crashes", "--workload=set", "--jobs=1", "--fail-fast", "--minimize-for=0"]
        self.assertIn("SIGSEGV", self.clew("explore", "one.toml", *words, code=1))
