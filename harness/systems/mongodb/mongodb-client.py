"""A client for MongoDB. It goes to the primary that its own node names, and repeats no write."""

import functools
import sys

import pymongo
from clew_client import Failed, Json, Refused, Session, serve

READS = pymongo.read_concern.ReadConcern(sys.argv[1])
WRITES = pymongo.WriteConcern(int(sys.argv[2]) if sys.argv[2].isdigit() else sys.argv[2])
server = functools.cache(functools.partial(pymongo.MongoClient, directConnection=True, retryWrites=False, retryReads=False))


class Mongo(Session):
    kv: Json = None

    def perform(self, name: str, key: str, value: Json) -> Json:
        with pymongo.timeout(self.left()):
            return super().perform(name, key, value)

    def prepare(self, key: str) -> None:
        if self.kv is None:
            self.node = self.perform("status", key, None)["primary"]
            if not self.node or self.perform("status", key, None)["primary"] != self.node:
                raise Failed("no primary")
            self.kv = server(self.node).clew.get_collection("kv", read_concern=READS, write_concern=WRITES)

    def initiate(self, key: str, hosts: str) -> None:
        members = [{"_id": number, "host": host} for number, host in enumerate(hosts.split(","))]
        timers = {"electionTimeoutMillis": 1000, "heartbeatIntervalMillis": 250, "heartbeatTimeoutSecs": 1, "catchUpTimeoutMillis": 1000}
        server(self.node).admin.command("replSetInitiate", {"_id": "rs", "members": members, "settings": timers}, allowable_errors=[23])

    def status(self, key: str, value: Json) -> Json:
        it = server(self.node).admin.command("replSetGetStatus")
        primary = next((each["name"].rpartition(":")[0] for each in it["members"] if each["state"] == 1), None)
        return {"primary": primary, "term": it["term"], "ready": it["myState"] in (1, 2) and it["votingMembersCount"] == len(it["members"])}

    def read(self, key: str, value: Json, txn: Json = None) -> Json:
        return (self.kv.find_one(key, session=txn) or {}).get("v")

    def write(self, key: str, value: Json) -> None:
        self.kv.update_one({"_id": key}, {"$set": {"v": value}}, upsert=True)

    def append(self, key: str, value: Json, txn: Json = None) -> Json:
        self.kv.update_one({"_id": key}, {"$push": {"v": value}}, upsert=True, session=txn)
        return value

    def cas(self, key: str, value: Json) -> None:
        # It writes even if the comparison fails: only a write proves that this node still leads.
        matches = {"$eq": [{"$ifNull": ["$v", None]}, {"$literal": value[0]}]}
        update = {"v": {"$cond": [matches, {"$literal": value[1]}, "$v"]}, "tries": {"$sum": ["$tries", 1]}}
        if (self.kv.find_one_and_update({"_id": key}, [{"$set": update}], upsert=True) or {}).get("v") != value[0]:
            raise Refused("compare-failed")

    def list_append(self, key: str, steps: Json) -> Json:
        with self.kv.database.client.start_session() as txn, txn.start_transaction(type(READS)("snapshot"), WRITES):
            try:
                return [[f, k, (self.read if f == "r" else self.append)(f"{key}/{k}", v, txn)] for f, k, v in steps]
            except pymongo.errors.PyMongoError as error:
                if isinstance(error, pymongo.errors.ConfigurationError):
                    server.cache_clear()  # A connection made while its server was starting never has sessions.
                raise Refused("write conflict") if getattr(error, "code", 0) == 112 else Failed(error) from error


serve(Mongo, ["read", "write", "cas", "append", "list-append"])
