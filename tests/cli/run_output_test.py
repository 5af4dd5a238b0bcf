"""What a run prints, stores and passes on. The tests share one run of a real etcd, and leave it unchanged."""

import csv
import json
import os
import subprocess
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster, require_download

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()


class FailedGate(unittest.TestCase):
    @classmethod
    def clew(cls, *words, **variables):
        return subprocess.run([CLEW, *words], cwd=cls.home, env=os.environ | variables, capture_output=True, text=True,
                              timeout=300, check=False)

    @classmethod
    def setUpClass(cls):
        require_cluster()
        cls.home = run_folder()
        (cls.home / "summary").write_text("# before\n")
        cls.done = cls.clew("test", "etcd", "--nodes=1", "--rate=100", "--time-limit=2", "--nemesis=none", "--data=disk",
                            "--mix=1:1:4", "--gate=p99<1us", "--on-finish=env >told; cat >stdin; exit 7",
                            GITHUB_ACTIONS="true", GITHUB_STEP_SUMMARY=str(cls.home / "summary"))
        require_download(cls.done)
        assert cls.done.returncode == 3, cls.done.stdout + cls.done.stderr
        cls.folder = (cls.home / "store/latest").resolve()

    def test_on_finish_gets_the_results_and_its_failure_is_only_a_warning(self):
        self.assertLessEqual({f"CLEW_RUN={self.folder}", "CLEW_EXIT=3"}, set((self.home / "told").read_text().splitlines()))
        self.assertEqual((self.home / "stdin").read_text(), (self.folder / "results.json").read_text())
        self.assertIn("warning: --on-finish exited with 7", self.done.stderr)

    def test_github_gets_one_annotation_and_the_summary(self):
        self.assertIn("\n::error title=clew%3A GATE FAILED%3A etcd", self.done.stderr)
        self.assertEqual(self.done.stderr.count("\n::"), 1)
        self.assertNotIn("::error", self.done.stdout)
        self.assertEqual((self.home / "summary").read_text(), f"# before\n{(self.folder / 'summary.md').read_text()}\n")

    def test_preallocated_files_take_no_space(self):
        files = [path.stat() for path in (self.folder / "nodes").rglob("*")]
        self.assertGreater(sum(file.st_size for file in files), 60e6)
        self.assertLess(sum(file.st_blocks for file in files) * 512, 20e6)

    def test_another_parser_reads_each_request_from_the_csv(self):
        events = map(json.loads, (self.folder / "history.jsonl").read_text().splitlines())
        requests = [(it["f"], it.get("value")) for it in events if it["type"] == "invoke"]
        self.assertIn("cas", dict(requests))
        rows = csv.DictReader(self.clew("export", "latest", "--to=csv").stdout.splitlines())
        self.assertEqual([(row["f"], json.loads(row["asked"] or "null")) for row in rows], requests)
