"""Histories of logs, queues and users' models, as other tools write them."""

import json
import os
import re
import resource
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
QUEUE = "--workload=total-queue"
MODEL = "--model-command=" + shlex.join([sys.executable, "model.py"])
# The arguments of clew check, its exit code, and a part of its output.
VERDICTS = [
    (["store-hides-violation"], 1, "Poll skip"),
    (["store-valid"], 0, "1 poll are from history.txt"),
    (["subscriber-after-info.edn"], 0, "not checked between operations"),
    (["position-after-info.edn"], 1, "Non-monotonic poll"),
    (["subscriber-within-op.edn"], 1, "Poll skip"),
    (["seek-to-beginning.edn"], 0, "checked exactly"),
    (["txn-cycle.edn"], 1, "G1c"),
    (["two-sends.edn"], 0, "checked exactly"),
    (["only-txn.edn"], 0, "checked exactly"),
    (["late-first-offset.jsonl"], 0, "checked exactly"),
    (["null-poll.jsonl"], 0, "checked exactly"),
    (["allow-unseen.edn", "--allow-unseen"], 0, "1 unseen"),
    (["log-key.edn", "--key=4"], 0, "checked exactly"),
    (["missing-not-said.edn", QUEUE], 0, "1 missing"),
    (["batch-dequeue.edn", QUEUE], 0, "checked exactly"),
    (["all-delivered.edn", QUEUE], 0, "checked exactly"),
    (["drain-exhausted.edn", QUEUE], 0, "checked exactly"),
    (["drain-is-a-read.edn", QUEUE], 0, "checked exactly"),
    (["model-gets-info.jsonl", MODEL], 1, "look -> []"),
    (["model-witness.jsonl", MODEL], 1, "look -> [99]"),
    (["model-time-limit.jsonl", MODEL, "--check-memory=1M"], 2, "up to 14 operations ran at once"),
    (["epoch-times.jsonl"], 1, "at 2026-09-21 14:13:20.020 UTC"),
]


class Case(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(Path(__file__).parents[1] / "data/messaging", self.home, dirs_exist_ok=True)

    def clew(self, code, *words):
        done = subprocess.run([CLEW, *words], cwd=self.home, capture_output=True, text=True, timeout=120, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout


class Verdicts(Case):
    def test_of_each_file_and_of_its_conversion(self):
        for (file, *options), code, text in VERDICTS:
            with self.subTest(file):
                said = self.clew(code, "check", file, *options)
                self.assertIn(text, said)
                self.assertNotIn("shows little", said)
                if not file.endswith(".jsonl"):
                    (self.home / "converted").write_text(self.clew(0, "convert", file))
                    self.clew(code, "check", "converted", *options)

    def test_a_rebalance_may_move_a_subscriber_within_an_operation(self):
        edn = (self.home / "subscriber-within-op.edn").read_text()
        lines = self.clew(0, "convert", "subscriber-within-op.edn").splitlines()
        for code, in_edn, in_json in ((0, '[{:keys ["4"]}]', [{"keys": ["4"]}]), (1, "[]", [])):
            for text in (edn.replace(":f :poll", f":f :poll, :rebalance-log {in_edn}"),
                         "".join(json.dumps(json.loads(line) | {"rebalance-log": in_json}) + "\n" for line in lines)):
                (self.home / "moved").write_text(text)
                self.clew(code, "check", "moved")

    def test_a_console_log_cannot_show_a_seek_so_none_is_held_against_it(self):
        edn = (self.home / "seek-to-beginning.edn").read_text().replace(", :seek-to-beginning? true", "")
        (self.home / "no-seek.edn").write_text(edn)
        self.clew(1, "check", "no-seek.edn")
        (self.home / "history.txt").write_text(re.sub(r"\{:process (\d), :type (\S+), :f (\S+), :value (.*)\}", r"\1\t\2\t\3\t\4", edn))
        self.clew(0, "check", "history.txt")

    def test_results_are_not_taken_from_another_run(self):
        other = self.home / "store-valid/history.txt"
        other.write_text(other.read_text().replace("21", "20"))
        self.assertIn("it has other events", self.clew(2, "check", "store-valid"))


class Limits(Case):
    """CheckLimits has the checkers of workloads one by one."""

    def start(self, *words):
        """A check that ignores its limit runs out of processor time, however busy the machine is."""
        clew = self.enterContext(subprocess.Popen([CLEW, "check", *words], cwd=self.home, text=True, stdout=subprocess.PIPE,
                                                  stderr=subprocess.STDOUT))
        self.addCleanup(clew.kill)
        resource.prlimit(clew.pid, resource.RLIMIT_CPU, (30, 30))
        return clew

    def ends(self, clew, code, text):
        said = clew.communicate(timeout=300)[0]
        self.assertEqual(clew.returncode, code, said)
        self.assertIn(text, " ".join(said.split()))

    def test_a_long_poll_with_many_gaps_takes_linear_time(self):
        records = 300_000
        calls = [*((0, "send", i, i) for i in range(records)), (1, "poll", 0, [[i, i] for i in range(0, records, 2)])]
        with (self.home / "long").open("w") as out:
            for process, f, *values in calls:
                for kind, value in zip(("invoke", "ok"), values, strict=True):
                    out.write(f'{{"process":{process},"type":"{kind}","f":"{f}","key":"t","value":{value}}}\n')
        self.ends(self.start("long"), 1, "149999 such cases")

    def test_the_search_of_a_model_ends_at_its_time_limit(self):
        self.ends(self.start("model-time-limit.jsonl", MODEL, "--check-timeout=10s"), 2, "up to 14 operations ran at once")

    def test_the_search_of_a_model_ends_at_ctrl_c(self):
        clew = self.start("model-time-limit.jsonl", MODEL + " | tee responses")
        responses, deadline = self.home / "responses", time.monotonic() + 120
        while not (responses.exists() and responses.stat().st_size > 10_000):
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.05)
        clew.send_signal(signal.SIGINT)
        self.ends(clew, 130, "interrupted")
