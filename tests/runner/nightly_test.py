""".ci/nightly, in a copy whose programs only exit."""

import os
import shutil
import subprocess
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

    def test_a_step_that_did_not_run_is_no_pass(self):
        self.nightly("asan", code=0)
        self.assertIn("| tsan | not run", self.nightly("--summary", code=1))

    def test_a_step_has_a_deadline(self):
        self.assertIn("| analyzer | timed out", self.nightly("analyzer", code=1, CLEW_STEP_TIMEOUT="0.2"))

    def test_a_wrong_name_starts_nothing(self):
        self.assertIn("no step 'msan'", self.nightly("asan", "msan", code=254))
        self.assertFalse((self.top / "build").exists())
