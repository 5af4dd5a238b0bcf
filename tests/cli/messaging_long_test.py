"""A long file of a log or a queue gets the results that it gets as a whole history in memory."""

import gzip
import json
import os
import random
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "bench"))
import messaging_histories as messaging

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
ROUNDS = 8 * int(os.environ.get("CLEW_TEST_SCALE", "1"))
FIRST_SEED = int(os.environ.get("CLEW_TEST_SEED", "0")) << 32
QUEUE = ("--workload", "total-queue", "--requeue-wait", "0s")
READ_WHOLE = "this long history was read into memory"
# A gzip member without text, whose comment makes a file count as long.
PADDING = b"\x1f\x8b\x08\x10" + bytes(6) + b"x" * (7 << 20) + b"\0\x03" + bytes(9)


def damaged(events, rng):
    """Some responses are wrong or unknown, and the end may be missing."""
    events, share, lives = list(events), rng.choice((0, 0.01, 0.1)), {}
    for process, kind, f, key, value in events[:rng.choice((None, None, -25))]:
        outcome, result, number = kind, value, process + 1000 * lives.get(process, 0)
        if kind == "ok" and rng.random() < share:
            outcome = rng.choice(("ok", "ok", "ok", "fail", "info"))
            lives[process] = lives.get(process, 0) + (outcome == "info")
            if f == "poll":
                result = rng.choice((value[1:], value[::-1], [*value, (rng.randrange(40), rng.randrange(300))]))
            else:
                result = rng.randrange(40)
        yield number, outcome, f, key, result


def calls(*operations):
    """EDN lines for each f, argument and the rest of its completion."""
    return "".join(f"{{:process 0, :type :invoke, :f :{f}, :value {value}}}\n{{:process 0, :f :{f}, :type {rest}}}\n"
                   for f, value, rest in operations)


class LongFiles(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def check(self, data, options):
        """The results without times of checking, or the error; and whether the file was streamed."""
        (self.home / "history.edn.gz").write_bytes(data)
        done = subprocess.run([CLEW, "check", "history.edn.gz", "--json", *options], cwd=self.home,
                              capture_output=True, text=True, timeout=60, check=False)
        if done.returncode not in (0, 1, 2):
            return (done.returncode, done.stderr), False
        results = json.loads(re.sub(r'(?<="check_ns":) ?\d+| in [\d.]+ \S?s\b', "0", done.stdout))
        results["warnings"] = [each for each in results["warnings"] if READ_WHOLE not in each]
        return (done.returncode, results), READ_WHOLE not in done.stdout

    def compare(self, text, *options, streams=True):
        data = gzip.compress(text.encode(), 1)
        whole, _ = self.check(data, options)
        self.assertEqual(self.check(data + PADDING, options), (whole, streams))
        return whole[0]

    def compare_random(self, system, *options, notation=iter):
        for seed in range(FIRST_SEED, FIRST_SEED + ROUNDS):
            with self.subTest(seed=seed):
                file = self.home / ("made.edn" if seed % 2 else "made.jsonl")
                messaging.write(notation(damaged(messaging.events(system(), 300, seed), random.Random(seed))), file)
                self.compare(file.read_text(), *options)

    def test_logs(self):
        self.compare_random(messaging.Logs)

    def test_logs_in_steps(self):
        self.compare_random(messaging.Logs, notation=messaging.as_steps)

    def test_queues(self):
        self.compare_random(messaging.Queues, *QUEUE)

    def test_elements_of_any_type_and_size(self):
        elements = ["1", '"1"', "1.0", "-1", "true", "99999999999999999999", "{:a 1, 2 [3]}", f'"{"x" * (2 << 20)}"', "2"]
        enqueues = [("enqueue", each, f":ok, :value {each}") for each in elements]
        for lost in (0, 1):
            drain = ("drain", "nil", f":ok, :value [{' '.join(elements[lost:])}], :final? true")
            self.assertEqual(self.compare(calls(*enqueues, drain), *QUEUE), lost)

    def test_tuples(self):
        enqueue = ("enqueue", "[1 2]", ":ok, :value [1 2]")
        self.assertEqual(self.compare(calls(enqueue, ("dequeue", "[1 nil]", ":ok, :value [1 2]")), *QUEUE), 0)
        self.compare(calls(enqueue, ("dequeue", "nil", ":ok, :value [1 2]")), *QUEUE, streams=False)
        self.compare(calls(("drain", "[1 nil]", ":ok, :value [1 []]"), enqueue), *QUEUE, streams=False)

    def test_indexes_that_repeat(self):
        self.assertEqual(self.compare(calls(("poll", 0, ":ok, :value [[0 1]]")).replace("{", "{:index 7, ")), 1)

    def test_what_only_the_whole_file_explains(self):
        send = ("send", '[[:send "a" 1]]', ':ok, :value [[:send "a" [0 1]]]')
        for result, code in (("", 2), ("{:a [[0 1]]}", 254), ("{a [[0 1]]}", 254), ('{"a" [] "a" []}', 254),
                             ('{1 [] "1" []}', 254), ('{"a"}', 254), ('{"a" [1]}', 254)):
            with self.subTest(result):
                text = calls(send, ("poll", "[[:poll]]", f":ok, :value [[:poll {result}]]"))
                self.assertEqual(self.compare(text, streams=False), code)
