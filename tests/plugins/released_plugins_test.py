"""Plug-ins that were written for a release still compile, and take part in a run."""

import json
import os
import subprocess
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster, require_download
from support.seeds import seeded

CLEW = Path(os.environ["CLEW_BINARY"]).resolve().with_name("clew-released")


class Runs(unittest.TestCase):
    def setUp(self):
        require_cluster("simulator")
        self.home = run_folder()
        self.latest = self.home / "store/latest"

    def clew(self, *words):
        done = subprocess.run([CLEW, *seeded(self, words)], cwd=self.home, capture_output=True, text=True, timeout=600, check=False)
        require_download(done)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def results_of(self, *words):
        self.clew("test", *words, "--cluster=sim", "--nodes=3", "--time-limit=10", "--rate=30")
        return json.loads((self.latest / "released.json").read_text())

    def test_a_system_a_report_and_a_command(self):
        self.assertGreater(self.results_of("released-quorum-store", "--nemesis=none")["ops"]["ok"], 50)
        (self.latest / "report.html").unlink()
        self.clew("released-report", "latest")
        self.assertIn("released-quorum-store", (self.latest / "report.html").read_text())

    def test_a_workload_a_fault_an_oracle_and_a_model(self):
        results = self.results_of("etcd", "-w", "released-counter", "--nemesis=released-pause", "--nemesis-interval=2")
        self.assertIn("released-revisions", json.dumps(results))
        self.assertIn("released-pause", json.dumps(results["faults"]))
        self.assertEqual((self.latest / "old-declarations.txt").read_text().splitlines(),
                         ["the pointer and the optional name one leader", "the model accepts 2 and rejects 1"])

    def test_a_check_with_a_probe(self):
        # Its probe takes part only in a steered run of the lab.
        self.clew("test", "etcd", "--nodes=3", "--time-limit=10", "--nemesis=scenario:idle-follower")
        self.assertIn("released-transfers", (self.latest / "released.json").read_text())
        self.assertTrue((self.latest / "released-transfers.jsonl").read_text())
