"""Maelstrom's services, which no fault may reach.

Every bridge appends its requests to one file, and applies that file in order to its own copy of the state. Appends are atomic,
so no lock is needed that a paused node could hold.
"""

from __future__ import annotations

import collections
import json
import os
import random
from pathlib import Path
from typing import Any

Json = Any
NAMES = ("lin-kv", "seq-kv", "lww-kv", "lin-tso")
ABSENT = object()


def error(code: int, text: str) -> Json:
    return {"type": "error", "code": code, "text": text}


def step(value: Json, request: Json) -> tuple[Json, Json]:
    """The next value of a key, and the reply."""
    kind = request.get("type")
    if kind == "write":
        return request.get("value"), {"type": "write_ok"}
    if kind not in ("read", "cas"):
        return value, error(10, f"a key-value service has no {kind}")
    if value is ABSENT and not (kind == "cas" and request.get("create_if_not_exists")):
        return value, error(20, "key does not exist")
    if kind == "read":
        return value, {"type": "read_ok", "value": value}
    if value is ABSENT or json.dumps(value, sort_keys=True) == json.dumps(request.get("from"), sort_keys=True):  # 1 is not true.
        return request.get("to"), {"type": "cas_ok"}
    return value, error(22, f"current value {json.dumps(value)} is not {json.dumps(request.get('from'))}")


class State:
    """What all four services hold. `apply` depends on its arguments alone, so all copies agree."""

    def __init__(self) -> None:
        self.linearizable: dict[str, Json] = {}
        self.timestamp = -1
        self.sequential: dict[str, Json] = {}
        self.version = 0
        self.undo: collections.deque[tuple[str, Json]] = collections.deque(maxlen=31)  # The latest change first.
        self.seen: dict[str, int] = {}  # The version that each client has reached.
        self.replicas: dict[str, list[tuple[int, Json]]] = {}  # Of each key: two timestamps and values.

    def apply(self, service: str, client: str, request: Json, chance: int) -> Json:
        key = json.dumps(request.get("key"), sort_keys=True)
        if service == "seq-kv":
            return self.apply_sequentially(client, key, request, chance)
        if service == "lww-kv":
            return self.apply_to_a_replica(key, request, chance)
        if service == "lin-kv":
            self.linearizable[key], reply = step(self.linearizable.get(key, ABSENT), request)
            return reply
        if request.get("type") != "ts":
            return error(10, "lin-tso has only ts")
        self.timestamp += 1
        return {"type": "ts_ok", "ts": self.timestamp}

    def apply_sequentially(self, client: str, key: str, request: Json, chance: int) -> Json:
        """A request that changes nothing may see a past state, but none before its client's last."""
        back = chance % (min(self.version - self.seen.get(client, 0), len(self.undo)) + 1)
        past = latest = self.sequential.get(key, ABSENT)
        for changed, before in list(self.undo)[:back]:
            past = before if changed == key else past
        value, reply = step(past, request)
        if value != past:
            self.sequential[key], reply = step(latest, request)
            self.undo.appendleft((key, latest))
            self.version, back = self.version + 1, 0
        self.seen[client] = self.version - back
        return reply

    def apply_to_a_replica(self, key: str, request: Json, chance: int) -> Json:
        replicas = self.replicas.setdefault(key, [(0, ABSENT)] * 2)
        source, target, chosen = chance & 1, chance >> 1 & 1, chance >> 2 & 1
        replicas[target] = max(replicas[source], replicas[target], key=lambda replica: replica[0])
        time, before = replicas[chosen]
        value, reply = step(before, request)
        if reply["type"] in ("write_ok", "cas_ok"):
            replicas[chosen] = time + 1, value
        return reply


class Services:
    def __init__(self, journal: Path, node: str) -> None:
        self.state = State()
        self.joined: set[str] = set()
        self.output = os.open(journal, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
        self.input = journal.open("rb")
        self.append([node])

    def append(self, entry: Json) -> Json:
        """Applies the file up to this entry, and returns its reply."""
        own = json.dumps([random.getrandbits(63), *entry]).encode() + b"\n"
        os.write(self.output, b"\n" + own)  # The first line break ends what a kill has cut short.
        for line in self.input:
            try:
                chance, node, *call = json.loads(line)
            except ValueError:
                continue
            self.joined.add(node)
            reply = self.state.apply(call[0], call[1], call[2], chance) if call else None
            if line == own:
                return reply
        raise OSError("the journal of the services lacks what was just written to it")
