"""Valid histories of logs and queues, shaped like those of the workloads log and total-queue."""

import array
import collections
import json
import random
from collections.abc import Iterator
from pathlib import Path

CLIENTS, NODES, POLL_LIMIT, BACKLOG = 10, 3, 100, 30
KEYS = ("k0", "k1", "k2", "k3")
# Process, type, f, key and value.
Event = tuple[int, str, str, str | None, object]


class Logs:
    """Half of the operations send. Each node's consumer polls each record, and so does a final read."""

    def __init__(self):
        self.logs = {key: array.array("q") for key in KEYS}  # Our size counts toward a child's peak memory.
        self.positions = collections.Counter()

    def request(self, rng, client, number):
        key = rng.choice(KEYS)
        return ("send", key, number) if rng.random() < 0.5 else ("poll", key, self.positions[client % NODES, key])

    def respond(self, client, f, key, value):
        if f == "send":
            self.logs[key].append(value)
            return len(self.logs[key]) - 1
        records = list(enumerate(self.logs[key][value:value + POLL_LIMIT], value))
        self.positions[client % NODES, key] = value + len(records)
        return records

    def final_requests(self):
        return [("poll", key, offset) for key, log in self.logs.items() for offset in range(0, len(log), POLL_LIMIT)]


class Queues:
    """Each queue keeps a backlog, and is drained at the end."""

    def __init__(self):
        self.queues = {key: collections.deque() for key in KEYS}

    def request(self, rng, _client, number):
        key = rng.choice(KEYS)
        share = 0.65 if len(self.queues[key]) < BACKLOG else 0.35
        return ("enqueue", key, number) if rng.random() < share else ("dequeue", key, None)

    def respond(self, _client, f, key, value):
        if f == "enqueue":
            self.queues[key].append(value)
            return value
        return self.queues[key].popleft() if self.queues[key] else None

    def final_requests(self):
        return [("dequeue", key, None) for key, queue in self.queues.items() for _ in range(len(queue) + 1)]


def events(system: Logs | Queues, count: int, seed: int = 1) -> Iterator[Event]:
    """Yield `count` concurrent operations and the final reads; 1 % of the writes are indeterminate."""
    rng = random.Random(seed)
    processes, waiting, invoked = list(range(CLIENTS)), {}, 0
    while invoked < count or waiting:
        client = rng.randrange(CLIENTS)
        if client in waiting:
            f, key, value = waiting.pop(client)
            result = system.respond(client, f, key, value)
            if f in ("send", "enqueue") and rng.random() < 0.01:
                yield processes[client], "info", f, key, value
                processes[client] += CLIENTS
            else:
                yield processes[client], "ok", f, key, result
        elif invoked < count:
            invoked += 1
            waiting[client] = system.request(rng, client, invoked)
            yield processes[client], "invoke", *waiting[client]
    for f, key, value in system.final_requests():
        yield processes[0], "invoke", f, key, value
        yield processes[0], "ok", f, key, system.respond(0, f, key, value)


def as_steps(log: Iterator[Event]) -> Iterator[Event]:
    """Yield a log in the notation of Jepsen's Kafka test. Clients share consumers, so they subscribe."""
    arguments = {}
    for process, kind, f, key, value in log:
        if process not in arguments:
            yield from ((process, each, "subscribe", None, KEYS) for each in ("invoke", "ok"))
        if kind == "invoke":
            arguments[process] = value
        if kind == "ok":
            step = [f, key, [value, arguments[process]]] if f == "send" else [f, {key: value}]
        else:
            step = [f, key, arguments[process]] if f == "send" else [f]
        yield process, kind, f, None, [step]


def write(history: Iterator[Event], path: Path) -> None:
    """Write EDN or JSON lines, by the suffix."""
    edn = path.suffix == ".edn"
    encode = json.JSONEncoder(separators=(" ", " ") if edn else (",", ":")).encode
    with path.open("w") as out:
        for index, (process, kind, f, key, value) in enumerate(history):
            nanos, text = 45_000 * (index + 1), str(value) if isinstance(value, int) else encode(value)
            if edn:
                text = text.replace("null", "nil").replace('"send"', ":send").replace('"poll"', ":poll")
                keyed = f':key "{key}", ' if key else ""
                out.write(f"{{:index {index}, :time {nanos}, :type :{kind}, :process {process}, "
                          f":f :{f}, {keyed}:value {text}}}\n")
            else:
                keyed = f'"key":"{key}",' if key else ""
                out.write(f'{{"index":{index},"time":{nanos},"process":{process},"type":"{kind}",'
                          f'"f":"{f}",{keyed}"value":{text}}}\n')
