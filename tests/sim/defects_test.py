"""A defect at any moment of a passing run, under any fault and among any log lines, never gets exit code 0."""

import os
import random

from simulator_test import CLEW, run, setUpModule  # noqa: F401
from support.seeds import seed_for
from verdict_test import FAULTS, MEMBERSHIP, Planted

# What n3 logs, and what it does then: an exit code, a signal's name, "hang", or None to go on.
DEFECTS = {
    "go_panic": ("panic: commit index 91 is beyond the last index 88\n\ngoroutine 7 [running]:\nmain.commit()\n\t/src/raft.go:12 +0x1d", 2),
    "fatal_exit": ("FATAL the log has a gap at 17", 1),
    "abort": ("store: log.c:88: truncate: Assertion `index < next' failed.", "SIGABRT"),
    "segfault": ("", "SIGSEGV"),
    "java_thread": (('Exception in thread "applier" java.lang.IllegalStateException: cancelled twice\n'
                     "\tat org.store.Log.apply(Log.java:41)"), None),
    "python_thread": (('Exception in thread Thread-3:\nTraceback (most recent call last):\n  File "log.py", line 9, in apply\n'
                       "KeyError: 7"), None),
    "rust_thread": ("thread 'applier' panicked at src/log.rs:41:9:\nthe member was not removed", None),
    "hang": ("", "hang"),
}
# A correct server may log each of these, and survive.
NOISE = ["ERROR write failed: Input/output error; retrying", "WARN cannot preallocate: No space left on device",
         "INFO shutting down an idle connection", "INFO member n2 was removed from the watch list", "ERROR peer returned 503",
         "WARN cannot allocate memory for the cache, errno 12", "INFO request cancelled: deadline expired", "INFO terminated a scan",
         "WARN java.io.IOException: Broken pipe", "INFO clock is slow, took 5 s"]
# No system has to survive these on the node that they hit.
CORRUPTING = {"disk:bit-rot", "disk:lying-fsync", "damage", "erase"}
LENGTH = 5


class AnyMoment(Planted):
    def outcome(self, case, seed, length=LENGTH):
        fault, target, at, script = case
        (self.home / "script.txt").write_text(repr(script))
        words = self.words("scripted", fault, target, f"{at}ms", "1500ms", length)
        done = run(CLEW, "__trial", *words, "--rate=20", "--ops-per-key=6", f"--seed={seed}", cwd=self.home)
        self.assertIn(done.returncode, (0, 1, 2), done.stderr)
        return done.returncode, "planted" in (self.latest() / "nodes/n3/log").read_text()

    def draw(self, rng, message, ending):
        fault = rng.choice(FAULTS)
        target = "n2" if fault in CORRUPTING else rng.choice(["n3", "n3", "n2"])
        at = rng.randrange(500, 3000)
        # In the fault, anywhere, or in the final reads.
        onset = rng.choice([at / 1000 + rng.uniform(0, 1.5), rng.uniform(0.1, LENGTH), LENGTH - 0.05])
        return fault, target, at, (onset, rng.choices(NOISE, k=rng.randrange(40)), message, ending)

    def check(self, name):
        rng = random.Random(seed_for(name))
        wanted, planted = 3 * int(os.environ.get("CLEW_TEST_SCALE", "1")), 0
        for _ in range(10 * wanted):  # A fault may end n3 before its defect shows.
            case, seed = self.draw(rng, *DEFECTS[name]), rng.randrange(1 << 30)
            code, has_shown = self.outcome(case, seed)
            self.assertFalse(has_shown and code == 0, f"{case} passed under seed {seed}")
            if (planted := planted + has_shown) == wanted:
                return
        self.fail(f"the defect showed in only {planted} runs")

    def test_the_log_lines_alone_fail_no_run(self):
        rng = random.Random(seed_for("noise"))
        for _ in range(3 * int(os.environ.get("CLEW_TEST_SCALE", "1"))):
            case, seed = self.draw(rng, "", None), rng.randrange(1 << 30)
            code, _ = self.outcome(case, seed, 3 * LENGTH if case[0] in MEMBERSHIP else LENGTH)  # A change must end under load.
            self.assertEqual(code, self.code_of_a_sound_run(), f"{case}, {seed}: {self.recorded('results.json')['sentence']}")


for each in DEFECTS:
    setattr(AnyMoment, "test_" + each, lambda self, name=each: self.check(name))
