"""A small, correct Raft store that offers every form that a TOML file can describe.

The leader replicates its whole state. A response carries its meaning in several ways at once, so that files which
differ only in their rules exchange the same bytes. With ?flat, every status is 200, as in some SQL servers.
Timeouts depend on the node's number alone, so the same faults give the same leaders.
"""

import argparse
import asyncio
import base64
import contextlib
import json
import os
import zlib

HTTP, REDIS, PEERS = 8080, 6379, 9000
TICK = 0.1
PEER_ERRORS = OSError, ValueError, asyncio.TimeoutError


class Node:
    def __init__(self, options):
        self.name, self.host, self.file = options.name, options.listen, options.data + "/state"
        self.number = int(self.name[1:])
        self.options = options
        if not os.path.exists(self.file):
            print(f"{options.id or self.name} has no data", flush=True)
        peers = dict(peer.split("=") for peer in options.peers.split(","))
        self.term, self.vote, self.leader, self.heir, self.silence = 0, None, None, None, 0
        self.state = {"stamp": [0, 0], "data": {}, "members": {} if options.join else peers, "learners": []}
        with contextlib.suppress(FileNotFoundError), open(self.file) as file:
            self.term, self.vote, self.state = json.load(file)
        self.round, self.acknowledged, self.links, self.tasks = 0, {}, {}, {}
        self.tries, self.is_saved = 0, True
        self.news = asyncio.Condition()

    def save(self):
        self.is_saved = False
        with open(self.file + ".new", "w") as file:
            json.dump([self.term, self.vote, self.state], file)
            file.flush()
            os.fsync(file.fileno())
        os.rename(self.file + ".new", self.file)
        folder = os.open(os.path.dirname(self.file), os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)
        self.is_saved = True

    def voters(self):
        return [name for name in self.state["members"] if name not in self.state["learners"]]

    def see_term(self, term):
        if term > self.term:
            self.term, self.vote, self.leader = term, None, None
            self.save()

    async def call(self, name, message):
        link = self.links.pop(name, None)
        try:
            link = link or await asyncio.wait_for(asyncio.open_connection(*self.state["members"][name].split(":")), 0.3)
            link[1].write(json.dumps({"term": self.term, "from": self.name, **message}).encode() + b"\n")
            reply = json.loads(await asyncio.wait_for(link[0].readline(), 0.3))
        except (*PEER_ERRORS, KeyError):
            if link:
                link[1].close()
            return {}
        self.links[name] = link
        self.see_term(reply["term"])
        return reply

    def receive(self, message):
        if not self.is_saved:  # A reply must not acknowledge what a failed write left only in memory.
            self.save()
        if "stamp" in message and message["from"] not in self.voters():
            return {"term": 0}
        self.see_term(message["term"])
        reply = {"term": self.term, "ok": message["term"] == self.term}
        if "stamp" in message:
            reply["ok"] &= self.vote is None and message["stamp"] >= self.state["stamp"]
            if reply["ok"]:
                self.vote, self.silence = message["from"], 0
                self.save()
                print(f"voted for {self.vote} in term {self.term}", flush=True)
        elif reply["ok"]:
            if self.leader != message["from"]:
                print(f"following {message['from']} in term {self.term}", flush=True)
            self.leader, self.silence = message["from"], 1000 if message["heir"] == self.name else 0
            if message["state"]["stamp"] > self.state["stamp"]:
                self.state = message["state"]
                self.save()
        return reply

    async def campaign(self):
        self.term, self.vote, self.leader, self.silence = self.term + 1, self.name, None, 0
        self.save()
        term, others = self.term, [name for name in self.voters() if name != self.name]
        replies = await asyncio.gather(*(self.call(name, {"stamp": self.state["stamp"]}) for name in others))
        if term == self.term and 2 * (1 + sum(reply.get("ok", False) for reply in replies)) > len(others) + 1:
            self.leader, self.heir, self.acknowledged = self.name, None, {}
            self.change()
            print(f"became leader in term {term}", flush=True)

    async def replicate(self, name, term):
        while self.leader == self.name and self.term == term and name in self.state["members"]:
            sent = self.round
            if (await self.call(name, {"state": self.state, "heir": self.heir})).get("ok") and self.term == term:
                self.acknowledged[name] = sent
                await self.announce()
                await self.await_that(lambda sent=sent: self.round > sent, 2 * TICK)
            else:
                await asyncio.sleep(TICK)

    async def announce(self):
        async with self.news:
            self.news.notify_all()

    async def await_that(self, condition, seconds):
        async with self.news:
            with contextlib.suppress(asyncio.TimeoutError):
                return await asyncio.wait_for(self.news.wait_for(condition), seconds)
        return False

    def change(self):
        self.state["stamp"] = [self.term, self.state["stamp"][1] + 1]
        self.save()
        for name in self.state["members"]:
            if name != self.name and ((name, self.term) not in self.tasks or self.tasks[name, self.term].done()):
                self.tasks[name, self.term] = asyncio.ensure_future(self.replicate(name, self.term))

    async def commit(self):
        self.round += 1
        term, mine = self.term, self.round
        await self.announce()

        def has_majority():
            have = [name for name in self.voters() if name == self.name or self.acknowledged.get(name, 0) >= mine]
            return self.term == term and 2 * len(have) > len(self.voters())
        return await self.await_that(has_majority, 1)

    def apply(self, method, key, body):
        data = self.state["data"]
        if method == "GET":
            return self.read(key)
        if method == "POST" and data.get(key) != body["old"]:
            return 409, {"error": "another value", "swapped": False}
        if method == "DELETE" and key not in data:
            return 404, {"error": "no such key", "found": False}
        data[key] = None if method == "DELETE" else body["new" if method == "POST" else "value"]
        if data[key] is None:
            del data[key]
        self.change()
        return 200, {"swapped": True, "index": self.state["stamp"][1]}

    def read(self, key):
        if key not in self.state["data"]:
            return 404, {"error": "no such key", "found": False}
        text = json.dumps(self.state["data"][key])
        return 200, {"value": self.state["data"][key], "text": text, "index": self.state["stamp"][1],
                     "base64": base64.b64encode(text.encode()).decode(), "by_key": {key: text}}

    def apply_to_range(self, method, prefix, body):
        data = self.state["data"]
        start = body["start"] if "start" in body else prefix + body.get("from", "")
        end = body["end"] if "end" in body else prefix + (body.get("to") or "\x7f")
        keys = sorted(key for key in data if start <= key < end)[:body.get("limit") or None]
        if method == "DELETE":
            for key in keys:
                del data[key]
            self.change()
            return 200, {"deleted": len(keys), "text": str(len(keys))}
        items = [{"key": key, "suffix": key[len(prefix):], "key64": base64.b64encode(key.encode()).decode(),
                  **self.read(key)[1]} for key in keys]
        return 200, {"items": items, **({"pairs": [[key, data[key]] for key in keys]} if keys else {})}

    def transact(self, prefix, body):
        data = self.state["data"]
        succeeded = all(data.get(prefix + key) == value if test == "=" else data.get(prefix + key, value) != value
                        for key, test, value in body["if"])
        result = {"succeeded": succeeded, "gets": []}
        for step, key, *value in body["then" if succeeded else "else"]:
            if step == "get":
                result["gets"].append(data.get(prefix + key))
            else:
                self.apply(step.upper(), prefix + key, {"value": value and value[0]})
        text = json.dumps(result, separators=(",", ":"))
        return 200, {"result": result, "text": text, "base64": base64.b64encode(text.encode()).decode()}

    def change_members(self, what, body):
        members, learners = self.state["members"], self.state["learners"]
        if what == "set":
            self.state["members"] = body
            self.change()
            return 200, {}
        if "fresh" in body:
            print(f"adding {body['fresh']}", flush=True)
        name = body.get("name") or f"n{int(body['id']) + 1}"
        if what == "transfer":
            self.heir = name
        if what in ("add", "add-learner"):
            members[name] = body["address"]
        if what == "remove":
            members.pop(name, None)
        learners[:] = [it for it in learners if it != name or what == "transfer"] + [name] * (what == "add-learner")
        self.change()
        return 200, {}

    def host_of(self, name):
        return self.state["members"].get(name, "").split(":")[0]

    def status(self):
        leads, number = self.leader == self.name, self.leader and int(self.leader[1:])
        return {"name": self.name, "id": self.number - 1, "term": self.term, "index": self.state["stamp"][1],
                "leader": self.leader, "leader_url": self.leader and f"http://{self.host_of(self.leader)}:{HTTP}",
                "leader_number": number, "leader_id": number and number - 1, "is_leader": leads,
                "role": "leader" if leads else "follower", **({"leading": True} if leads else {})}

    def local_page(self, path):
        members = self.state["members"]
        if path.startswith("/local/"):
            return self.read(path[len("/local/"):])
        if path == "/second-try":
            self.tries += 1
            return (200, {}) if self.tries > 1 else (503, {"error": "not yet"})
        if path == "/leader":
            return (200 if self.leader == self.name else 503), self.status()
        if path == "/state":
            digest = zlib.crc32(json.dumps(self.state["data"], sort_keys=True).encode())
            return 200, {"hash": digest, "index": self.state["stamp"][1]}
        if path == "/members":
            return 200, {"ids": [int(name[1:]) - 1 for name in members], "members": [
                {"id": int(name[1:]) - 1, "address": address, "learner": name in self.state["learners"]}
                for name, address in members.items()]}
        pages = {"/status": self.status(), "/health": {"up": True}, "/snapshot": {}, "/defragment": {}, "/stacks": "idle"}
        return (200, pages[path]) if path in pages else None

    async def post(self, host, path, body):
        """Whether it succeeded."""
        with contextlib.suppress(*PEER_ERRORS):
            reader, writer = await asyncio.wait_for(asyncio.open_connection(host, HTTP), 0.3)
            with contextlib.closing(writer):
                writer.write(f"POST {path} HTTP/1.1\r\nContent-Length: {len(json.dumps(body))}\r\n\r\n{json.dumps(body)}".encode())
                return b" 200 " in await asyncio.wait_for(reader.readline(), 1)
        return False

    async def ask_to_join(self, host):
        return await self.post(host, "/members/add", {"name": self.name, "address": f"{self.host}:{PEERS}"})

    async def respond(self, method, path, body):
        if path == "/join":
            return (200 if await self.ask_to_join(body["via"]) else 503), {}
        if path == "/members/add" and self.options.adds_running and not await self.post(body["address"].split(":")[0], "/health", {}):
            return 503, {"error": "it does not catch up"}
        if page := self.local_page(path):
            return page
        if not path.startswith(("/kv/", "/range/", "/transact/", "/members/", "/setup")):
            return 404, {"error": "not found"}
        if self.leader is None:
            return 503, {"error": "no leader"}
        if self.leader != self.name:
            return 307, {"error": "not leader", "leader": self.leader}
        try:
            name = path.split("/")[-1]
            result = (self.apply(method, name, body) if path.startswith("/kv/") else
                      self.apply_to_range(method, name, body) if path.startswith("/range/") else
                      self.transact(name, body) if path.startswith("/transact/") else
                      self.change_members(name, body) if path.startswith("/members/") else (200, {"created": True}))
        except (KeyError, TypeError, ValueError):
            return 400, {"error": "bad request"}
        return result if await self.commit() else (503, {"error": "timeout"})

    async def serve_http(self, reader, writer):
        while line := await reader.readline():
            method, target, _ = line.decode().split()
            length = 0
            while header := (await reader.readline()).decode().strip().lower():
                length = int(header.split(":")[1]) if header.startswith("content-length:") else length
            path, _, style = target.partition("?")
            status, body = await self.respond(method, path, json.loads(await reader.readexactly(length) or "null"))
            if style == "flat" and status != 307:
                status, body = 200, {} if status in (404, 409) else body
            if style == "keyed" and status == 200:
                body = body["by_key"]
            text = body["text"] if style == "raw" and status == 200 else json.dumps(body)
            hint = f"Location: http://{self.host_of(self.leader)}:{HTTP}{target}\r\nX-Leader: {self.leader}\r\n"
            writer.write(f"HTTP/1.1 {status} -\r\n{hint * (status == 307)}Content-Length: {len(text)}\r\n\r\n{text}".encode())

    async def serve_redis(self, reader, writer):
        while line := await reader.readline():
            command, *words = [(await reader.readline() and await reader.readline()).decode().strip()
                               for _ in range(int(line[1:]))]
            if command == "STATUS":
                status = self.status()
                writer.write(f"*3\r\n+{status['role']}\r\n:{self.term}\r\n+{self.leader or ''}\r\n".encode())
                continue
            values = [json.loads(word) for word in words[1:]]
            body = dict(zip(["old", "new"] if command == "CAS" else ["value"], values, strict=False))
            status, result = await self.respond({"GET": "GET", "SET": "PUT", "CAS": "POST"}[command], "/kv/" + words[0], body)
            replies = {200: "+" + result.get("text", "OK"), 404: "$-1", 409: ":0",
                       307: f"-MOVED 0 {self.host_of(self.leader)}:{REDIS}"}
            writer.write((replies.get(status) or "-ERR " + result["error"]).encode() + b"\r\n")

    async def serve_peer(self, reader, writer):
        while line := await reader.readline():
            writer.write(json.dumps(self.receive(json.loads(line))).encode() + b"\n")

    async def run(self):
        for serve, port in (self.serve_peer, PEERS), (self.serve_http, HTTP), (self.serve_redis, REDIS):
            async def connection(reader, writer, serve=serve):
                with contextlib.closing(writer), contextlib.suppress(*PEER_ERRORS, EOFError):
                    await serve(reader, writer)
            await asyncio.start_server(connection, self.host, port, limit=1 << 24)
        print(f"{self.name} is serving", flush=True)
        while True:
            await asyncio.sleep(TICK)
            if self.options.asks and not self.state["members"]:
                await self.ask_to_join(self.options.asks)
            self.silence += self.leader != self.name
            if self.silence > 4 + 4 * self.number and self.name in self.voters():
                await self.campaign()


async def main():
    parser = argparse.ArgumentParser(allow_abbrev=False)
    for name in "name", "listen", "peers", "data":
        parser.add_argument("--" + name, required=True)
    parser.add_argument("--join", action="store_true")
    parser.add_argument("--adds-running", action="store_true", help="only a node that runs can be added")
    parser.add_argument("--asks", help="the host that a new node asks to add it")
    parser.add_argument("--id")
    await Node(parser.parse_args()).run()

asyncio.run(main())
