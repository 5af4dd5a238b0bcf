"""A correct store of registers and sets on one or more nodes, with one trait. store.py TRAIT NODE FOLDER

The nodes keep their state in one shared folder, and a journal each on their own disks.
"""

import _socket
import json
import os
import signal
import sys
import time

TRAIT, NODE, FOLDER = sys.argv[1:]
SHARED, DATA = FOLDER + "/../shared/", FOLDER + "/data/"
JOURNAL = {"journal-in-tmp": "/tmp/journal", "journal-in-dot-folder": FOLDER + "/.state/journal"}.get(TRAIT, DATA + "journal")


def count_start():
    with open(DATA + "starts", "ab", 0) as file:
        file.write(b"x")
        os.fsync(file.fileno())
        return file.tell()


def start(number):
    if TRAIT == "copies" and number > 1:
        os.copy_file_range(os.open(JOURNAL, os.O_RDONLY), os.memfd_create("copy"), 100)
    if TRAIT == "never-forms":  # A crash in its first start leaves a lock, on which each later start waits.
        while os.path.exists(DATA + "lock"):
            time.sleep(5)
        for name in ["lock", *"abcdefghijklmnopqrst"] * (number == 1):
            os.fsync(os.open(DATA + name, os.O_CREAT | os.O_WRONLY))
        if number == 1:
            os.unlink(DATA + "lock")


def read(key):
    try:
        with open(SHARED + key) as file:
            return json.load(file)
    except FileNotFoundError:
        return None


def write(key, value):
    with open(JOURNAL, "ab", 0) as journal:
        journal.write(b"x")
    with open(SHARED + "." + NODE, "w") as draft:
        json.dump(value, draft)
    os.rename(draft.name, SHARED + key)
    return 200, {}


def respond(method, key, body):
    if (TRAIT, STARTS) == ("stuck-until-restart", 2) or (TRAIT, NODE) == ("witness", "n3"):
        return 500, {"error": "stuck"}
    if method == "GET":
        value = read(key)
        return 200, {"value": "OK" if TRAIT == "text-for-set" and key[0] == "k" and os.urandom(1) < b"\x20" else value}
    if method == "PUT":
        return write(key, body)
    if method == "PATCH":
        if TRAIT == "add-crashes":
            signal.raise_signal(signal.SIGSEGV)
        return write(key, [*(read(key) or []), body])
    if TRAIT == "cas-dies" and STARTS > 1:
        return 500, {"error": "internal"}
    return write(key, body[1]) if read(key) == body[0] else (409, {})


for folder in SHARED, os.path.dirname(JOURNAL):
    os.makedirs(folder, exist_ok=True)
STARTS = count_start()
start(STARTS)
listener = _socket.socket()
listener.setsockopt(_socket.SOL_SOCKET, _socket.SO_REUSEADDR, 1)
listener.bind(("", 8080))
listener.listen(128)
while True:
    connection = listener._accept()[0]
    try:
        if request := os.read(connection, 4096).decode():
            method, path = request.split()[:2]
            status, reply = respond(method, path[1:], json.loads(request.partition("\r\n\r\n")[2] or "null"))
            text = json.dumps(reply)
            os.write(connection, f"HTTP/1.1 {status} -\r\nConnection: close\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())
    except ConnectionError:
        pass
    os.close(connection)
