"""Seeds for tests that start clew. As in property.h they repeat, unless CLEW_TEST_SEED changes."""

import os
import zlib

BASE = os.environ.get("CLEW_TEST_SEED", "0")


def seed_for(name):
    return zlib.crc32(f"{BASE} {name}".encode())
