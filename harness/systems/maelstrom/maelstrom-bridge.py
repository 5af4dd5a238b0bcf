"""Runs a node of Maelstrom's lin-kv workload as a server: HTTP for clients, TCP for peers.

Arguments: FIRST-NUMBER INDEX 0=ADDRESS,1=... FOLDER DATA PROGRAM [ARGUMENTS]
This process becomes the node, so that faults and exit codes are the node's own. A child of it is the bridge.
"""

from __future__ import annotations

import asyncio
import itertools
import json
import os
import re
import shlex
import signal
import sys
import zlib
from pathlib import Path
from typing import Any, NoReturn, cast

import maelstrom_network as network
import maelstrom_services as services

Json = Any
CLIENT_PORT = 7001
CLIENTS_OF_A_START = 10_000
START_WITHIN = 30


def say(text: str) -> None:
    print(f"maelstrom bridge error: {text}", file=sys.stderr, flush=True)


def give_up(text: str) -> NoReturn:
    say(text)
    os.killpg(0, signal.SIGKILL)
    os._exit(1)


def integer_key(name: str) -> int:
    """Maelstrom's keys are small integers. Those of workloads keep their numbers; the few of trials lie above them."""
    if numbered := re.fullmatch(r"k(0|[1-9]\d{0,8})", name):
        return int(numbered[1])
    return 1 << 30 | zlib.crc32(name.encode()) >> 2


def is_reply_to(request_type: str, body: Json) -> bool:
    if body.get("type") == "error":
        return isinstance(body.get("code"), int)
    return bool(body.get("type") == request_type + "_ok") and (request_type != "read" or "value" in body)


class Client:
    """As Maelstrom's clients, it has a name of its own and one request at a time."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.msg_id = 0
        self.asked = ""  # The type of its request.
        self.reply: asyncio.Future[Json] | None = None


class Bridge:
    def __init__(self, me: str, addresses: dict[str, str], folder: Path, to_node: asyncio.WriteTransport) -> None:
        self.me, self.nodes, self.to_node = me, list(addresses), to_node
        self.links = {name: network.Link(address) for name, address in addresses.items() if name != me}
        self.services = services.Services(folder.parent / "maelstrom-services.jsonl", me)
        self.before_all_started: list[Json] | None = []  # Requests to services; None: all have.
        with (folder / ".starts").open("ab") as starts:  # A late reply must not find a new client of its name.
            self.serials = itertools.count(starts.tell() * CLIENTS_OF_A_START)
            starts.write(b".")
        self.clients: dict[str, Client] = {}
        self.idle: list[Client] = []
        self.ids = itertools.count()
        self.complaints = self.violations = 0

    def complain(self, text: str) -> None:
        self.complaints += 1
        if self.complaints <= 100:
            say(text)

    def accuse(self, text: str) -> None:
        self.violations += 1
        if self.violations <= 100:
            print(f"maelstrom protocol violation: {text}", file=sys.stderr, flush=True)

    def home_of(self, name: str) -> str | None:
        """Any node may reply to a client, so a client's number tells its bridge."""
        if re.fullmatch(r"c[0-9]{1,18}", name):
            return self.nodes[(int(name[1:]) - 1) % len(self.nodes)]
        return name if name in self.nodes else None

    def from_node(self, line: bytes) -> None:
        try:
            message = json.loads(line)
            is_message = isinstance(message["src"], str) and isinstance(message["dest"], str) and isinstance(message["body"], dict)
        except (ValueError, TypeError, KeyError):
            is_message = False
        if is_message:
            self.send(message)
        else:
            self.accuse(f"a line without src, dest and body; log to standard error instead: {line[:200]!r}")

    def send(self, message: Json) -> None:
        dest = message["dest"]
        if dest in services.NAMES:
            self.ask_service(message)
        elif home := self.home_of(dest):
            line = f"{dest} {json.dumps({**message, 'id': next(self.ids)})}".encode()
            if home == self.me:
                self.deliver(line)
            else:
                self.links[home].send(line + b"\n")
        else:
            self.accuse(f"a message to {dest[:40]!r}, which is no node, client or service")

    def deliver(self, line: bytes) -> None:
        dest, _, text = line.partition(b" ")
        if dest.decode() == self.me:
            if self.to_node.is_closing():
                return
            if self.to_node.get_write_buffer_size() < network.MOST_BUFFERED:
                self.to_node.write(text + b"\n")
            else:
                self.complain("dropped a message, as the node does not read its input")
        elif client := self.clients.get(dest.decode()):
            body = json.loads(text)["body"]
            if client.reply is not None and not client.reply.done() and body.get("in_reply_to") == client.msg_id:
                if not is_reply_to(client.asked, body):
                    self.accuse(f"the reply to {client.asked} is {json.dumps(body)[:200]}")
                client.reply.set_result(body)

    def ask_service(self, message: Json) -> None:
        if self.before_all_started is None:
            reply = self.services.append([self.me, message["dest"], message["src"], message["body"]])
            self.send({"src": message["dest"], "dest": message["src"], "body": {**reply, "in_reply_to": message["body"].get("msg_id")}})
        elif len(self.before_all_started) < 1000:
            self.before_all_started.append(message)
            if len(self.before_all_started) == 1:
                self.await_all_nodes(asyncio.get_running_loop().time() + START_WITHIN)

    def await_all_nodes(self, deadline: float) -> None:
        """Nodes on different machines would each have services of their own."""
        loop = asyncio.get_running_loop()
        self.services.append([self.me])
        if self.services.joined.issuperset(self.nodes):
            held, self.before_all_started = self.before_all_started or [], None
            for message in held:
                self.ask_service(message)
        elif loop.time() < deadline:
            loop.call_later(0.05, self.await_all_nodes, deadline)
        else:
            give_up("the node uses a service, which needs all nodes running on one machine")

    def take_client(self) -> Client:
        if self.idle:
            return self.idle.pop()
        client = Client(f"c{next(self.serials) * len(self.nodes) + self.nodes.index(self.me) + 1}")
        self.clients[client.name] = client
        return client

    def ask(self, client: Client, body: Json) -> asyncio.Future[Json]:
        client.msg_id += 1
        client.asked = body["type"]
        client.reply = asyncio.get_running_loop().create_future()
        self.send({"src": client.name, "dest": self.me, "body": {**body, "msg_id": client.msg_id}})
        return client.reply


class HttpClient(asyncio.Protocol):
    """One connection of clew, which closes it when it gives up on a request."""

    def __init__(self, bridge: Bridge) -> None:
        self.bridge, self.client, self.received = bridge, bridge.take_client(), b""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.Transport, transport)

    def connection_lost(self, exc: Exception | None) -> None:
        self.client.reply = None
        self.bridge.idle.append(self.client)

    def data_received(self, data: bytes) -> None:
        self.received += data
        head, complete, body = self.received.partition(b"\r\n\r\n")
        length = re.search(rb"(?i)content-length: *(\d+)", head)
        if complete and length and len(body) >= int(length[1]):
            self.received, request = b"", json.loads(body)
            self.bridge.ask(self.client, {**request, "key": integer_key(request["key"])}).add_done_callback(self.respond)

    def respond(self, reply: asyncio.Future[Json]) -> None:
        status = b"500 Error" if reply.result().get("type") == "error" else b"200 OK"
        body = json.dumps(reply.result()).encode()
        self.transport.write(b"HTTP/1.1 %s\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))


class NodeOutput(network.Lines):
    def connection_lost(self, exc: Exception | None) -> None:
        os._exit(0)


async def await_init(reply: asyncio.Future[Json], folder: Path) -> None:
    """A handler's exception often ends only its thread. At a restart, the log has older ones too."""
    log, is_first_start, seconds_since_exception = folder / "log", (folder / ".starts").stat().st_size == 1, 0
    for _ in range(START_WITHIN):
        await asyncio.wait([reply], timeout=1)
        if reply.done():
            return
        text = log.read_bytes()[-65536:].decode(errors="replace") if is_first_start and log.exists() else ""
        if thrown := re.findall(r"^\S.*(?:\wError\b|\wException\b|panicked at).*", text, re.MULTILINE):
            seconds_since_exception += 1
            if seconds_since_exception == 3:
                give_up(f"no reply to init after {thrown[-1][:200]}")


async def serve(me: str, addresses: dict[str, str], folder: Path, node_input: int, node_output: int) -> None:
    loop = asyncio.get_running_loop()
    to_node, _ = await loop.connect_write_pipe(asyncio.Protocol, os.fdopen(node_input, "wb"))
    bridge = Bridge(me, addresses, folder, to_node)
    await loop.connect_read_pipe(lambda: NodeOutput(bridge.from_node), os.fdopen(node_output, "rb"))
    links = [asyncio.create_task(link.keep_connected()) for link in bridge.links.values()]
    reply = bridge.ask(bridge.take_client(), {"type": "init", "node_id": me, "node_ids": list(addresses)})
    await await_init(reply, folder)
    if not reply.done():
        give_up(f"no reply to init in {START_WITHIN} s; does the node flush each line, and set in_reply_to?")
    if reply.result().get("type") != "init_ok":
        give_up(f"the reply to init is not init_ok: {json.dumps(reply.result())[:200]}")
    by_host: dict[str, list[asyncio.Transport]] = {}
    await loop.create_server(lambda: network.Receiver(bridge.deliver, by_host), addresses[me], network.PORT)
    server = await loop.create_server(lambda: HttpClient(bridge), addresses[me], CLIENT_PORT)
    await asyncio.gather(server.serve_forever(), *links)


def main(first: str, index: str, peers: str, folder: str, data: str, program: str, arguments: str = "") -> None:
    me = f"n{int(first) + int(index)}"
    addresses = {f"n{int(first) + int(at)}": address for at, address in (peer.split("=") for peer in peers.split(","))}
    (its_input, node_input), (node_output, its_output) = os.pipe(), os.pipe()
    if os.fork() == 0:
        os.close(its_input)
        os.close(its_output)
        signal.signal(signal.SIGTERM, signal.SIG_IGN)  # A node that shuts down may still send.
        try:
            asyncio.run(serve(me, addresses, Path(folder), node_input, node_output))
        except Exception as error:
            give_up(repr(error))
    os.dup2(its_input, 0)
    os.dup2(its_output, 1)
    for ignored_by_python in signal.SIGPIPE, signal.SIGXFSZ:
        signal.signal(ignored_by_python, signal.SIG_DFL)
    try:
        os.chdir(data)
        os.execv(program, [program, *shlex.split(arguments)])
    except (OSError, ValueError) as error:
        sys.exit(f"cannot run {program} {arguments}: {error}; a script needs a first line with #! and its interpreter")


main(*sys.argv[1:])
