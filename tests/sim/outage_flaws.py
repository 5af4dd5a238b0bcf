"""Variants of member_raft.py for outage_test.py and errors_test.py."""

from member_raft import Group, Node, main, now

STARTED = now()


class Sound(Group):
    """Correct. It queues removals, so that one shrink leaves a single member."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.removals = []

    def change(self, client, method, member):
        if method == "remove" and self.members != self.settled:
            return self.removals.append((client, method, member))
        return super().change(client, method, member)

    def tick(self):
        if self.removals and self.leads() and self.members == self.settled:
            self.change(*self.removals.pop())
        super().tick()


class HangsAlone(Sound):
    """A leader that is the only member drops all requests."""

    def on_request(self, *request):
        if self.settled != [self.me]:
            super().on_request(*request)


class RefusesAfterRemoval(Group):
    """Without all three members it refuses each write and each change."""

    def on_request(self, peer, client, method, key, value):
        if len(self.settled) < 3 and method != "GET":
            return self.answer(client, 503, "no leader")
        return super().on_request(peer, client, method, key, value)


class FailsMostRequests(Group):
    """Once it has committed some entries, three requests in four give an undeclared error."""

    requests, most_errors = 0, float("inf")

    def on_request(self, peer, client, *request):
        self.requests += self.commit > 10
        if self.requests % 4 and self.requests < self.most_errors:
            return self.answer(client, 500, "internal error")
        return super().on_request(peer, client, *request)


class FailsAtFirst(FailsMostRequests):
    """Correct: the errors end after some seconds."""

    most_errors = 200


class OneNodeTakesNoWrites(Group):
    """The third node refuses the writes of its clients, with a declared error."""

    def submit(self, client, method, *request):
        if self.me.endswith(".3") and method != "GET":
            return self.answer(client, 503, "no leader")
        return super().submit(client, method, *request)


class RefusesUntilAdded(Group):
    """Without all three members it refuses each write, but a member can be added."""

    def on_request(self, peer, client, method, key, value):
        if len(self.settled) < 3 and method in ("PUT", "POST"):
            return self.answer(client, 503, "no leader")
        return super().on_request(peer, client, method, key, value)


class NoLeaderAfterRepeat(Group):
    """A request to add a member twice ends all elections."""

    def change(self, client, method, member):
        if method == "add" and member in self.members:
            return self.propose(client, ["PUT", "stuck", 1])
        return super().change(client, method, member)

    def may_lead(self):
        return super().may_lead() and "stuck" not in self.cells

    def tick(self):
        super().tick()
        if self.leads() and not self.may_lead():
            self.step_down()


class SlowFailover(Group):
    """Correct. Each election after the first waits for 40 s."""

    def may_lead(self):
        return super().may_lead() and (self.term == 0 or now() - max(self.heard, STARTED) > 40)


class TrustsConnections(Node):
    """It connects to all peers at once, and never gives up a connection that has gone silent."""

    def tick(self):
        for link in self.links.values():
            link.used = now()
        super().tick()

    def send(self, peer, message):
        for other in sorted({*self.peers} - {self.me, *self.routes}):
            super().send(other, message)
            self.routes[other].out = b""
        self.asked.pop(peer, None)
        super().send(peer, message)


class SlowLocalReads(Node):
    """Correct. A local read shows a key only from 12 s after it was first asked for."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.first_asked = {}

    def request(self, link, method, path, value):
        if not path.startswith("/local/"):
            return super().request(link, method, path, value)
        key = path.removeprefix("/local/")
        lags = key.startswith("clew-") and now() < self.first_asked.setdefault(key, now()) + 12
        status, value = (404, None) if lags else self.group(key).get(key)
        return self.respond(link, status, {"value": value})


class NumberedGroups(Node):
    """Correct. It takes the name of a group for a number."""

    def request(self, link, method, path, value):
        if path.startswith("/state/"):
            int(path.removeprefix("/state/"))
        super().request(link, method, path, value)


main(globals())
