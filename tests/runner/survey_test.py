"""What fails the survey, on the runs that a release has stored."""

import json
import subprocess
import sys
import tarfile
import unittest
from pathlib import Path

from support.folders import run_folder

TESTS = Path(__file__).resolve().parents[1]
sys.path.append(str(TESTS / "bench"))
import survey_report  # noqa: E402

STALE = {"system": "etcd", "anomalies": ["linearizable/stale-read"], "diagnoses": ["stale-read", "none"],
         "says": "read", "after": [{"fault": ".*", "on": "any"}], "kind": "real bug", "evidence": "The run has --serializable."}


class Report(unittest.TestCase):
    def setUp(self):
        self.home = run_folder()
        with tarfile.open(TESTS / "data/released/1171891.tar.gz") as archive:
            archive.extractall(self.home)
        self.store = self.home / "1171891/store"

    def problems(self, job, code, *expected, part="test", systems=("etcd",), beside=()):
        skip = {it: "not stored" for it in survey_report.PARTS if it != part}
        result = {"system": "etcd", "part": part, "exit": code, "store": self.store / job, "cpu": 60}
        results = [result, *(result | {"exit": 0, "store": self.store / it} for it in beside)]
        self.table, undecided, problems = survey_report.report(systems, results, {"expected": expected, "systems": {"etcd": {"skip": skip}}})
        self.undecided = "".join(undecided)
        return "".join(problems)

    def test_only_a_listed_finding_with_its_evidence_passes(self):
        self.assertEqual(self.problems("etcd-register", 1, STALE), "")
        self.assertIn("| violation | skipped |  | 1 real bug |", self.table)
        for other in {"system": "nats"}, {"anomalies": ["linearizable/lost-update"]}, {"after": [{"log": "no such line"}]}, {"after": [{"fault": "erase"}]}:
            self.assertIn("not expected: linearizable/stale-read", self.problems("etcd-register", 1, STALE | other))
        for other in {"kind": "false alarm"}, {"evidence": ""}:
            self.assertIn("needs evidence, and a kind", self.problems("etcd-register", 1, STALE | other))

    def test_an_entry_must_name_its_anomalies_and_a_cause(self):
        for other, mistake in (({"says": ""}, "the server's own evidence"), ({"kind": "needs an operator"}, "only a server that has stopped"),
                               ({"after": [{"log": "x", "within": 3000}]}, "from its finding"),
                               ({"diagnoses": []}, "must name"), ({"anomalies": ["linearizable/"]}, "must name"),
                               ({"fault": "kill"}, "has no key fault"), ({"after": [{"fault": "kill", "on": "all"}]}, "has a cause that"),
                               ({"after": [{"log": "x", "in-window": True}]}, "has a cause that")):
            self.assertIn(mistake, self.problems("etcd-register", 1, STALE | other))

    def test_stored_results_are_checked_without_clew(self):
        results = self.home / "survey.jsonl"
        for job, code in ("etcd-register", 1), ("steered", 0):  # The later one replaces the earlier.
            with results.open("a") as file:
                print(json.dumps({"system": "etcd", "seed": 1, "part": "test", "exit": code, "store": str(self.store / job)}), file=file)
            done = subprocess.run([TESTS / "bench/systems.py", "--survey", "--stored", f"--results={results}", f"--binary={self.home}/none"],
                                  capture_output=True, text=True, timeout=60, check=False)
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
            self.assertEqual("not expected: linearizable/stale-read" in done.stdout, bool(code))
            self.assertIn("Skipped for etcd (search, replay): not stored.", done.stdout)

    def test_one_in_ten_may_be_undecided(self):
        self.assertEqual(self.problems("steered", 2, beside=["steered"] * 9), "")
        self.assertIn("Undecided: 1 of 10 tests and searches (the test of etcd).", self.table)
        self.assertIn("the test is undecided", self.undecided)
        self.assertIn("Undecided: 1 of 9", self.problems("steered", 2, beside=["steered"] * 8))

    def test_a_finding_hides_no_undecided_run_of_its_search(self):
        file = self.store / "explore/latest/exploration.json"
        search = json.loads(file.read_text()) | {"troubles": [{"text": "n1 exited", "abnormal": True, "command": "clew test etcd"}]}
        search["findings"][0] |= {"folder": str(self.store / "etcd-register/latest"), "difference": ""}
        file.write_text(json.dumps(search))
        self.assertIn("Undecided: 1 of 1", self.problems("", 1, STALE, part="search"))
        self.assertIn("n1 exited", self.undecided)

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
        for again, expected, problem in ("none", [STALE], "Undecided"), ("steered", [STALE], "Undecided"), ("etcd-register", [], "not expected"):
            (self.store / "confirm-0").unlink(missing_ok=True)
            (self.store / "confirm-0").symlink_to(self.store / again)
            self.assertIn(problem, self.problems("", 0, *expected, part="search"))
        self.assertEqual(self.problems("", 0, STALE, part="search"), "")

    def test_an_error_a_missing_system_and_another_trace_fail(self):
        self.assertEqual(self.problems("steered", 0), "")
        for job, code in ("steered", 255), ("none", 0), ("none", 4):
            self.assertIn("has no verdict", self.problems(job, code))
        self.assertIn("nats: the test was skipped without a reason", self.problems("steered", 0, systems=("etcd", "nats")))
        for again, is_identical in ("simulated", True), ("etcd-register", False):
            link = self.store / "simulated/again"
            link.symlink_to(self.store / again)
            self.assertEqual(self.problems("simulated", 0, part="replay") == "", is_identical)
            link.unlink()
