"""Errors and gray failures are evidence, and a history must show that something was stored."""

import json

from outage_test import Store
from simulator_test import Case, setUpModule  # noqa: F401

LEADER = 'leader = { request = "GET /status", leader = "/leader", term = "/term" }\n'


class Errors(Store):
    def test_a_short_run_goes_on_until_errors_are_decided(self):
        self.describe("FailsMostRequests", LEADER)
        self.assertRegex(self.play("--nemesis=none", "--time-limit=3", code=1), r"(?s)REQUESTS KEEP FAILING.*HTTP 500")

    def test_errors_that_end_with_the_recovery_pass(self):
        self.describe("FailsAtFirst", LEADER)
        self.play("--nemesis=none", "--time-limit=3", code=0)

    def test_a_node_that_takes_no_writes_needs_a_word_in_the_file(self):
        self.describe("OneNodeTakesNoWrites", LEADER)
        self.assertIn('lacks = ["equal-nodes"]', self.play("--nemesis=none", "--time-limit=3", code=1))
        self.describe("OneNodeTakesNoWrites", LEADER + 'facts.lacks = ["equal-nodes"]')
        self.play("--nemesis=none", "--time-limit=3", code=0)


class GrayFailures(Store):
    def silence_connections(self, flaw, facts, code, *more):
        (self.home / "faults.toml").write_text(
            '[[fault]]\nfault = "connection"\nkind = "hold"\nall = true\ntarget = "all"\nat = "3s"\nlasts = "65s"')
        self.describe(flaw, f"{LEADER}facts.{facts}")
        self.play("--schedule=faults.toml", "--time-limit=85", "--rate=3", *more, code=code)

    def test_a_store_that_replaces_silent_connections(self):
        self.silence_connections("Sound", 'claims = ["gray-failures"]', code=0)

    def test_a_store_that_waits_on_silent_connections(self):
        for facts, code in ('claims = ["gray-failures"]', 1), ('lacks = ["gray-failure-tolerance"]', 0), ("lacks = []", 2):
            with self.subTest(facts):
                self.silence_connections("TrustsConnections", facts, code)
                claims = json.loads((self.home / "store/latest/results.json").read_text())["claims"]
                self.assertNotIn(next(it["status"] for it in claims if it["name"] == "progress"), ("held", "not-tested"))

    def test_a_gate_fails_whatever_the_system_claims(self):
        self.silence_connections("TrustsConnections", "lacks = []", 3, "--gate=outage<10s")

    def test_a_claim_must_be_known_and_not_declined(self):
        for facts, message in (('{ claims = ["gray-failure"] }', "did you mean 'gray-failures'"),
                               ('{ claims = ["gray-failures"], lacks = ["gray-failure-tolerance"] }', "keep one of them")):
            self.describe("Sound", f"facts = {facts}")
            self.assertIn(message, self.clew("test", "store.toml", "--dry-run", code=254))


class Histories(Case):
    def check(self, calls, *words, code):
        """A call is its function, argument, outcome and result."""
        events = [{"process": process, "type": kind, "f": f, "value": value}
                  for process, (f, argument, outcome, result) in enumerate(calls)
                  for kind, value in (("invoke", argument), (outcome, result))]
        (self.home / "history.jsonl").write_text("".join(json.dumps(it) + "\n" for it in events))
        return self.clew("check", "history.jsonl", *words, code=code)

    def test_a_write_of_unknown_outcome_counts_only_if_a_read_shows_it(self):
        write = ("write", 1, "info", 1)
        self.assertIn("vacuous", self.check([write, ("read", None, "ok", None)], code=2))
        self.check([write, ("read", None, "ok", 7)], "--initial=7", code=2)
        self.check([write, ("read", None, "ok", 1)], code=0)

    def test_a_set_must_be_read_back(self):
        calls = [("add", 1, "ok", 1), ("read", None, "ok", [1]), ("add", 2, "ok", 2), ("add", 3, "ok", 3)]
        self.assertIn("after its last read", self.check(calls, "--model=set", code=2))
        self.check([*calls, ("read", None, "ok", [1, 2, 3])], "--model=set", code=0)
