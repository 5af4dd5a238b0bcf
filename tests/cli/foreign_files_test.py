"""Checks histories that other tools wrote, in each notation and through each reader."""

import gzip
import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

INPUTS = Path(__file__).resolve().parents[1] / "data/inputs"
CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
SERIALIZABLE = ("--isolation", "serializable")


def events_in(name):
    """The events of an EDN input, by a translation that is enough for these files."""
    text = (INPUTS / name).read_text()
    text = re.sub(r"(?<=[\w\]]) (?=[\w\[:{])", ", ", re.sub(r":(index|process|type|f|value) ", r'"\1":', text))
    text = re.sub(r":([a-z-]+)(?=[,}])", r'"\1"', text.replace('"::', '": :'))
    return [json.loads(line.replace("nil", "null")) for line in text.splitlines()]


def edn(value):
    if isinstance(value, dict):
        return "{" + ", ".join(f":{name} {edn(item)}" for name, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + " ".join(map(edn, value)) + "]"
    return "nil" if value is None else f":{value}" if isinstance(value, str) else str(value)


def lines(events, write=json.dumps):
    return "".join(write(event) + "\n" for event in events)


def log_line(event):
    members = (event.get("process"), event["type"], event.get("f"), event["value"])
    return "INFO  jepsen.util - " + "\t".join(map(edn, members))


def txn(kind, *steps, **members):
    return {"type": kind, "value": list(steps), **members}


class Case(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, text):
        (self.home / name).write_bytes(text if isinstance(text, bytes) else text.encode())
        return name

    def expect(self, code, *words, says="", program=CLEW):
        done = subprocess.run([program, *words], cwd=self.home, capture_output=True, text=True, timeout=300,
                              env={**os.environ, "LC_ALL": "C.UTF-8"}, check=False)
        output = done.stdout + done.stderr
        self.assertEqual(done.returncode, code, f"{words}\n{output}")
        self.assertIn(says, output, words)
        return output

    def notations(self, events, log=True):
        yield self.write("h.edn", lines(events, edn))
        yield self.write("h.jsonl", lines(events))
        yield self.write("h.json.gz", gzip.compress(json.dumps(events, indent=1).encode()))
        if log:
            yield self.write("h.log", lines(events, log_line))

    def converted(self, name):
        self.expect(0, "convert", name, "-o", "converted.jsonl")
        self.expect(0, "export", name, "--to", "edn", "-o", "exported.edn")
        return ["converted.jsonl", "exported.edn"]

    def everywhere(self, events, code, *options, says="", warns="", log=True):
        """The outputs for each notation, and for what `convert` and `export` make of one."""
        outputs = [self.expect(code, "check", name, *options, says=warns) for name in self.notations(events, log)]
        outputs += [self.expect(code, "check", name, *options) for name in self.converted("h.edn")]
        for output in outputs:
            self.assertIn(says, output)
        return outputs

    def refused(self, events, says, log=True):
        for name in self.notations(events, log):
            self.expect(254, "check", name, says=says)

    def verify(self, code, *options, verifier_code=0, says=": verified"):
        self.expect(code, "check", "converted.jsonl", "--certificate", "proof", *options)
        self.expect(verifier_code, "converted.jsonl", "proof", says=says, program=CLEW.with_name("clew-verify"))

    def large(self, transaction):
        """A file that is large enough for the quick reader of transactions."""
        events = [{**event, "process": 0} for i in range(12000) for event in transaction(i)]
        return self.write("large.jsonl", lines(events))


class Times(Case):
    def history(self, start, count=4):
        return [{"process": 0, "type": ("invoke", "ok")[i % 2], "f": ("write", "read")[i // 2 % 2], "value": i // 4, "time": start + 12 * i}
                for i in range(count)]

    def test_other_units_since_1970_get_a_warning(self):
        for unit, per_second in (("seconds", 1), ("milliseconds", 10**3), ("microseconds", 10**6)):
            for name, write in (("h.jsonl", json.dumps), ("h.edn", edn)):
                self.write(name, lines(self.history(1_750_000_000 * per_second), write))
                self.expect(0, "check", name, says=f"the times look like {unit} since 1970")

    def test_nanoseconds_get_none(self):
        for start in (0, 10**9, 5 * 10**12, 1_750_000_000 * 10**9):
            self.assertNotIn("1970", self.expect(0, "check", self.write("h.jsonl", lines(self.history(start)))))

    def test_a_trace_of_many_pieces_has_every_time_in_microseconds(self):
        self.write("h.jsonl", lines(self.history(5, 10_000)))
        text = self.expect(0, "export", "h.jsonl", "--to", "chrome")
        spans = [(event["ts"], event["dur"]) for event in json.loads(text)["traceEvents"] if event["ph"] == "X"]
        self.assertEqual(spans, [((5 + 24 * i) / 1000, 0.012) for i in range(5_000)])
        self.expect(0, "export", "h.jsonl", "--to", "chrome", "-o", "trace.json")
        self.assertEqual((self.home / "trace.json").read_text(), text)


class Shorthand(Case):
    def test_transactions_need_no_process(self):
        self.everywhere(events_in("no-process.edn"), 1, *SERIALIZABLE, says="G-single-item", warns="names its process")
        self.verify(1, *SERIALIZABLE)

    def test_without_processes_real_time_counts_and_sessions_do_not(self):
        events = [txn("invoke", ["append", 1, 1]), txn("ok", ["append", 1, 1]),
                  txn("invoke", ["r", 1, None]), txn("ok", ["r", 1, []])]
        self.everywhere(events, 1, says="G-single-item-realtime")
        self.everywhere(events, 0, "--isolation", "strong-session-serializable")
        self.everywhere(events[1::2], 0)
        self.everywhere([events[i] for i in (0, 2, 1, 3)], 0)

    def test_a_completion_finds_its_invocation_by_its_steps(self):
        first, second, read = ["append", 1, 1], ["append", 1, 2], txn("invoke", ["r", 1, None])
        events = [txn("invoke", first), txn("invoke", second), txn("fail", second), txn("ok", first), read, read]
        self.everywhere([*events, txn("ok", ["r", 1, [1]])], 0)
        self.everywhere([*events, txn("ok", ["r", 1, [2]])], 1, says="G1a")

    def test_processes_are_not_guessed(self):
        write, read = ["append", 1, 1], txn("invoke", ["r", 1, None])
        self.refused([read, txn("invoke", write), txn("ok", write), read, txn("ok", ["r", 1, []])], "several open")
        self.refused([txn("invoke", write, process=0), txn("ok", write)], "has no process, unlike")
        self.refused([{"type": "invoke", "f": "write", "value": 1}], "process", log=False)

    def test_where_an_index_repeats_the_lines_count(self):
        events = events_in("index-repeats.edn")
        self.everywhere(events, 0, warns="more than once", log=False)
        self.verify(0)
        events[3]["value"] = [["r", 3, []]]
        self.everywhere([{**event, "index": i % 2} for i, event in enumerate(events)], 1, says="op 2 read []", log=False)
        self.refused([{**event, "index": 9 - i} for i, event in enumerate(events)], "is not above", log=False)

    def test_registers_start_with_the_initial_value(self):
        events = events_in("starts-at-zero.edn")
        self.everywhere(events, 1, *SERIALIZABLE, says="add --initial 0.")
        self.everywhere(events, 0, *SERIALIZABLE, "--initial", "0")
        for choice in (SERIALIZABLE, ("--model", "rw-register"), ("--workload", "rw-register")):
            self.verify(0, *choice, "--initial", "0", says="from the initial value 0: verified")
        events[3]["value"][0][2] = 0
        self.everywhere(events, 1, "--model", "rw-register", "--initial", "0", says="op 2 read 0, older than")

    def test_the_quick_reader_takes_an_initial_value_too(self):
        name = self.large(lambda i: [txn("invoke", ["r", i, None], ["w", i, 1]), txn("ok", ["r", i, 0], ["w", i, 1])])
        self.expect(1, "check", name, *SERIALIZABLE, says="add --initial 0.")
        self.assertEqual(json.loads(self.expect(0, "check", name, *SERIALIZABLE, "--initial", "0", "--json"))["perf"]["bins"], [])


class Plume(Case):
    def check(self, text, code, *options, says=""):
        return self.expect(code, "check", self.write("h.txt", text), *options, says=says)

    def test_it_is_checked_converted_and_certified(self):
        text = (INPUTS / "plume-text.txt").read_text()
        spaced = "\ufeff# by hand\n\n" + text.replace(",", ", ").replace("\n", " \r\n").upper().rstrip()
        names = [self.write("plain", text), self.write("spaced", spaced), self.write("gz", gzip.compress(text.encode()))]
        for name in names + self.converted("plain"):
            self.expect(1, "check", name, "--isolation", "snapshot-isolation", says="lost-update")
            self.expect(0, "check", name, "--isolation", "read-atomic")
        self.verify(1, "--isolation", "snapshot-isolation")
        self.expect(0, "convert", "plain", "--from", "plume", says='["w",1,3]')

    def test_keys_start_at_zero(self):
        text = "r(1,0,0,0)\nw(1,1,0,0)\nr(1,1,1,1)\n"
        for options in ((), ("--initial", "0"), ("--model", "multi-register-0")):
            self.check(text, 0, *options)
        self.check(text, 254, "--initial", "1", says="always start at 0")
        self.check("w(1,0,-1,-1)\nw(1,0,0,7)\n" + text, 0, says="2 steps without effect")
        self.check(text + "w(1,0,1,2)\n", 254, says="line 4: this transaction writes 0")

    def test_sessions_have_an_order_and_the_file_has_none(self):
        self.check("w(1,1,0,5)\nr(1,0,1,6)\nw(2,1,0,5)\n", 0)
        stale = "w(1,1,0,6)\nr(1,0,0,5)\n"
        self.check(stale, 0, *SERIALIZABLE, says="strong-session-")
        self.check(stale, 1, "--isolation", "strong-session-snapshot-isolation", says="ran op 6 before op 5")

    def test_transaction_minus_one_aborted(self):
        self.check("w(1,1,0,-1)\nr(1,1,0,0)\n", 1, says="G1a")
        self.check("w(1,1,0,-1)\nr(1,9,0,-1)\nr(1,0,0,0)\nw(2,1,0,1)\n", 0, says="1 step without effect")
        self.check("w(1,1,0,-1)\n", 2, says="no transaction committed")

    def test_a_mistake_is_refused_with_its_line(self):
        for line in ("w(1,2,0", "w(1,2,0,1) w(1,3,0,1)", "x(1,2,0,1)", "w(a,2,0,1)", "w(1,2,1,0)", "w(1,2,-1,1)",
                     "w(1,2,0,-2)", f"w(1,{2**64},0,1)"):
            self.check("w(1,1,0,0)\n" + line, 254, says="line 2: ")
        self.check("op,key,value,session\nw(1,1,0,0)\n", 254, says="is not r(key,value,session,transaction)")


class Sentences(Case):
    def test_transactions_of_which_none_committed_are_unknown(self):
        events = events_in("nothing-committed.edn")
        for output in self.everywhere(events, 2, *SERIALIZABLE, says="no transaction committed"):
            self.assertNotRegex(output, "holds|refuted")
        self.verify(2, verifier_code=2, says="undecided")
        self.everywhere(events[:1], 2)
        name = self.large(lambda i: [txn("invoke", ["append", 1, i]), txn("fail", ["append", 1, i])])
        self.expect(2, "check", name, says="no transaction committed")
        self.expect(2, "check", self.write("h", "0 :invoke :txn [[:w 1 1]]\n"), "--model", "multi-register")
        self.expect(2, "check", self.write("h", "0 :invoke :transfer {:from 0 :to 1 :amount 1}\n"))

    def test_a_file_is_not_said_to_have_no_faults(self):
        names = [INPUTS / "nemesis-no-faults.edn", *self.converted(INPUTS / "nemesis-no-faults.edn")]
        for name in names:
            self.assertNotIn("no fault", self.expect(0, "check", name))
        self.assertNotIn("no fault", self.expect(0, "check", names[1], "--gate", "recovery<1s"))

    def test_key_says_why_it_does_not_apply(self):
        self.everywhere(events_in("key-option.edn"), 254, "--key", "7", says="does not apply to transactions")
        name = self.write("h", "0 :invoke :put [7 1]\n")
        self.expect(254, "check", name, "--model", "kv", "--key", "7", says="not split by key")

    def test_a_counterexample_lists_the_transactions_of_every_case(self):
        self.everywhere(events_in("case-split.edn"), 1, *SERIALIZABLE, says="These 4 of 4 operations")

    def test_the_drawing_has_every_number(self):
        for output in self.everywhere(events_in("drawing-hides-op.edn"), 1):
            rows = [line for line in output.splitlines() if "├" in line]
            self.assertEqual(sorted(re.findall("[①②③④]", "".join(rows))), list("①②③④"), output)
            self.assertEqual([re.sub("[^├┤]", "", row) for row in rows], ["├┤├┤"] * 2, output)


class Streaming(Case):
    def long_file(self, change, last_read=999):
        """Few operations, and 64 MiB in events of the nemesis."""
        events = []
        for i in range(1000):
            for f, kind, value in (("write", "invoke", i), ("write", "ok", i), ("read", "invoke", None),
                                   ("read", "ok", last_read if i == 999 else i)):
                events.append({"process": i % 4, "type": kind, "f": f, "key": i // 10, "value": value})
        events += [{"process": "nemesis", "type": "info", "f": "note", "value": "x" * 2**20}] * 64
        return self.write("long.jsonl", lines(change(i, event) for i, event in enumerate(events)))

    def test_integer_keys_and_reads_without_a_value_are_streamed(self):
        def without_null(_, event):
            return {name: value for name, value in event.items() if value is not None}

        self.expect(0, "check", self.long_file(without_null), says="long history: every operation was checked")
        self.assertIn("long history: every", self.expect(1, "check", self.long_file(without_null, 998), says="key 99"))

    def test_times_in_another_unit_get_a_warning_when_streamed(self):
        name = self.long_file(lambda i, event: {**event, "time": 1_750_000_000_000 + i})
        self.assertIn("long history: every", self.expect(0, "check", name, says="like milliseconds since 1970"))

    def test_repeated_indexes_are_streamed(self):
        name = self.long_file(lambda i, event: {"index": i // 2, **event}, 998)
        output = self.expect(1, "check", name, says="long history: every")
        self.assertIn("more than once", output)
        self.assertIn("(op 3998)", output)

    def test_a_file_that_is_read_whole_says_why(self):
        name = self.long_file(lambda i, event: {**event, "key": "a"} if i < 40 else event)
        why = "was read into memory: its keys or values are of more than one type"
        self.expect(0, "check", name, says=why)
        self.expect(2, "check", name, "--check-memory", "32M", says=why)
