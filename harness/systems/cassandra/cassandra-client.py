"""Registers in Cassandra, on one bare connection, so that the driver retries nothing.

    cassandra-client.py LEVEL    serial for lightweight transactions; one or quorum for plain statements
"""

import sys

from cassandra import ConsistencyLevel
from cassandra.cluster import DefaultConnection
from cassandra.connection import DefaultEndPoint
from cassandra.protocol import QueryMessage
from clew_client import Json, Refused, Session, serve

if sys.argv[1:] not in (["serial"], ["one"], ["quorum"]):
    sys.exit("the consistency must be serial, one or quorum")
LEVEL = ConsistencyLevel.name_to_value[sys.argv[1].upper()]
IS_SERIAL = LEVEL == ConsistencyLevel.SERIAL


class Cassandra(Session):
    db: Json = None

    def prepare(self, key: str) -> None:
        self.db = self.db or DefaultConnection.factory(DefaultEndPoint(self.home), self.left(), protocol_version=4)

    def cql(self, statement: str, level: int = ConsistencyLevel.QUORUM) -> Json:
        return self.db.wait_for_response(QueryMessage(statement, level), timeout=self.left()).parsed_rows

    def schema(self, key: str, nodes: str) -> None:
        self.prepare(key)
        self.cql(f"CREATE KEYSPACE IF NOT EXISTS c WITH replication = {{'class': 'SimpleStrategy', 'replication_factor': {nodes}}}")
        self.cql("CREATE TABLE IF NOT EXISTS c.kv (k text PRIMARY KEY, v bigint, never int)")

    def ring(self, key: str, nodes: str) -> None:
        self.prepare(key)
        if sum(bool(row[0]) for row in self.cql("SELECT tokens FROM system.peers", ConsistencyLevel.ONE)) < int(nodes) - 1:
            raise Refused("it does not know the whole ring")
        self.cql("SELECT v FROM c.kv WHERE k = 'ready'", ConsistencyLevel.ALL)

    def read(self, key: str, value: Json) -> Json:
        return (self.cql(f"SELECT v FROM c.kv WHERE k = $${key}$$", LEVEL) or [[None]])[0][0]

    def update_if(self, key: str, value: Json, condition: str) -> None:
        if not self.cql(f"UPDATE c.kv SET v = {literal(value)} WHERE k = $${key}$$ IF {condition}")[0][0]:
            raise Refused("compare-failed")

    def write(self, key: str, value: Json) -> None:
        if IS_SERIAL:
            self.update_if(key, value, "never = null")  # Only a statement with a condition goes through Paxos.
        else:
            self.cql(f"UPDATE c.kv SET v = {literal(value)} WHERE k = $${key}$$", LEVEL)

    def cas(self, key: str, value: Json) -> None:
        self.update_if(key, value[1], f"v = {literal(value[0])}")

    def close(self) -> None:
        self.db.close()


def literal(value: int | None) -> str:
    return "null" if value is None else str(value)


DefaultConnection.initialize_reactor()
serve(Cassandra, ["read", "write", "cas"] if IS_SERIAL else ["read", "write"])
