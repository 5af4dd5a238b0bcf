"""Compares the runs of a survey with what survey.toml expects, and makes its table."""

import collections
import json
from pathlib import Path

from survey_match import KINDS, Run, expanded, mistakes_in

PARTS = "test", "search", "replay"
MAX_UNDECIDED_SHARE = 0.1
VERDICTS = {0: "valid", 1: "violation", 2: "unknown"}
COLUMNS = ("System", "Test", "Search", "Runs", "Findings", "Tolerated incidents", "Identical replays", "Faults per CPU minute")


def read(file):
    return json.loads(file.read_text()) if file.exists() else {}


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
        self.undecided = []  # For each such test or search, its part and its reasons.
        self.runs = self.faults = self.cpu = 0

    def note(self, text, folder):
        return f"{self.name}: {text[:400]}\n    {folder}"

    def complain(self, text, folder):
        self.problems.append(self.note(text, folder))

    def add_finding(self, folder):
        run = Run(folder)
        kinds = {finding: next((it["kind"] for it in self.expected if run.is_explained(finding, it)), None) for finding in run.findings()}
        unexpected = {(it.check, it.anomaly, it.diagnosis): it for it, kind in kinds.items() if not kind}
        for finding in unexpected.values() if kinds else ["a failure whose run names no violation"]:
            self.complain(f"not expected: {finding}", folder)
        self.findings["**not expected**" if unexpected or not kinds else min(kinds.values(), key=KINDS.index)] += 1

    def add_search(self, search, result):
        """Returns a note for each abnormal run that has no verdict."""
        for finding in search["findings"]:
            self.add_finding(Path(finding["folder"] or result["store"]))
            if finding["difference"]:
                self.complain(f"a finding does not repeat: {finding['difference']}", finding["folder"])
        confirmed = []
        for store, trouble in unconfirmed(search, Path(result["store"])):
            if Run(store / "latest").findings():
                self.add_finding(store / "latest")
                confirmed.append(trouble)
        self.runs += len(search["runs"])
        self.faults += sum(search["faults"].values())
        self.cpu += result["cpu"]
        return [self.note(f"an undecided run: {it['text']}", it["command"]) for it in search["troubles"] if it["abnormal"] and it not in confirmed]

    def add_replay(self, store):
        first, again = (read(it / "latest/simulation.json").get("trace") for it in (store, store / "again"))
        self.replays.append(first is not None and first == again)
        if not self.replays[-1]:
            self.complain("the replay is not identical", store / "again/output")

    def add(self, result):
        store, part, code = Path(result["store"]), result["part"], result["exit"]
        outcome = read(store / ("explore/latest/exploration.json" if part == "search" else "latest/results.json"))
        self.verdicts[part].append(VERDICTS.get(code, f"exit {code}"))
        if code not in ((0, 1) if part == "replay" else VERDICTS) or not outcome:
            self.complain(f"the {part} has no verdict (exit {code}). {outcome.get('sentence', '')}", store / "output")
        if not outcome:
            return
        self.version = outcome["system_version"]
        for it in outcome["tolerated"]:
            self.tolerated[it["rule"]] += it["count"]
        doubts = []  # These count beside a finding too, as the search would be unknown without it.
        if part == "search" and (outcome["findings"] or code != 1):
            doubts = self.add_search(outcome, result)
        elif code == 1:
            self.add_finding(store / "latest")
        if part != "replay" and (doubts or code == 2):
            self.undecided.append((part, doubts or [self.note(f"the {part} is undecided. {outcome.get('sentence', '')}", store / "output")]))
        if part == "replay":
            self.add_replay(store)

    def cells(self):
        def counted(counts):
            return ", ".join(f"{count} {name}" for name, count in counts.most_common())
        return (f"{self.name} {self.version or ''}".strip(), *(", ".join(self.verdicts[it]) or "skipped" for it in ("test", "search")),
                str(self.runs) if self.cpu else "", counted(self.findings), counted(self.tolerated),
                f"{sum(self.replays)} of {len(self.verdicts['replay'])}" if self.verdicts["replay"] else "skipped",
                f"{self.faults * 60 / self.cpu:.0f}" if self.cpu else "")


def undecided_share(rows):
    """A sentence, and whether the share is too high."""
    names = [f"the {part} of {row.name}" for row in rows for part, _ in row.undecided]
    total = sum(len(row.verdicts["test"]) + len(row.verdicts["search"]) for row in rows)
    return f"Undecided: {len(names)} of {total} tests and searches{' (' + ', '.join(names) + ')' if names else ''}.", len(names) > MAX_UNDECIDED_SHARE * total


def report(systems, results, settings):
    """The table, why runs are undecided, and all that fails the survey."""
    expected = [expanded(it, settings.get("groups", {})) for it in settings["expected"]]
    problems = [f"survey.toml: entry {number} ({it['system']}) {mistake}" for number, it in enumerate(expected, 1) for mistake in mistakes_in(it)]
    if problems or not results:
        return "", [], problems or ["no system was run"]
    rows, skipped = {name: Row(name, expected) for name in systems}, collections.defaultdict(dict)
    for result in results:
        rows[result["system"]].add(result)
    for name, row in rows.items():
        reasons = settings["systems"].get(name, {}).get("skip", {})
        problems += row.problems + [f"{name}: the {it} was skipped without a reason" for it in PARTS if not row.verdicts[it] and not reasons.get(it)]
        for reason in dict.fromkeys(reasons.values()):
            parts = [it for it in PARTS if reasons.get(it) == reason]
            skipped[reason][name if len(parts) == len(PARTS) else f"{name} ({', '.join(parts)})"] = None
    lines = [f"| {' | '.join(cells)} |" for cells in (COLUMNS, ["---"] * len(COLUMNS), *(row.cells() for row in rows.values()))]
    share, is_too_high = undecided_share(rows.values())
    if is_too_high:
        problems.append(f"{share} At most {MAX_UNDECIDED_SHARE:.0%} may be.")
    lines += ["", f"- {share}", *(f"- Skipped for {', '.join(names)}: {reason}." for reason, names in skipped.items())]
    return "\n".join(lines) + "\n", [it for row in rows.values() for _, notes in row.undecided for it in notes], problems
