"""Whole runs against a mock whose followers serve reads and refuse writes."""

import http.server
import json
import os
import subprocess
import threading
import unittest
from pathlib import Path

from support.folders import run_folder

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
SYSTEM = """
existing = true
nodes = NODES
[client]
port = 1
read = { request = "GET /{key}", absent = 404 }
write = { request = "PUT /{key}", body = "{value}", fail = RULE }
cas = { request = "POST /{key}", body = "[{old}, {new}]", refused = 409, fail = RULE }
"""


class Node(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def execute(self, store, value):
        if self.command == "GET":
            return (200, store.data[self.path]) if self.path in store.data else (404, None)
        if self.server.address != store.leader:
            return 421, {"leader": store.hint or store.leader}
        if self.command == "POST" and store.data.get(self.path) != (None if value[0] == "null" else value[0]):
            return 409, None
        store.data[self.path] = value[1] if self.command == "POST" else value
        return 200, None

    def do_GET(self):
        store = self.server.store
        value = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "null")
        with store.lock:
            status, result = self.execute(store, value)
        body = json.dumps(result).encode()
        self.send_response_only(status)
        self.send_header("X-Leader", store.leader)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_PUT = do_POST = do_GET


class Writes(unittest.TestCase):
    system = SYSTEM

    def setUp(self):
        self.home = run_folder()
        self.data, self.lock, self.nodes, self.hint = {}, threading.Lock(), [], None
        for host in "127.0.0.1", "127.0.0.2", "127.0.0.3":
            server = self.enterContext(http.server.ThreadingHTTPServer((host, 0), Node))
            server.store, server.address = self, f"{host}:{server.server_port}"
            threading.Thread(target=server.serve_forever, args=[0.05]).start()
            self.addCleanup(server.shutdown)
            self.nodes.append(server.address)
        self.leader = self.nodes[0]

    def clew(self, rule, code=0):
        (self.home / "my.toml").write_text(self.system.replace("NODES", json.dumps(self.nodes)).replace("RULE", rule))
        done = subprocess.run([CLEW, "test", "my.toml", "-q", "--time-limit=1", "--rate=400"],
                              cwd=self.home, capture_output=True, text=True, timeout=200, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stderr

    def nodes_that_write(self, rule):
        self.clew(rule)
        history = map(json.loads, (self.home / "store/latest/history.jsonl").read_text().splitlines())
        return {op["node"] for op in history if op["type"] == "ok" and op["f"] == "write"}

    def test_the_trial_finds_any_leader(self):
        for number, self.leader in enumerate(self.nodes, 1):
            self.assertEqual(self.nodes_that_write("421"), {f"n{number}"})

    def test_a_hint_in_the_body_or_a_header_is_followed(self):
        for place in "/leader", "X-Leader":
            self.assertEqual(self.nodes_that_write(f"{{ status = 421, leader = '{place}' }}"), {"n1", "n2", "n3"})
            self.assertIn('"node":"n3","served_by":"n1"', (self.home / "store/latest/history.jsonl").read_text())

    def test_values_can_be_sent_as_strings(self):
        self.system = SYSTEM.replace("{value}", "{value:string}").replace("{old}, {new}", "{old:string}, {new:string}")
        self.clew("421")
        self.assertEqual({type(value) for value in self.data.values()}, {str})

    def test_a_useless_hint_leaves_a_failure(self):
        for self.hint in "nobody", self.nodes[1]:
            self.assertEqual(self.nodes_that_write("{ status = 421, leader = '/leader' }"), {"n1"})

    def test_a_rule_that_would_resend_a_success_is_refused(self):
        self.assertRegex(self.clew("{ leader = 'X-Leader' }", 254), "my.toml:7: .*which responses")
