"""Histories of a simulated store for each model of linearizability.

Clients have log-normal latencies, and an operation takes effect at a random moment within its request.
One that times out takes effect half of the time, and its client becomes a new process.
OUTAGES and DEFECTS say what else may happen.
"""

import collections
import heapq
import itertools
import json
import random
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

REFUSED = object()
OUTAGES = {
    "none": "only the timeouts at random",
    "cut": "in a partition two fifths of the clients time out, and a tenth of their writes take effect at once",
    "held": "the same, but half of those writes take effect when the partition heals",
    "stall": "the store pauses, and then serves the waiting requests in any order",
    "slow": "one operation in 200 takes 300 times as long, and succeeds",
}
DEFECTS = {
    "none": "the history is valid",
    "wrong": "one response, after four fifths of the operations, that no order explains; see each store",
    "twice": "at the end, a write that timed out takes effect twice, as after a retry",
}
OPERATIONS_PER_OUTAGE = 2000
FIRST, SECOND = 10**9, 10**9 + 1  # Values that nobody else writes.


@dataclass
class Request:
    client: int
    f: str
    value: Any = None
    key: str = ""
    times_out: bool = False


class Store:
    """A sequential object, and the requests that its clients make. With `values`, what they write repeats."""

    applies_late = True

    def __init__(self, rng: random.Random, values: int = 0) -> None:
        self.rng, self.values = rng, values
        self.serial = itertools.count(1)
        self.owes_defect = False

    def request(self, client: int) -> Request:
        raise NotImplementedError

    def apply(self, request: Request) -> Any:
        raise NotImplementedError

    def new_value(self) -> int:
        return self.rng.randint(1, self.values) if self.values else next(self.serial)

    def takes_effect_despite_timeout(self, _request: Request, share: float) -> bool:
        return self.rng.random() < share

    def retried(self) -> list[Request]:
        """The first one times out, and takes effect again before the last. Empty if that would not show."""
        return []

    def final_request(self) -> Request | None:
        return None

    def reads_next(self) -> bool:
        return self.rng.random() < 1 / 3

    def misbehaves(self, request: Request) -> bool:
        """True once, for the request that gets the defect."""
        if request.times_out or not self.owes_defect:
            return False
        self.owes_defect = False
        return True


class Register(Store):
    """The defect is a stale read, or if values repeat, a value that nobody wrote."""

    def __init__(self, rng: random.Random, values: int = 0, *, versioned: bool = False) -> None:
        super().__init__(rng, values)
        self.versioned = versioned
        self.value, self.version = None, 0
        self.first_acknowledged: tuple[int, int] | None = None

    def request(self, client: int) -> Request:
        if self.reads_next():
            return Request(client, "read")
        new = self.new_value()
        if self.rng.random() < 0.5:
            return Request(client, "write", new)
        return Request(client, "cas", [self.new_value() if self.values else self.value, new])

    def retried(self) -> list[Request]:
        return [Request(0, "write", FIRST), Request(0, "read"), Request(0, "write", SECOND), Request(0, "read")]

    def apply(self, request: Request) -> Any:
        if request.f == "read":
            value, version = self.value, self.version
            if self.first_acknowledged and self.misbehaves(request):
                value, version = (-1, 0) if self.values and not self.versioned else self.first_acknowledged
            return [value, version] if self.versioned else value
        if request.f == "cas" and request.value[0] != self.value:
            return REFUSED
        self.value = request.value[1] if request.f == "cas" else request.value
        self.version += 1
        if not self.first_acknowledged and not request.times_out:
            self.first_acknowledged = (self.value, self.version)
        return {"version": self.version} if self.versioned else request.value


class MultiRegister(Store):
    """Transactions of up to four steps on five registers. The defect is as that of a Register."""

    def __init__(self, rng: random.Random, values: int = 0) -> None:
        super().__init__(rng, values)
        self.cells: dict[int, int] = {}
        self.first_acknowledged: dict[int, int] = {}

    def request(self, client: int) -> Request:
        def step() -> list[Any]:
            key = self.rng.randrange(5)
            return ["read", key, None] if self.rng.random() < 0.5 else ["write", key, self.new_value()]

        return Request(client, "txn", [step() for _ in range(self.rng.randint(1, 4))])

    def retried(self) -> list[Request]:
        steps = (["write", 0, FIRST], ["read", 0, None], ["write", 0, SECOND], ["read", 0, None])
        return [Request(0, "txn", [step]) for step in steps]

    def apply(self, request: Request) -> Any:
        response = []
        for f, key, value in request.value:
            if f == "write":
                self.cells[key] = value
                if not request.times_out:
                    self.first_acknowledged.setdefault(key, -1 if self.values else value)
            source = self.first_acknowledged if f == "read" and self.misbehaves(request) else self.cells
            response.append([f, key, source.get(key)])
        return response


class Kv(Store):
    """Puts and appends on ten keys, or with `values` on one. The defect is a read of a text that nobody wrote."""

    def __init__(self, rng: random.Random, values: int = 0) -> None:
        super().__init__(rng, values)
        self.texts: dict[str, str] = collections.defaultdict(str)

    def request(self, client: int) -> Request:
        key = f"k{self.rng.randrange(1 if self.values else 10)}"
        if self.reads_next():
            return Request(client, "get", key=key)
        return Request(client, "put" if self.rng.random() < 0.1 else "append", f"x{self.new_value()}y", key)

    def retried(self) -> list[Request]:
        return [Request(0, f, value, "k0") for f, value in (("put", "p"), ("get", None), ("put", "q"), ("get", None))]

    def apply(self, request: Request) -> Any:
        if request.f == "get":
            return self.texts[request.key] + ("x0y" if self.misbehaves(request) else "")
        self.texts[request.key] = (self.texts[request.key] if request.f == "append" else "") + request.value
        return request.value


class Counter(Store):
    """Additions of 1 to 5. The defect is a read that has lost the last 2,000 of the sum."""

    count = 0

    def request(self, client: int) -> Request:
        return Request(client, "read") if self.reads_next() else Request(client, "add", self.rng.randint(1, 5))

    def retried(self) -> list[Request]:
        return [Request(0, "add", FIRST), Request(0, "read")]

    def apply(self, request: Request) -> Any:
        if request.f == "read":
            return self.count - (2000 if self.misbehaves(request) else 0)
        self.count += request.value
        return request.value


class GrowingSet(Store):
    """Jepsen's set test: adds, and one final read. The defect is a lost element."""

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng)
        self.elements: list[int] = []

    def request(self, client: int) -> Request:
        return Request(client, "add", next(self.serial))

    def final_request(self) -> Request:
        return Request(0, "read")

    def apply(self, request: Request) -> Any:
        if request.f == "read":
            return self.elements
        if not self.misbehaves(request):
            self.elements.append(request.value)
        return request.value


class ChangingSet(Store):
    """All operations of a set, on twenty elements. The defect is an element that nobody added."""

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng)
        self.elements: set[int] = set()

    def request(self, client: int) -> Request:
        f = self.rng.choice(["read", "add", "remove", "contains"])
        return Request(client, f, None if f == "read" else self.rng.randrange(20))

    def retried(self) -> list[Request]:
        return [Request(0, f, FIRST) for f in ("add", "contains", "remove", "contains")]

    def apply(self, request: Request) -> Any:
        if request.f == "read":
            return sorted(self.elements) + ([-1] if self.misbehaves(request) else [])
        if request.f == "contains":
            return request.value in self.elements
        (self.elements.add if request.f == "add" else self.elements.discard)(request.value)
        return request.value


class AppendList(Store):
    """Each key gets 200 operations. The defect is an element that nobody appended."""

    def __init__(self, rng: random.Random) -> None:
        super().__init__(rng)
        self.lists: dict[str, list[int]] = collections.defaultdict(list)

    def request(self, client: int) -> Request:
        number = next(self.serial)
        key = f"k{number // 200}"
        return Request(client, "read", key=key) if self.reads_next() else Request(client, "append", number, key)

    def retried(self) -> list[Request]:
        return [Request(0, "append", FIRST, "k0"), Request(0, "read", key="k0")]

    def apply(self, request: Request) -> Any:
        if request.f == "read":
            return self.lists[request.key] + ([-1] if self.misbehaves(request) else [])
        self.lists[request.key].append(request.value)
        return request.value


class Queue(Store):
    """The defect is that the first element is delivered again, or if values repeat, one that nobody enqueued."""

    def __init__(self, rng: random.Random, values: int = 0) -> None:
        super().__init__(rng, values)
        self.elements: collections.deque[int] = collections.deque()
        self.first_delivered: int | None = None

    def request(self, client: int) -> Request:
        return Request(client, "enqueue", self.new_value()) if self.rng.random() < 0.5 else Request(client, "dequeue")

    def retried(self) -> list[Request]:
        return [Request(0, "enqueue", FIRST)] + [Request(0, "dequeue") for _ in range(len(self.elements) + 2)]

    def apply(self, request: Request) -> Any:
        if request.f == "enqueue":
            self.elements.append(request.value)
            return request.value
        if self.first_delivered and self.misbehaves(request):
            return -1 if self.values else self.first_delivered
        element = self.elements.popleft() if self.elements else None
        if not self.first_delivered and not request.times_out:
            self.first_delivered = element
        return element


class Lock(Store):
    """The defect is a grant that the store forgets, and that its client never releases."""

    applies_late = False  # Its clients know who holds the lock.

    def __init__(self, rng: random.Random, *, fenced: bool = False) -> None:
        super().__init__(rng)
        self.fenced = fenced
        self.holder: int | None = None

    def request(self, client: int) -> Request:
        return Request(client, "release" if client == self.holder else "acquire")

    def takes_effect_despite_timeout(self, request: Request, _share: float) -> bool:
        return request.f == "release"  # Otherwise the lock would be held for good.

    def apply(self, request: Request) -> Any:
        if request.f == "release":
            self.holder = None
            return None
        if self.holder is not None:
            return REFUSED
        self.holder = None if self.misbehaves(request) else request.client
        return next(self.serial) if self.fenced else None


# The model of each shape, and its store.
SHAPES: dict[str, tuple[str, Callable[[random.Random], Store]]] = {
    "register": ("cas-register", Register),
    "register-5-values": ("cas-register", lambda rng: Register(rng, 5)),
    "register-30-values": ("cas-register", lambda rng: Register(rng, 30)),
    "versioned": ("versioned-register", lambda rng: Register(rng, 5, versioned=True)),
    "multi-register": ("multi-register", MultiRegister),
    "multi-5-values": ("multi-register", lambda rng: MultiRegister(rng, 5)),
    "kv": ("kv", Kv),
    "kv-5-values": ("kv", lambda rng: Kv(rng, 5)),
    "counter": ("counter", Counter),
    "set-final-read": ("set", GrowingSet),
    "set-removes": ("set", ChangingSet),
    "list": ("append-list", AppendList),
    "fifo-queue": ("fifo-queue", Queue),
    "fifo-5-values": ("fifo-queue", lambda rng: Queue(rng, 5)),
    "unordered-queue": ("unordered-queue", Queue),
    "unordered-5-values": ("unordered-queue", lambda rng: Queue(rng, 5)),
    "mutex": ("mutex", Lock),
    "owner-mutex": ("owner-mutex", Lock),
    "fenced-lock": ("fenced-lock", lambda rng: Lock(rng, fenced=True)),
}


@dataclass(frozen=True)
class Cell:
    shape: str
    defect: str
    outage: str
    timeouts: float
    clients: int
    operations: int

    def exists(self) -> bool:
        return self.defect != "twice" or bool(SHAPES[self.shape][1](random.Random(0)).retried())


Event = tuple[float, int, str, Request, Any]  # Time, process, type, request and value.


@dataclass
class Fate:
    """When a request takes effect, and when its client stops waiting."""

    applied: float
    ends: float
    share: float = 0.5  # If it times out, the chance that it takes effect.


def fate_of(request: Request, now: float, cell: Cell, store: Store) -> Fate:
    rng = store.rng
    period = OPERATIONS_PER_OUTAGE * 4.5 / cell.clients  # A request and the pause after it take 4.5 on average.
    heals = now - now % period + period
    is_down = heals - now < period / 4
    latency = rng.lognormvariate(1, 0.7) * (300 if cell.outage == "slow" and rng.random() < 0.005 else 1)
    begins = heals if cell.outage == "stall" and is_down else now
    applied = begins + latency * rng.random()
    if cell.outage in ("cut", "held") and is_down and request.client % 5 < 2:
        request.times_out = True
        if cell.outage == "held" and store.applies_late:
            return Fate(heals + 10 * rng.random(), now + period / 20)
        return Fate(applied, max(applied, now + period / 20), 0.1)
    request.times_out = rng.random() < cell.timeouts
    return Fate(applied, begins + latency + (50 if request.times_out else 0))


def last_events(store: Store, cell: Cell, now: float, process: int) -> Iterator[Event]:
    requests = store.retried() if cell.defect == "twice" else []
    if final := store.final_request():
        requests = [final]
    for at, request in enumerate(requests):
        is_retried = cell.defect == "twice" and at == 0
        if cell.defect == "twice" and request is requests[-1]:
            store.apply(requests[0])
        response = store.apply(request)
        yield now + 2 * at + 1, process + at, "invoke", request, request.value
        yield now + 2 * at + 2, process + at, "info" if is_retried else "ok", request, response


def events(cell: Cell, seed: int) -> Iterator[Event]:
    rng = random.Random(seed)
    store = SHAPES[cell.shape][1](rng)
    processes = list(range(cell.clients))
    ticks = itertools.count()
    agenda: list[tuple[float, int, int, str, Any]] = []

    def plan(time: float, client: int, step: str, argument: Any = None) -> None:
        heapq.heappush(agenda, (time, next(ticks), client, step, argument))

    for client in processes:
        plan(rng.random(), client, "invoke")
    invoked, now = 0, 0.0
    while agenda:
        now, _, client, step, argument = heapq.heappop(agenda)
        if step == "apply":
            request, fate = argument
            if request.times_out:
                if store.takes_effect_despite_timeout(request, fate.share):
                    store.apply(request)
            elif (response := store.apply(request)) is REFUSED:
                plan(fate.ends, client, "fail", (request, request.value))
            else:
                plan(fate.ends, client, "ok", (request, response))
        elif step != "invoke":
            yield now, processes[client], step, *argument
            processes[client] += cell.clients if step == "info" else 0
            plan(now + rng.expovariate(1), client, "invoke")
        elif invoked < cell.operations:
            invoked += 1
            store.owes_defect |= cell.defect == "wrong" and invoked == cell.operations * 4 // 5
            request = store.request(client)
            fate = fate_of(request, now, cell, store)
            yield now, processes[client], step, request, request.value
            plan(fate.applied, client, "apply", (request, fate))
            if request.times_out:
                plan(fate.ends, client, "info", (request, request.value))
    yield from last_events(store, cell, now, max(processes) + 1)
    if store.owes_defect:
        raise ValueError(f"{cell} has too few operations for its defect")


def write(cell: Cell, seed: int, path: Path) -> None:
    encode = json.JSONEncoder(separators=(",", ":")).encode
    with path.open("w") as file:
        for index, (time, process, kind, request, value) in enumerate(events(cell, seed)):
            key = f'"key":"{request.key}",' if request.key else ""
            error = ',"error":"compare-failed"' if kind == "fail" else ""
            text = "null" if value is None else value if type(value) is int else encode(value)
            file.write(
                f'{{"index":{index},"time":{int(time * 1e6) + index},"process":{process},"type":"{kind}",'
                f'"f":"{request.f}",{key}"value":{text}{error}}}\n'
            )
