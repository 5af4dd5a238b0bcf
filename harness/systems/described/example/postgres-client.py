#!/usr/bin/env python3
"""A client of PostgreSQL for the workloads list-append and rw-register; see docs/reference/client-protocol.md.

    postgres-client.py LEVEL    read-committed, repeatable-read or serializable
"""

import json
import os
import select
import sys
import time
from typing import Any

import psycopg2  # type: ignore[import-untyped]
from psycopg2.extensions import POLL_OK, POLL_READ  # type: ignore[import-untyped]

UPSERT = "INSERT INTO clew VALUES (%(k)s, %(v)s) ON CONFLICT (k) DO UPDATE SET v = "
READ = "SELECT v FROM clew WHERE k = %(k)s"
SCHEMA = "CREATE TABLE IF NOT EXISTS clew (k text PRIMARY KEY, v jsonb NOT NULL)"


class Session:
    """One asynchronous connection, so that every wait has a deadline."""

    def __init__(self) -> None:
        self.connection: Any = None
        self.deadline = 0.0

    def wait(self) -> None:
        while (state := self.connection.poll()) != POLL_OK:
            poller = select.poll()
            poller.register(self.connection, select.POLLIN if state == POLL_READ else select.POLLOUT)
            if not poller.poll(1000 * max(0.0, self.deadline - time.monotonic())):
                raise TimeoutError("timeout")

    def execute(self, statement: str, **values: str) -> Any:
        if not self.connection:
            host, port = os.environ["CLEW_ADDRESS"].rsplit(":", 1)
            self.connection = psycopg2.connect(host=host.strip("[]"), port=port, user="clew", dbname="postgres",
                                               sslmode="disable", gssencmode="disable", async_=True)
            self.wait()
            self.execute(SCHEMA)
        cursor = self.connection.cursor()
        cursor.execute(statement, values)
        self.wait()
        return cursor

    def close(self) -> None:
        if self.connection:
            self.connection.close()
        self.connection = None

    def roll_back(self, error: Exception) -> None:
        """Keeps the connection only if the server itself rejected the statement."""
        try:
            if getattr(error, "pgcode", None):
                self.execute("ROLLBACK")
                return
        except (psycopg2.Error, OSError):
            pass
        self.close()


def run_step(session: Session, scope: str, action: str, key: int, value: int | None) -> list[Any]:
    row = f"{scope}/{key}"
    if action == "r":
        found = session.execute(READ, k=row).fetchone()
        return [action, key, found[0] if found else None]
    if action == "append":
        session.execute(UPSERT + "clew.v || excluded.v", k=row, v=json.dumps([value]))
    else:
        session.execute(UPSERT + "excluded.v", k=row, v=json.dumps(value))
    return [action, key, value]


def run_transaction(session: Session, level: str, op: dict[str, Any]) -> dict[str, Any]:
    committing = False
    try:
        session.execute(f"BEGIN ISOLATION LEVEL {level}")
        steps = [run_step(session, op["key"], *step) for step in op["value"]]
        committing = True
        session.execute("COMMIT")
    except (psycopg2.Error, OSError) as error:
        session.roll_back(error)
        # Nothing takes effect without a COMMIT, or after a serialization failure or a deadlock.
        definite = not committing or getattr(error, "pgcode", None) in ("40001", "40P01")
        return {"type": "fail" if definite else "info", "error": str(error).partition("\n")[0]}
    return {"type": "ok", "value": steps}


def main() -> None:
    if sys.argv[1:] not in (["read-committed"], ["repeatable-read"], ["serializable"]):
        sys.exit("the level must be read-committed, repeatable-read or serializable")
    level = sys.argv[1].replace("-", " ")
    print(json.dumps({"clew": 1, "verbs": ["list-append", "rw-register"]}), flush=True)
    session, process = Session(), None
    for line in sys.stdin:
        op = json.loads(line)
        if op["process"] != process:  # Another client from here on.
            process = op["process"]
            session.close()
        session.deadline = time.monotonic() + op["timeout"]
        print(json.dumps({"id": op["id"], **run_transaction(session, level, op)}), flush=True)


if __name__ == "__main__":
    main()
