"""A waiver covers its own bug under other seeds, and no other bug."""

import json
import os
import re
import shlex
import tomllib

from groups_test import FAULTY, Store
from simulator_test import CLEW, HERE, PYTHON, Case, run, setUpModule  # noqa: F401

SYSTEM = f"""
single-server = true
broken = ["Fatal assertion"]
options.mode = {{ default = "none", help = "the bug" }}
service.command = {json.dumps([PYTHON, "-BS", str(HERE / "one_bug_store.py"), "{mode}", "{data}"])}
[client]
port = 8080
read = {{ request = "GET /{{key}}", value = "/value" }}
write = {{ request = "PUT /{{key}}", body = "{{value}}" }}
cas = {{ request = "POST /{{key}}", body = "[{{old}}, {{new}}]", refused = 409 }}
"""


class OneBug(Case):
    def setUp(self):
        super().setUp()
        (self.home / "kill.toml").write_text('fault = [{ fault = "kill", target = "n1", at = "2s", lasts = "200ms" }]')
        self.waive("")

    def waive(self, tables):
        (self.home / "my.toml").write_text(SYSTEM + tables)

    def play(self, mode, *words, code, seed=1, seconds=5):
        return self.clew("test", "my.toml", "--cluster=sim", "--schedule=kill.toml", "--rate=60", "--keys=2",
                         f"--time-limit={seconds}", f"--seed={seed}", f"--mode={mode}", "--verbose", *words, code=code)

    def suggested(self, mode, *words):
        lines = re.findall(r"^\s*(\[\[known_issue]]|(?:fingerprint|text|diagnosis|options|reason) = .*)$",
                           self.play(mode, *words, code=1), re.MULTILINE)
        return "\n".join(lines) + "\n"


class Names(OneBug):
    def test_a_file_may_be_named_after_a_command(self):
        (self.home / "test.toml").write_text(SYSTEM)
        self.clew("test", "test.toml", "--cluster=sim", "--nemesis=none", "--time-limit=1")
        self.assertIn("trace: identical", self.clew("replay", "latest", "--system", "test.toml"))

    def test_an_option_may_begin_with_one_of_clew(self):
        (self.home / "my.toml").write_text(SYSTEM.replace("mode", "cluster-name"))
        said = self.clew("explore", "my.toml", "--cluster-name", "abort", "--nemesis=kill", "--fail-fast", "--minimize-for=0", "--jobs=1", code=1)
        self.assertIn("A SERVER CRASHED", said)


class Limits(OneBug):
    def test_a_fault_spelled_as_for_nemesis_gets_its_keys_named(self):
        (self.home / "kill.toml").write_text('fault = [{ fault = "disk:full", at = "2s", lasts = "1s" }]')
        self.assertIn('write fault = "disk", and give the rest as `kind`', self.play("none", code=254))

    def test_each_toml_file_is_refused_by_its_true_cause(self):
        file = self.home / "bad.toml"
        commands = [["test"], ["test-all"], ["reproduce"], ["test", "my.toml", "--schedule"], ["test", "--config"]]
        file.write_text(f"a = '{'.' * 200}'  # {'[' * 200}\n[{'a.' * 50_000}a]")
        for command in commands:
            self.assertIn("bad.toml:2: this is nested", self.clew(*command, "bad.toml", code=254))
        os.truncate(file, 3 << 30)
        for command in commands:
            self.assertRegex(self.clew(*command, "bad.toml", code=254), r"bad.toml.* \d+ MiB")


class Waivers(OneBug):
    def covers_only(self, mode, *others):
        self.assertIn("KNOWN ISSUES ONLY", self.play(mode, seed=2, code=0))
        for other in others:
            self.assertNotIn("Waived as known", self.play(other, code=1))

    def test_one_for_an_assertion_covers_no_other_abort(self):
        self.waive(self.suggested("assert-cache_is_warm"))
        self.covers_only("assert-cache_is_warm", "assert-entries_are_kept", "abort")

    def test_one_for_a_silent_abort_covers_no_assertion(self):
        self.waive(self.suggested("abort"))
        self.covers_only("abort", "assert-entries_are_kept")

    def test_one_for_a_numbered_error_covers_no_other_number(self):
        self.waive(self.suggested("fatal-40486"))
        self.covers_only("fatal-40486", "fatal-50853")

    def test_one_for_a_stale_read_at_which_the_run_ended_covers_no_lost_write(self):
        tables = self.suggested("stale", "--fail-fast", "--op-timeout=700ms")
        (issue,) = tomllib.loads(tables)["known_issue"]
        self.assertEqual(issue["options"], "--mode=stale")
        self.waive(tables.replace("--mode=stale", ""))
        self.covers_only("stale", "lose")

    def test_one_for_a_stale_read_hides_no_later_anomaly_of_the_same_key(self):
        self.waive('[[known_issue]]\nfingerprint = "*:stale-read:*"\nreason = "known"\n')
        self.assertIn("KNOWN ISSUES ONLY", self.play("stale", "--keys=1", code=0))
        said = self.play("stale-then-garbage", "--keys=1", code=1)
        self.assertIn("even if stale reads are allowed", said)

    def test_a_released_one_for_a_signal_still_applies(self):
        self.waive('[[known_issue]]\nfingerprint = "*:crashed:-"\ntext = "killed by SIGABRT"\nreason = "old"\n')
        self.covers_only("assert-cache_is_warm")


class OneGroup(Store):
    def test_a_waiver_covers_only_the_group_that_it_names(self):
        for flaw, words in (("DeposedLeaderReads", [f"--nemesis=partition:leader@{FAULTY}", "--time-limit=30"]),
                            ("NeedsOneNode", [self.schedule("kill", "n3", "90s"), "--time-limit=95"])):
            for group, code in (FAULTY, 0), ("2", 1):
                (self.home / "known.toml").write_text(f'[[known_issue]]\nfingerprint = "shards:*@{group}"\nreason = "DB-1"\n')
                said = self.clew(flaw, *words, "--known-issues=known.toml", code=code)
                self.assertEqual("KNOWN ISSUES ONLY" in said, code == 0, said)
                stored = run(CLEW, "report", "latest", cwd=self.home).stdout
                self.assertEqual("KNOWN ISSUES ONLY" in stored, code == 0, stored)


class Rates(OneBug):
    def test_no_rate_is_of_identical_runs(self):
        self.play("fatal-1", "--fail-fast", code=1)
        failed = self.latest()
        self.assertIn("yes: the same run; with other seeds, 2 of 2", self.clew("replay", failed, "--test-count=3", code=1))
        traces = {json.loads(it.read_text())["trace"] for it in self.home.glob("store/my-register/2*/simulation.json")}
        self.assertEqual(len(traces), 3)

    def test_a_failure_that_was_waived_since_is_still_minimized(self):
        issues = self.home / "issues.toml"
        issues.write_text('[[known_issue]]\nfingerprint = "*"\ntext = "another"\nreason = "old"\n')
        issues.write_text(self.suggested("fatal-1", "--fail-fast", "--known-issues=issues.toml"))
        self.assertTrue(json.loads(self.clew("minimize", "latest", "--budget=9m", "--quiet", "--json").splitlines()[0])["reproduced"])

    def test_a_minimization_goes_on_under_its_name(self):
        self.play("fatal-1", "--fail-fast", code=1)
        words, at_once = ("minimize", "latest", "--jobs=1", "--batch=a"), r"run 1, shrinking: 1 fault, .*, 1 client, .*: failed in the same way"
        self.assertNotRegex(self.clew(*words), at_once)
        self.assertRegex(self.clew(*words), at_once)
        [journal] = self.home.glob("store/.minimizations/*")
        journal.write_text("{")
        self.assertIn("remove it, or give another --batch", self.clew(*words, code=254))

    def test_a_minimized_run_is_measured_and_its_command_fails(self):
        self.play("fatal-1", "--fail-fast", code=1)
        found = json.loads(self.clew("minimize", "latest", "--quiet", "--json").splitlines()[0])
        self.assertEqual((found["faults"], found["measured"]), (1, True))
        self.assertEqual((found["tries"], found["clients"]), (8, 1))
        self.clew(*shlex.split(found["command"])[1:], code=1)


class FailFast(OneBug):
    def waive(self, tables):
        (self.home / "my.toml").write_text(SYSTEM.replace('value = "/value"', 'value = "/value", revision = "/revision"') + tables)

    def test_it_stops_at_a_revision_that_goes_back(self):
        said = self.play("revision", "--fail-fast", seconds=60, code=1)
        self.assertIn("REVISIONS FIT NO ORDER", said)
        self.assertLess(self.recorded("results.json")["duration_ns"], 10e9)

    def test_it_goes_on_after_one_that_is_waived(self):
        self.waive('[[known_issue]]\nfingerprint = "*:revision-going-back:-"\nreason = "known"\n')
        self.assertIn("KNOWN ISSUES ONLY", self.play("revision", "--fail-fast", seconds=8, code=0))
