"""Registers in PostgreSQL. A client stays with its node, and refuses to use a standby.

Every operation writes its row. Only a commit waits for the standby, and so proves that this node is still the primary.
"""

import select

import psycopg2  # type: ignore[import-untyped]
from clew_client import Json, Refused, Session, serve
from psycopg2.extensions import POLL_OK, POLL_READ  # type: ignore[import-untyped]

UPSERT = "INSERT INTO kv (k, v) VALUES (%(key)s, {0}) ON CONFLICT (k) DO UPDATE SET old = kv.v, v = {1} RETURNING old"
CAS = "CASE WHEN {0} IS NOT DISTINCT FROM %(old)s::bigint THEN %(new)s::bigint ELSE {0} END"


class Postgres(Session):
    db: Json = None
    is_primary = False

    def wait(self) -> None:
        while (state := self.db.poll()) != POLL_OK:
            poller = select.poll()
            poller.register(self.db, select.POLLIN if state == POLL_READ else select.POLLOUT)
            if not poller.poll(1000 * self.left()):
                raise TimeoutError("timeout")

    def sql(self, statement: str, **values: Json) -> Json:
        cursor = self.db.cursor()
        cursor.execute(statement, values)
        self.wait()
        return cursor.fetchone()[0] if cursor.description else None

    def prepare(self, key: str) -> None:
        if not self.db:
            self.db = psycopg2.connect(host=self.home, user="postgres", sslmode="disable", gssencmode="disable", async_=True)
            self.wait()
        if not self.is_primary:  # A primary becomes a standby only by a restart, which ends the session.
            if self.sql("SELECT pg_is_in_recovery()"):
                raise Refused("standby")
            self.sql("CREATE TABLE IF NOT EXISTS kv (k text PRIMARY KEY, v bigint, old bigint)")
            self.is_primary = True

    def read(self, key: str, value: Json) -> Json:
        return self.sql(UPSERT.format("NULL", "kv.v"), key=key)

    def write(self, key: str, value: Json) -> None:
        self.sql(UPSERT.format("%(new)s", "%(new)s"), key=key, new=value)

    def cas(self, key: str, value: Json) -> None:
        if self.sql(UPSERT.format(CAS.format("NULL"), CAS.format("kv.v")), key=key, old=value[0], new=value[1]) != value[0]:
            raise Refused("compare-failed")


serve(Postgres, ["read", "write", "cas"])
