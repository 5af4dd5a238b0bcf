"""A mock store with a line protocol. It must be formatted and initiated, and n1 has all the data."""

import json
import os
import socketserver
import sys
import threading
import time
from pathlib import Path

node, address, data, mode = sys.argv[1:5]
if not Path(data, "formatted").exists():
    sys.exit("not formatted")
if mode == "slow":
    time.sleep(6)
journal, lock = Path(data, "journal").open("a+"), threading.Lock()
journal.seek(0)
lines = journal.readlines()
if mode == "fragile" and lines and node == "n1":
    sys.exit("cannot read the journal")
store = dict(json.loads(line) for line in lines if line.endswith("]\n") and "\0" not in line)
stuck_at = time.monotonic() + (3 if mode == "stuck" else 1e9)


def put(key, value):
    print(json.dumps([key, value]), file=journal, flush=True)
    os.fsync(journal)
    store[key] = value


def execute(f, key, value):
    if f == "initiate":
        print("initiated with", value, flush=True)
        return put("initiated", True)
    if f == "status":
        return {"leader": 1, "term": 7, "members": [1, 2, 3]}
    if f == "read":
        return None if node != "n1" else store.get(key)
    if "initiated" not in store or time.monotonic() > stuck_at:
        return "unavailable"
    if f == "cas" and store.get(key) != value[0]:
        return "compare-failed"
    return put(key, value[1] if f == "cas" else value)


def tick():
    while not time.sleep(0.1):
        put("tick", 1)


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            with lock:
                self.wfile.write(json.dumps(execute(*json.loads(line))).encode() + b"\n")


socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.request_queue_size = 100
server = socketserver.ThreadingTCPServer((address, 7000), Handler)
starts = Path(data, "starts")
starts.write_text((starts.read_text() if starts.exists() else "") + "x")
for text in sys.argv[5:]:
    print(text.replace("STARTS", str(len(starts.read_text()))).replace("NUMBER", node[1:]).replace(";", "\n"))
if mode == "fragile" and node != "n1":  # Crash states count only once some copy has started.
    threading.Thread(target=tick).start()
print("listening", flush=True)
server.serve_forever()
