"""Several groups of small_raft.py behind one port, each with three replicas. The flaws are in one group.

Usage: sharded_raft.py FLAW GROUPS FAULTY ADDRESS PEERS DATA"""
import os
import sys
import zlib

from small_raft import Raft


class Sound(Raft):
    """A node without a replica only learns who leads, and forwards requests."""

    def __init__(self, host, name, replicas, data):
        self.host, self.name, self.replicas = host, name, replicas
        os.makedirs(data, exist_ok=True)
        super().__init__(host.me, ",".join(replicas), data)

    def say(self, text):
        super().say(f"group {self.name}: {text}")

    def send(self, peer, *message):
        self.host.send(peer, "group", self.name, self.term, *message)

    def on_ping(self, peer, leads):
        super().on_ping(peer, leads)
        if leads and self.me not in self.replicas:
            self.leader = peer

    def tick(self):
        if self.me not in self.replicas:
            return
        for peer in self.host.peers:
            self.send(peer, "ping", self.leader == self.me)
        if self.leader == self.me:
            self.postpone()
            self.replicate()
        elif self.now() > self.deadline:
            self.campaign()

    def refuses(self):
        return False

    def status(self):
        return {"id": self.name, "leader": self.leader, "term": self.term, "replicas": self.replicas}


class NeedsOneNode(Sound):
    """Serves nothing while its last replica is away."""

    def on_request(self, origin, tag, *request):
        last = self.host.readers.get(self.replicas[-1])
        if self.me == self.replicas[-1] or (last and last["live"] and not self.silent(last)):
            return super().on_request(origin, tag, *request)
        self.answer(origin, tag, 503, "no leader")


class DeposedLeaderReads(Sound):
    def confirmed(self, round):
        return True


class ReplicaRefuses(Sound):
    """Until its next restart, a replica that has seen two terms refuses its own clients."""

    first_term = None

    def refuses(self):
        self.first_term = self.first_term or self.term
        return self.me == self.replicas[-1] and self.term > self.first_term


class ReplicaKeepsJunk(Sound):
    def apply(self, commit):
        super().apply(commit)
        if self.me == self.replicas[0]:
            self.cells["junk"] = 1


class Host(Raft):
    """Only the connections of Raft."""

    def __init__(self, flaw, count, faulty, address, peers, data):
        super().__init__(address, peers, data)
        nodes, self.groups = peers.split(","), {}
        for number in range(1, int(count) + 1):
            name, replicas = str(number), [nodes[(number + i) % len(nodes)] for i in range(3)]
            self.groups[name] = globals()[flaw if name == faulty else "Sound"](self, name, replicas, f"{data}/{name}")

    def recover(self):
        pass

    def campaign(self):
        pass

    def tick(self):
        super().tick()
        for group in self.groups.values():
            group.tick()

    def on_group(self, peer, name, *message):
        self.groups[name].receive(peer, *message)

    def request(self, client, method, path, value):
        kind, _, name = path[1:].partition("/")
        own = {it.name: it for it in self.groups.values() if self.me in it.replicas}
        group = self.groups[str(zlib.crc32(name.encode()) % len(self.groups) + 1)]
        if kind == "groups":
            self.respond(client, 200, {"groups": [it.status() for it in own.values()]})
        elif kind == "group":
            self.respond(client, 200, {"group": group.name})
        elif kind in ("status", "state") and name not in own:
            self.respond(client, 404, {})
        elif kind in ("status", "state"):
            self.respond(client, 200, {**own[name].status(), "cells": own[name].cells if kind == "state" else None})
        elif group.refuses():
            self.respond(client, 503, {"error": "no leader"})
        elif group.leader in self.peers:
            group.waiting[tag := os.urandom(8).hex()] = client
            group.send(group.leader, "request", tag, method, path, value)
        else:
            group.request(client, method, path, value)


Host(*sys.argv[1:]).serve()
