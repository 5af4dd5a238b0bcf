#!/usr/bin/env python3
"""A client program for clew's example store. Change perform() to your store's protocol;
clew client-check tells what is wrong. The rules are in docs/reference/client-protocol.md."""
import http.client, json, os, select, sys, time

store = None  # The connection.


class NotSent(Exception):
    """No byte was sent, so the operation failed."""


def ask(method, path, body, deadline):
    """Sends one request, and never retries. Returns the status and the body."""
    global store
    if store and (not store.sock or select.select([store.sock], [], [], 0)[0]):
        store = None  # The server closed the idle connection.
    if not store:
        fresh = http.client.HTTPConnection(os.environ["CLEW_ADDRESS"], timeout=deadline - time.monotonic())
        try:
            fresh.connect()
        except OSError as e:
            raise NotSent(e)
        store = fresh
    store.sock.settimeout(max(0.001, deadline - time.monotonic()))
    store.request(method, path, None if method == "GET" else json.dumps(body))
    answer = store.getresponse()
    return answer.status, json.loads(answer.read())


def perform(f, key, value, deadline):
    """Performs one operation, and returns its outcome."""
    method = {"read": "GET", "write": "PUT", "cas": "POST"}[f]
    body = {"old": value[0], "new": value[1]} if f == "cas" else value
    status, said = ask(method, "/kv/" + key, body, deadline)
    if status == 200:
        return {"type": "ok", "value": said["value"] if f == "read" else None}
    if status == 404 and f == "read":
        return {"type": "ok", "value": None}
    if status == 409 and f == "cas":
        return {"type": "fail", "error": "compare-failed"}
    if said == "nothing was done":
        return {"type": "fail", "error": said}
    return {"type": "info", "error": f"HTTP {status}: {said}"}  # It may have taken effect.


print(json.dumps({"clew": 1, "verbs": ["read", "write", "cas"]}), flush=True)
process = None
for line in sys.stdin:
    op = json.loads(line)
    if op["process"] != process:  # A new process gets a new connection.
        process, store = op["process"], None
    try:
        answer = perform(op["f"], op["key"], op["value"], time.monotonic() + op["timeout"])
    except NotSent as e:
        answer = {"type": "fail", "error": f"not sent: {e}"}
    except Exception as e:
        store, answer = None, {"type": "info", "error": f"{type(e).__name__}: {e}"}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
