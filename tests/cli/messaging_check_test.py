"""`clew check` on histories of the workloads log and total-queue."""

import collections
import dataclasses
import gzip
import itertools
import json
import os
import random
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
ROUNDS = 150 * int(os.environ.get("CLEW_TEST_SCALE", "1"))
FIRST_SEED = int(os.environ.get("CLEW_TEST_SEED", "0")) << 32


@dataclasses.dataclass
class Call:
    f: str
    value: object = None
    result: object = None
    type: str = "ok"
    process: int | None = None  # None: one of its own.
    key: str | None = None
    start: int = 0  # 0: after the call before it.
    end: int = 0


def send(value, offset=None, **more):
    return Call("send", value, offset, **more)


def poll(offset, *records, **more):
    return Call("poll", offset, list(records), **more)


def enqueue(value, **more):
    return Call("enqueue", value, value, **more)


def dequeue(value=None, **more):
    return Call("dequeue", None, value, **more)


class Case(unittest.TestCase):
    options = ()

    def setUp(self):
        self.file = Path(self.enterContext(tempfile.TemporaryDirectory())) / "history"

    def write(self, calls):
        with self.file.open("w") as out:
            for i, call in enumerate(calls):
                op = {"process": 100 + i if call.process is None else call.process, "f": call.f}
                op.update({"key": call.key} if call.key else {})
                for kind, value, time in (("invoke", call.value, call.start or 10 * i + 1),
                                          (call.type, call.result, call.end or 10 * i + 2)):
                    print(json.dumps({**op, "type": kind, "value": value, "time": time * 10**6}), file=out)

    def clew(self, *words):
        return subprocess.run([CLEW, "check", self.file, *(words or self.options), "--json"],
                              capture_output=True, text=True, timeout=60, check=False)

    def findings(self, *words):
        """The anomalies, or else "valid" or "unknown"."""
        done = self.clew(*words)
        self.assertIn(done.returncode, (0, 1, 2), done.stderr)
        self.assertNotIn("internal error", done.stdout)
        if done.returncode != 1:
            return {"unknown" if done.returncode else "valid"}
        return {shown["anomaly"] for shown in json.loads(done.stdout)["findings"]}

    def expect(self, findings, *calls):
        self.write(calls)
        self.assertEqual(self.findings(), set(findings.split()))

    def rejects(self, message, *calls):
        self.write(calls)
        done = self.clew()
        self.assertEqual(done.returncode, 254)
        self.assertRegex(done.stderr, rf"\A.*line \d+: .*{message}.*\n\Z")


class Log(Case):
    def test_offsets_may_be_sparse_and_polls_may_lag(self):
        self.expect("valid", send(1, 3), poll(0), send(2, 9), poll(0, [3, 1]), poll(4), poll(4, [9, 2]))

    def test_lost_record(self):
        self.expect("lost-record poll-skip", send(1, 0), poll(0, [0, 1]), send(2, 1), poll(0, [1, 2]))
        self.expect("lost-record inconsistent-offset", send(1, 0), send(2, 0), poll(0, [0, 2]))
        self.expect("lost-record reordered-record", send(1, 5), send(2, 0), poll(0, [0, 2]), poll(1))
        self.expect("valid", send(1, type="info"), send(2, 0), poll(0, [0, 2]))

    def test_an_incomplete_final_read_is_unknown(self):
        self.expect("unknown", send(1, 0), send(2, 1), poll(0, [0, 1]), poll(1))
        self.expect("unknown", send(1, 0), poll(0, [0, 1]), send(2, 1), poll(1, [1, 2]))
        self.expect("unknown", send(1, 0, key="a"), send(1, 0, key="b"), poll(0, [0, 1], key="a"))
        self.expect("unknown", poll(0))

    def test_duplicate_record(self):
        self.expect("duplicate-record", send(1, 1), poll(0, [0, 1], [1, 1]))
        self.expect("valid", send(1, 1), poll(0, [1, 1]), poll(0, [1, 1]))

    def test_inconsistent_offset(self):
        self.expect("inconsistent-offset", send(1, type="info"), poll(0, [0, 1]), send(2, 0), poll(0, [0, 2]))

    def test_records_without_a_send(self):
        read = poll(0, [0, 1], [1, 2])
        self.expect("never-sent", send(1, 0), read)
        self.expect("aborted-read", send(1, 0), send(2, type="fail"), read)
        self.expect("read-from-future", send(1, 0), read, send(2, 1), read)
        self.expect("valid", send(1, 0), send(2, type="fail"), send(2, type="info"), read)

    def test_order_of_sends(self):
        read = poll(0, [0, 2], [1, 1])
        self.expect("reordered-record", send(1, 1), send(2, 0), read)
        self.expect("reordered-record non-monotonic-send", send(1, 1, process=0), send(2, 0, process=0), read)
        self.expect("valid", send(1, 1, end=15), send(2, 0), read)
        self.expect("valid", send(1, type="info", process=0), send(2, 0, process=0), read)

    def test_order_of_polls(self):
        for findings, middle in (("poll-skip", poll(0, [1, 2])), ("valid", poll(1, [1, 2])),
                                 ("non-monotonic-poll", poll(1, [0, 1])),
                                 ("non-monotonic-poll", poll(1, [1, 2], [1, 2]))):
            self.expect(findings, send(1, 0), send(2, 1), middle, poll(0, [0, 1], [1, 2]))

    def test_malformed(self):
        self.rejects("needs an offset", send(1, -1), poll(0))
        self.rejects("needs records", poll(0, [2**63 - 1, 1]))
        self.rejects("needs the offset", poll(None))
        self.rejects("repeats the value 1", send(1, 0), send(1, 1), poll(0))
        self.rejects("no operation of a log", Call("read"), poll(0))
        self.rejects("differs in notation", poll(0), polled(0))


def sent(*offsets):
    return [Call("send", [["send", "x", 10 + o]], [["send", "x", [o, 10 + o]]]) for o in offsets]


def polled(*offsets, **more):
    return Call("poll", [["poll"]], [["poll", {"x": [[o, 10 + o] for o in offsets]}]], **more)


class JepsenLog(Case):
    def test_lost_and_unseen(self):
        self.expect("valid", *sent(0, 1), Call("crash", type="info"), polled(0, 1))
        self.expect("lost-record", *sent(0, 1), polled(1))
        self.assertEqual(self.findings("--workload=log", "--allow-unseen"), {"lost-record"})
        self.expect("unknown", *sent(0, 1), polled())
        self.expect("unknown", *sent(0, 1), polled(0))
        self.assertEqual(self.findings("--workload=log", "--allow-unseen"), {"valid"})

    def test_a_consumer_keeps_its_position_while_the_key_is_assigned(self):
        start = [*sent(0, 1, 2), polled(0, 1, 2), polled(0, process=0)]
        for findings, offset in ("non-monotonic-poll", 0), ("valid", 1), ("poll-skip", 2):
            last = polled(offset, process=0)
            self.expect(findings, *start, last)
            self.expect(findings, *start, Call("assign", ["x", "y"], process=0), last)
            self.expect(findings, *start, polled(1, process=0, type="fail"), last)
            self.expect("valid", *start, Call("assign", ["y"], process=0), last)
            self.expect("valid", *start, Call("subscribe", ["x"], process=0), last)
            self.assertIn("not checked between operations", self.clew().stdout)

    def test_several_sends_in_one_operation(self):
        steps = [["send", "x", 10], ["send", "x", 11]]
        results = [["send", "x", [0, 10]], ["send", "x", [1, 11]]]
        self.expect("valid", Call("txn", steps, results), polled(0, 1))
        self.expect("lost-record", Call("txn", steps, results, type="info"), polled(1))
        self.expect("non-monotonic-send", Call("txn", steps[::-1], results[::-1]), polled(0, 1))

    def test_transactions_poll_only_what_has_committed(self):
        def ring(*sources):
            """Transaction i sends to key i, and polls the key sources[i]. All overlap."""
            return [Call("txn", [["send", i, 1], ["poll"]],
                         [["send", i, [0, 1]], ["poll", {} if source is None else {source: [[0, 1]]}]], start=1, end=2)
                    for i, source in enumerate(sources)] + [
                    Call("poll", [["poll"]], [["poll", {i: [[0, 1]] for i in range(len(sources))}]])]
        self.expect("valid", *ring(1, 2, None, 1))
        self.expect("G1c", *ring(1, 2, 3, 1))
        self.assertIn("each of 3 transactions", self.clew().stdout)
        self.expect("precommitted-read", *ring(None, 1))
        for f in "send", "poll":
            self.expect("G1c", *(dataclasses.replace(call, f=f) for call in ring(1, 0)))

    def test_a_poll_of_unknown_result_may_move_its_consumer_only_forward(self):
        start = [*sent(0, 1, 2, 3), polled(0, 1, 2, 3), polled(0, process=0), Call("poll", [["poll"]], type="info", process=0)]
        self.expect("valid", *start, polled(2, process=0))
        self.expect("non-monotonic-poll", *start, polled(0, process=0))
        self.expect("poll-skip", *start, polled(1, process=0), polled(3, process=0))

    def test_a_successful_poll_without_its_result_decides_nothing(self):
        self.expect("unknown", *sent(0, 1), Call("poll", [["poll"]], [["poll"]]), polled(1))
        self.assertEqual(self.findings("--allow-unseen"), {"unknown"})

    def test_a_producer_keeps_its_order_across_an_info(self):
        first, second = sent(1, 0)
        first.process = second.process = 0
        self.expect("non-monotonic-send", first, Call("poll", [["poll"]], type="info", process=0), second, polled(0, 1))

    def test_one_key_is_checked_alone(self):
        self.expect("lost-record", *sent(0, 1), Call("send", [["send", "y", 1]], [["send", "y", [0, 1]]]),
                    Call("poll", [["poll"]], [["poll", {"x": [[1, 11]], "y": [[0, 1]]}]]))
        self.assertEqual([self.clew(f"--key={key}").returncode for key in "xyz"], [1, 0, 254])

    def test_malformed(self):
        self.rejects("a result for each step", Call("poll", [["poll"]], []))
        self.rejects("needs steps", Call("poll", [[]], [[]]))
        self.rejects(":poll {key", Call("poll", [["poll"]], [["poll", 3]]))
        self.rejects("of its invocation", Call("send", [["send", "x", 1]], [["send", "x", [0, 2]]]), polled())


class TotalQueue(Case):
    options = ("--workload=total-queue", "--requeue-wait=10ms")
    drained = (dequeue(), dequeue())
    one_missing = (enqueue(1), enqueue(2), dequeue(1))

    def test_redelivery_and_any_order_are_legal(self):
        self.expect("valid", enqueue(1), enqueue(2), *self.drained, dequeue(2), dequeue(1), dequeue(2), dequeue())

    def test_lost_element(self):
        self.expect("lost-element", *self.one_missing, *self.drained)
        self.expect("valid", enqueue(1), enqueue(2, type="info"), dequeue(1), dequeue())

    def test_an_incomplete_drain_is_unknown(self):
        self.expect("unknown", *self.one_missing, dequeue())
        self.expect("unknown", *self.one_missing, dequeue(type="info"))
        self.expect("unknown", *self.one_missing, dequeue(type="info"), dequeue(), dequeue(type="fail"))

    def test_a_dequeue_may_return_a_batch(self):
        two = (enqueue(1), enqueue(2))
        self.expect("valid", *two, dequeue([2, 1]))
        self.expect("lost-element", *two, dequeue([2]), dequeue([]), dequeue([]))
        self.expect("unknown", *two, enqueue(3), dequeue([3]), dequeue(type="info"), *self.drained)
        self.expect("never-enqueued", enqueue([1]), enqueue(2), dequeue([2]))

    def test_elements_without_an_enqueue(self):
        self.expect("never-enqueued", dequeue(1))
        self.expect("aborted-read", enqueue(1, type="fail"), dequeue(1))
        self.expect("read-from-future", dequeue(1), enqueue(1))
        self.expect("valid", enqueue(1), enqueue(2, type="info"), dequeue(1), dequeue(2), dequeue())

    def test_what_an_indeterminate_dequeue_excuses(self):
        maybe = dequeue(type="info")
        self.expect("valid", *self.one_missing, maybe, *self.drained)
        self.expect("unknown", maybe, *self.one_missing, *self.drained)
        self.expect("lost-element", *self.one_missing, enqueue(3), maybe, *self.drained)
        self.expect("lost-element", *self.one_missing, *self.drained, maybe)
        self.expect("lost-element", *self.one_missing, dequeue(type="info", key="other"), *self.drained)
        self.expect("lost-element", *self.one_missing, dequeue(type="fail"), *self.drained)

    def test_jepsens_drain(self):
        self.expect("valid", *self.one_missing, Call("drain", None, [2, 1]))
        self.expect("lost-element", *self.one_missing, Call("drain", None, [1]))
        self.expect("unknown", *self.one_missing, enqueue(3), Call("drain", type="info"), Call("drain", None, []))
        self.expect("valid", enqueue(1), dequeue(1), dequeue("exhausted", type="fail"))

    def test_malformed(self):
        self.rejects("needs an element", enqueue(None))
        self.rejects("repeats the element", enqueue(1), enqueue(1))
        self.rejects("needs a list", Call("drain", None, 1))
        self.rejects("no operation of a queue", Call("read"))


def overlap(calls, rng):
    for i, call in enumerate(calls):
        call.start, call.end = 20 + 4 * i - rng.randrange(7), 20 + 4 * i + rng.randrange(7)


def random_log(rng):
    """A correct history with a final read, and then perhaps one change."""
    calls, log = [], []
    offsets = iter(sorted(rng.sample(range(6), 4)))
    for value in range(4):
        kind = rng.choice(["ok", "ok", "info", "fail"]) if value else "ok"
        if kind == "ok" or (kind == "info" and rng.random() < 0.6):
            log.append([next(offsets), value])
        calls.append(send(value, log[-1][0] if kind == "ok" else None, type=kind))
        start = rng.randrange(4)
        calls.append(poll(start, *[list(r) for r in log if r[0] >= start][:rng.randrange(4)]))
    if rng.random() < 0.3:
        calls.insert(rng.randrange(8), calls.pop(rng.randrange(8)))
    overlap(calls, rng)
    # No earlier poll is part of the final read.
    calls += [send(4, type="fail", start=90, end=91), poll(0, *log, start=100, end=101)]
    call = rng.choice([*calls, calls[-1]])
    if call.f == "send":
        call.type, call.result = rng.choice([("ok", rng.randrange(6)), ("fail", None), ("info", None)])
    elif call.result and rng.random() < 0.5:
        call.result.pop(rng.randrange(len(call.result)))
    elif call.result:
        rng.choice(call.result)[rng.randrange(2)] = rng.randrange(6)
    return calls


def some_log_explains(calls):
    """Tries each offset, or none, for each indeterminate send."""
    sends = [call for call in calls if call.f == "send"]
    choices = [{"ok": [s.result], "fail": [None], "info": [None, *range(6)]}[s.type] for s in sends]
    for offsets in itertools.product(*choices):
        log, now = [], 0
        for offset, i in sorted((o, i) for i, o in enumerate(offsets) if o is not None):
            now = max(now, sends[i].start)
            if (log and log[-1][0] == offset) or (sends[i].type == "ok" and now > sends[i].end):
                break
            log.append((offset, sends[i].value, now))
        else:
            if all(p.result == [[o, v] for o, v, time in log if o >= p.value and time <= p.end][:len(p.result)]
                   for p in calls if p.f == "poll"):
                return True
    return False


def random_queue(rng):
    calls = [enqueue(9), dequeue(9)]
    for value in range(3):
        calls.append(enqueue(value, type=rng.choice(["ok"] * 4 + ["info", "fail"])))
        taken = rng.choice([dequeue(value), dequeue(rng.randrange(4)), dequeue(type="info"), dequeue(type="info")])
        calls.insert(rng.choice([len(calls), rng.randrange(len(calls))]), taken)
    overlap(calls, rng)
    return [*calls, Call("drain", None, [], start=100, end=101)]


def some_queue_explains(calls, late):
    """Tries each element, or none, for each indeterminate dequeue, which may take effect `late`."""
    enqueues = {c.value: c for c in calls if c.f == "enqueue" and c.type != "fail"}
    choices = []
    for call in (c for c in calls if c.f == "dequeue"):
        there = [v for v, e in enqueues.items() if e.start <= call.end or (late and call.type == "info")]
        choices.append([None, *there] if call.type == "info" else [v for v in there if v == call.result])
    return any(all(v in taken for v, e in enqueues.items() if e.type == "ok") for taken in itertools.product(*choices))


class BruteForce(Case):
    def compare(self, workload, generate, verdict_of):
        seen = collections.Counter()
        for seed in range(FIRST_SEED, FIRST_SEED + 3 * ROUNDS):  # Until each verdict has had its share.
            if seen.total() >= ROUNDS and min(seen[0], seen[1]) > ROUNDS / 5 and seen[2] > 0:
                break
            calls = generate(random.Random(seed))
            self.write(calls)
            verdict = verdict_of(calls)
            self.assertEqual(self.clew(f"--workload={workload}").returncode, verdict, f"seed {seed}: {calls}")
            seen[verdict] += 1
        self.assertGreater(min(seen[0], seen[1]), ROUNDS / 5)
        self.assertGreater(seen[2], 0)

    def test_log(self):
        def verdict_of(calls):
            if not some_log_explains(calls):
                return 1
            acknowledged = [[c.result, c.value] for c in calls if c.f == "send" and c.type == "ok"]
            known = acknowledged + [record for c in calls if c.f == "poll" for record in c.result]
            return 0 if known and all(record in calls[-1].result for record in known) else 2
        self.compare("log", random_log, verdict_of)

    def test_each_counterexample_of_a_log_needs_no_other_response(self):
        shown = collections.Counter()
        for seed in range(FIRST_SEED, FIRST_SEED + ROUNDS):
            calls = random_log(random.Random(seed))
            self.write(calls)
            for finding in json.loads(self.clew("--workload=log").stdout)["checkers"][0]["anomalies"]:
                kept = {call["process"] - 100 for call in finding["calls"]}
                rest = [call if i in kept else dataclasses.replace(call, type="info")
                        for i, call in enumerate(calls) if i in kept or call.f == "send"]
                self.assertFalse(some_log_explains(rest), f"seed {seed}: {finding}")
                shown[finding["class"]] += 1
        self.assertGreater(len(shown), 5)

    def test_total_queue(self):
        self.compare("total-queue", random_queue,
                     lambda calls: 0 if some_queue_explains(calls, False) else 1 + some_queue_explains(calls, True))


class PublicRuns(Case):
    def test_maelstroms_verdicts(self):
        folder = Path(os.environ.get("CLEW_HISTORIES", "$CLEW_HISTORIES")) / "maelstrom-kafka"
        runs = sorted(folder.glob("*/results.edn.gz"))
        if not runs:
            self.skipTest(f"no recorded histories at {folder}")
        for results in runs:
            published = re.findall(rb":valid\? :?(\w+)", gzip.decompress(results.read_bytes()))[-1]
            for self.file in (results.parent, results.with_name("history.txt.gz")):
                with self.subTest(self.file):
                    self.assertEqual(self.clew().returncode, {b"true": 0, b"false": 1}[published])
