"""Small servers whose verdict depends on how Linux treats maps, synchronous writes and dead connections."""

import ctypes
import json
import os
import subprocess
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster
from support.seeds import seeded

SERVERS = Path(__file__).resolve().parent / "servers"
CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
POWER = """{ fault = "power-loss", target = "n1", at = "1s", lasts = "200ms", kept = 0 },
           { fault = "power-loss", target = "n1", at = "3s", lasts = "200ms", kept = 0.5 },"""
DARK = '{ fault = "power-loss", target = "n1", at = "2s", lasts = "1s" }'


class Verdicts:
    """What must hold in both clusters."""

    def setUp(self):
        require_cluster(self.NEEDS)
        self.home = run_folder()

    def run_server(self, system, mode, faults, seconds, *words, code):
        (self.home / "faults.toml").write_text(f"fault = [{faults}]")
        words = seeded(self, ["test", SERVERS / f"{system}.toml", f"--mode={mode}", "--schedule=faults.toml",
                              f"--time-limit={seconds}", *self.OPTIONS, *words])
        done = subprocess.run([CLEW, *words], cwd=self.home, capture_output=True, text=True, timeout=600, check=False)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def store(self, *modes):
        for mode in modes:
            with self.subTest(mode):
                self.run_server("disk", mode, POWER, 5, code=1 if mode.startswith("bad-") else 0)

    def need_library(self, name):
        try:
            ctypes.CDLL(name)
        except OSError:
            self.skipTest(f"there is no {name}")

    def stored(self, name):
        return (self.home / "store/latest" / name).read_text()

    def gaps(self):
        return [gap["what"] for gap in json.loads(self.stored("results.json"))["coverage"]["not_tested"]]

    def test_a_mapped_write_needs_a_sync_of_its_page(self):
        self.store("bad-mmap", "bad-mmap-range", "mmap-msync", "mmap-fsync")

    def test_a_synchronous_write_saves_only_itself(self):
        self.store("bad-odsync-header", "odsync")

    def test_a_range_can_be_zeroed(self):
        self.store("zero-range")

    def test_what_is_not_modelled_is_listed_if_it_was_used(self):
        self.store("odsync-direct")
        self.assertIn("the alignment that O_DIRECT needs", self.gaps())
        self.store("fdatasync")
        self.assertNotIn("the alignment that O_DIRECT needs", self.gaps())

    def test_lmdb_with_a_writable_map(self):
        self.need_library("liblmdb.so.0")
        self.store("lmdb-writemap", "bad-lmdb-writemap")

    def test_a_machine_without_power_closes_no_connection(self):
        self.run_server("net", "bad-half-open", DARK, 5, code=1)
        self.assertNotIn("the leader closed", self.stored("nodes/n2/log") + self.stored("nodes/n3/log"))

    def test_a_keepalive_ends_a_half_open_connection(self):
        self.run_server("net", "keepalive", DARK, 7, code=0)
        self.assertRegex(self.stored("nodes/n2/log"), "Connection (reset by peer|timed out)")

    def test_both_ends_give_up_a_connection_that_is_cut(self):
        self.run_server("net", "correct", f'{{ fault = "partition", target = "n3", at = "2s", lasts = "{self.CUT}s" }}',
                        self.CUT + 4, code=0)
        self.assertIn("dropped a follower: [Errno 110]", self.stored("nodes/n1/log"))
        self.assertIn("[Errno 110]", self.stored("nodes/n3/log"))


class Lab(Verdicts, unittest.TestCase):
    NEEDS, OPTIONS, CUT = "/dev/fuse", (), 6


class Simulated(Verdicts, unittest.TestCase):
    NEEDS, OPTIONS, CUT = "simulator", ("--cluster=sim",), 65

    def test_lmdb(self):
        self.need_library("liblmdb.so.0")
        self.store("lmdb", "bad-lmdb")

    def test_sqlite(self):
        self.store("sqlite", "bad-sqlite")

    def test_rocksdb(self):
        self.need_library("librocksdb.so")
        self.store("rocksdb", "bad-rocksdb")

    def test_a_server_that_dies_of_a_refused_call_has_it_named(self):
        self.assertRegex(self.run_server("disk", "io-uring", POWER, 5, code=4),
                         "does not stay up.* the simulator had refused the system call io_uring_setup")

    def test_keepalives_alone_give_up_a_connection_that_is_cut(self):
        self.run_server("net", "keepalive", '{ fault = "partition", target = "n3", at = "2s", lasts = "5s" }', 9, code=0)
        self.assertIn("[Errno 110]", self.stored("nodes/n3/log"))

    def test_a_cut_that_is_shorter_than_the_timeout_ends_no_connection(self):
        # Only a write to n1 sends anything across the cut.
        self.run_server("net", "correct", '{ fault = "partition", target = "n3", at = "2s", lasts = "900ms" }', 9,
                        "--rate=150", code=0)
        self.assertNotIn("Errno 110", self.stored("nodes/n1/log") + self.stored("nodes/n3/log"))
