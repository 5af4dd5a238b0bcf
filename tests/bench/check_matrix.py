#!/usr/bin/env python3
"""Time `clew check` on each model, with several defects, outages, shares of timeouts, clients and lengths.

Each row has the verdict, the CPU time, its ratio to the time of only reading the file, and the memory.
With several lengths, `growth` is the factor of time and memory since the length before.
The worst rows are repeated at the end.

With --raft it also times the histories that our Raft records with those bugs, in the simulator.

It fails on a wrong verdict, and on an ordinary history (up to 10 clients and 2 % of timeouts) without one.
"""

import argparse
import itertools
import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from model_histories import DEFECTS, OUTAGES, SHAPES, Cell, write

PORCUPINE_SECONDS, PORCUPINE_BYTES = 60, 8 << 30
VERDICTS = {0: "valid", 1: "invalid"}


@dataclass
class Usage:
    code: int
    seconds: float
    megabytes: float

    @property
    def verdict(self) -> str:
        return VERDICTS.get(self.code, "unknown")


@dataclass
class Row:
    cell: Cell
    check: Usage
    reading: Usage
    porcupine: Usage | None

    def problem(self) -> str:
        expected = {"none": "valid", "recorded": self.check.verdict}.get(self.cell.defect, "invalid")
        if self.check.code not in (0, 1, 2):
            return f"exit code {self.check.code}"
        if self.check.verdict == "unknown":
            return "no verdict" if self.cell.clients <= 10 and self.cell.timeouts <= 0.02 else ""
        verdicts = {self.check.verdict, self.porcupine.verdict if self.porcupine else "unknown"}
        return "" if verdicts <= {expected, "unknown"} else "wrong verdict"

    def ratio_to_porcupine(self) -> float | None:
        if not self.porcupine or "unknown" in (self.check.verdict, self.porcupine.verdict):
            return None
        return self.check.seconds / self.porcupine.seconds

    def __str__(self) -> str:
        cell, check = self.cell, self.check
        text = (
            f"{cell.shape:18} {cell.defect:8} {cell.outage:5} {cell.timeouts:4.0%} {cell.clients:3} clients "
            f"{cell.operations:9,}  {check.verdict:7} {check.seconds:6.2f} s "
            f"{check.seconds / self.reading.seconds:6.1f} x reading {check.megabytes:5.0f} MB"
        )
        if self.porcupine:
            ratio = self.ratio_to_porcupine()
            text += f"  Porcupine {self.porcupine.seconds:5.1f} s, " + (f"{ratio:.3f}" if ratio else "unknown")
        return f"{text}  {self.problem()}".rstrip()


def limit_porcupine() -> None:
    resource.setrlimit(resource.RLIMIT_CPU, (PORCUPINE_SECONDS, PORCUPINE_SECONDS))
    resource.setrlimit(resource.RLIMIT_DATA, (PORCUPINE_BYTES, PORCUPINE_BYTES))


def measure(*command: str | Path, limited: bool = False) -> Usage:
    child = subprocess.Popen(
        command,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        preexec_fn=limit_porcupine if limited else None,  # noqa: PLW1509 - this script has no threads
    )
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    return Usage(child.returncode, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1000)


def build_porcupine(folder: Path) -> Path:
    source = shutil.copytree(Path(__file__).with_name("porcupine"), folder / "porcupine")
    subprocess.run(["go", "build", "-mod=mod", "-o", "check"], cwd=source, check=True)
    return source / "check"


def cells(options: argparse.Namespace) -> Iterator[Cell]:
    shapes = [shape for shape in SHAPES if re.search(options.shapes, shape)]
    axes = (shapes, options.defects, options.outages, options.timeouts, options.clients, sorted(options.operations))
    return filter(Cell.exists, itertools.starmap(Cell, itertools.product(*axes)))


def record_raft(bug: str, options: argparse.Namespace, folder: Path) -> tuple[Cell, Path]:
    """One long key. Its run may fail, and need not."""
    clients = max(options.clients)
    test = ["test", "raft", f"--bug={bug}", "--cluster=sim", f"--seed={options.seed}", f"--store={folder / bug}"]
    load = ["--keys=1", "--ops-per-key=1000000", "--cold-keys=0", f"--concurrency={clients}", "--rate=500"]
    limits = ["--operations=none", "--time-limit=15", "--check-timeout=1s", "--explain-timeout=0"]
    measure(Path(options.clew).with_name("clew-subjects"), *test, *load, *limits)
    file = folder / bug / "latest" / "history.jsonl"
    text = file.read_text()
    operations = text.count('"type":"invoke"')
    return Cell(bug, "recorded", "none", text.count('"type":"info"') / operations, clients, operations), file


def histories(options: argparse.Namespace, folder: Path) -> Iterator[tuple[Cell, Path]]:
    for cell in cells(options):
        write(cell, options.seed, folder / "history.jsonl")
        yield cell, folder / "history.jsonl"
    for bug in options.raft:
        yield record_raft(bug, options, folder)


def run_cells(options: argparse.Namespace, folder: Path) -> Iterator[Row]:
    porcupine = build_porcupine(folder) if options.porcupine else None
    for cell, file in histories(options, folder):
        model = SHAPES[cell.shape][0] if cell.shape in SHAPES else "cas-register"
        check = [options.clew, "check", file, "--model", model, "--check-timeout", options.check_timeout]
        yield Row(
            cell,
            measure(*check),
            measure(*check, "--key", "none"),  # There is no such key, so it ends after reading the file.
            measure(porcupine, model, file, limited=True) if porcupine and cell.shape in SHAPES else None,
        )


def growth(row: Row, earlier: list[Row]) -> str:
    if not earlier or replace(earlier[-1].cell, operations=row.cell.operations) != row.cell:
        return ""
    before = earlier[-1].check
    return f"  growth {row.check.seconds / before.seconds:.1f}, {row.check.megabytes / before.megabytes:.1f}"


def summarize(rows: list[Row]) -> None:
    print(f"\n{sum(row.check.verdict != 'unknown' for row in rows)} of {len(rows)} decided. The worst:")
    ranked = sorted(rows, key=lambda row: (row.check.verdict == "unknown", row.check.seconds / row.reading.seconds))
    print(*reversed(ranked[-10:]), sep="\n")
    if ratios := [ratio for row in rows if (ratio := row.ratio_to_porcupine())]:
        mean = statistics.geometric_mean(ratios)
        print(f"clew / Porcupine on {len(ratios)} histories: geometric mean {mean:.3f}, at most {max(ratios):.3f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("shapes", nargs="?", default="", help=f"a regular expression for {', '.join(SHAPES)}")
    parser.add_argument("--clew", default="build/release/clew")
    for option, kinds, default in (("--defects", DEFECTS, list(DEFECTS)), ("--outages", OUTAGES, ["none"])):
        meanings = "\n".join(f"{name}: {meaning}" for name, meaning in kinds.items())
        parser.add_argument(option, nargs="+", choices=kinds, default=default, help=meanings)
    parser.add_argument("--raft", nargs="+", default=[], metavar="BUG", help="needs clew-subjects beside clew")
    parser.add_argument("--timeouts", type=float, nargs="+", default=[0, 0.01, 0.1])
    parser.add_argument("--clients", type=int, nargs="+", default=[5, 50])
    parser.add_argument("--operations", type=int, nargs="+", default=[10**4, 10**5, 10**6])
    parser.add_argument("--check-timeout", default="30s")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--porcupine", action="store_true", help="also time Porcupine, which needs Go")
    options = parser.parse_args()
    rows: list[Row] = []
    with tempfile.TemporaryDirectory() as folder:
        for row in run_cells(options, Path(folder)):
            print(f"{row}{growth(row, rows)}", flush=True)
            rows.append(row)
    summarize(rows)
    if problems := [str(row) for row in rows if row.problem()]:
        sys.exit("\n".join([f"With the seed {options.seed}:", *problems]))


if __name__ == "__main__":
    main()
