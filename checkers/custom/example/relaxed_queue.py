#!/usr/bin/env python3
"""A nondeterministic model: a queue whose dequeue may return either of the two oldest elements.

Usage: clew check history.jsonl --model-command "python3 relaxed_queue.py"
"""

import json
import sys
from typing import Any


def step(queue: list[Any], op: dict[str, Any]) -> list[list[Any]]:
    """Return every state that the operation can lead to; none if its result is impossible."""
    if op["f"] == "enqueue":
        return [[*queue, op["value"]]]
    choices = [(item, queue[:i] + queue[i + 1 :]) for i, item in enumerate(queue[:2])] or [(None, queue)]
    # After a timeout the result is unknown, so every choice is possible.
    return [rest for item, rest in choices if op["type"] == "info" or item == op["result"]]


def main() -> None:
    print(json.dumps({"clew": 1, "verbs": ["enqueue", "dequeue"], "initial": []}), flush=True)
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], "states": step(request["state"], request)}), flush=True)


if __name__ == "__main__":
    main()
