"""Simulated runs of a store that has only get and put, and may be slow or get stuck."""

import json
import os
import subprocess
import sys
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()

# One request at a time, over a log. The tests fill in the words in capitals.
SERVER = """
import os, socket, sys, threading, time
log = open(sys.argv[1] + "/log", "ab+", 0)
log.seek(0)
state = dict(line.split() for line in log.read().splitlines())
os.fsync(log.fileno())
has_restarted, writes, lock = bool(state), 0, threading.Lock()
START

def put(key, value):
    global writes
    writes += 1
    WRITE
    with lock:
        log.write(key + b" " + value + b"\\n")
        os.fsync(log.fileno())
        state[key] = value
    return 200, b""

def get(key):
    with lock:
        READ
        return (200, state[key]) if key in state else (404, b"")

def talk(link):
    try:
        with link, link.makefile("rb") as lines:
            while first := lines.readline().split():
                while lines.readline().strip():
                    pass
                status, text = (put if first[0] == b"PUT" else get)(*first[1].split(b"/")[1:])
                link.sendall(b"HTTP/1.1 %d X\\r\\nContent-Length: %d\\r\\n\\r\\n%s" % (status, len(text), text))
    except ConnectionError:
        pass

listener = socket.create_server(("", 8080))
while True:
    threading.Thread(target=talk, args=(listener.accept()[0],), daemon=True).start()
"""

SYSTEM = f"""
single-server = true
service.command = [{json.dumps(os.path.realpath(sys.executable))}, "-BS", "{{here}}/server.py", "{{data}}"]
[client]
port = 8080
read = {{ request = "GET /{{key}}", absent = 404 }}
write = {{ request = "PUT /{{key}}/{{value}}" }}
"""

KILL = 'fault = [{ fault = "kill", target = "n1", at = "3s", lasts = "200ms" }]'


def setUpModule():
    require_cluster("simulator")


class Case(unittest.TestCase):
    def setUp(self):
        self.home = run_folder()
        (self.home / "my.toml").write_text(SYSTEM)
        (self.home / "kill.toml").write_text(KILL)
        self.serve()

    def serve(self, start="pass", write="pass", read="pass"):
        (self.home / "server.py").write_text(
            SERVER.replace("START", start).replace("WRITE", write).replace("READ", read))

    def clew(self, code, *words):
        done = subprocess.run([CLEW, *seeded(self, words)], cwd=self.home, capture_output=True, text=True,
                              timeout=600, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def simulate(self, code, *words):
        return self.clew(code, "test", "my.toml", "--cluster=sim", *words)

    def stored(self, name):
        return (self.home / "store/latest" / name).read_text()

    def results(self):
        return json.loads(self.stored("results.json"))

    def fitted_load(self):
        return json.loads(self.stored("coverage.json")).get("load")


class WithoutCas(Case):
    def test_a_default_run_checks_reads_and_writes(self):
        self.assertIn("LINEARIZABLE", self.simulate(0, "--time-limit=10"))
        self.assertNotIn('"f":"cas"', self.stored("history.jsonl"))
        self.assertIn("compare-and-set", self.stored("coverage.json"))
        self.assertIsNone(self.fitted_load())
        self.clew(0, "check", "latest")

    def test_a_lost_write_is_found(self):
        self.serve(start="state.clear()")
        self.assertIn("NOT LINEARIZABLE", self.simulate(1, "--time-limit=6", "--schedule=kill.toml", "--rate=60"))

    def test_a_search_finds_it_too(self):
        self.serve(start="state.clear()")
        self.clew(1, "explore", "my.toml", "--nemesis=kill", "--time-limit=3", "--jobs=1", "--fail-fast", "--budget=5m")

    def test_the_control_of_a_campaign_fails(self):
        self.simulate(1, "--workload=replayed-reads", "--nemesis=none", "--time-limit=5")

    def test_a_mix_with_cas_is_refused(self):
        self.assertIn("does not support cas; make the last weight 0", self.simulate(254, "--mix=2:2:1"))
        self.simulate(0, "--mix=1:1:0", "--time-limit=2", "--nemesis=none")


class PlainStores(Case):
    def test_integer_keys_are_distinct_and_fit_32_bits(self):
        (self.home / "my.toml").write_text(SYSTEM.replace("{key}", "{key:integer}"))
        self.serve(write="assert 0 <= int(key) < 2 ** 31", read="print('reads', int(key), flush=True)")
        self.simulate(0, "--time-limit=3", "--nemesis=none", "--ops-per-key=5")
        keys = {op["key"] for op in map(json.loads, self.stored("history.jsonl").splitlines()) if op["f"] == "read"}
        lines = set(self.stored("nodes/n1/log").splitlines())
        self.assertGreater(len(keys), 20)
        self.assertGreater(len(lines), len(keys))
        self.assertLessEqual({f"reads {key[1:]}" for key in keys if key[0] == "k"}, lines)

    def test_a_store_that_drops_repeated_requests_gets_none(self):
        self.serve(start="last = {}", write="value, client, number = value.split(b',')\n"
                   "    if int(number) <= last.get(client, 0): return 200, b''\n    last[client] = int(number)")
        for session, code in ("{client},{sequence}", 0), ("1,{sequence}", 1):
            (self.home / "my.toml").write_text("verified = true" + SYSTEM.replace("{value}", "{value}," + session))
            self.simulate(code, "--time-limit=3", "--nemesis=none")

    def test_an_empty_line_is_no_value(self):
        self.serve(read=r"return 200, state.get(key, b'') + b'\n'")
        self.simulate(0, "--time-limit=2", "--nemesis=none")


class SlowStore(Case):
    def test_a_queue_that_builds_up_is_no_stall(self):
        self.serve(write="with lock: time.sleep(0.1)")
        output = self.simulate(0, "--time-limit=20", "--nemesis=none", "--concurrency=40", "--writers=40")
        self.assertRegex(output, r"Fitted to this system: 40 clients, at most \d+ operations a second, timeouts of ")
        self.assertLess(self.fitted_load()["rate"], 20)

    def test_the_load_is_fitted_and_a_replay_is_exact(self):
        self.serve(write="with lock: time.sleep(0.3)")
        output = self.simulate(0, "--time-limit=20", "--nemesis=none")
        self.assertRegex(output, r"Fitted to this system: 3 clients, at most \d+ operations a second, timeouts of ")
        self.assertGreater(self.fitted_load()["op_timeout_ns"], 2e9)
        self.assertIn("trace: identical", self.clew(0, "replay", "latest"))

    def test_what_the_user_set_stays(self):
        self.serve(write="with lock: time.sleep(0.3)")
        self.simulate(0, "--time-limit=10", "--nemesis=none", "--rate=30", "--op-timeout=1500ms")
        load = self.fitted_load()
        self.assertEqual((load["rate"], load["op_timeout_ns"]), (30, 1.5e9))

    def test_timeouts_grow_while_no_write_succeeds(self):
        self.serve(write="if b'clew' not in key: time.sleep(3)")
        self.simulate(0, "--time-limit=40", "--nemesis=none")
        self.assertGreater(self.fitted_load()["least_timeout_ns"], 3e9)
        self.assertLess(self.fitted_load()["rate"], 20)

    def test_a_slow_restart_does_not_hold_back_all_faults(self):
        self.serve(start="time.sleep(12)")
        output = self.simulate(0, "--time-limit=55", "--nemesis-interval=2s", "--rate=10")
        self.assertGreaterEqual(sum(fault["verified"] for fault in self.results()["faults"]), 4)
        self.assertRegex(output, r"This run shows little: .*To test it: \S+ test my.toml .* --time-limit \d+m\n")

    def test_a_run_with_time_for_one_fault_is_unknown(self):
        self.serve(start="time.sleep(25)")
        output = self.simulate(2, "--time-limit=30", "--nemesis-interval=1s", "--rate=10")
        self.assertRegex(output, r"(only [12] of \d+ faults|no fault) took effect. The commonest reason: the load ended before")


class Stalls(Case):
    LATE = ("--time-limit=6", "--schedule=kill.toml", "--rate=20")

    def test_a_deadlock_in_the_last_seconds_is_a_violation(self):
        self.serve(write="if has_restarted and writes == 5: lock.acquire()")
        self.assertIn("DOES NOT RECOVER", self.simulate(1, *self.LATE))

    def test_so_is_one_that_spares_the_reads(self):
        self.serve(write="if has_restarted and writes >= 5: time.sleep(9999)")
        self.assertIn("DOES NOT RECOVER", self.simulate(1, *self.LATE))

    def test_so_is_one_that_begins_after_the_last_write(self):
        self.serve(read="if has_restarted and b'clew' in key: time.sleep(9999)")
        self.assertIn("DOES NOT RECOVER", self.simulate(1, *self.LATE))

    def test_the_first_exception_is_quoted(self):
        self.serve(start="print('ConnectionRefusedError: no peer', flush=True)",
                   write="if has_restarted and writes >= 5: lock.acquire(); state[b'the leader']")
        output = self.simulate(1, *self.LATE)
        self.assertRegex(output, r"first exception in the logs, on n1.*: KeyError: b'the leader'")
        self.assertIn("KeyError: b'the leader'", self.stored("summary.md"))

    def test_an_unknown_run_lists_its_errors(self):
        self.serve(write="if b'clew' not in key: return 507, b'quota'")
        output = self.simulate(2, "--time-limit=3", "--nemesis=none")
        self.assertRegex(output, r"Commonest errors: \d+ x '[^']*507[^']*quota")
        self.assertIn("Commonest errors", self.stored("summary.md"))
