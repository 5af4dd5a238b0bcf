"""Compares the runs of a survey with what survey.toml expects, and makes its table."""

import collections
import json
import re
from pathlib import Path

PARTS = "test", "search", "replay"
KINDS = "real bug", "by design"
VERDICTS = {0: "valid", 1: "violation", 2: "unknown"}
COLUMNS = ("System", "Test", "Search", "Runs", "Findings", "Tolerated incidents", "Identical replays", "Faults per CPU minute")


def read(file):
    return json.loads(file.read_text()) if file.exists() else {}


def violations(results):
    """Each of a run, so that an expected one hides no other."""
    for check in results.get("checkers", []):
        if check["verdict"] == "invalid":
            texts = [f"{it['anomaly']}: {it['sentence']}" for it in check["symptoms"]]
            texts += [f"{it['class']}: {it['sentence']}" for it in check["anomalies"]]
            yield from (f"{check['name']}/{it}" for it in texts or [f"{check['anomaly']}: {check['reason']}"])


def explains(entry, text, folder):
    def is_logged(pattern):
        logs = [*folder.glob("nodes/*/*log"), *folder.glob("nodes/*/crash-state/log")]
        return any(re.search(pattern, it.read_text(errors="replace")) for it in logs if it.is_file())

    def has_fault(pattern):
        return any(it["verified"] and re.search(pattern, it["fault"]) for it in read(folder / "results.json")["faults"])
    return re.search(entry["finding"], text) and all(test(entry[key]) for key, test in (("log", is_logged), ("fault", has_fault)) if key in entry)


def unconfirmed(search, store):
    """The failures that a search had no time to confirm, each with the store in which the survey repeats it."""
    for number, trouble in enumerate(search.get("troubles", [])):
        if trouble["text"].startswith("there was no time to confirm"):
            yield store / f"confirm-{number}", trouble


class Row:
    def __init__(self, name, expected):
        self.name, self.version, self.expected = name, "", [it for it in expected if it["system"] == name]
        self.verdicts = collections.defaultdict(list)
        self.findings, self.tolerated = collections.Counter(), collections.Counter()
        self.problems, self.replays = [], []
        self.runs = self.faults = self.cpu = 0

    def complain(self, text, folder):
        self.problems.append(f"{self.name}: {text[:400]}\n    {folder}")

    def add_finding(self, folder):
        texts = list(violations(read(folder / "results.json"))) or ["a failure whose run names no violation"]
        kinds = {text: next((it["kind"] for it in self.expected if explains(it, text, folder)), None) for text in texts}
        unexpected = {text.partition(":")[0]: text for text, kind in kinds.items() if not kind}
        for text in unexpected.values():
            self.complain(f"not expected: {text}", folder)
        self.findings["**not expected**" if unexpected else min(kinds.values(), key=KINDS.index)] += 1

    def add_search(self, search, result):
        for finding in search["findings"]:
            self.add_finding(Path(finding["folder"] or result["store"]))
            if finding["difference"]:
                self.complain(f"a finding does not repeat: {finding['difference']}", finding["folder"])
        confirmed = []
        for store, trouble in unconfirmed(search, Path(result["store"])):
            if any(violations(read(store / "latest/results.json"))):
                self.add_finding(store / "latest")
                confirmed.append(trouble)
        for trouble in search["troubles"]:
            if trouble["abnormal"] and trouble not in confirmed:
                self.complain(f"an undecided run: {trouble['text']}", trouble["command"])
        self.runs += len(search["runs"])
        self.faults += sum(search["faults"].values())
        self.cpu += result["cpu"]

    def add_replay(self, store):
        first, again = (read(it / "latest/simulation.json").get("trace") for it in (store, store / "again"))
        self.replays.append(first is not None and first == again)
        if not self.replays[-1]:
            self.complain("the replay is not identical", store / "again/output")

    def add(self, result):
        store, part, code = Path(result["store"]), result["part"], result["exit"]
        outcome = read(store / ("explore/latest/exploration.json" if part == "search" else "latest/results.json"))
        self.verdicts[part].append(VERDICTS.get(code, f"exit {code}"))
        if code not in (0, 1) or not outcome:
            self.complain(f"the {part} has no verdict (exit {code}). {outcome.get('sentence', '')}", store / "output")
        if not outcome:
            return
        self.version = outcome["system_version"]
        for it in outcome["tolerated"]:
            self.tolerated[it["rule"]] += it["count"]
        if part == "search" and (outcome["findings"] or code != 1):
            self.add_search(outcome, result)
        elif code == 1:
            self.add_finding(store / "latest")
        if part == "replay":
            self.add_replay(store)

    def cells(self):
        def counted(counts):
            return ", ".join(f"{count} {name}" for name, count in counts.most_common())
        return (f"{self.name} {self.version or ''}".strip(), *(", ".join(self.verdicts[it]) or "skipped" for it in ("test", "search")),
                str(self.runs) if self.cpu else "", counted(self.findings), counted(self.tolerated),
                f"{sum(self.replays)} of {len(self.verdicts['replay'])}" if self.verdicts["replay"] else "skipped",
                f"{self.faults * 60 / self.cpu:.0f}" if self.cpu else "")


def report(systems, results, settings):
    """The table, and all that fails the survey."""
    problems = [f"survey.toml: the entry for '{it['finding']}' needs evidence, and a kind: {' or '.join(KINDS)}"
                for it in settings["expected"] if it.get("kind") not in KINDS or not it.get("evidence")]
    if problems or not results:
        return "", problems or ["no system was run"]
    rows, skipped = {name: Row(name, settings["expected"]) for name in systems}, collections.defaultdict(dict)
    for result in results:
        rows[result["system"]].add(result)
    for name, row in rows.items():
        reasons = settings["systems"].get(name, {}).get("skip", {})
        problems += row.problems + [f"{name}: the {it} was skipped without a reason" for it in PARTS if not row.verdicts[it] and not reasons.get(it)]
        for reason in reasons.values():
            skipped[reason][name] = None
    lines = [f"| {' | '.join(cells)} |" for cells in (COLUMNS, ["---"] * len(COLUMNS), *(row.cells() for row in rows.values()))]
    return "\n".join([*lines, "", *(f"- Skipped for {', '.join(names)}: {reason}." for reason, names in skipped.items())]) + "\n", problems
