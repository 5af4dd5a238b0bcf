""".ci/nightly, in a copy whose programs only exit."""

import os
import shutil
import subprocess
import tarfile
import unittest
from pathlib import Path

from support.folders import run_folder


class Steps(unittest.TestCase):
    def setUp(self):
        self.top = run_folder()
        (self.top / ".ci").mkdir()
        shutil.copy(Path(__file__).resolve().parents[2] / ".ci/nightly", self.top / ".ci")
        for name, script in {"clew": "install_packages() { false; }", ".ci/lint": "sleep 600"}.items():
            (self.top / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.top / name).chmod(0o755)

    def nightly(self, *words, code, **variables):
        done = subprocess.run([self.top / ".ci/nightly", *words], capture_output=True, text=True, timeout=120, check=False,
                              env=os.environ | variables)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_a_failed_command_fails_its_step_and_no_other(self):
        self.assertRegex(self.nightly("fuzz", "asan", code=1), r"fuzz \| failed with 1 .*\n\| asan \| passed")

    def test_a_failed_step_keeps_its_runs(self):
        run = run_folder()
        (run / "history.jsonl").touch()
        (self.top / "clew").write_text(f"#!/bin/sh\necho kept: {run}; exit 1")
        self.assertIn("| asan | failed with 1 (short)", self.nightly("--short", "asan", code=1))
        with tarfile.open(self.top / "build/nightly/asan-runs.tar.gz") as kept:
            self.assertIn(f"{run}/history.jsonl"[1:], kept.getnames())

    def test_detection_fails_if_no_run_has_a_verdict(self):
        for mistake, ending, code in ("none", 0, 0), ("none", 2, 2), ("none", 255, 2), ("M1", 1, 0), ("M1", 255, 2):
            (self.top / "clew").write_text(f"#!/bin/sh\nexit {ending}")
            done = subprocess.run([Path(__file__).parents[1] / "subjects/detect.py", mistake, "--binary", self.top / "clew",
                                   "--results", self.top / f"{mistake}-{ending}"], env=os.environ | {"TMPDIR": str(self.top)},
                                  capture_output=True, timeout=120, check=False)
            self.assertEqual(done.returncode, code, (mistake, ending))

    def test_a_step_that_did_not_run_is_no_pass(self):
        self.nightly("asan", code=0)
        self.assertIn("| tsan | not run", self.nightly("--summary", code=1))

    def test_a_step_has_a_deadline(self):
        self.assertIn("| analyzer | timed out", self.nightly("analyzer", code=1, CLEW_STEP_TIMEOUT="0.2"))

    def test_a_wrong_name_starts_nothing(self):
        self.assertIn("no step 'msan'", self.nightly("asan", "msan", code=254))
        self.assertFalse((self.top / "build").exists())
