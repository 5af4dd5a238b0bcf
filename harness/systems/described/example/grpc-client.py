"""A gRPC client for clew. Replace the stubs and the two calls by those of your store."""

import json

import grpc
from clew_client import Json, Session, serve
from grpc_kv_pb2 import PutRequest, RangeRequest
from grpc_kv_pb2_grpc import KVStub

OPTIONS = [
    ("grpc.enable_retries", 0),  # A write that is sent twice may be applied twice.
    ("grpc.use_local_subchannel_pool", 1),  # Each client has a connection of its own.
    ("grpc.max_reconnect_backoff_ms", 200),
    ("grpc.enable_http_proxy", 0),
]


class Store(Session):
    def __init__(self, host: str) -> None:
        super().__init__(host)
        self.channel = grpc.insecure_channel(f"{host}:2379", OPTIONS)
        self.stub = KVStub(self.channel)
        self.has_served = False

    def prepare(self, key: str) -> None:
        if not self.has_served:  # A write to a dead node then fails, and is not indeterminate.
            self.read(key, None)
            self.has_served = True

    def read(self, key: str, _: Json) -> Json:
        found = self.stub.Range(RangeRequest(key=key.encode()), timeout=self.left()).kvs
        return json.loads(found[0].value) if found else None

    def write(self, key: str, value: Json) -> None:
        self.stub.Put(PutRequest(key=key.encode(), value=json.dumps(value).encode()), timeout=self.left())

    def close(self) -> None:
        self.channel.close()


serve(Store, ["read", "write"])
