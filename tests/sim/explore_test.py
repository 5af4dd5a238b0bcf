"""Tests of clew explore, on clew's own Raft."""

import json
import shlex
import signal
import subprocess
import time
from pathlib import Path
from xml.etree import ElementTree

from simulator_test import CLEW, Case, run, setUpModule  # noqa: F401
from support.seeds import seeded

SUBJECTS = CLEW.with_name("clew-subjects")


class Search(Case):
    def subjects(self, *words, code):
        is_shard = any(word.startswith("--shard") for word in map(str, words))  # Shards must agree on the seed.
        done = run(SUBJECTS, *(words if is_shard else seeded(self, words)), cwd=self.home)
        self.assertEqual(done.returncode, code, done.stderr[-2000:] + done.stdout[:4000])
        return done.stdout + done.stderr

    def exploration(self):
        files = list(self.home.glob("store/explore/2*/exploration.json"))
        return json.loads(max(files).read_text()) if files else {}

    def interrupt_when(self, condition, *words, program=SUBJECTS):
        """Searches until the condition holds. The search may get further, so assert only what stays true then."""
        words = seeded(self, ["explore", *words, "--budget=1h", "--progress=json", "--progress-interval=100ms"])
        search = subprocess.Popen([program, *words], cwd=self.home, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
        self.addCleanup(lambda: (search.kill(), search.communicate()))
        deadline = time.monotonic() + 600
        while not condition(json.loads(search.stderr.readline())):
            self.assertLess(time.monotonic(), deadline, "the search never got that far")
        search.send_signal(signal.SIGINT)
        search.communicate(timeout=200)
        return search.returncode


class Findings(Search):
    def test_a_bug_is_found_and_stored(self):
        said = self.subjects("explore", "raft", "--bug=M4", "--nemesis=partition,pause", "--fail-fast", "--jobs=1",
                             "--budget=9m", "--minimize-for=0", code=1)
        self.assertIn("1 FINDING", said)
        (finding,) = self.exploration()["findings"]
        self.assertTrue(finding["repeats"])
        self.assertEqual(list(self.home.glob("store/raft-register/2*")), [self.home / finding["folder"]])
        self.assertIn("trace: identical", self.subjects("replay", finding["folder"], code=1))
        self.assertIn("The failure is repeatable", self.subjects(*shlex.split(finding["command"])[1:], code=1))
        folder = self.home / "store/explore/latest"
        self.assertEqual(len(ElementTree.parse(folder / "junit.xml").findall(".//failure")), 1)
        link = ElementTree.parse(folder / "report.html").find(".//article//a").get("href")
        self.assertTrue((folder / link).is_file(), link)
        self.assertRegex((folder / "summary.md").read_text(), r"(?s)\A## ✗ 1 FINDING: raft.*\n```text\n.* replay store/.*\n```\n\Z")
        self.assertRegex(said, r"\n  in lab    .* --cluster=lab|\n  lab       not tried: .*only the simulator can\n")

    def test_an_interrupt_stores_what_was_found(self):
        self.assertEqual(self.interrupt_when(lambda now: now["finding_count"] > 0, "raft", "--bug=M4", "--jobs=1",
                                             "--nemesis=partition"), 1)
        self.assertTrue(self.exploration()["findings"][0]["repeats"])

    def test_later_runs_with_the_same_symptom_can_be_repeated(self):
        self.interrupt_when(lambda now: now["failed"] > now["finding_count"], "raft", "--bug=M4", "--jobs=1",
                            "--nemesis=partition", "--minimize-for=0")
        finding = max(self.exploration()["findings"], key=lambda it: it["runs"])
        command = finding["others"][0]["command"]
        self.assertNotEqual(command, finding["command"])
        self.subjects(*shlex.split(command)[1:], code=1)
        page = ElementTree.parse(self.home / "store/explore/latest/report.html")
        self.assertIn(command, [each.text for each in page.iter("code")])

    def test_damage_is_found_that_shows_only_at_the_second_restart(self):
        said = self.subjects("explore", "raft", "--bug=M33", "--nodes=1", "--nemesis=power-loss", "--fail-fast",
                             "--jobs=1", "--budget=9m", "--minimize-for=0", code=1)
        self.assertIn("journal: corrupt at byte", said)

    def test_the_first_run_measures_an_election(self):
        self.interrupt_when(lambda now: now["passed"] + now["failed"] >= 1, "raft", "--election=5s", "--jobs=1")
        self.assertGreater(self.exploration()["election_ns"], 4e9)

    def test_a_correct_store_leaves_only_seeds_and_counts(self):
        self.assertEqual(self.interrupt_when(lambda now: now["passed"] + now["failed"] >= 5, "raft", "--jobs=1"), 130)
        search = self.exploration()
        self.assertEqual(search["findings"], [])
        self.assertGreaterEqual(len({each["seed"] for each in search["runs"]}), 5)
        self.assertGreater(sum(search["faults"].values()), 5)
        self.assertEqual([path.name for path in (self.home / "store").iterdir()], ["explore"])


class Minimizing(Search):
    def setUp(self):
        """A server that calls itself broken whatever the faults."""
        super().setUp()
        self.clew("new", "my")
        for name, line in (("my.toml", 'broken = ["planted bug"]'), ("my-store.py", 'print("planted bug", flush=True)')):
            (self.home / name).write_text(line + "\n" + (self.home / name).read_text())

    def finding(self, *words):
        self.clew("explore", "my.toml", "--nodes=3", "--nemesis=pause", "--fail-fast", "--jobs=1", "--budget=9m",
                  "--minimize-for=9m", *words, code=1)
        (finding,) = self.exploration()["findings"]
        return finding

    def test_needless_faults_are_removed(self):
        finding = self.finding()
        self.assertGreater(finding["faults_at_first"], 0)
        self.assertEqual((finding["faults"], finding["repeats"], finding["lab_runs"]), (0, True, 0))
        self.assertEqual((finding["bug_failures"], finding["bug_runs"]), (12, 12))
        self.assertIn("still fails", self.clew("reproduce", finding["folder"] + "/bug.toml", "--fixed", "--jobs=1", code=1))

    def test_the_search_goes_on_before_a_finding_is_minimized(self):
        self.interrupt_when(lambda now: now["failed"] >= 2, "my.toml", "--nodes=3", "--nemesis=pause", "--jobs=1")
        self.assertLess(self.exploration()["findings"][0]["bug_runs"], 12)

    def test_the_result_is_confirmed_in_the_lab(self):
        finding = self.finding("--confirm")
        self.assertEqual((finding["lab_failures"], finding["lab_runs"], finding["why_not_in_lab"]), (5, 5, ""))
        command, folder = finding["lab_command"], self.home / "store/explore/latest"
        self.assertIn(f"in lab    {command}\n", (folder / "summary.md").read_text())
        self.assertIn(command, [each.text for each in ElementTree.parse(folder / "report.html").iter("code")])
        self.assertIn("planted bug", self.clew(*shlex.split(command)[1:], code=1))
        self.assertFalse((self.latest() / "simulation.json").exists())


class Endings(Search):
    def test_latest_never_shows_an_earlier_search(self):
        self.subjects("explore", "raft", "--budget=1ms", code=2)
        junit = self.home / "store/explore/latest/junit.xml"
        seen = []
        self.interrupt_when(lambda _: seen.append(junit.read_text()) is None, "raft", "--jobs=1")
        self.assertIn("NOT FINISHED", seen[0])

    def test_a_full_store_hides_no_finding(self):
        fill = 'mkdir full && mount -t tmpfs -o size=4k none full && echo >full/filler && exec "$@"'
        words = seeded(self, ["explore", "raft", "--bug=M27", "--jobs=1", "--fail-fast", "--minimize-for=0", "--store=full"])
        done = run("unshare", "-rm", "sh", "-c", fill, "sh", SUBJECTS, *words, cwd=self.home)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("No space left", done.stderr)
        self.subjects(*shlex.split(done.stdout.split("  repeat ")[1].splitlines()[0])[1:], "--fail-fast", "--minimize-for=0", code=1)


class Shards(Search):
    def collect(self, *words, code):
        said = self.subjects("collect", *words, code=code)
        return said, json.loads((self.home / words[0] / "explore/latest/exploration.json").read_text())

    def test_shards_are_merged_and_none_is_counted_twice(self):
        for shard in (1, 2):
            self.subjects("explore", "raft", "--bug=M4", "--nemesis=partition", "--fail-fast", "--jobs=1", "--budget=4m",
                          "--minimize-for=0", "--seed=1", f"--shard={shard}/3", "--batch=night", code=1)
            (self.home / "store").rename(self.home / f"s{shard}")
        parts = [json.loads((self.home / f"s{shard}/explore/latest/exploration.json").read_text()) for shard in (1, 2)]
        # The bug has several symptoms, so both shards get the same one.
        first, second = (self.home / f"s{shard}/explore/latest/finding-1.json" for shard in (1, 2))
        second.write_text(first.read_text())
        for _ in range(2):
            said, merged = self.collect("s1", "s2", "s2", code=1)
            self.assertIn("shard 3/3 is not there", said)
            self.assertEqual(len({each["seed"] for each in merged["runs"]}), sum(len(it["runs"]) for it in parts))
            self.assertEqual(merged["operations"], sum(it["operations"] for it in parts))
            self.assertEqual(sum(it["runs"] for it in merged["findings"]), 2)
            self.assertEqual({each["command"] for it in merged["findings"] for each in [it, *it["others"]]},
                             {it["findings"][0]["command"] for it in parts})
            self.assertEqual(len(merged["findings"]), 1)
        folder = self.home / "s1/explore/batch-night"
        self.assertTrue((folder / ElementTree.parse(folder / "report.html").find(".//article//a").get("href")).is_file())
        file = self.home / "s2/explore/latest/exploration.json"
        file.write_text(file.read_text().replace('"passed"', '"past"'))
        self.assertIn("exploration.json: 'passed' is missing", self.subjects("collect", "s1", "s2", code=254))

    def test_a_missing_shard_is_no_pass(self):
        self.subjects("explore", "raft", "--budget=1ms", "--shard=1/2", "--batch=night", code=2)
        self.assertIn("SHARDS ARE MISSING", self.collect("store", code=4)[0])
        self.subjects("explore", "raft", "--budget=1ms", "--shard=2/2", "--batch=night", code=2)
        self.assertIn("TOO FEW VERDICTS", self.collect("store", code=2)[0])
        self.subjects("explore", "raft", "--budget=1ms", "--shard=2/3", "--batch=night", code=2)
        self.assertIn("two different searches", self.subjects("collect", code=254))


class Options(Search):
    def test_what_a_search_cannot_do_is_refused(self):
        for word, text in (("--test-count=2", "--test-count is for clew test"), ("--cluster=ssh --nodes=a,b,c", "sim or lab"),
                           ("--nemesis=none", "a search needs faults"), ("--budget=soon", "--budget"),
                           ("--nodse=3", "--nodes"), ("--existing", "--existing"), ("--shard=1/2", "--batch")):
            self.assertIn(text, self.subjects("explore", "raft", *word.split(), code=254))
        self.assertFalse((self.home / "store").exists())

    def test_a_budget_without_a_run_is_no_pass(self):
        self.assertIn("TOO FEW VERDICTS", self.subjects("explore", "raft", "--budget=1ms", code=2))

    def test_a_server_that_does_not_start_ends_the_search(self):
        self.clew("new", "my")
        Path(self.home / "my-store.py").write_text("print('no licence')\nraise SystemExit(3)\n")
        said = self.clew("explore", "my.toml", code=4)
        self.assertIn("exited with 3", said)
        self.assertIn("no licence", (self.home / said.split("its log: ")[1].strip()).read_text())
