#!/usr/bin/env python3
"""Run `clew test`, and print its peak memory, the size of its data and the time to its verdict.

Usage: long_run.py CLEW SYSTEM [OPTION]...

Memory is that of clew's largest process; servers do not count. Node data is measured on the nodes' tmpfs.
"""

import json
import os
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path


@dataclass
class Peaks:
    memory: int = 0
    node_data: int = 0


def family(first: int) -> list[int]:
    parents = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):
            parents[int(stat.parent.name)] = int(stat.read_text().rsplit(")", 1)[1].split()[1])
    found = [first]
    for pid in found:
        found.extend(child for child, parent in parents.items() if parent == pid)
    return found


def sample(pid: int, peaks: Peaks) -> None:
    process = Path(f"/proc/{pid}")
    status = dict(line.split(":", 1) for line in (process / "status").read_text().splitlines())
    if status["Name"].strip() != "clew" or "VmHWM" not in status:
        return
    peaks.memory = max(peaks.memory, 1024 * int(status["VmHWM"].split()[0]))
    for mount in (process / "mounts").read_text().splitlines():
        _, place, kind = mount.split()[:3]
        if kind == "tmpfs" and "/nodes/" in place:
            disk = os.statvfs(f"{process}/root{place}")
            peaks.node_data = max(peaks.node_data, (disk.f_blocks - disk.f_bfree) * disk.f_frsize)


def watch(child: subprocess.Popen[str], peaks: Peaks) -> None:
    for tick in range(sys.maxsize):
        if child.returncode is not None:
            return
        for pid in family(child.pid):
            with suppress(OSError):
                sample(pid, peaks)
        if tick % 60 == 0:
            print(f"so far: memory {peaks.memory / 1e6:.0f} MB, node data {peaks.node_data / 1e6:.0f} MB", flush=True)
        time.sleep(1)


def megabytes(files: Iterator[Path]) -> str:
    return f"{sum(file.stat().st_size for file in files if file.is_file()) / 1e6:.0f} MB"


def main() -> None:
    child = subprocess.Popen([sys.argv[1], "test", *sys.argv[2:]], stdout=subprocess.PIPE, text=True)
    peaks = Peaks()
    threading.Thread(target=watch, args=(child, peaks), daemon=True).start()
    assert child.stdout is not None
    summary = child.stdout.readline()
    verdict_at = time.time()
    summary += child.stdout.read()
    child.wait()
    exit_at = time.time()
    print(summary, end="")
    run = Path(next(line for line in summary.splitlines() if line.startswith("report ")).split(None, 1)[1]).parent
    journal = run / "phases.jsonl"
    phases = {each.get("phase", "end"): each["time"] / 1e9 for each in map(json.loads, journal.open())}
    end_at = journal.stat().st_mtime
    print(f"exit code             {child.returncode}")
    print(f"peak memory           {peaks.memory / 1e6:.0f} MB")
    print(f"most data on a node   {peaks.node_data / 1e6:.0f} MB")
    print(f"run folder            {megabytes(run.rglob('*'))}, logs {megabytes(run.glob('nodes/*/log'))}")
    print(f"healing, final reads  {phases['end'] - phases['healing']:.1f} s")
    print(f"then to the verdict   {verdict_at - end_at:.1f} s")
    print(f"then to the reports   {exit_at - verdict_at:.1f} s")


if __name__ == "__main__":
    main()
