"""The system maelstrom, on a small node of its protocol."""

import json
import os
import random
import shutil
import subprocess
import sys
import tempfile
import tomllib
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
HERE = Path(__file__).resolve().parent
SYSTEM = HERE.parents[1] / "harness/systems/maelstrom"
SIMULATED = ["--cluster=sim", "--time-limit=20", "--rate=20"]


class Case(unittest.TestCase):
    def setUp(self):
        self.home = run_folder()
        shutil.copy(HERE / "maelstrom/node.py", self.home / "node")

    def clew(self, code, *words, command="test"):
        words = seeded(self, [command, "maelstrom", *words])
        done = subprocess.run([CLEW, *words], cwd=self.home, capture_output=True, text=True, timeout=600,
                              check=False, env={**os.environ, "CLEW_CACHE": str(self.home / "cache")})
        if done.returncode == 4:
            require_cluster("simulator")
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def script(self, text):
        (self.home / "node").write_text(text)

    def lines(self, name):
        return [json.loads(line) for line in (self.home / "store/latest" / name).read_text().splitlines()]


class AsInMaelstrom(Case):
    QUICK = "--cluster=sim", "--nemesis=none", "--time-limit=2"
    NODE = """#!/usr/bin/python3 -u
import json, sys, traceback
values = {}
for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    try:
        %s
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}))
    except Exception:
        traceback.print_exc()
"""

    def test_its_options_and_a_relative_script(self):
        self.clew(0, "-w", "lin-kv", "--bin", "/usr/bin/python3", "--args=node", "--node-count", "2", "--log-stderr", *self.QUICK)
        self.assertEqual({it["node"] for it in self.lines("history.jsonl")}, {"n1", "n2"})

    def test_latency_is_in_milliseconds(self):
        self.clew(0, "--bin=node", "--latency", "10", "--key-count", "2", *self.QUICK)
        self.assertIn("--latency=10ms", (self.home / "store/latest/run.json").read_text())

    def test_what_clew_lacks_is_refused_with_the_reason(self):
        for words, reason in {"--topology line": "lin-kv has no topology", "-w broadcast": "outside clew's subject",
                              "--log-net-send": "--capture", "quickly": "--args=", "--availability total": "--gate"}.items():
            self.assertRegex(self.clew(254, "--bin", "./node", *words.split()), f"{words.split()[0]}.*: .*{reason}")

    def test_a_relative_path_that_the_node_misses_is_named(self):
        (self.home / "node.json").touch()
        self.assertIn(f"write node.json in --args as {self.home}/node.json", self.clew(4, "--bin=/bin/cat", "--args=node.json", *self.QUICK))

    def test_node_count_names_from_n0_and_an_exception_at_the_start_is_shown(self):
        self.script(self.NODE % 'raise ValueError(body["node_ids"])')
        self.assertIn("ValueError: ['n0', 'n1']", self.clew(4, "--bin=./node", "--node-count=2", *self.QUICK))

    def test_an_absent_key_with_another_code_is_explained(self):
        self.script(self.NODE % ('values.update({body["key"]: body["value"]} if "value" in body else {}); reply.update({} if "key" '
                                 'not in body else {"value": values[body["key"]]} if body["key"] in values else {"type": "error", "code": 13})'))
        self.assertRegex(self.clew(254, "--bin=./node", "--nodes=1", *self.QUICK), "read of an absent key.*is = 20")


class Options(Case):
    def test_the_node_must_be_named(self):
        self.assertIn("maelstrom needs --bin PROGRAM", self.clew(254))
        self.assertIn("nod is not a program that can be run", self.clew(254, "--bin=./nod"))

    def test_servers_restart_only_on_request(self):
        for more in [], ["--cluster=sim"], ["--nodes=1"]:
            plan = self.clew(0, "--bin=./node", "--dry-run", *more)
            self.assertIn("pause", plan)
            self.assertNotIn("kill", plan)
        self.assertIn("kill", self.clew(0, "--bin=./node", "--dry-run", "--nemesis=kill"))

    def test_only_definite_errors_fail_a_write(self):
        client = tomllib.loads((SYSTEM / "maelstrom.toml").read_text())["client"]
        for operation in client["write"], client["cas"]:
            codes = [rule["is"] for rule in operation["fail"] + operation.get("refused", [])]
            self.assertEqual(sorted(codes), [1, 10, 11, 12, 14, 20, 21, 22, 30])


class Runs(Case):
    def test_a_sound_node_passes_under_faults(self):
        self.clew(0, "--bin=./node", *SIMULATED)
        self.assertIn("partition", {fault["fault"] for fault in self.lines("schedule.jsonl")})

    def test_local_reads_are_found(self):
        self.assertIn("NOT LINEARIZABLE", self.clew(1, "--bin=./node", "--args=local-reads", *SIMULATED, "--nemesis=partition",
                                                    "--nemesis-interval=2s", "--fail-fast"))

    def test_the_services_outlast_faults(self):
        self.clew(0, "--bin=./node", "--args=lin-kv", *SIMULATED, "--nemesis=partition,kill", "--nemesis-interval=3s")

    def test_a_weaker_service_is_weaker(self):
        self.clew(1, "--bin=./node", "--args=seq-kv", *SIMULATED, "--nemesis=none", "--fail-fast")

    def test_a_node_that_cannot_start_says_why(self):
        for text, message in [("#!/bin/sh\necho hello; exec sleep 1000\n", "no reply to init"),
                              ("#!/missing\n", "cannot run"),
                              ("#!/bin/sh\necho error: no luck >&2; exit 3\n", "exited with 3: error: no luck")]:
            self.script(text)
            self.assertIn(message, self.clew(4, "--bin=./node", *SIMULATED))


class Searches(Case):
    def test_a_definite_error_that_is_wrong_is_found(self):
        self.clew(1, "--bin=./node", "--args=wrong-code", "--budget=8m", "--jobs=1", "--fail-fast", "--minimize-for=0",
                  command="explore")


class Services(unittest.TestCase):
    def setUp(self):
        sys.path.insert(0, str(SYSTEM))
        sys.dont_write_bytecode = True
        self.module = __import__("maelstrom_services")
        self.state, self.rng = self.module.State(), random.Random(int(os.environ.get("CLEW_TEST_SEED", "0")))

    def ask(self, service, client="n1", **request):
        return self.state.apply(service, client, {"key": 1, **request}, self.rng.getrandbits(63))

    def test_cas_creates_a_key_on_request(self):
        self.assertEqual(self.ask("lin-kv", type="cas", to=2)["code"], 20)
        self.assertEqual(self.ask("lin-kv", type="cas", to=2, create_if_not_exists=True)["type"], "cas_ok")
        self.assertEqual(self.ask("lin-kv", type="cas", to=3, create_if_not_exists=True)["code"], 22)

    def test_sequential_reads_lag_but_never_go_back(self):
        seen = []
        for value in range(200):
            self.ask("seq-kv", type="write", value=value)
            self.assertEqual(self.ask("seq-kv", type="read")["value"], value)
            seen.append(self.ask("seq-kv", "n2", type="read").get("value", -1))
        self.assertEqual(seen, sorted(seen))
        self.assertNotEqual(seen, list(range(200)))

    def test_last_write_wins_replicas_differ_and_converge(self):
        stale = 0
        for value in range(200):
            self.ask("lww-kv", type="write", value=value)
            reads = [self.ask("lww-kv", type="read").get("value") for _ in range(200)]
            stale += reads[0] != value
            self.assertEqual(reads[-1], value)
        self.assertGreater(stale, 0)

    def test_bridges_share_one_clock_even_after_a_torn_write(self):
        journal = Path(self.enterContext(tempfile.TemporaryDirectory())) / "journal"
        copies = [self.module.Services(journal, node) for node in ("n1", "n2")]
        for copy in copies:
            self.addCleanup(copy.input.close)
        for number in range(6):
            self.assertEqual(copies[number % 2].append(["n1", "lin-tso", "n1", {"type": "ts"}])["ts"], number)
            with journal.open("a") as torn:
                torn.write('\n[1, "n3", "lin-')
