#!/usr/bin/env python3
"""Time the whole `clew check` process on long histories, and on small files beside another checker.

Usage: check_speed.py [--clew PROGRAM] [--operations N] [--rounds N] [--beside PROGRAM FILE... [--kv FILE]]

All histories have 10 clients, and 1 % of the writes to registers, logs and queues are indeterminate.
  JSONL, EDN  10 keys in use, which retire after 150 operations; unique values
  one key     reads and writes of five values
  with CAS    the same, and a third of the writes are CAS
  counter     a hundredth as many operations, and a lost increment near the end
  log         4 logs, whose records are each polled four times; also as EDN, and in the steps of Jepsen's Kafka test
  queue       4 queues of the workload total-queue
  files, kv   the given register histories, and one of the model kv, by clew and by PROGRAM
All commands run in turn, and the medians are printed.
"""

import argparse
import itertools
import json
import os
import random
import statistics
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import messaging_histories as messaging

CLIENTS, KEYS, OPERATIONS_PER_KEY = 10, 10, 150
Value = int | tuple[int, int] | None
Event = tuple[int, str, str, int, Value]


def events(count: int, *, one_key: bool = False, cas: bool = True) -> Iterator[Event]:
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
            key, written = (0, rng.randrange(5)) if one_key else (keys[slot], invoked)
            uses[slot] += 1
            if uses[slot] == OPERATIONS_PER_KEY:
                keys[slot], uses[slot] = next(fresh_keys), 0
            if draw < 0.4:
                waiting[client] = ("read", key, None)
            elif draw < 0.8 or key not in state or not cas:
                waiting[client] = ("write", key, written)
            else:
                waiting[client] = ("cas", key, (state[key], written))
            yield processes[client], "invoke", *waiting[client]


def counter_events(count: int) -> Iterator[Event]:
    """Yield rounds in which one client reads while the others increment; the last read is one short."""
    rounds = max(2, count // CLIENTS)
    for done in range(rounds):
        for kind in ("invoke", "ok"):
            yield 0, kind, "read", 0, done * (CLIENTS - 1) - (done == rounds - 1) if kind == "ok" else None
            yield from ((client, kind, "increment", 0, None) for client in range(1, CLIENTS))


def write_histories(history: Iterator[Event], jsonl: Path, edn: Path = Path(os.devnull)) -> None:
    with jsonl.open("w") as as_json, edn.open("w") as as_edn:
        for index, (process, kind, f, key, value) in enumerate(history):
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


def write_messaging(count: int, folder: str) -> Iterator[tuple[str, list[str]]]:
    """Yield the name of each row and its arguments."""
    for name, file, history, options in (
        ("log", "log.jsonl", messaging.events(messaging.Logs(), count), []),
        ("log, EDN", "log.edn", messaging.events(messaging.Logs(), count), []),
        ("log, steps", "steps.edn", messaging.as_steps(messaging.events(messaging.Logs(), count)), []),
        ("queue", "queue.jsonl", messaging.events(messaging.Queues(), count), ["--workload", "total-queue"]),
    ):
        messaging.write(history, Path(folder, file))
        yield name, [str(Path(folder, file)), *options]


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
    parser.add_argument("--kv", metavar="FILE")
    parser.add_argument("--rounds", type=int, default=9)
    options = parser.parse_args()
    if options.kv and not options.beside:
        parser.error("--kv needs --beside")
    with tempfile.TemporaryDirectory() as folder:
        jsonl, edn = Path(folder, "history.jsonl"), Path(folder, "history.edn")
        write_histories(events(options.operations), jsonl, edn)
        check = [options.clew, "check"]
        commands = {"JSONL": ([*check, str(jsonl)], 0), "EDN": ([*check, str(edn)], 0)}
        for name, cas in (("one key", False), ("with CAS", True)):
            write_histories(events(options.operations, one_key=True, cas=cas), Path(folder, name))
            commands[name] = ([*check, str(Path(folder, name))], 0)
        write_histories(counter_events(options.operations // 100), Path(folder, "counter"))
        counter = [*check, str(Path(folder, "counter")), "--model", "counter"]
        commands["counter"] = (counter, 1)
        results = json.loads(subprocess.run([*counter, "--json"], capture_output=True, check=False).stdout)
        for name, arguments in write_messaging(options.operations, folder):
            commands[name] = ([*check, *arguments], 0)
        if options.kv:
            commands["kv, clew"] = ([*check, options.kv, "--model", "kv"], 1)
            commands["kv, other"] = ([options.beside[0], options.kv], 1)
        if options.beside:
            commands["files, clew"] = ([*check, *options.beside[1:]], 1)
            commands["files, other"] = (options.beside, 1)
        rounds = [{name: measure(*command) for name, command in commands.items()} for _ in range(options.rounds)]
    for name in commands:
        wall, cpu, memory = (statistics.median(each[name][column] for each in rounds) for column in range(3))
        print(f"{name:13} {wall:6.3f} s  {cpu:6.3f} s of CPU  {memory:5.0f} MB")
    for name in ("kv", "files"):
        if f"{name}, clew" in commands:
            ratio = statistics.median(each[f"{name}, clew"][0] / each[f"{name}, other"][0] for each in rounds)
            print(f"{name}: clew / other = {ratio:.3f}")
    print(f"counter: {len(results['checkers'][0]['anomalies'][0]['calls'])} operations in the counterexample")


if __name__ == "__main__":
    main()
