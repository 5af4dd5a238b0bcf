"""Whole runs of the workloads log and total-queue against a mock broker with planted bugs."""

import collections
import http.server
import json
import os
import subprocess
import sys
import threading
import time
import unittest
from pathlib import Path

from support.folders import run_folder
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
VERBS = {"log": ["send", "poll"], "total-queue": ["enqueue", "dequeue"]}
CLIENT = """
import http.client, json, os, sys
print(json.dumps({"clew": 1, "verbs": sys.argv[1:]}), flush=True)
for op in map(json.loads, sys.stdin):
    try:
        server = http.client.HTTPConnection(os.environ["CLEW_ADDRESS"], timeout=op["timeout"] * 0.8)
        server.request("POST", f"/{op['f']}/{op['key']}", json.dumps(op["value"]))
        response = server.getresponse()
        done = {"type": "ok", "value": json.load(response)}
        if response.status != 200:
            done = {"type": "fail", "error": "refused"}
    except Exception as error:
        done = {"type": "info", "error": repr(error)}
    print(json.dumps({"id": op["id"], **done}), flush=True)
"""


class Broker:
    """Correct without a `bug`, though offsets are sparse, polls lag, elements come twice or late, and requests fail."""

    def __init__(self, bug):
        self.bug, self.lock, self.requests = bug, threading.Lock(), 0
        self.data = collections.defaultdict(list)

    def serve(self, f, key, value):
        with self.lock:
            self.requests += 1
            if "-clew-" not in key and not key.startswith(("clew-ready", "check")) and self.requests % 7 == 0:
                return 409, None
            if self.bug == "dead" and key.endswith(("log1", "queue1")):
                return 409, None
            return 200, getattr(self, f)(self.data[key], value)

    def send(self, log, value):
        if self.bug == "truncate" and value % 20 == 0:
            del log[-2:]
        for _ in range(2 if self.bug == "duplicate" and value % 20 == 0 else 1):
            log.append((time.monotonic() + 0.1, value))
        return None if self.bug == "no offset" and value % 20 == 0 else 2 * len(log)

    def poll(self, log, start):
        return [[2 * i, value] for i, (due, value) in enumerate(log, 1) if 2 * i >= start and due < time.monotonic()][:9]

    def enqueue(self, queue, value):
        if self.bug != "drop" or value % 20:
            queue.extend([(time.monotonic() + (0.7 if value % 5 == 0 else 0), value)] * (1 + (value % 9 == 0)))

    def dequeue(self, queue, _):
        ready = [i for i, (due, _) in enumerate(queue) if due < time.monotonic()]
        return queue.pop(ready[-1])[1] if ready else None


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        value = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        status, result = self.server.broker.serve(*self.path[1:].split("/", 1), value)
        body = json.dumps(result).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


class Case(unittest.TestCase):
    def setUp(self):
        self.home = run_folder()
        self.server = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler))
        self.address = f"127.0.0.1:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, args=[0.05]).start()
        self.addCleanup(self.server.shutdown)
        (self.home / "client.py").write_text(CLIENT)

    def clew(self, code, *words):
        done = subprocess.run([CLEW, *seeded(self, words)], cwd=self.home, capture_output=True, text=True, timeout=300, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def run_workload(self, code, workload, *words, bug=None, program=False):
        self.server.broker, verbs = Broker(bug), VERBS[workload]
        client = "".join(f'{f} = {{ request = "POST /{f}/{{key}}", body = "{{value}}", fail = 409 }}\n' for f in verbs)
        if program:
            client = f"command = {[sys.executable, 'client.py', *verbs]}\nverbs = {verbs}\n"
        (self.home / "my.toml").write_text(f'existing = true\nnodes = ["{self.address}"]\n[client]\nport = 1\n{client}')
        output = self.clew(code, "test", "my.toml", "-w", workload, "--time-limit=1", "--rate=300", "--concurrency=3", *words)
        self.clew(code, "check", "latest")
        return output

    def expect_violation(self, title, *words, bug):
        self.assertIn(title, self.run_workload(1, *words, bug=bug))
        self.assertIn(title, (self.home / "store/latest/report.html").read_text())


class Log(Case):
    def test_a_correct_broker(self):
        self.run_workload(0, "log")
        self.run_workload(0, "log", program=True)
        self.clew(0, "client-check", "--address", self.address, sys.executable, "client.py", "send", "poll")

    def test_a_send_without_an_offset_is_indeterminate(self):
        self.run_workload(0, "log", bug="no offset")

    def test_planted_bugs(self):
        self.expect_violation("Lost record", "log", bug="truncate")
        self.expect_violation("Duplicate record", "log", bug="duplicate")


class TotalQueue(Case):
    def test_a_correct_broker(self):
        self.run_workload(0, "total-queue", "--requeue-wait=2s")
        self.run_workload(0, "total-queue", "--requeue-wait=2s", program=True)

    def test_a_planted_loss(self):
        self.expect_violation("Lost element", "total-queue", "--requeue-wait=1s", bug="drop")


class DeadKeys(Case):
    def test_a_queue_that_never_serves_again(self):
        self.assertIn("No read of key queue1", self.run_workload(1, "total-queue", "--requeue-wait=1s", bug="dead"))
