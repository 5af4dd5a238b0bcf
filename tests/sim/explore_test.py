#!/usr/bin/env python3
"""Tests of clew explore, on clew's own Raft.

    CLEW_BINARY=build/release/clew tests/sim/explore_test.py [Findings] [Options]
"""

import json
import shlex
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path
from xml.etree import ElementTree

sys.dont_write_bytecode = True
from simulator_test import CLEW, Case, run, setUpModule  # noqa: E402, F401

SUBJECTS = CLEW.with_name("clew-subjects")


class Search(Case):
    def subjects(self, *words, code):
        done = run(SUBJECTS, *words, cwd=self.home)
        self.assertEqual(done.returncode, code, done.stderr[-2000:] + done.stdout[:4000])
        return done.stdout + done.stderr

    def exploration(self):
        files = list(self.home.glob("store/explore/2*/exploration.json"))
        return json.loads(max(files).read_text()) if files else {}

    def interrupt_when(self, condition, *words):
        search = subprocess.Popen([SUBJECTS, "explore", *words, "--budget=1h", "--progress=json",
                                   "--progress-interval=100ms"], cwd=self.home, stdout=subprocess.DEVNULL,
                                  stderr=subprocess.PIPE, text=True)
        self.addCleanup(lambda: (search.kill(), search.communicate()))
        deadline = time.monotonic() + 600
        while not condition(json.loads(search.stderr.readline())):
            self.assertLess(time.monotonic(), deadline)
        search.send_signal(signal.SIGINT)
        search.communicate(timeout=200)
        return search.returncode


class Findings(Search):
    def test_a_bug_is_found_minimized_and_stored(self):
        said = self.subjects("explore", "raft", "--bug=M4", "--nemesis=partition,pause", "--fail-fast", "--jobs=1",
                             "--budget=9m", "--minimize-for=20s", code=1)
        self.assertIn("1 FINDING", said)
        (finding,) = self.exploration()["findings"]
        self.assertTrue(finding["repeats"])
        self.assertLessEqual(finding["faults"], finding["faults_at_first"])
        self.assertEqual(list(self.home.glob("store/raft-register/2*")), [self.home / finding["folder"]])
        self.assertIn("trace: identical", self.subjects("replay", finding["folder"], code=1))
        self.assertIn("The failure is repeatable", self.subjects(*shlex.split(finding["command"])[1:], code=1))
        folder = self.home / "store/explore/latest"
        self.assertEqual(len(ElementTree.parse(folder / "junit.xml").findall(".//failure")), 1)
        link = ElementTree.parse(folder / "report.html").find(".//a").get("href")
        self.assertTrue((folder / link).is_file(), link)

    def test_an_interrupt_stores_what_was_found(self):
        self.assertEqual(self.interrupt_when(lambda now: now["finding_count"] > 0, "raft", "--bug=M4", "--jobs=1",
                                             "--nemesis=partition"), 1)
        self.assertTrue(self.exploration()["findings"][0]["repeats"])

    def test_a_correct_store_leaves_only_seeds_and_counts(self):
        self.assertEqual(self.interrupt_when(lambda now: now["passed"] + now["failed"] >= 5, "raft", "--jobs=1"), 130)
        search = self.exploration()
        self.assertEqual(search["findings"], [])
        self.assertGreaterEqual(len({each["seed"] for each in search["runs"]}), 5)
        self.assertGreater(sum(search["faults"].values()), 5)
        self.assertEqual([path.name for path in (self.home / "store").iterdir()], ["explore"])


class Options(Search):
    def test_what_a_search_cannot_do_is_refused(self):
        for word, text in (("--test-count=2", "--test-count is for clew test"), ("--cluster=lab", "always simulated"),
                           ("--nemesis=none", "a search needs faults"), ("--budget=soon", "--budget"),
                           ("--nodse=3", "--nodes"), ("--existing", "--existing")):
            self.assertIn(text, self.subjects("explore", "raft", word, code=254))
        self.assertFalse((self.home / "store").exists())

    def test_a_budget_without_a_run_is_no_pass(self):
        self.assertIn("TOO FEW VERDICTS", self.subjects("explore", "raft", "--budget=1ms", code=2))

    def test_a_server_that_does_not_start_ends_the_search(self):
        self.clew("new", "my")
        Path(self.home / "my-store.py").write_text("raise SystemExit(3)\n")
        self.assertIn("exited with 3", self.clew("explore", "my.toml", code=4))


if __name__ == "__main__":
    result = unittest.main(exit=False).result
    for _, reason in result.skipped:
        print("skipped:", reason)
    sys.exit(1 if not result.wasSuccessful() else 77 if result.skipped else 0)
