"""A client for RabbitMQ, with a quorum queue for each key."""

import contextlib
import functools
import json
import re
import socket
import sys
import time
import urllib.request

import pika
from clew_client import Failed, Json, Session, serve

AUTO_ACK = "--auto-ack" in sys.argv
declared: set[str] = set()


@functools.lru_cache(16)
def metrics(host: str, moment: int) -> str:
    """One response has all queues, so those who ask at the same moment share it."""
    url = f"http://{host}:15692/metrics/detailed?family=ra_metrics&family=queue_consumer_count"
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=1) as response:
        return str(response.read().decode())


class Rabbit(Session):
    link: Json = None
    reads = () if AUTO_ACK else ("dequeue",)  # Without its acknowledgement, it removes nothing.

    def prepare(self, key: str) -> None:
        if not self.link:
            self.link = pika.BlockingConnection(pika.ConnectionParameters(self.home, heartbeat=0, stack_timeout=self.left()))
            self.channel = self.link.channel()
            if "--no-confirms" not in sys.argv:
                self.channel.confirm_delivery()
        if key not in declared:
            self.channel.queue_declare(key, durable=True, arguments={"x-queue-type": "quorum", "x-delivery-limit": -1})
            declared.add(key)

    def close(self) -> None:
        self.link._impl._transport._sock.shutdown(socket.SHUT_RDWR)  # pika's close() waits for the server.

    def leader(self, key: str, queue: str) -> Json:
        """Whether this node leads the queue, and its term."""
        text = metrics(self.home, int(time.monotonic() * 5))
        about = rf'\{{[^}}]*queue="{re.escape(queue)}"[^}}]*'
        if term := re.search(rf"_raft_term{about}\}} (\S+)", text):
            return bool(re.search(f'_queue_info{about}membership="leader"', text)), int(float(term[1]))
        raise Failed("no such queue yet")

    def enqueue(self, key: str, value: Json) -> None:
        self.channel.basic_publish("", key, json.dumps(value), pika.BasicProperties(delivery_mode=2), mandatory=True)

    def dequeue(self, key: str, value: Json) -> Json:
        method, _, body = self.channel.basic_get(key, auto_ack=AUTO_ACK)
        if method and not AUTO_ACK:
            with contextlib.suppress(Exception):  # Then it is delivered again.
                self.channel.basic_ack(method.delivery_tag)
        return json.loads(body) if method else None


serve(Rabbit, ["enqueue", "dequeue"])
