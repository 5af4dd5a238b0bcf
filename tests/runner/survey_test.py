"""What fails the survey, on the runs that a release has stored."""

import json
import sys
import tarfile
import unittest
from pathlib import Path

from support.folders import run_folder

TESTS = Path(__file__).resolve().parents[1]
sys.path.append(str(TESTS / "bench"))
import survey_report  # noqa: E402

STALE = {"system": "etcd", "finding": "^linearizable/stale-read", "kind": "by design", "evidence": "The run has --serializable."}


class Report(unittest.TestCase):
    def setUp(self):
        self.home = run_folder()
        with tarfile.open(TESTS / "data/released/1171891.tar.gz") as archive:
            archive.extractall(self.home)
        self.store = self.home / "1171891/store"

    def problems(self, job, code, *expected, part="test", systems=("etcd",)):
        skip = {it: "not stored" for it in survey_report.PARTS if it != part}
        result = {"system": "etcd", "part": part, "exit": code, "store": self.store / job, "cpu": 60}
        self.table, problems = survey_report.report(systems, [result], {"expected": expected, "systems": {"etcd": {"skip": skip}}})
        return "".join(problems)

    def test_only_a_listed_finding_with_its_evidence_passes(self):
        self.assertEqual(self.problems("etcd-register", 1, STALE), "")
        self.assertIn("| violation | skipped |  | 1 by design |", self.table)
        for other in {"system": "nats"}, {"finding": "lost-write"}, {"log": "no such line"}, {"fault": "erase"}:
            self.assertIn("not expected: linearizable/stale-read", self.problems("etcd-register", 1, STALE | other))
        for other in {"kind": "false alarm"}, {"evidence": ""}:
            self.assertIn("needs evidence, and a kind", self.problems("etcd-register", 1, STALE | other))

    def test_the_log_of_a_crash_state_is_evidence(self):
        entry = STALE | {"log": "bad header"}
        self.assertIn("not expected", self.problems("etcd-register", 1, entry))
        state = self.store / "etcd-register/latest/nodes/n1/crash-state"
        state.mkdir(parents=True)
        (state / "log").write_text("bad header")
        self.assertEqual(self.problems("etcd-register", 1, entry), "")

    def test_a_search_is_checked_by_its_stored_findings(self):
        file = self.store / "explore/latest/exploration.json"
        search = json.loads(file.read_text())
        search["findings"][0] |= {"folder": str(self.store / "etcd-register/latest"), "difference": ""}
        file.write_text(json.dumps(search))
        self.assertEqual(self.problems("", 1, STALE, part="search"), "")
        self.assertIn("not expected", self.problems("", 1, part="search"))

    def test_a_failure_that_the_search_could_not_confirm_is_checked_by_its_repetition(self):
        file = self.store / "explore/latest/exploration.json"
        trouble = {"text": "there was no time to confirm this: Stale read", "abnormal": True, "command": "clew test etcd"}
        file.write_text(json.dumps(json.loads(file.read_text()) | {"findings": [], "troubles": [trouble]}))
        for again, expected, problem in ("none", [STALE], "undecided"), ("steered", [STALE], "undecided"), ("etcd-register", [], "not expected"):
            (self.store / "confirm-0").unlink(missing_ok=True)
            (self.store / "confirm-0").symlink_to(self.store / again)
            self.assertIn(problem, self.problems("", 0, *expected, part="search"))
        self.assertEqual(self.problems("", 0, STALE, part="search"), "")

    def test_an_error_a_missing_system_and_another_trace_fail(self):
        self.assertEqual(self.problems("steered", 0), "")
        for job, code in ("steered", 2), ("steered", 255), ("none", 0), ("none", 4):
            self.assertIn("has no verdict", self.problems(job, code))
        self.assertIn("nats: the test was skipped without a reason", self.problems("steered", 0, systems=("etcd", "nats")))
        for again, is_identical in ("simulated", True), ("etcd-register", False):
            link = self.store / "simulated/again"
            link.symlink_to(self.store / again)
            self.assertEqual(self.problems("simulated", 0, part="replay") == "", is_identical)
            link.unlink()
