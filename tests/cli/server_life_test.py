"""Whole runs of a TOML system that needs set-up, has no HTTP, and is reached through one client process."""

import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
HERE = Path(__file__).resolve().parent
QUIET = ["--nemesis=none", "--time-limit=2"]
LEADER = '[leader]\noperation = "status"\nleader = "/leader"\nterm = "/term"\n'


class Case(unittest.TestCase):
    def setUp(self):
        self.home = run_folder()
        shutil.copytree(HERE / "server_life", self.home, dirs_exist_ok=True)
        shutil.copytree(HERE.parents[1] / "harness/systems/examples", self.home / "library")
        self.file, self.latest = (self.home / "my.toml").read_text(), self.home / "store/latest"
        self.environment = dict(os.environ)

    def clew(self, *words, code=0):
        done = subprocess.run([CLEW, *seeded(self, words)], cwd=self.home, capture_output=True, text=True,
                              timeout=400, check=False, env=self.environment)
        if done.returncode == 4 != code:
            require_cluster("/dev/fuse", "simulator")
        self.assertEqual(done.returncode, code, done.stderr + done.stdout)
        return " ".join((done.stdout + done.stderr).split())

    def play(self, *words, more="", code=0):
        (self.home / "my.toml").write_text(self.file + more)
        return self.clew("test", "my.toml", "-q", "--verbose", *words, code=code)

    def schedule(self, fault, target, at="500ms", more=""):
        (self.home / "faults.toml").write_text(f"[[fault]]\nfault='{fault}'\ntarget='{target}'\nat='{at}'\nlasts='1s'\n{more}")
        return "--schedule=faults.toml"

    def results(self):
        return json.loads((self.latest / "results.json").read_text())

    def history(self):
        return [json.loads(line) for line in (self.latest / "history.jsonl").read_text().splitlines()]


class Files(Case):
    def test_mistakes_are_named_with_their_line(self):
        for more, message in [
            (LEADER + 'request = "GET /"', "request does not go with operation"),
            (LEADER + 'groups = ["a"]', r"write \{group\}"),
            ('[[ready]]\nlog = "("', "not a regular expression"),
            ('[stacks]\ncommand = ["x", "{pdi}"]', r"unknown variable"),
            ('[log]\nvoted = "for {candidate}"', r"write \{term\}"),
            ('[facts]\nlacks = ["lease"]', "did you mean 'leases'"),
        ]:
            self.assertRegex(self.play("--dry-run", more=more, code=254), r"my.toml:\d\d: .*" + message)

    def test_a_dry_run_starts_the_client_as_a_run_does(self):
        self.assertIn("CLEW_ADDRESS is empty", self.play("--dry-run", "--mode=needs-address", code=4))

    def test_a_service_is_looked_up_in_path(self):
        self.file = self.file.replace('["python3", "{here}/server.py"', '["my-server"')
        self.assertIn("no program 'my-server'", self.play("--dry-run", code=254))
        (self.home / "library/my-server").symlink_to("/bin/true")
        self.environment["PATH"] += f":{self.home}/library"
        self.play("--dry-run")

    def test_defaults_give_way_to_the_user(self):
        self.assertRegex(self.play("--print-config"), "nodes = .3.")
        self.assertRegex(self.play("--print-config", "--nodes=4"), "nodes = .4.")
        (self.home / "clew.toml").write_text("[test]\nnodes = 2")
        self.assertRegex(self.play("--print-config"), "nodes = .2.")
        self.file = self.file.replace("rate = 60", "rate = 'fast'")
        self.assertIn("my.toml: [defaults]: --rate", self.play("--dry-run", code=254))

    def test_shipped_systems_are_found_by_name(self):
        self.environment["CLEW_CACHE"] = str(self.home / "cache")
        listed = self.clew("list", "systems")
        self.assertNotIn("cannot be used", listed)
        for name in "cassandra", "kafka", "maelstrom", "mongodb", "patroni", "postgres", "pysyncobj", "rabbitmq", "ratis", "redis-cluster":
            self.assertIn(f"{name}.toml", self.clew("list", "systems", name).replace(" ", ""))
        self.assertRegex(self.clew("test", "kafka", "--print-config", "--keys=2"), "workload = .log.")
        self.clew("test", "mongodb@8.3.7", "--read-concern=local", "--dry-run")
        self.assertIn("did you mean 'mongodb'", self.clew("test", "mongdb", code=254))


class Start(Case):
    def test_setup_runs_once_and_the_program_names_the_leader(self):
        self.play(self.schedule("kill", "leader"), "--time-limit=4", more=LEADER)
        logs = [(self.latest / "nodes" / node / "store.log").read_text() for node in ("n1", "n2")]
        self.assertEqual([(log.count("initiated with n1,n2,n3"), log.count("listening")) for log in logs], [(1, 2), (0, 1)])

    def test_members_may_be_a_plain_list(self):
        (self.home / "leader").write_text("1 1")
        self.play(self.schedule("membership", "leader", more="kind = 'transfer'"), "--time-limit=3", more="""
            [leader]
            command = ["cat", "leader"]
            leader = "/0"
            term = "/1"
            [members]
            operation = "status"
            each = "/members"
            transfer = { command = ["sh", "-c", "echo {id} $$ >next; mv next leader"] }
            """)
        self.assertTrue(self.results()["faults"][0]["verified"])
        self.assertIn(self.results()["leaders"][1]["node"], ("n2", "n3"))

    def test_commands_set_up_each_node_and_name_the_leader_of_a_group(self):
        self.file = self.file.replace("[setup]", "[[setup]]")
        self.play(*QUIET, more="""
            [[setup]]
            command = ["mkdir", "{node}"]
            each-node = true
            [[ready]]
            command = ["sh", "-c", "echo >>{node}/tries; wc -l <{node}/tries"]
            ok = { text = "3" }
            [leader]
            groups = ["n2"]
            command = ["echo", "{group}", "4"]
            leader = "/0"
            term = "/1"
            """)
        self.assertEqual([it.read_text() for it in self.home.glob("n?/tries")], ["\n\n\n"] * 3)
        self.assertEqual({(it["node"], it["term"]) for it in self.results()["leaders"]}, {("n2", 4)})

    def test_a_line_that_never_comes_is_named(self):
        require_cluster("simulator")
        said = self.play("--cluster=sim", more='[[ready]]\nlog = "never"', code=4)
        self.assertRegex(said, r"my.toml:\d+\) on n1: no line matches")

    def test_crash_states_start_all_services(self):
        self.assertIn("cannot read the journal", self.play("--nemesis=none", "--time-limit=90", "--fail-fast",
                                                           "--crash-states=on", "--mode=fragile", code=1))

    def test_what_it_lacks_is_not_listed(self):
        for more, is_listed in ("", True), ('[facts]\nlacks = ["leases", "snapshots"]', False):
            self.play(*QUIET, more=more)
            gaps = json.dumps(self.results()["coverage"]["not_tested"])
            self.assertEqual(["lease" in gaps, "snapshot" in gaps, "watches" in gaps], [False, is_listed, False])


class Clients(Case):
    def processes(self):
        return sum(log.read_text().count("a client process") for log in self.latest.glob("nodes/*/clients.txt"))

    def test_one_process_serves_all_and_names_who_answered(self):
        self.play(*QUIET)
        self.assertEqual(self.processes(), 1)
        self.assertEqual({(op["node"], op.get("served_by")) for op in self.history() if op["type"] == "ok"},
                         {("n1", None), ("n2", "n1"), ("n3", "n1")})

    def test_a_wrong_read_names_the_node_that_served_it(self):
        self.play(*QUIET, "--mode=stale", "--keys=1", code=1)
        self.assertEqual(self.results()["findings"][0]["node"], "n3")
        self.clew("convert", "store/latest/history.jsonl", "--to=edn", "--output=history.edn")
        self.assertIn(':served_by "n3"', (self.home / "history.edn").read_text())
        self.assertNotIn("served_by", self.clew("check", "history.edn", code=1))

    def test_a_panic_in_an_error_is_blamed_on_the_node_that_responded(self):
        self.file = 'broken = ["PANIC:"]\n' + self.file
        self.assertIn("n1 reported 'OSError: PANIC: torn page'", self.play(*QUIET, "--mode=panics", code=1))

    def test_a_program_that_dies_leaves_its_write_open_and_is_replaced(self):
        self.play("--nemesis=none", "--time-limit=5", "--mode=dies")
        self.assertGreater(self.processes(), 1)
        self.assertIn(("write", "info"), {(op["f"], op["type"]) for op in self.history() if "exited with 3" in op.get("error", "")})


class LogRules(Case):
    LOG = """[log]
        voted = "(vote|ballot) {term} for {candidate}"
        leads = "{group} leads {term}"
        term = "^term {term}"
        committed = "commit {index}/{term}"
        """

    def say(self, lines, code, more=""):
        return self.play(f"--say={lines}", self.schedule("kill", "n2"), "--time-limit=2", more=self.LOG + more, code=code)

    def test_each_rule_can_be_broken(self):
        for lines, message in [("vote 3 for a;ballot 3 for b", "n1 voted for a and for b in term 3"),
                               ("g leads 3", "n1 and n2 both led term 3"),
                               ("term 10;term 9", "went back from term 10 to term 9"),
                               ("commit 5/NUMBER", "n1 committed an entry of term 1 and n2 one of term 2")]:
            self.assertIn(message, self.say(lines, 1))
        self.assertIn(message, self.clew("check", "store/latest", code=1))

    def test_groups_are_apart_and_a_crash_may_lose_a_vote(self):
        self.say("gNUMBER leads 3;term 2;term 3;vote 3 for STARTS;vote 4 for b", 0)
        results = (self.latest / "results.json").read_text()
        self.assertIn("20 log lines followed the rules", results)
        self.assertIn("the rule of [log] committed", results)

    def test_a_durable_vote_survives_a_restart(self):
        self.assertIn("n2 voted for 1 and for 2", self.say("vote 3 for STARTS", 1, "durable = true"))


class Stalls(Case):
    """In virtual time, as a stall takes a minute."""

    def stacks(self):
        return [file.read_text() for file in sorted(self.latest.glob("nodes/*/stacks.txt"))]

    def test_a_command_gives_the_stacks(self):
        said = self.play("--cluster=sim", "--nemesis=none", "--time-limit=12", "--mode=stuck", code=1,
                         more='[stacks]\ncommand = ["echo", "main.{node}(0x1)"]')
        self.assertEqual(self.stacks(), [f"main.n{number}(0x1)\n" for number in (1, 2, 3)])
        self.assertIn("only n2 waits in main.n2", said)

    def test_go_servers_dump_before_the_heal_and_their_exit_is_no_crash(self):
        # With its quota used up, etcd takes no more writes.
        self.clew("test", "etcd", "-q", "--cluster=sim", "--nodes=3", "--time-limit=12", "--rate=60", "--op-timeout=500ms",
                  "--node-arg=--quota-backend-bytes=40000", "--largest-value=1",
                  self.schedule("kill", "n2", more="[[fault]]\npart = 'must-commit'\nat = '11s'"), code=1)
        self.assertEqual([it.count("SIGQUIT") for it in self.stacks()], [1, 1, 1])
        results = self.results()
        self.assertRegex(" ".join(results["warnings"]), r"during the outage, at 4\d\.\d s")
        self.assertEqual({it["name"] for it in results["checkers"] if it["verdict"] == "invalid"}, {"connectivity", "progress"})

    def test_faults_wait_for_a_slow_start(self):
        self.play("--cluster=sim", "--mode=slow", "--rate=10", "--time-limit=90", "--nemesis-interval=2s", more='[facts]\nlacks = ["failover"]')
        faults = sorted((it for it in self.results()["faults"] if it["applied_ns"]), key=lambda it: it["applied_ns"])
        # A storm of kills may start the server for the last time before its heal. The steps of a round overlap on purpose.
        waits = [b["applied_ns"] - a["applied_ns"] for a, b in zip(faults, faults[1:])
                 if a["fault"] == "kill" and a["id"].rpartition("/")[0] != b["id"].rpartition("/")[0]]
        self.assertGreater(min(waits), 6e9)
