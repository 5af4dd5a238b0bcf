#!/usr/bin/env python3
"""Time the whole `clew check` process on long register histories, and on small files beside another checker.

Usage: check_speed.py [--clew PROGRAM] [--operations N] [--beside PROGRAM FILE...]

The histories have 10 clients and 10 keys in use; a key retires after 150 operations. Values are unique, and 1 % of
the writes are indeterminate. All commands run in turn, and the medians are printed.
"""

import argparse
import itertools
import os
import random
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

CLIENTS, KEYS, OPERATIONS_PER_KEY, ROUNDS = 10, 10, 150, 9
Value = int | tuple[int, int] | None


def events(count: int) -> Iterator[tuple[int, str, str, int, Value]]:
    """Yield process, type, f, key and value of a linearizable history."""
    rng = random.Random(1)
    keys, uses, fresh_keys = list(range(KEYS)), [0] * KEYS, itertools.count(KEYS)
    processes = list(range(CLIENTS))
    state: dict[int, int] = {}
    waiting: dict[int, tuple[str, int, Value]] = {}
    invoked = 0
    while invoked < count or waiting:
        client = rng.randrange(CLIENTS)
        if client in waiting:
            f, key, value = waiting.pop(client)
            kind = "ok"
            if isinstance(value, tuple) and state[key] != value[0]:
                kind = "fail"
            elif value is None:
                value = state.get(key)
            else:
                state[key] = value[1] if isinstance(value, tuple) else value
                kind = "info" if rng.random() < 0.01 else "ok"
            yield processes[client], kind, f, key, value
            processes[client] += CLIENTS if kind == "info" else 0
        elif invoked < count:
            invoked += 1
            slot, draw = rng.randrange(KEYS), rng.random()
            key = keys[slot]
            uses[slot] += 1
            if uses[slot] == OPERATIONS_PER_KEY:
                keys[slot], uses[slot] = next(fresh_keys), 0
            if draw < 0.4:
                waiting[client] = ("read", key, None)
            elif draw < 0.8 or key not in state:
                waiting[client] = ("write", key, invoked)
            else:
                waiting[client] = ("cas", key, (state[key], invoked))
            yield processes[client], "invoke", *waiting[client]


def write_histories(count: int, jsonl: Path, edn: Path) -> None:
    with jsonl.open("w") as as_json, edn.open("w") as as_edn:
        for index, (process, kind, f, key, value) in enumerate(events(count)):
            text = f"[{value[0]},{value[1]}]" if isinstance(value, tuple) else str(value)
            nanos = 45_000 * (index + 1)
            as_json.write(
                f'{{"index":{index},"time":{nanos},"process":{process},"type":"{kind}","f":"{f}",'
                f'"key":"k{key}","value":{text.replace("None", "null")}}}\n'
            )
            as_edn.write(
                f"{{:type :{kind}, :f :{f}, :value [{key} {text.replace('None', 'nil').replace(',', ' ')}], "
                f":time {nanos}, :process {process}, :index {index}}}\n"
            )


def measure(command: list[str], worst_exit_code: int) -> tuple[float, float, float]:
    """Return wall seconds, CPU seconds and peak megabytes."""
    begin = time.monotonic()
    child = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    if not 0 <= child.returncode <= worst_exit_code:
        raise SystemExit(f"{command[0]} exited with {child.returncode}")
    return time.monotonic() - begin, usage.ru_utime + usage.ru_stime, usage.ru_maxrss / 1000


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--clew", default="build/release/clew")
    parser.add_argument("--operations", type=int, default=10**6)
    parser.add_argument("--beside", nargs="+", metavar="PROGRAM_AND_FILES")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        jsonl, edn = Path(folder, "history.jsonl"), Path(folder, "history.edn")
        write_histories(options.operations, jsonl, edn)
        check = [options.clew, "check"]
        commands = {"JSONL": ([*check, str(jsonl)], 0), "EDN": ([*check, str(edn)], 0)}
        if options.beside:
            commands["files, clew"] = ([*check, *options.beside[1:]], 1)
            commands["files, other"] = (options.beside, 1)
        rounds = [[measure(*command) for command in commands.values()] for _ in range(ROUNDS)]
    for name, samples in zip(commands, zip(*rounds, strict=True), strict=True):
        wall, cpu, memory = (statistics.median(column) for column in zip(*samples, strict=True))
        print(f"{name:13} {wall:6.3f} s  {cpu:6.3f} s of CPU  {memory:5.0f} MB")
    if options.beside:
        print(f"clew / other  {statistics.median(each[2][0] / each[3][0] for each in rounds):6.3f}")


if __name__ == "__main__":
    main()
