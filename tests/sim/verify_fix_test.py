"""From a failed run to a bug file, and from there to a verified fix."""

import json
import shutil
import tomllib
from xml.etree import ElementTree

from known_issues_test import SYSTEM
from simulator_test import HERE, Case, setUpModule  # noqa: F401
from support.machine import require_cluster

STORE = HERE / "one_bug_store.py"
BUG = """
fault = [{ fault = "kill", target = "n1", at = "500ms", lasts = "100ms" }]
[bug]
title = "An assertion fails after a restart"
explanation = "At the sixth write."
system = "my.toml"
options = ["--cluster=sim", "--rate=60", "--keys=2", "--time-limit=2", "--fail-fast"]
findings = ["says-broken"]
rate = { failed = 12, runs = 12, faults = ["kill"] }
"""


class Project(Case):
    def setUp(self):
        super().setUp()
        (self.home / "my.toml").write_text(SYSTEM.replace(str(STORE), "{here}/store.py"))
        (self.home / "bugs").mkdir()
        (self.home / "bugs/first.toml").write_text(BUG)
        self.build("'fatal-1'")

    def build(self, mode):
        (self.home / "store.py").write_text(STORE.read_text().replace("sys.argv[1]", mode))

    def failed_run(self):
        self.assertIn("still fails", self.clew("reproduce", "bugs", "--fixed", "--jobs=1", code=1))
        return self.latest()

    def junit(self):
        cases = ElementTree.parse(self.home / "store/reproduce-junit.xml").iter("testcase")
        return {case.get("name"): [it.tag for it in case if it.tag != "system-out"] for case in cases}

    def answer(self, failed, *words, code):
        said = self.clew("replay", failed, "--quiet", "--json", *words, code=code)
        return json.loads(said.splitlines()[-1])["verification"]


class InTheLab(Project):
    def test_a_bug_that_is_still_there_ends_the_verification_with_its_run(self):
        require_cluster()
        (self.home / "bugs/first.toml").write_text(BUG.replace('"--cluster=sim", ', "").replace("--time-limit=2", "--time-limit=60"))
        self.assertTrue((self.failed_run() / "bug.toml").is_file())


class Replay(Project):
    def test_a_fix_is_verified_on_new_seeds(self):
        first = self.failed_run()
        self.assertIn(f"--schedule={first}/schedule.toml", self.clew("replay", first, code=1))
        failed = self.latest()
        self.build("'none'")
        self.assertIn("not seen in 4 runs, where the old build failed 12 of 12", self.clew("replay", failed))
        self.assertEqual(self.answer(failed, "--budget=1ms", code=2)["answer"], "cannot-tell")
        (failed / "bug.toml").unlink()
        self.assertIn("does not show a fix", self.clew("replay", failed))

    def test_an_edit_that_only_hides_the_recorded_run_still_fails(self):
        failed = self.failed_run()
        (failed / "bug.toml").write_text(BUG.replace('"--keys=2"', '"--keys=2", "--mode=fatal-1"'))
        self.build("sys.argv[1]")
        answer = self.answer(failed, code=1)
        self.assertEqual(answer["answer"], "still-fails")
        self.assertIn("trace: identical", self.clew("replay", answer["folder"], code=1))

    def test_another_failure_is_named_as_such(self):
        failed = self.failed_run()
        self.build("'fatal-2'")
        self.assertEqual(self.answer(failed, code=1)["answer"], "other-failure")


class Folder(Project):
    def test_each_bug_is_a_test_in_junit(self):
        (self.home / "bugs/second.toml").write_text("\ufeff" + BUG.replace('"kill"', '"pause"'), newline="\r\n")
        self.failed_run()
        self.assertEqual(self.junit(), {"first": ["failure"], "second": []})
        (self.home / "bugs/second.toml").write_text(BUG.replace("failed = 12", "failed = 13"))
        self.assertIn("second.toml:9: [bug.rate] needs", self.clew("reproduce", "bugs", "--fixed", code=254))
        self.assertFalse((self.home / "store/reproduce-junit.xml").exists())

    def test_a_bug_that_has_moved_past_its_trigger_still_fails(self):
        kill = 'on = { fsync = "log", count = 5 }'
        (self.home / "bugs/first.toml").write_text(BUG.replace('at = "500ms"', kill))
        # It fails only if the kill leaves more records than the fifth fsync does.
        self.build("'fatal-1' if Path(sys.argv[2], 'log').exists() and Path(sys.argv[2], 'log').stat().st_size > 64 * 9 else 'none'")
        self.assertIn("--vary-triggers", (self.failed_run() / "run.json").read_text())

    def test_a_rate_holds_only_for_its_own_plan_and_number_of_runs(self):
        self.build("'none'")
        self.assertIn("not seen in 4 runs", self.clew("reproduce", "bugs/first.toml", "--fixed", "--test-count=1"))
        (self.home / "bugs/first.toml").write_text(BUG.replace("runs = 12", 'runs = 12, plan = "another"'))
        self.assertIn("its options or faults have changed", self.clew("reproduce", "bugs", "--fixed", code=2))

    def test_a_folder_without_bugs_is_no_pass(self):
        self.assertIn("no TOML file with a [bug] table", self.clew("reproduce", ".", "--fixed", code=254))

    def test_a_minimized_race_fails_until_it_is_fixed(self):
        self.build("'fatal-1' if os.urandom(1)[0] < 128 else 'none'")
        (self.home / "bugs/first.toml").write_text(BUG.replace("runs = 12", "runs = 60"))
        failed = self.failed_run()
        self.clew("minimize", failed)
        shutil.copy(failed / "bug.toml", self.home / "bugs/first.toml")
        bug = tomllib.loads((failed / "bug.toml").read_text())
        self.assertGreater(len(bug["fault"]), 1)
        self.assertGreaterEqual(bug["bug"]["rate"]["failed"], 12)
        self.failed_run()
        self.build("'none'")
        self.assertIn("not seen in", self.clew("reproduce", "bugs", "--fixed"))
