"""Seeds for tests that start clew. As in property.h they repeat, unless CLEW_TEST_SEED changes."""

import collections
import os
import zlib

BASE = os.environ.get("CLEW_TEST_SEED", "0")
_runs = collections.Counter()


def seed_for(name):
    return zlib.crc32(f"{BASE} {name}".encode())


def seeded(test, words):
    """The words of a command of clew, with a seed if it takes one and has none. Each run of a test gets another."""
    if words[0] not in {"test", "explore"} or any(str(word).startswith("--seed") for word in words):
        return words
    _runs[test.id()] += 1
    seed = seed_for(f"{test.id()} {_runs[test.id()]}")
    print(f"CLEW_TEST_SEED={BASE} gives --seed={seed}", flush=True)
    end = words.index("--") if "--" in words else len(words)
    return [*words[:end], f"--seed={seed}", *words[end:]]
