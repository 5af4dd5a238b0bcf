"""Whole runs against a mock that starts slowly, loses a key or rejects nearly every write."""

import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

from support.folders import run_folder
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()

# The client is the store: its registers are files. FLAW may set `error`.
CLIENT = """
import fcntl, json, os, pathlib, sys, time
node = os.environ["CLEW_NODE"]
def age():
    return time.time() - os.path.getmtime("born")
if node:
    os.close(os.open("born", os.O_CREAT))
    with open("starts", "a") as starts:
        starts.write(".")
        starts.flush()
        number = starts.tell()
    START
print(json.dumps({"clew": 1, "verbs": ["read", "write", "cas"]}), flush=True)
lock = open("lock", "w")
for line in sys.stdin:
    op = json.loads(line)
    f, key, value, error = op["f"], op["key"], op["value"], None
    FLAW
    fcntl.flock(lock, fcntl.LOCK_EX)
    file = pathlib.Path("key-" + key)
    old = json.loads(file.read_text()) if file.exists() else None
    if not error and f == "cas" and old != value[0]:
        error = "compare-failed"
    if not error and f != "read":
        file.write_text(json.dumps(value[1] if f == "cas" else value))
    fcntl.flock(lock, fcntl.LOCK_UN)
    response = {"type": "fail", "error": error} if error else {"type": "ok", "value": old}
    print(json.dumps({"id": op["id"], **response}), flush=True)
"""

SYSTEM = f"""
existing = true
nodes = ["127.0.0.1:1", "127.0.0.2:1", "127.0.0.3:1"]
[client]
command = [{json.dumps(sys.executable)}, "client.py"]
verbs = ["read", "write", "cas"]
"""


class Case(unittest.TestCase):
    def setUp(self):
        self.home = run_folder()

    def run_clew(self, code, *words, flaw="pass", start="pass", clients=6):
        (self.home / "client.py").write_text(CLIENT.replace("FLAW", flaw).replace("START", start))
        (self.home / "my.toml").write_text(SYSTEM)
        return self.clew(code, "test", "my.toml", "-q", f"--concurrency={clients}", *words)

    def clew(self, code, *words):
        done = subprocess.run([CLEW, *seeded(self, words)], cwd=self.home, capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def errors(self):
        lines = (self.home / "store/latest/history.jsonl").read_text().splitlines()
        return {json.loads(line).get("error") for line in lines}


class Baseline(Case):
    def test_clients_that_cannot_all_start_are_an_error_of_the_environment(self):
        output = self.run_clew(4, "--time-limit=1", start="if number > 4: sys.exit('no memory left')")
        self.assertRegex(output, r"no healthy baseline.*client \d on n\d does not start.*no memory left")

    def test_the_load_waits_for_slow_clients(self):
        self.run_clew(0, "--time-limit=1", start="if number > 3: time.sleep(2)")
        lines = (self.home / "store/latest/history.jsonl").read_text().splitlines()
        self.assertEqual({op["process"] % 6 for op in map(json.loads, lines) if op["time"] < 1e9}, set(range(6)))

    def test_the_load_waits_for_writes(self):
        self.run_clew(0, "--time-limit=1", flaw="if f != 'read' and age() < 7: error = 'read-only'")
        self.assertNotIn("read-only", self.errors())


class Verdicts(Case):
    def test_a_key_that_is_never_served_again_is_a_violation(self):
        output = self.run_clew(1, "--time-limit=1", "--rate=200", flaw="if key.endswith('-k1'): error = 'no such queue'")
        self.assertIn("A KEY IS NEVER SERVED AGAIN", output)
        self.assertRegex(output, r"No read of key k1 succeeded.*no such queue")
        self.clew(1, "check", "latest")

    def test_a_run_in_which_few_writes_succeed_is_unknown(self):
        output = self.run_clew(2, "--time-limit=3", "--mix=1:3:0", clients=12,
                               flaw="if '-clew-' not in key and f == 'write' and value > 3: error = 'conflict'")
        self.assertRegex(output, r"only \d+ of \d+ writes succeeded, fewer than 5 %.*Lower --concurrency")
