"""Variants of member_raft.py that each lack one mechanism, for tests/subjects/experiments_test.py.

Each has the defect of the build with the same name in tests/subjects/raft/bugs.h.
"""

import collections
import os
import socket
import time

from member_raft import Group, Node, main, now

WRITES = "PUT", "POST", "DELETE"


class Sound(Group):
    pass


def health_of(address):
    try:
        connection = socket.create_connection((address, 8080), 0.1)
    except ConnectionRefusedError:
        return "refuses"
    except OSError:
        return "unreachable"
    with connection:
        try:
            connection.sendall(b"GET /status HTTP/1.1\r\n\r\n")
            return "responds" if connection.recv(1) else "refuses"
        except TimeoutError:
            return "hangs"
        except OSError:
            return "refuses"


class NoFailoverAfterKill(Group):
    tolerated, waits_since = "refuses", None

    def tick(self):
        # One probe for each silence, since a paused node looks unreachable once its queue of connections is full.
        is_overdue = self.leader and not self.leads() and now() > self.deadline
        if is_overdue and (self.waits_since == self.heard or health_of(self.leader) == self.tolerated):
            self.waits_since = self.heard
            self.postpone()
        super().tick()


class NoFailoverAfterCut(NoFailoverAfterKill):
    tolerated = "unreachable"


class NoFailoverAfterPause(NoFailoverAfterKill):
    tolerated = "hangs"


class NoLeaderCheck(Group):
    def tick(self): self.replicate() if self.leads() else super().tick()
    def confirmed(self, _): return True


class NoCommitQuorum(Group):
    def held(self): return self.last()


class NeedsAllNodes(Group):
    def needed(self): return self.others()
    def held(self): return min([super().held(), *(self.match.get(it, 0) for it in self.needed())])


class NeedsOneFollower(NeedsAllNodes):
    def needed(self): return self.others()[-1:]


class NoFsync(Group):
    def sync(self, file): pass
    def sync_folder(self): pass


class NoFollowerFsync(Group):
    is_appending = False

    def on_append(self, *message):
        self.is_appending = True
        super().on_append(*message)
        self.is_appending = False

    def rewrite(self):
        self.is_appending = False
        super().rewrite()

    def sync(self, file):
        if not self.is_appending:
            super().sync(file)


class IgnoresWriteErrors(Group):
    def disk_error(self, error): pass


class RestartLosesDeletes(Group):
    snapshot_every = 1 << 30  # A snapshot would hide the defect.

    def reread(self, method, key, value): return None if method == "DELETE" else [method, key, value]

    def replay(self, term, vote, start, entries):
        super().replay(term, vote, start, [[*head, command and self.reread(*command)] for *head, command in entries])


class RestartCutsValues(RestartLosesDeletes):
    def reread(self, method, key, value): return [method, key, value[:512] if isinstance(value, str) else value]


class SecondRestartLosesAll(Group):
    def recover(self):
        if os.path.exists(self.path + ".restarted"):
            return self.rewrite()
        open(self.path + ".restarted", "w").close()
        return super().recover()


class VotesForAnyLog(Group):
    def fit(self, _): return True


class VotesTwice(Group):
    def on_ask(self, peer, position):
        if self.fit(position):
            self.vote = None
        super().on_ask(peer, position)


class FollowersReadAlone(Group):
    def submit(self, client, method, key, value):
        if method == "GET" and not self.leads():
            self.answer(client, *self.get(key))
        else:
            super().submit(client, method, key, value)


class FollowersCompareAlone(Group):
    def submit(self, client, method, key, value):
        if method != "POST" or self.leads():
            super().submit(client, method, key, value)
        elif self.cells.get(key) == value[0]:
            super().submit(client, "PUT", key, value[1])
        else:
            self.answer(client, 409, None)


class ComparesEarly(Group):
    def on_request(self, peer, client, method, key, value):
        if method != "POST" or not self.leads():
            super().on_request(peer, client, method, key, value)
        elif self.cells.get(key) == value[0]:
            super().on_request(peer, client, "PUT", key, value[1])
        else:
            self.answer(client, 409, None)


class FailsPendingWrites(Group):
    def step_down(self):
        for _, client, command in self.log[self.commit - self.base + 1:] if self.leads() else ():
            if command:
                self.answer(client, 503, "no leader")
        super().step_down()


class AppliesTwice(Group):
    unanswered = {}

    def submit(self, client, method, key, value):
        if method == "PUT" and not self.leads():
            self.unanswered[tuple(client)] = now() + 0.25, key, value
        super().submit(client, method, key, value)

    def on_answer(self, peer, client, *response):
        self.unanswered.pop(tuple(client), None)
        super().on_answer(peer, client, *response)

    def tick(self):
        for client, (due, key, value) in list(self.unanswered.items()):
            if now() > due:
                del self.unanswered[client]
                super().submit(client, "PUT", key, value)
        super().tick()


class NoTruncation(Group):
    def save(self, start=None, entries=()):
        super().save(None, entries[self.last() + 1 - start:] if start else entries)


class SnapshotKeepsDeleted(Group):
    def install(self, image):
        kept = self.cells
        super().install(image)
        self.cells = kept | self.cells


class AddFails(Group):
    def change(self, client, method, member):
        self.answer(client, 500, "internal error") if method == "add" else super().change(client, method, member)


class NoStateForNewMembers(Group):
    def install(self, image):
        is_new = self.me not in self.settled
        super().install(image)
        if is_new:
            self.cells = {}

    def execute(self, method, key, value):
        if method == "MEMBERS" and self.me in value and self.me not in self.settled:
            self.cells = {}
        return super().execute(method, key, value)


class IgnoresRemovals(Group):
    def change(self, client, method, member):
        self.answer(client, 200, None) if method == "remove" else super().change(client, method, member)


class WaitsForWallClock(Group):
    latest = 0

    def on_request(self, peer, client, method, key, value):
        wall = time.time()
        self.latest = max(self.latest, wall)
        if method in WRITES and wall < self.latest:
            self.answer(client, 503, "no leader")
        else:
            super().on_request(peer, client, method, key, value)


class OrdersByWallClock(Group):
    written_at = collections.defaultdict(float)

    def on_request(self, peer, client, method, key, value):
        if method == "PUT" and self.leads():
            if time.time() < self.written_at[key]:
                return self.answer(client, 200, None)
            self.written_at[key] = time.time()
        super().on_request(peer, client, method, key, value)


class ExpiresByWallClock(Group):
    latest = time.time()

    def tick(self):
        if time.time() > self.latest + 600:
            self.cells = {}
        self.latest = max(self.latest, time.time())
        super().tick()


class LeaseOnWallClock(Group):
    """It also leads for as long as its lease lasts."""

    lease = 0

    def on_ack(self, *ack):
        self.lease = time.time() + self.patience / 2
        super().on_ack(*ack)

    def tick(self): self.replicate() if self.leads() and time.time() < self.lease else super().tick()
    def confirmed(self, number): return time.time() < self.lease or super().confirmed(number)


class NoConnectionTimeout(Node):
    def send(self, peer, message):
        self.asked.clear()
        super().send(peer, message)

    def tick(self):
        for link in self.links.values():
            link.used = now()
        super().tick()


main(globals())
