"""A concurrent client of server.py. In the mode `stale`, the clients of n2 read from n3."""

import json
import os
import socket
import sys

from clew_client import Failed, Refused, Session, serve

HOSTS = [address.rpartition(":")[0] for address in os.environ["CLEW_ADDRESSES"].split()]
MODE = sys.argv[1]
if MODE == "needs-address":
    int(os.environ["CLEW_ADDRESS"].rpartition(":")[2])
print("a client process", file=sys.stderr, flush=True)


class Mock(Session):
    writes = 0

    def perform(self, name, key, value):
        is_stale = MODE == "stale" and name == "read" and self.home == HOSTS[1] and key.startswith("k")
        self.node = self.home if name in ("status", "initiate") or key == "clew-ready" else HOSTS[2 if is_stale else 0]
        try:
            link = socket.create_connection((self.node, 7000), self.left())
        except OSError as error:
            raise Failed(error) from error
        with link:
            link.sendall(json.dumps([name, key, value]).encode() + b"\n")
            result = json.loads(link.makefile().readline())
        Mock.writes += name == "write" and key.startswith("k")
        if MODE == "dies" and Mock.writes >= 20:
            os._exit(3)
        if MODE == "panics" and self.home == HOSTS[1] and key.startswith("k"):
            raise OSError("PANIC: torn page")
        if result in ("unavailable", "compare-failed"):
            raise Refused(result)
        return result


serve(Mock, ["read", "write", "cas"])
