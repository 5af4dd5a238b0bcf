"""The entries of survey.toml, against findings that they must explain and similar ones that they must not."""

import datetime
import json
import sys
import tomllib
import unittest
from pathlib import Path

from support.folders import run_folder

BENCH = Path(__file__).resolve().parents[1] / "bench"
sys.path.append(str(BENCH))
from survey_match import Run, expanded, mistakes_in  # noqa: E402

SETTINGS = tomllib.loads((BENCH / "survey.toml").read_text())
ENTRIES = [expanded(it, SETTINGS["groups"]) for it in SETTINGS["expected"]]
ZERO = 1_800_000_000
ZXID_GAP = "WARN org.apache.zookeeper.server.quorum.Learner - Got zxid 0x60000000c expected 0x500000031"


def ns(seconds):
    return round(seconds * 10**9)


def fault(name, nodes, begin, end, **more):
    return {"fault": name, "kind": "", "parameters": [], "hit": {"nodes": nodes.split()}, "leader": "n3", "verified": True,
            "due_ns": ns(begin), "applied_ns": ns(begin), "healed_ns": ns(end)} | more


def dated(seconds, text, form="%Y-%m-%dT%H:%M:%S.%fZ"):
    return f"{datetime.datetime.fromtimestamp(ZERO + seconds, datetime.UTC):{form}} {text}\n"


def kind_of(system, name="linearizable/stale-read", *faults, at=10, diagnosis=None, sentence="", files=None):
    """Of the entry that explains a finding on n2, which was last good 1 s before."""
    folder = run_folder()
    check, anomaly = name.split("/")
    results = {"nodes": ["n1", "n2", "n3"], "zero_ns": ns(ZERO), "duration_ns": ns(60), "faults": faults,
               "checkers": [{"name": check, "verdict": "invalid", "anomaly": anomaly, "reason": sentence, "symptoms": [], "anomalies": []}],
               "findings": [{"checker": check, "anomaly": anomaly, "key": "", "diagnosis": diagnosis, "node": "n2", "leader": "n1",
                             "at_ns": ns(at), "window": {"from_ns": ns(at - 1)}}]}
    for path, text in ({"results.json": json.dumps(results)} | (files or {})).items():
        (folder / path).parent.mkdir(parents=True, exist_ok=True)
        (folder / path).write_text(text)
    run = Run(folder)
    (finding,) = run.findings()
    return next((it["kind"] for it in ENTRIES if it["system"] == system and run.is_explained(finding, it)), None)


def log_of(node, *lines):
    return {f"nodes/{node}/log": dated(-2, "starting") + "".join(dated(*it) for it in lines)}


class Evidence(unittest.TestCase):
    def test_each_entry_is_well_formed(self):
        self.assertEqual([mistake for it in ENTRIES for mistake in mistakes_in(it)], [])

    def test_faults_alone_explain_nothing(self):
        names = "power-loss", "kill", "pause", "partition", "clock", "disk", "shutdown", "membership"
        faults = [fault(it, "n1 n2 n3", 9.2, 11, leader="n2") for it in names]
        for entry in ENTRIES:
            for name in entry["anomalies"]:
                self.assertIsNone(kind_of(entry["system"], name, *faults, diagnosis=entry["diagnoses"][0]), entry)

    def test_an_early_fault_explains_no_late_finding(self):
        early = [fault(it, "n1", 5, 6, leader="n1") for it in ("power-loss", "kill")]
        files = log_of("n3", (5.5, "* MASTER MODE enabled"), (5.5, "changes role from CANDIDATE to LEADER at term 7"))
        for system, name in (("redis", "linearizable/stale-read"), ("redis", "linearizable/double-cas"), ("redis", "linearizable/wrong-refusal"),
                             ("pysyncobj", "linearizable/stale-read"), ("ratis", "leaders/two-leaders")):
            self.assertIsNone(kind_of(system, name, *early, at=3000, sentence="term 7", files=files))

    def test_an_outage_of_kafka_needs_timeouts_just_then_at_the_node_whose_clock_jumped(self):
        line = "Unable to send a heartbeat because the RPC got timed out before it could be sent"
        for jump, node, logged, kind in (2990, "n1", 2995, "real bug"), (5, "n1", 6, None), (5, "n1", 2995, None), (2990, "n1", 6, None), (2990, "n3", 2995, None):
            self.assertEqual(kind_of("kafka", "progress/no-progress", fault("clock", "n1", jump, jump + 1), at=3000, files=log_of(node, (logged, line))), kind)

    def test_no_entry_explains_a_store_whose_snapshots_drop_keys(self):
        run = Run(BENCH.parent / "data/survey/snapshots-drop-keys")
        self.assertGreater(len(run.findings()), 5)
        self.assertIn("power-loss", [it["fault"] for it in run.faults])
        self.assertEqual([entry["evidence"] for it in run.findings() for entry in ENTRIES if run.is_explained(it, entry)], [])

    def test_two_leaders_of_ratis_must_both_log_that_term(self):
        for second, kind in (7, "real bug"), (71, None):
            files = log_of("n1", (8, "to LEADER at term 7 for")) | log_of("n3", (9, f"to LEADER at term {second} for"))
            self.assertEqual(kind_of("ratis", "leaders/two-leaders", fault("power-loss", "n2", 8, 9), sentence="term 7 was won by", files=files), kind)

    def test_a_dirty_read_of_nats_needs_the_words_of_the_deposed_leader(self):
        for node, kind in ("n3", "real bug"), ("n1", None):
            self.assertEqual(kind_of("nats", "linearizable/aborted-read", fault("pause", "n3", 7, 9), diagnosis="dirty-read",
                                     files=log_of(node, (10.5, "Detected another leader with higher term"))), kind)

    def test_an_exit_needs_the_fault_on_its_own_node(self):
        for node, kind in ("n2", "real bug"), ("n1", None):
            self.assertEqual(kind_of("consul", "incidents/exited", fault("power-loss", node, 1, 2),
                                     sentence="node-id is invalid: uuid string is wrong length"), kind)

    def test_a_stale_read_of_ratis_needs_a_leader_that_is_cut_off_then(self):
        cut = fault("partition", "", 8, 11, hit={"cut": [["n2"], ["n1", "n3"]]}, leader="n2")
        files = log_of("n2", (10.5, "changes role from    LEADER to FOLLOWER at term 3"))
        self.assertEqual(kind_of("ratis", "linearizable/stale-read", cut, files=files), "real bug")
        self.assertIsNone(kind_of("ratis", "linearizable/stale-read", cut, files=log_of("n2", (5, "from LEADER to FOLLOWER"))))
        for other in {"leader": "n1"}, {"healed_ns": ns(7.5)}, {"verified": False}, {"hit": {"cut": [["n3"], ["n1", "n2"]]}, "leader": "n3"}:
            self.assertIsNone(kind_of("ratis", "linearizable/stale-read", cut | other, files=files))


class Logs(unittest.TestCase):
    def zookeeper(self, log, *faults, node="n2", files=None):
        files = {f"nodes/{node}/log": dated(-2, "starting") + log} | (files or {})
        return kind_of("zookeeper", "linearizable/stale-read", *faults, diagnosis="lost-write", files=files)

    def test_a_line_counts_only_before_the_finding_and_on_its_node(self):
        self.assertEqual(self.zookeeper(dated(9, ZXID_GAP)), "real bug")
        self.assertIsNone(self.zookeeper(dated(10.1, ZXID_GAP)))
        self.assertIsNone(self.zookeeper(dated(9, ZXID_GAP), node="n1"))

    def test_the_usual_gaps_of_zookeeper_are_no_cause(self):
        for gap in "0x600000001 expected 0x500000031", "0x60000000c expected 0x1":
            self.assertIsNone(self.zookeeper(dated(9, f"Learner - Got zxid {gap}")))

    def test_a_jump_of_the_clock_is_undone(self):
        for by, seconds, kind in ("-30m", 11 - 1800, None), ("-30m", 9 - 1800, "real bug"), ("1500ms", 10.5, "real bug"):
            self.assertEqual(self.zookeeper(dated(seconds, ZXID_GAP), fault("clock", "n2", 8, 12, kind="jump", parameters=[["by", by]])), kind)

    def test_the_times_of_the_simulator_precede_dates(self):
        start, line = dated(-2, "starting"), dated(9, ZXID_GAP)
        for seconds, kind in (9, "real bug"), (11, None):
            times = f"{len(start)} {ns(ZERO - 2)}\n{len(start + line)} {ns(ZERO + seconds)}\n"
            self.assertEqual(self.zookeeper(line, files={"activity/n2/log.times": times}), kind)

    def test_a_line_counts_only_near_the_finding(self):
        for at, kind in (100, "real bug"), (3000, None):
            self.assertEqual(kind_of("zookeeper", at=at, files=log_of("n2", (9, ZXID_GAP))), kind)

    def test_a_line_without_any_date_does_not_count(self):
        self.assertIsNone(kind_of("zookeeper", files={"nodes/n2/log": ZXID_GAP}))

    def test_dates_may_have_any_time_zone(self):
        for zone in 0, 3600:
            for seconds, kind in (9, "real bug"), (11, None):
                log = "".join(dated(zone + at, text, "7:M %d %b %Y %H:%M:%S.%f") for at, text in ((-1, "* Ready"), (seconds, ZXID_GAP)))
                self.assertEqual(kind_of("zookeeper", files={"nodes/n2/server.log": log}), kind)

    def test_a_line_may_come_early_in_a_stall(self):
        for seconds, kind in (14, "needs an operator"), (30, None):
            log = dated(-2, "starting") + dated(seconds, "Receiving IST failed, node restart required")
            self.assertEqual(kind_of("galera", "rejoin/no-rejoin", files={"nodes/n2/log": log}), kind)

    def test_a_crash_state_has_its_own_log(self):
        for path, kind in ("n2/crash-state/log", "real bug"), ("n1/crash-state/log", None), ("n2/log", None):
            self.assertEqual(kind_of("galera", "crash-states/cannot-restart", sentence="fsync of mysql/tc.log",
                                     files={f"nodes/{path}": dated(1, "Bad magic header in tc log")}), kind)
