"""Runs of a small store with a choice of storage bugs: the disk model, and known issues."""

import json
import os
import re
import subprocess
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()

# n1 keeps the registers in a log. The other nodes pass requests on to it.
SERVER = r'''
import contextlib, ctypes, http.client, http.server, json, mmap, os, socket, socketserver, struct, sys, time
data, address, node, quirks = sys.argv[1:]
quirks = quirks.split(",")
os.chdir(data)

def sync(fd):
    if "syncfs" in quirks:
        assert ctypes.CDLL(None).syncfs(fd) == 0
        return
    for _ in range(2 if "retries" in quirks else 1):
        with contextlib.suppress(OSError):
            return os.fsync(fd)
    print("fsync failed: Input/output error", flush=True)
    os._exit(3)

def sync_folder():
    folder = os.open(".", os.O_RDONLY)
    sync(folder)
    os.close(folder)

def save(name, text, flags=0):
    fd = os.open(name, os.O_WRONLY | os.O_CREAT | flags)
    os.write(fd, text)
    sync(fd)
    os.close(fd)

aio = ctypes.c_ulong()
def append_by_aio(text):
    setup, submit, wait = (206, 209, 208) if os.uname().machine == "x86_64" else (0, 2, 4)
    call, page, fd = ctypes.CDLL(None).syscall, mmap.mmap(-1, 4096), os.open("log", os.O_WRONLY | os.O_CREAT | os.O_DIRECT)
    assert aio.value or call(setup, 1, ctypes.byref(aio)) == 0
    page.write(text)
    end = os.fstat(fd).st_size
    os.ftruncate(fd, end + 4096)  # A write that extends its file is not asynchronous.
    buffer = ctypes.addressof(ctypes.c_char.from_buffer(page))
    request = ctypes.c_char_p(struct.pack("QIIHhIQQq16x", 0, 0, os.RWF_DSYNC, 1, 0, fd, buffer, 4096, end))
    assert call(submit, aio, 1, ctypes.byref(request)) == call(wait, aio, 1, 1, ctypes.create_string_buffer(32), None) == 1
    os.close(fd)

for name in ("header", "index"):
    if os.path.exists(name) and open(name, "rb").read() != b"x" * 4096:
        sys.exit(f"{time.time()} {data}/{name}: the {name} is damaged")
if "special-files" in quirks:
    for name in set(os.listdir()) & {"socket", "fifo"}:
        os.remove(name)
    control = socket.socket(socket.AF_UNIX)
    control.bind("socket")
    control.listen()
    socket.socket(socket.AF_UNIX).connect("socket")
    os.mkfifo("fifo")
keys = {}
if os.path.exists("log"):
    for line in open("log", "rb"):
        if line.endswith(b"\n") and line.startswith(b"/") and len(line.split()) == 2:
            keys.update([line.decode().split()])

def store(key, value):
    keys[key] = value
    if key.startswith("/clew-"):  # Requests before the load leave the disk empty.
        return
    if "header" in quirks and not os.path.exists("header"):
        open("header", "w").close()
        sync_folder()
        save("header", b"x" * 4096)
    trials = "../../../crash-states.jsonl"  # The second bug waits for the first to be found.
    if "index" in quirks and os.path.exists(trials) and '"failed"' in open(trials).read():
        save("index", b"x" * 4096, os.O_TRUNC)
    if "panics" in quirks and os.path.exists("log"):
        for what in ["lease"] + ["queue"] * ("twice" in quirks):
            print(f"panic: {what} {len(keys)} is gone", flush=True)
    if "renames" in quirks:
        save("new", "".join(f"{k} {v}\n" for k, v in keys.items()).encode(), os.O_TRUNC)
        os.rename("new", "log")
        save("counter", b"x", os.O_APPEND)
        if "syncs-folder" in quirks:
            sync_folder()
    elif "direct" in quirks:
        append_by_aio(f"\n{key} {value}\n".encode())
    else:
        save("log", f"\n{key} {value}\n".encode(), os.O_APPEND)

class Handler(http.server.BaseHTTPRequestHandler):
    def handle_request(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == "/status":
            return self.reply(200, json.dumps({"leader": "n1", "me": node, "term": 1}).encode())
        if node != "n1":
            leader = http.client.HTTPConnection(address.rsplit(".", 1)[0] + ".1", 8000, timeout=1)
            leader.request(self.command, self.path, body)
            response = leader.getresponse()
            return self.reply(response.status, response.read())
        if self.command != "GET":
            *old, new = body.decode().split()
            if old and old[0] != keys.get(self.path, "null"):
                return self.reply(409, b"")
            store(self.path, new)
        self.reply(200 if self.path in keys else 404, keys.get(self.path, "").encode())
    do_GET = do_PUT = do_POST = handle_request

    def reply(self, status, body):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass

socketserver.TCPServer.request_queue_size = 128
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer((address, 8000), Handler).serve_forever()
'''

SYSTEM = """
broken = ["panic: "]
[service]
command = ["python3", "{here}/server.py", "{data}", "{address}", "{node}", "{quirks}"]
[options]
quirks = { default = "none", help = "how the server differs from a correct one" }
[client]
port = 8000
read = { request = "GET /{key}", absent = 404 }
write = { request = "PUT /{key}", body = "{value}" }
cas = { request = "POST /{key}", body = "{old} {new}", refused = 409 }
[leader]
request = "GET /status"
leader = "/leader"
me = "/me"
term = "/term"
"""


class Case(unittest.TestCase):
    def setUp(self):
        self.home = run_folder()
        (self.home / "server.py").write_text(SERVER)
        (self.home / "my.toml").write_text(SYSTEM)

    def clew(self, *words, code):
        done = subprocess.run([CLEW, *seeded(self, words)], cwd=self.home, capture_output=True, text=True, timeout=300, check=False)
        if done.returncode == 4:
            require_cluster("/dev/fuse")
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def run_store(self, quirks, *words, code, seconds=None, nodes=1):
        """A run that must fail has time to spare, since it ends at its finding."""
        return self.clew("test", "my.toml", "-q", f"--nodes={nodes}", "--rate=150", "--fail-fast", f"--quirks={quirks}",
                         f"--time-limit={seconds or (60 if code else 3)}", "--verbose", *words, code=code)

    def stored(self, name):
        return (self.home / "store/latest" / name).read_text()

    def gaps(self):
        return [gap["what"] for gap in json.loads(self.stored("results.json"))["coverage"]["not_tested"]]


class DiskModel(Case):
    ERRORS = ("--nemesis=disk:fsync-error", "--nemesis-interval=500ms")
    POWER = ("--nemesis=power-loss", "--nemesis-interval=500ms")

    def test_a_retried_fsync_loses_acknowledged_writes(self):
        self.assertIn("NOT LINEARIZABLE", self.run_store("retries", *self.ERRORS, code=1))

    def test_a_server_may_exit_at_a_failed_fsync(self):
        self.run_store("none", *self.ERRORS, code=0)

    def test_an_asynchronous_write_with_dsync_is_durable(self):
        self.run_store("direct", *self.POWER, code=0)

    def test_a_scenario_finds_the_retry(self):
        scenario = ("--nemesis=scenario:retried-fsyncs", "--crash-states=off")
        self.assertIn("NOT LINEARIZABLE", self.run_store("retries", *scenario, nodes=3, code=1))

    def test_syncfs_saves_everything_and_special_files_work(self):
        self.run_store("syncfs,special-files", *self.POWER, "--crash-states=on", code=0)
        self.assertIn('"started"', self.stored("crash-states.jsonl"))

    def test_only_the_posix_model_needs_an_fsync_of_the_folder(self):
        self.run_store("renames", *self.POWER, code=0)
        self.assertIn("a missing fsync of a folder", self.gaps())
        self.run_store("renames,syncs-folder", *self.POWER, "--disk-model=posix", code=0)
        self.assertNotIn("a missing fsync of a folder", self.gaps())
        out = self.run_store("renames,special-files", *self.POWER, "--disk-model=posix", code=1)
        self.assertIn("NOT LINEARIZABLE", out)
        self.assertNotIn("could not be kept", out)


class KnownIssues(Case):
    CRASHES = ("--nemesis=none", "--crash-states=on")

    @staticmethod
    def suggested(out):
        """The lines of TOML that a run has printed."""
        lines = re.findall(r"^    (\[\[known_issue\]\]|\w+ = .*)$", out, re.MULTILINE)
        return "\n".join(lines) + "\n"

    def waive(self, toml):
        with (self.home / "my.toml").open("a") as file:
            file.write(toml)

    def test_a_waived_crash_state_hides_no_other(self):
        out = self.run_store("header", *self.CRASHES, code=1)
        self.assertIn("It had acknowledged nothing", out)
        self.assertIn('diagnosis = "empty-node"', self.suggested(out))
        self.waive(self.suggested(out))

        waived = self.run_store("header", *self.CRASHES, code=0, seconds=8)
        for out in waived, self.clew("check", "store/latest", code=0):
            self.assertIn("KNOWN ISSUES ONLY", out)
            self.assertRegex(out, r"Waived as known \(TODO\): .*the header is damaged")
        self.assertIn("<skipped", self.stored("junit.xml"))

        out = self.run_store("header,index", *self.CRASHES, code=1)
        self.assertRegex(out, r"Waived as known \(TODO\): .*the header is damaged")
        self.assertIn("the index is damaged", self.suggested(out))
        self.assertNotRegex(self.suggested(out), "header|empty-node")
        self.assertIn("the index is damaged", self.stored("nodes/n1/crash-state-2/log"))

    def test_a_waived_panic_hides_no_other(self):
        self.waive(self.suggested(self.run_store("panics", "--nemesis=none", code=1)))
        out = self.run_store("panics,twice", "--nemesis=none", code=1)
        self.assertIn('text = "panic: queue * is gone"', self.suggested(out))
        self.assertNotIn("lease", self.suggested(out))
        self.waive(self.suggested(out))
        self.run_store("panics,twice", "--nemesis=none", code=0)

    def test_a_waiver_in_a_matrix_outlasts_fail_fast(self):
        matrix = """
            options = { nodes = 1, rate = 150, time-limit = 3, fail-fast = true, quirks = "panics,twice" }
            [[matrix]]
            system = "my.toml"
            workload = "register"
            nemesis = "none"
            [[known_issue]]
            fingerprint = "*:says-broken:*"
            text = "%s"
            reason = "DB-1"
            expires = 2999-01-01
        """
        (self.home / "matrix.toml").write_text(matrix % "is gone")
        out = self.clew("test-all", "matrix.toml", "-q", code=0)
        self.assertIn("1 waived as known", out)
        self.assertNotIn("is it fixed?", out)
        self.assertNotIn("--fail-fast ended it", self.stored("results.json"))
        (self.home / "matrix.toml").write_text(matrix % "lease 7 is gone")
        self.clew("test-all", "matrix.toml", "-q", code=1)

    def test_an_expired_issue_waives_nothing(self):
        self.waive('[[known_issue]]\nfingerprint = "*"\nreason = "DB-1"\nexpires = 2020-01-01\n')
        self.assertIn("expired on 2020-01-01", self.run_store("panics", "--nemesis=none", code=1))

    def test_a_text_that_matches_anything_is_refused(self):
        self.waive('[[known_issue]]\nfingerprint = "*"\nreason = "DB-1"\ntext = "404"\n')
        self.assertRegex(self.run_store("none", code=254), r"my.toml:\d+: text would match anything")
