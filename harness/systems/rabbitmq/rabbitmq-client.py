"""A client for RabbitMQ, with a quorum queue for each key."""

import contextlib
import json
import socket
import sys

import pika
from clew_client import Json, Session, serve

AUTO_ACK = "--auto-ack" in sys.argv
declared: set[str] = set()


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

    def enqueue(self, key: str, value: Json) -> None:
        self.channel.basic_publish("", key, json.dumps(value), pika.BasicProperties(delivery_mode=2), mandatory=True)

    def dequeue(self, key: str, value: Json) -> Json:
        method, _, body = self.channel.basic_get(key, auto_ack=AUTO_ACK)
        if method and not AUTO_ACK:
            with contextlib.suppress(Exception):  # Then it is delivered again.
                self.channel.basic_ack(method.delivery_tag)
        return json.loads(body) if method else None


serve(Rabbit, ["enqueue", "dequeue"])
