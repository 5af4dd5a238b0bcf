"""A client for Kafka, with a topic for each log. The library only encodes, so that nothing is sent twice."""

import socket
import sys

from clew_client import Failed, Json, Session, serve
from kafka.errors import for_code
from kafka.protocol import fetch, metadata, parser, produce
from kafka.record import MemoryRecords, MemoryRecordsBuilder


class Kafka(Session):
    def __init__(self, host: str) -> None:
        super().__init__(host)
        self.links: dict[str, socket.socket] = {}
        self.leaders: dict[str, str] = {}

    def link(self, host: str) -> socket.socket:
        self.links[host] = self.links.get(host) or socket.create_connection((host, 9092), self.left())
        self.links[host].settimeout(self.left())
        return self.links[host]

    def call(self, host: str, request: Json) -> Json:
        (wire := parser.KafkaProtocol()).send_request(request)
        self.link(host).sendall(wire.send_bytes())
        while data := self.link(host).recv(1 << 16):
            for _, response in wire.receive_bytes(data):
                return response
        raise ConnectionError("closed")

    def partition(self, request: Json) -> Json:
        _, error, *result = self.call(self.node, request).topics[0][1][0]
        if error:  # Only NOT_ENOUGH_REPLICAS is sure to come before the append.
            raise Failed("not enough replicas") if error == 19 else for_code(error)()
        return result

    def leader(self, key: str, topic: str) -> Json:
        it = self.call(self.home, metadata.MetadataRequest[7]([topic], True))  # It creates the topic.
        for _, _, leader, epoch, replicas, *_ in it.topics[0][3]:
            return next((host for number, host, *_ in it.brokers if number == leader), None), epoch, replicas
        raise Failed("no such topic yet")

    def prepare(self, key: str) -> None:
        self.node = self.leaders[key] = self.leaders.get(key) or self.leader(key, key)[0]
        if not self.node:
            raise Failed("no leader")
        self.link(self.node)

    def send(self, key: str, value: int) -> Json:
        (batch := MemoryRecordsBuilder(2, 0, 1024)).append(None, None, b"%d" % value)
        batch.close()
        return self.partition(produce.ProduceRequest[3](None, int(sys.argv[1]), 2000, [(key, [(0, batch.buffer())])]))[0]

    def poll(self, key: str, offset: int) -> Json:
        data = self.partition(fetch.FetchRequest[4](-1, 0, 0, 16384, 0, [(key, [(0, offset, 16384)])]))[-1]
        return [[it.offset, int(it.value)] for batch in iter(MemoryRecords(data).next_batch, None) for it in batch]


serve(Kafka, ["send", "poll"])
