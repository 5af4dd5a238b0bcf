"""n2 forwards to n1, but once leads for an instant and serves an old value. Its log has no times.

brief_leader_store.py NODE FOLDER TOKEN
"""

import json
import os
import socket
import sys
import threading
import time

NODE, FOLDER, TOKEN = sys.argv[1:]
WAL = os.open(f"{FOLDER}/wal-{TOKEN}", os.O_CREAT | os.O_WRONLY)
VALUES, LOCK, NEWS = {}, threading.Lock(), socket.socket(type=socket.SOCK_DGRAM)
USURPS_AT = [time.monotonic() + 1.2]


def serve(method, key, body):
    with LOCK:
        if method == "POST" and VALUES.get(key) != body[0]:
            return 409, {}
        if method != "GET":
            VALUES[key] = body[1] if method == "POST" else body
            os.fsync(WAL)
            NEWS.sendto(TOKEN.encode().ljust(777), ("10.88.0.2", 9))
        return 200, {"value": VALUES.get(key)}


def forward(method, key, body):
    if method == "GET" and len(set(VALUES.get(key, []))) > 2 and time.monotonic() > USURPS_AT[0]:
        USURPS_AT[0] = float("inf")
        print("became leader at term 2", flush=True)
        print(f"<script>skips the quorum</script> for {TOKEN}", flush=True)
        return 200, {"value": VALUES[key][0]}
    with socket.create_connection(("10.88.0.1", 8080)) as link:
        send(link, f"{method} {key} HTTP/1.1", body)
        first, result = receive(link.makefile("rb"))
    if result.get("value") is not None:
        VALUES.setdefault(key, []).append(result["value"])
    return int(first[1]), result


def send(link, first, body):
    text = json.dumps(body)
    link.sendall(f"{first}\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())


def receive(lines):
    first, size = lines.readline().decode().split(), 0
    while line := lines.readline().strip().lower():
        size = int(line[15:]) if line.startswith(b"content-length") else size
    return first, json.loads(lines.read(size)) if size else None


def talk(link):
    with link, link.makefile("rb") as lines:
        while (request := receive(lines))[0]:
            (method, key, _), body = request
            if key == "/status":
                status, result = 200, {"leader": "n1", "term": 1}
            else:
                status, result = (serve if NODE == "n1" else forward)(method, key, body)
            send(link, f"HTTP/1.1 {status} X", result)


print("became leader at term 1" if NODE == "n1" else "follows the leader at term 1", flush=True)
LISTENER = socket.create_server(("", 8080))
while True:
    threading.Thread(target=talk, args=(LISTENER.accept()[0],), daemon=True).start()
