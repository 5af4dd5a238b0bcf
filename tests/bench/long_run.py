#!/usr/bin/env python3
"""Make a long stored run out of a short one, to measure `clew check` without a cluster.

Usage: long_run.py RUN COPIES FOLDER

The history, the faults and the servers' logs are repeated with later times and fresh keys.
Operations on directories are left out, since their values contain revisions.
"""

import json
import re
import shutil
import sys
from datetime import datetime, timedelta
from pathlib import Path

FAULT_TIMES = ("time", "planned", "planned_heal", "due", "applied", "healing", "healed")
LOG_DATE = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d")
SECOND = 10**9


def read(path: Path) -> list[dict]:
    return [json.loads(line) for line in path.read_text().splitlines()]


def line_of(record: dict) -> str:
    return json.dumps(record, separators=(",", ":")) + "\n"


def repeat_history(run: Path, copies: int, period: int, out: Path) -> int:
    """Return the number of events."""
    events = [
        event
        for event in read(run / "history.jsonl")
        if event["process"] != "nemesis" and not event["key"].startswith("dir")
    ]
    processes = max(event["process"] for event in events) + 1
    revisions = max(event.get("revision", 0) for event in events)
    forms = []
    for event in events:
        name, number = re.fullmatch(r"(\D+)(\d+)", event["key"]).groups()
        fields = {"index": "@0", "time": "@1", "process": "@2", "key": name + "@3"}
        text = line_of(event | fields | ({"revision": "@4"} if "revision" in event else {}))
        form = re.sub(r'"@(\d)"|@(3)', r"{\1\2}", text.replace("{", "{{").replace("}", "}}"))
        forms.append((form, event["time"], event["process"], int(number), event.get("revision", 0)))
    with (out / "history.jsonl").open("w") as history:
        for copy in range(copies):
            first, later = copy * len(forms), copy * period
            history.writelines(
                form.format(
                    first + i,
                    time + later,
                    process + copy * processes,
                    key + copy * 10_000,
                    revision + copy * revisions,
                )
                for i, (form, time, process, key, revision) in enumerate(forms)
            )
    return copies * len(forms)


def repeat_faults(run: Path, copies: int, period: int, out: Path) -> None:
    records = read(run / "schedule.jsonl")
    with (out / "schedule.jsonl").open("w") as schedule:
        for copy in range(copies):
            for record in records:
                times = {n: record[n] + copy * period for n in FAULT_TIMES if record[n] is not None}
                name = record["id"].replace("#", f"#{copy + 1}0", 1)
                schedule.write(line_of(record | times | {"id": name}))


def repeat_log(log: Path, copies: int, period: int, out: Path) -> None:
    text = log.read_text(errors="replace")
    pieces, dates = LOG_DATE.split(text), LOG_DATE.findall(text)
    with out.open("w") as file:
        for copy in range(copies):
            later = timedelta(seconds=copy * period // SECOND)
            moved = {date: (datetime.fromisoformat(date) + later).isoformat() for date in set(dates)}
            file.writelines(piece + moved[date] for piece, date in zip(pieces, dates, strict=False))
            file.write(pieces[-1])


def main() -> None:
    run, copies, out = Path(sys.argv[1]), int(sys.argv[2]), Path(sys.argv[3])
    shutil.copytree(run, out)
    phases = read(run / "phases.jsonl")
    period = (phases[-1]["time"] // SECOND + 1) * SECOND
    phases[-1]["events"] = repeat_history(run, copies, period, out)
    for phase in phases[1:]:
        phase["time"] += (copies - 1) * period
    (out / "phases.jsonl").write_text("".join(map(line_of, phases)))
    repeat_faults(run, copies, period, out)
    for log in run.glob("nodes/*/log"):
        repeat_log(log, copies, period, out / log.relative_to(run))


if __name__ == "__main__":
    main()
