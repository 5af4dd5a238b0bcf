"""Decides whether an entry of survey.toml explains a finding. That file describes the keys of an entry."""

import dataclasses
import json
import re

from survey_logs import SECOND, Log

KINDS = "real bug", "needs an operator"
ENTRY_KEYS = {"system", "anomalies", "diagnoses", "sentence", "says", "after", "kind", "evidence"}
CAUSE_KEYS = {"fault": {"fault", "on", "of-leader", "in-window", "lingers"}, "log": {"log", "on", "within", "later"}}
PLACES = "node", "node-or-leader", "any", "majority", "same"
CHECKS_OF_STOPS = {"incidents", "server-health", "crash-states", "rejoin"}
NEAR_SECONDS, MAX_SECONDS = 30, 120  # Between a log line and its finding.

# A stall is dated by the last success before it, and is no finding until it has lasted for 15 s or more.
STALLS = {"progress", "connectivity", "rejoin"}
FAULT_SLACK = dict.fromkeys(STALLS, SECOND)
# A stack trace follows the line that dates a panic.
LOG_SLACK = dict.fromkeys(STALLS, 15 * SECOND) | dict.fromkeys(("server-health", "crashes", "incidents"), SECOND)


@dataclasses.dataclass(frozen=True)
class Finding:
    check: str
    anomaly: str
    diagnosis: str
    sentence: str
    node: str | None
    leader: str | None
    last_good: int
    at: int

    def __str__(self):
        return f"{self.check}/{self.anomaly} (diagnosis {self.diagnosis}, on {self.node or 'no node'} at {self.at / SECOND:.3f} s): {self.sentence}"


def nodes_hit(fault):
    """Of a fault in the network, the nodes that it separates from the others."""
    hit = fault["hit"] or {}
    sides, views = hit.get("cut", []), hit.get("views", [])
    names = (hit.get("nodes") or [it for side in sides if 2 * len(side) <= sum(map(len, sides)) for it in side]
             or [it for link in hit.get("links", []) for it in link.split("->")]
             or [f"n{number}" for number, view in enumerate(views, 1) if len(view) < len(views)])
    return {it.partition("/")[0] for it in names}


class Run:
    def __init__(self, folder):
        file = folder / "results.json"
        self.folder, self.results = folder, json.loads(file.read_text()) if file.exists() else {}
        self.faults = [it for it in self.results.get("faults", []) if it["verified"]]
        self.logs = {}

    def findings(self):
        """Each of the run, so that an expected one hides no other."""
        return [it for check in self.results.get("checkers", []) if check["verdict"] == "invalid" for it in self.findings_of(check)]

    def findings_of(self, check):
        def finding(anomaly, sentence, located):
            at = self.results["duration_ns"] if located.get("at_ns") is None else max(located["at_ns"], 0)
            return Finding(check["name"], anomaly, located.get("diagnosis") or "none", sentence, located.get("node"), located.get("leader"),
                           located.get("window", {}).get("from_ns", at), at)

        by_key = {(it["key"], it["anomaly"]): it for it in self.results["findings"] if it["checker"] == check["name"]}
        found = [finding(it["anomaly"], it["sentence"], it) for it in check["symptoms"]]
        found += [finding(it["class"], it["sentence"], by_key.get((it["key"], it["class"]), {})) for it in check["anomalies"]]
        return found or [finding(check["anomaly"], check["reason"], next(iter(by_key.values()), {}))]

    def nodes_with_fault(self, cause, finding):
        nodes = set()
        for fault in self.faults:
            is_over = fault["healed_ns"] is not None and fault["healed_ns"] + cause.get("lingers", 0) * SECOND < finding.last_good
            precedes = min(fault["due_ns"], fault["applied_ns"]) <= finding.at + FAULT_SLACK.get(finding.check, 0)
            if re.fullmatch(cause["fault"], fault["fault"]) and precedes and not (cause.get("in-window") and is_over):
                nodes |= nodes_hit(fault) & {fault["leader"]} if cause.get("of-leader") else nodes_hit(fault)
        return nodes

    def logs_of(self, node):
        if node not in self.logs:
            skews = [it for it in self.faults if it["fault"] == "clock" and node in nodes_hit(it)]
            self.logs[node] = [Log(it, self.results, skews) for it in self.folder.glob(f"nodes/{node}/*log") if it.is_file()]
        return self.logs[node]

    def has_logged(self, node, cause, finding):
        if finding.check == "crash-states":  # The finding is about a copy of the server, which has its own log.
            return any(re.search(cause["log"], it.read_text(errors="replace")) for it in self.folder.glob(f"nodes/{node}/crash-state/*log"))
        earliest = min(finding.last_good, finding.at) - cause.get("within", NEAR_SECONDS) * SECOND
        latest = finding.at + (cause["later"] * SECOND if "later" in cause else LOG_SLACK.get(finding.check, 0))
        return any(time is not None and earliest <= time <= latest for log in self.logs_of(node) for time in log.times_of(cause["log"]))

    def nodes_that_show(self, cause, finding, same):
        """Empty if they are too few. `same` are those of the cause before."""
        nodes, place = self.results["nodes"], cause.get("on", "node")
        suspects = {"node": {finding.node}, "node-or-leader": {finding.node, finding.leader}, "same": same}.get(place, set(nodes)) & set(nodes)
        found = suspects & self.nodes_with_fault(cause, finding) if "fault" in cause else {it for it in suspects if self.has_logged(it, cause, finding)}
        return set() if place == "majority" and 2 * len(found) <= len(nodes) else found

    def is_explained(self, finding, entry):
        words = re.search(entry.get("sentence", ""), finding.sentence)
        if not (f"{finding.check}/{finding.anomaly}" in entry["anomalies"] and finding.diagnosis in entry["diagnoses"]
                and words and re.search(entry.get("says", ""), finding.sentence)):
            return False
        nodes = set()
        for cause in entry.get("after", []):
            if not (nodes := self.nodes_that_show(with_groups(cause, words), finding, nodes)):
                return False
        return True


def with_groups(cause, match):
    """With what each named group of `match` holds in place of <name>."""
    for name, text in match.groupdict().items() if "log" in cause else ():
        cause = cause | {"log": cause["log"].replace(f"<{name}>", re.escape(text))}
    return cause


def expanded(entry, groups):
    """With the members of each group in place of its name."""
    return entry | {key: [it for name in entry.get(key, []) for it in groups.get(name, [name])] for key in ("anomalies", "diagnoses")}


def mistakes_in(entry):
    if unknown := entry.keys() - ENTRY_KEYS:
        yield f"has no key {', '.join(sorted(unknown))}"
    if entry.get("kind") not in KINDS or not entry.get("evidence"):
        yield f"needs evidence, and a kind: {' or '.join(KINDS)}"
    if not entry["anomalies"] or not entry["diagnoses"] or not all(re.fullmatch(r"[\w-]+/[\w-]+", it) for it in entry["anomalies"]):
        yield "must name its anomalies, as CHECK/ANOMALY, and its diagnoses"
    if entry.get("kind") == "needs an operator" and not {it.partition("/")[0] for it in entry["anomalies"]} <= CHECKS_OF_STOPS:
        yield "is no real bug, so it may explain only a server that has stopped"
    if not entry.get("says") and not any(it.get("log") for it in entry.get("after", [])):
        yield "needs the server's own evidence: `says`, or a `log` in `after`"
    for cause in entry.get("after", []):
        if not any(kind in cause and cause.keys() <= keys for kind, keys in CAUSE_KEYS.items()) or cause.get("on", "node") not in PLACES:
            yield f"has a cause that is neither a fault nor a log line: {cause}"
        if max(cause.get("within", 0), cause.get("later", 0)) > MAX_SECONDS:
            yield f"has a log line that is more than {MAX_SECONDS} s from its finding"
