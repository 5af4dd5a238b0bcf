#!/usr/bin/env python3
"""A small replicated key-value store, to try clew with.

Any node takes any request. To change a key it asks a majority of the nodes for the newest state of
that key and then has a majority keep the next one; to read it does the same and changes nothing.
(CASPaxos: Paxos for each key, without a leader and without a log.)

  GET  /kv/KEY                         200 {"value": 7, "version": 3}, or 404 where there is no such key
  PUT  /kv/KEY  7                      200
  POST /kv/KEY  {"old": 7, "new": 8}   200, or 409 where the key holds something else
  503 "nothing was done", or 503 "unknown" where it may have been done
"""
import argparse, asyncio, json, os, random

CLIENTS, PEERS = 8080, 9000  # Ports.
PATIENCE = 0.5  # Seconds that a node waits for another one.
REMEMBERED = 50  # The latest changes of each key, so that a retry is not applied twice.


class Shelf:
    """What this node has promised and accepted for each key. It survives a crash."""

    def __init__(self, path):
        self.keys = {}
        if os.path.exists(path):
            for line in open(path):
                try:
                    key, promised, kept = json.loads(line)
                    self.keys[key] = promised, kept
                except ValueError:
                    pass  # Half a line: it crashed while it wrote.
        self.log = open(path, "a")
        self.log.write("\n")

    def kept(self, key):
        return self.keys.get(key, ([0, ""], [[0, ""], {"version": 0, "value": None, "changes": []}]))

    def ask(self, key, ballot, state):
        promised, kept = self.kept(key)
        if ballot < promised or (ballot == promised and state is None):
            return {"promised": promised}
        self.keys[key] = ballot, kept if state is None else [ballot, state]
        self.log.write(json.dumps([key, *self.keys[key]]) + "\n")
        self.log.flush()
        os.fsync(self.log.fileno())
        return {"kept": kept}


class Peer:
    """A connection to another node. After a timeout or an error, the response is empty."""

    def __init__(self, address):
        self.address, self.idle = address, []

    async def ask(self, *question):
        try:
            return await asyncio.wait_for(self.exchange(question), PATIENCE)
        except (OSError, ValueError, asyncio.TimeoutError):
            return {}

    async def exchange(self, question):
        while self.idle and self.idle[-1][0].at_eof():
            self.idle.pop()[1].close()
        link = self.idle.pop() if self.idle else await asyncio.open_connection(self.address, PEERS)
        try:
            link[1].write(json.dumps(question).encode() + b"\n")
            answer = json.loads(await link[0].readline())
            self.idle.append(link)
            return answer
        except BaseException:
            link[1].close()
            raise


class Store:
    def __init__(self, options):
        self.me, self.quick_reads = options.listen, options.quick_reads
        self.shelf = Shelf(os.path.join(options.data, "shelf"))
        self.peers = [Peer(address) for address in options.peers.split(",") if address != self.me]
        self.majority = (len(self.peers) + 1) // 2 + 1
        self.round = 0

    async def ask_all(self, key, ballot, state=None):
        """What a majority of the nodes had accepted; None if no majority agreed."""
        asked = [asyncio.ensure_future(peer.ask(key, ballot, state)) for peer in self.peers]
        answers, agreed = [self.shelf.ask(key, ballot, state)], []
        coming = asyncio.as_completed(asked)
        for number in range(len(asked) + 1):
            answer = answers.pop() if answers else await next(coming)
            if "kept" in answer:
                agreed.append(answer["kept"])
            self.round = max(self.round, answer.get("promised", [0])[0])
            if len(agreed) == self.majority:
                return agreed
            if len(agreed) + len(asked) - number < self.majority:
                return None
        return None

    async def update(self, key, step):
        """Applies `step` to the state of `key` on a majority, and returns the response for the client."""
        change, first = os.urandom(6).hex(), None
        for attempt in range(20):
            self.round += 1
            ballot = [self.round, self.me]
            found = await self.ask_all(key, ballot)
            if found:
                state = max(found, key=lambda kept: kept[0])[1]
                if first is not None and state["version"] - first > REMEMBERED:
                    break
                if change in state["changes"]:
                    answer = 200, "done"
                else:
                    answer, value = step(state)
                    if value is not None:
                        state = {"value": value, "version": state["version"] + 1,
                                 "changes": state["changes"][1 - REMEMBERED:] + [change]}
                if first is None:
                    first = state["version"] - 1
                if await self.ask_all(key, ballot, state):
                    return answer
            await asyncio.sleep(random.random() * 0.004 * (attempt + 1))
        return 503, "nothing was done" if first is None else "unknown"

    async def answer(self, method, path, body):
        key = path[len("/kv/"):]

        def read(state):
            if state["value"] is None:
                return (404, "no such key"), None
            return (200, {"value": state["value"], "version": state["version"]}), None

        def write(_):
            return (200, "done"), json.loads(body)

        def compare_and_swap(state):
            wanted = json.loads(body)
            if state["value"] != wanted["old"]:
                return (409, "it holds something else"), None
            return (200, "done"), wanted["new"]

        if method == "GET" and self.quick_reads:  # A local read, which may be stale.
            return read(self.shelf.kept(key)[1][1])[0]
        return await self.update(key, {"GET": read, "PUT": write, "POST": compare_and_swap}[method])

    async def serve_client(self, reader, writer):
        while line := await reader.readline():
            method, path, _ = line.decode().split()
            length = 0
            while (header := (await reader.readline()).decode().strip()):
                if header.lower().startswith("content-length:"):
                    length = int(header.split(":")[1])
            status, answer = await self.answer(method, path, await reader.readexactly(length))
            text = json.dumps(answer).encode()
            writer.write(b"HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s" % (status, len(text), text))

    async def serve_peer(self, reader, writer):
        while line := await reader.readline():
            writer.write(json.dumps(self.shelf.ask(*json.loads(line))).encode() + b"\n")

    async def serve(self):
        def quietly(serve):
            async def connection(reader, writer):
                try:
                    await serve(reader, writer)
                except (OSError, EOFError):
                    pass  # The other side is gone.
                finally:
                    writer.close()
            return connection

        await asyncio.start_server(quietly(self.serve_peer), self.me, PEERS)
        await asyncio.start_server(quietly(self.serve_client), self.me, CLIENTS)
        print("serving", flush=True)
        await asyncio.Event().wait()


parser = argparse.ArgumentParser()
parser.add_argument("--listen", required=True, help="this node's address")
parser.add_argument("--peers", required=True, help="the addresses of all nodes, with commas")
parser.add_argument("--data", required=True, help="a folder that survives restarts")
parser.add_argument("--quick-reads", action="store_true", help="reads ask this node alone")
asyncio.run(Store(parser.parse_args()).serve())
