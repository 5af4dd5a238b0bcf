"""Registers in PostgreSQL. A client uses its own node if that is a primary, and otherwise the one that its node streams from.

It asks before each operation, so that both sides of a split brain get clients.
Every operation writes its row. Only a commit waits for the standby, and so proves that this node is still the primary.
"""

import contextlib
import http.client
import json
import select

import psycopg2  # type: ignore[import-untyped]
from clew_client import Json, Refused, Session, serve
from psycopg2.extensions import POLL_OK, POLL_READ  # type: ignore[import-untyped]

UPSERT = "INSERT INTO kv (k, v) VALUES (%(key)s, {0}) ON CONFLICT (k) DO UPDATE SET old = kv.v, v = {1} RETURNING old"
CAS = "CASE WHEN {0} IS NOT DISTINCT FROM %(old)s::bigint THEN %(new)s::bigint ELSE {0} END"


class Postgres(Session):
    def __init__(self, host: str) -> None:
        super().__init__(host)
        self.links: dict[str, Json] = {}
        self.primaries: set[str] = set()  # One becomes a standby only by a restart, which ends the session.

    def wait(self, link: Json) -> None:
        while (state := link.poll()) != POLL_OK:
            poller = select.poll()
            poller.register(link, select.POLLIN if state == POLL_READ else select.POLLOUT)
            if not poller.poll(1000 * self.left()):
                raise TimeoutError("timeout")

    def sql(self, statement: str, **values: Json) -> Json:
        if self.node not in self.links:
            self.links[self.node] = psycopg2.connect(host=self.node, user="postgres", sslmode="disable", gssencmode="disable", async_=True)
            self.wait(self.links[self.node])
        cursor = self.links[self.node].cursor()
        cursor.execute(statement, values)
        self.wait(self.links[self.node])
        return cursor.fetchone()[0] if cursor.description else None

    def use_if_primary(self, node: str) -> bool:
        self.node = node
        if node not in self.primaries and not self.sql("SELECT pg_is_in_recovery()"):
            self.sql("CREATE TABLE IF NOT EXISTS kv (k text PRIMARY KEY, v bigint, old bigint)")
            self.primaries.add(node)
        return node in self.primaries

    def prepare(self, key: str) -> None:
        if self.use_if_primary(self.home):
            return
        source = self.sql("SELECT (SELECT sender_host FROM pg_stat_wal_receiver)")
        if not source or not self.use_if_primary(source):
            raise Refused("standby")

    def ask_patroni(self, path: str) -> Json:
        with contextlib.closing(http.client.HTTPConnection(self.home, 8008, timeout=self.left())) as link:
            link.request("GET", path)
            return json.load(link.getresponse())

    def check_replication(self, key: str, value: Json) -> None:
        roles = [member["role"] for member in self.ask_patroni("/cluster")["members"]]
        if self.ask_patroni("/config")["synchronous_mode"] and "sync_standby" not in roles:
            raise Refused("no synchronous standby")

    def read(self, key: str, value: Json) -> Json:
        return self.sql(UPSERT.format("NULL", "kv.v"), key=key)

    def write(self, key: str, value: Json) -> None:
        self.sql(UPSERT.format("%(new)s", "%(new)s"), key=key, new=value)

    def cas(self, key: str, value: Json) -> None:
        if self.sql(UPSERT.format(CAS.format("NULL"), CAS.format("kv.v")), key=key, old=value[0], new=value[1]) != value[0]:
            raise Refused("compare-failed")


serve(Postgres, ["read", "write", "cas"])
