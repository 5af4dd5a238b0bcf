"""Each command with many runs is killed, resumed, given another build and left without room.

Nothing may be lost or counted twice, and no pass of one build may stand for another.
"""

import json
import random
import shlex
import signal
import subprocess
import time

from known_issues_test import SYSTEM
from simulator_test import CLEW, HERE, Case, setUpModule  # noqa: F401
from support.machine import require_cluster
from support.seeds import seed_for
from verify_fix_test import BUG, STORE

RUNS = 4
OPTIONS = "--cluster=sim", "--rate=60", "--keys=2", "--time-limit=2", "--schedule=kill.toml"
MATRIX = f"""
options = {{ cluster = "sim", rate = 60, keys = 2, time-limit = 2, schedule = "kill.toml" }}
matrix = [{{ system = "my.toml", workload = "register", seeds = {RUNS} }}]
"""


class Command:
    """The build is in a module that no file names."""

    words = ()
    journal = ""
    code_when_sound = 0

    def setUp(self):
        super().setUp()
        self.random = random.Random(seed_for(self.id()))
        (self.home / "my.toml").write_text(SYSTEM.replace(str(STORE), "{here}/store.py"))
        (self.home / "store.py").write_text(STORE.read_text().replace("sys.argv[1]", "__import__('build').MODE"))
        (self.home / "kill.toml").write_text(BUG.partition("[bug]")[0])
        (self.home / "bug.toml").write_text(BUG)
        (self.home / "matrix.toml").write_text(MATRIX)
        self.build("none")

    def build(self, mode):
        (self.home / "build.py").write_text(f"MODE = {mode!r}\n")

    def lines(self):
        whole = [text.rpartition("\n")[0] for text in (it.read_text() for it in self.home.glob(self.journal))]
        return [json.loads(line) for text in whole for line in text.splitlines()]

    def progress(self):
        return len(self.lines())

    def kill_after_progress(self):
        before = self.progress()
        with subprocess.Popen([CLEW, *self.words], cwd=self.home, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as command:
            deadline = time.monotonic() + 300
            while self.progress() == before and command.poll() is None and time.monotonic() < deadline:
                time.sleep(0.02)
            time.sleep(self.random.uniform(0, 0.3))
            command.send_signal(signal.SIGKILL)
        self.assertGreater(self.progress(), 0)

    def test_is_killed_resumed_and_given_another_build(self):
        self.kill_after_progress()
        before = self.lines()
        self.check_resumed(before, self.clew(*self.words, code=self.code_when_sound))
        self.build("fatal-1")
        self.check_other_build()

    def check_other_build(self):
        self.clew(*self.words, code=1)

    def test_a_full_disk_gives_no_pass(self):
        require_cluster()
        self.build("fatal-1")
        (self.home / "store").mkdir(exist_ok=True)
        script = f"""
            mount -t tmpfs -o size=32m none store || exit 99
            (sleep {self.random.uniform(0, 2)}; cat /dev/zero >store/filler 2>/dev/null) &
            {shlex.join([str(CLEW), *map(str, self.words)])}; code=$?; wait; exit $code"""
        done = subprocess.run(["unshare", "-rm", "sh", "-c", script], cwd=self.home, capture_output=True, text=True, timeout=300, check=False)
        has_found = any(it in done.stdout for it in ("✗", "FAIL", "still fails"))
        self.assertIn(done.returncode, (1,) if has_found else (1, 2, 4), done.stderr[-2000:] + done.stdout[-2000:])


class Batch(Command):
    journal = "store/test-all/night/*/batch.jsonl"

    def runs(self):
        return [it for it in self.lines() if it["schema"] == "clew.batch-run/1"]

    def check_resumed(self, before, _):
        self.assertEqual(sorted(it["number"] for it in self.runs()), list(range(1, RUNS + 1)))
        self.assertLessEqual({it.get("folder") for it in before} - {None}, {it["folder"] for it in self.runs()})

    def check_other_build(self):
        self.assertIn(f"repeating {RUNS} runs", self.clew(*self.words, code=1))
        self.assertEqual([it["exit"] for it in self.runs()], [1] * RUNS)

    def test_shards_of_two_builds_are_no_pass(self):
        self.clew(*self.words, "--shard=1/2")
        self.build("other")
        self.clew(*self.words, "--shard=2/2")
        self.assertIn("different builds", self.clew("collect", code=4))
        self.clew(*self.words, "--shard=1/2")
        self.assertIn(f"{RUNS} runs: {RUNS} LINEARIZABLE", self.clew("collect"))


class Tests(Batch, Case):
    words = "test", "my.toml", *OPTIONS, f"--test-count={RUNS}", "--batch=night", "--seed=1"

    def test_another_option_or_schedule_repeats_the_runs(self):
        words = [it.replace(str(RUNS), "1") if "count" in it else it for it in self.words]
        self.clew(*words)
        self.assertIn("1 of them are done", self.clew(*words))
        (self.home / "kill.toml").write_text(BUG.partition("[bug]")[0].replace("500ms", "600ms"))
        self.assertIn("repeating 1 run", self.clew(*words))
        self.clew(*words, "--mode=unused", "--op-timeout=1s")
        self.assertEqual(len(list(self.home.glob("store/my-register/2*"))), 3)

    def test_another_value_of_a_reference_or_a_private_file_repeats_the_runs(self):
        secret = self.home / "token"
        secret.write_text("first-value")
        (self.home / "build.py").chmod(0o600)
        with (self.home / "my.toml").open("a") as file:
            file.write("# {file:token}\n")
        self.clew(*self.words)
        self.assertNotIn("repeating", self.clew(*self.words))
        secret.write_text("other-value")
        self.assertIn(f"repeating {RUNS} runs", self.clew(*self.words))
        self.build("same")  # As long as "none".
        self.assertIn(f"repeating {RUNS} runs", self.clew(*self.words))

    def test_a_damaged_journal_is_named(self):
        words = [it.replace(str(RUNS), "1") if "count" in it else it for it in self.words]
        self.clew(*words)
        (journal,) = self.home.glob(self.journal)
        journal.write_text("{\n" + journal.read_text())
        self.assertIn("batch.jsonl", self.clew(*words, code=254))


class Matrix(Batch, Case):
    words = "test-all", "matrix.toml", "--batch=night"


class Verification(Command, Case):
    words = "reproduce", "bug.toml", "--fixed", "--jobs=1", "--batch=night", "--test-count=6"
    journal = "store/.verifications/*"

    def check_resumed(self, before, said):
        self.assertEqual(self.lines()[:len(before)], before)
        self.assertIn(f"not seen in {len(self.lines())} runs", said)
        self.assertEqual(len({it["begun"] for it in self.lines()}), len(self.lines()))


class Search(Command, Case):
    words = "explore", "my.toml", "--nemesis=kill", "--rate=60", "--keys=2", "--budget=20s", "--jobs=1", "--fail-fast", "--minimize-for=0", "--corpus=corpus.json", "--seed=1"
    journal = "corpus.json"

    def progress(self):
        return sum(len(it["turns"]) for it in self.lines())

    def check_resumed(self, before, _):
        self.assertEqual([it["digest"] for it in self.lines()[0]["builds"]], [before[0]["builds"][0]["digest"]])

    def check_other_build(self):
        super().check_other_build()
        self.assertEqual(len(self.lines()[0]["builds"]), 2)

    def test_shards_of_two_builds_are_no_pass(self):
        words = [it for it in self.words if not it.startswith(("--corpus", "--budget"))]
        for batch, second, code in ("same", "none", 0), ("mixed", "other", 4):
            for shard, build in ("1/2", "none"), ("2/2", second):
                self.build(build)
                self.clew(*words, "--budget=15s", f"--batch={batch}", f"--shard={shard}")
            self.assertEqual("different builds" in self.clew("collect", f"--batch={batch}", code=code), code == 4)


class Minimization(Command, Case):
    words = "minimize", "failed/latest", "--budget=20s", "--jobs=1", "--batch=night"
    journal = "store/.minimizations/*"

    def setUp(self):
        super().setUp()
        self.build("fatal-1")
        self.clew("test", "my.toml", *OPTIONS, "--store=failed", code=1)

    def check_resumed(self, before, said):
        self.assertEqual(self.lines()[:len(before)], before)
        self.assertIn("going on from 1 fault", said)

    def check_other_build(self):
        self.build("none")
        self.assertIn("not reproduced", self.clew(*self.words, code=2))

    def test_a_full_disk_gives_no_pass(self):
        (self.home / "store").write_text("Nothing can be made here.")
        self.assertIn("store", self.clew(*self.words, code=4))


class Certification(Command, Case):
    words = "certify", "raft.toml", "--budget=40s", "--batch=release", "--simulate=0", "--", "--flaw=Changing"
    journal = "store/test-all/release/1-of-1/campaign.json"
    code_when_sound = 2  # The budget is too short.

    def setUp(self):
        require_cluster()
        super().setUp()
        text = (HERE / "mechanism_flaws.toml").read_text()
        (self.home / "raft.toml").write_text(text.replace("{here}/mechanism_flaws.py", "{here}/raft.py"))
        (self.home / "raft.py").write_text(
            f"import sys\nsys.path.append({str(HERE)!r})\nfrom build import MODE\nfrom member_raft import Group, main\n"
            "class Changing(Group):\n    def get(self, key): return (200, 7) if MODE == 'fatal-1' else super().get(key)\n"
            "main(globals())\n")

    def progress(self):
        return sum(run["ended"] for it in self.lines() for run in it["runs"])

    def check_resumed(self, before, _):
        ended = [it for it in before[0]["runs"] if it["ended"]]
        self.assertEqual(self.lines()[0]["runs"][:len(ended)], ended)
        self.clew("certify", "--verify", "store/test-all/release")

    def check_other_build(self):
        self.assertIn("another build of the servers", self.clew(*self.words, code=254))
