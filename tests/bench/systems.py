#!/usr/bin/env python3
"""Does each system keep its promise, is each weaker mode found, and what does a run cost?

    tests/bench/systems.py [REGEX] [--seeds 1-10]
    tests/bench/systems.py --survey [REGEX] [--seeds 1] [--skip SYSTEM] [--part test] [--option search.budget=30s] [--stored] [--write]

Runs the rows below that fit REGEX on real servers, 60 s with each seed. Results are kept in a file, a line
a run, and what stands there is not run again. A run that ends otherwise than it should keeps its folder.
RethinkDB is the one that PATH has.

Exit code: 1 if a promise was not kept, or a weaker mode was found in less than nine of ten runs.

With --survey, each built-in system gets a default test, a short search and a replay instead.
That exits with 1 on any finding that survey.toml does not expect, and if over a tenth of the tests and searches are undecided.
"""
import argparse
import concurrent.futures
import contextlib
import json
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import threading
import time

sys.dont_write_bytecode = True
import survey

ROOT = pathlib.Path(__file__).resolve().parents[2]
README = ROOT / "docs/reference/measurements.md"
BEGIN, END = "<!-- systems.py begins -->\n", "<!-- systems.py ends -->\n"
PATIENCE = 1200  # Seconds for a run, which may have to build its server.

USUAL_FAULTS = "--nemesis=partition,kill,pause"
SLOW_LEADER = "--schedule=nemesis/schedules/slow-leader.toml"
PROMISED = [
    "etcd",
    "consul",
    "kubernetes@1.34.3 --nodes=3 --nemesis-interval=10s",
    "zookeeper --nodes=3",
    "tidb --nemesis=kill,pause",
    "galera --nodes=3 --nemesis-interval=15s --rate=500",
    "rethinkdb",
    "nats",
    "redis --expect=promised",
]
WEAKER = [
    "etcd --serializable",
    "etcd --nodes=3 --node-arg=--unsafe-no-fsync --nemesis=power-loss:all --nemesis-interval=10s",
    "consul --consistency=stale",
    f"consul --nodes=3 --consistency=default {SLOW_LEADER}",
    "kubernetes@1.34.3 --nodes=3 --consistency=any --nemesis=partition",
    "zookeeper --nodes=3 --consistency=local",
    # A write that waits at the old leader holds up each sync behind it.
    f"zookeeper --nodes=3 --consistency=sync --mix=300:1:0 {SLOW_LEADER}",
    "zookeeper --nodes=3 --node-arg=-Dzookeeper.forceSync=no --nemesis=power-loss:all --nemesis-interval=10s",
    "tidb --read-staleness=1 --nemesis=none",
    "tidb --transactions=plain --workload=bank --nemesis=none --rate=0 --time-limit=3",
    "tidb --transactions=optimistic --workload=write-skew --nemesis=none --rate=0 --time-limit=3",
    "tidb --transactions=retry --workload=bank --nemesis=none --rate=0 --time-limit=3",
    "galera --nodes=3 --sync-wait=0 --nemesis=partition --rate=1000",
    "rethinkdb --nodes=3 --read-mode=outdated",
    f"rethinkdb --nodes=3 --read-mode=single {SLOW_LEADER}",
    "rethinkdb --nodes=3 --write-acks=single --nemesis=partition:leader --nemesis-interval=12s",
    "rethinkdb --nodes=3 --durability=soft --nemesis=power-loss:all --nemesis-interval=10s",
    "nats --consistency=any",
    f"nats --nodes=3 --consistency=leader {SLOW_LEADER}",
    "nats --nodes=3 --nemesis=power-loss:all",
    "redis",
]


def memory(pid):
    """Resident MB below a process: of the largest clew, and of all else together."""
    own = others = 0
    with contextlib.suppress(OSError):
        proc = pathlib.Path(f"/proc/{pid}")
        size = int((proc / "statm").read_text().split()[1]) * 4096 / 1e6
        own, others = (size, 0) if (proc / "comm").read_text().startswith("clew") else (0, size)
        for children in proc.glob("task/*/children"):
            for below in map(memory, children.read_text().split()):
                own, others = max(own, below[0]), others + below[1]
    return own, others


def run_once(given, row, seed):
    store = pathlib.Path(tempfile.mkdtemp(prefix="clew-systems-"))
    words = [given.binary, "test", *row.split(), f"--seed={seed}", f"--store={store}"]
    words += [] if re.search("--nemesis=|--schedule=", row) else [USUAL_FAULTS]
    words += [] if "--rate=" in row else [f"--rate={given.rate}"]
    words += ["--fail-fast"] if row in WEAKER else []
    begun, sizes = time.time(), [(0, 0)]
    with (store / "said").open("w") as said, subprocess.Popen(words, stdout=said, stderr=said, cwd=ROOT) as run:
        while run.poll() is None and time.time() < begun + PATIENCE:
            sizes.append(memory(run.pid))
            with contextlib.suppress(subprocess.TimeoutExpired):
                run.wait(2)
        run.kill()
    result = {"row": row, "seed": seed, "exit": run.returncode}
    try:
        told = json.loads((store / "latest/results.json").read_text())
        result |= {"version": told["system_version"], "sentence": told["sentence"], "ok": told["ops"]["ok"],
                   "seconds": told["duration_ns"] / 1e9, "start": told["zero_ns"] / 1e9 - begun,
                   "faults": sum(fault["verified"] for fault in told["faults"]), "planned": len(told["faults"]),
                   "found": told["checkers"][0]["verdict"] == "invalid",
                   "clew": max(own for own, _ in sizes),
                   "node": max(others for _, others in sizes) / len(told["nodes"])}
    except (OSError, ValueError):
        result["sentence"] = (store / "said").read_text()[-300:]
    if as_it_should(result):
        shutil.rmtree(store)
    else:
        result["kept"] = str(store)
    return result


def as_it_should(result):
    """A weaker mode counts as found by its answers only, not by a cluster that died."""
    return result.get("found", False) if result["row"] in WEAKER else result["exit"] == 0


def tables(results):
    promised = ["| `clew test` | Version | Valid | Successful operations | Per second | Faults with evidence "
                "| First operation after | Memory of clew | Memory of a node |", "|---" * 9 + "|"]
    weaker = ["| `clew test` | Violation found | After |", "|---" * 3 + "|"]
    for row in PROMISED + WEAKER:
        runs = [r for r in results if r["row"] == row]
        good = [r for r in runs if as_it_should(r)]
        share = f"{len(good)} of {len(runs)}"

        def each(name):
            return [r[name] for r in good] or [0]

        def middle(name):
            return statistics.median(each(name))

        if runs and row in WEAKER:
            weaker.append(f"| `{row}` | {share} | {middle('seconds'):.0f} s |")
        elif runs:
            promised.append(
                f"| `{row}` | {each('version')[0]} | {share} | {min(each('ok')):,} to {max(each('ok')):,} "
                f"| {middle('ok') / max(1, middle('seconds')):.0f} | {sum(each('faults'))} of {sum(each('planned'))} "
                f"| {middle('start'):.1f} s | {middle('clew'):.0f} MB | {middle('node'):.0f} MB |")
    return "\n".join(promised + [""] + weaker) + "\n"


def survey_option(text):
    if not (match := re.fullmatch(rf"({'|'.join(survey.PARTS)})\.([\w-]+)=(.+)", text)):
        raise argparse.ArgumentTypeError("must be PART.OPTION=VALUE, such as search.budget=30s")
    return match.groups()


def arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("regex", nargs="?", default="", help="of the rows to run; default: all")
    parser.add_argument("--seeds", help="as 7 or 1-10; default: 1-10, and 1 for the survey")
    parser.add_argument("--rate", type=int, default=200, help="operations a second; default 200")
    parser.add_argument("--side-by-side", type=int, default=2, help="runs at a time; default 2")
    parser.add_argument("--results", type=pathlib.Path, help="default: store/systems.jsonl, or store/survey/survey.jsonl")
    parser.add_argument("--binary", type=lambda it: pathlib.Path(it).resolve(), default=ROOT / "build/release/clew")
    parser.add_argument("--write", action="store_true", help="put the survey's table into docs/reference/measurements.md")
    parser.add_argument("--survey", action="store_true")
    parser.add_argument("--skip", action="append", default=[], metavar="SYSTEM", help="leave it out of the survey")
    parser.add_argument("--part", action="append", choices=survey.PARTS, help="run only these parts of the survey")
    parser.add_argument("--option", action="append", default=[], type=survey_option, metavar="PART.OPTION=VALUE",
                        help="give clew this option in that part of the survey, such as test.cluster=sim")
    parser.add_argument("--labs", type=int, default=1, help="the survey's runs in the lab at a time; default 1")
    parser.add_argument("--command-limit", default="30m", help="for one command of the survey, with its download; default 30m")
    parser.add_argument("--stored", action="store_true", help="run nothing, and check the survey's stored results against survey.toml")
    given = parser.parse_args()
    if given.write and not given.survey:
        parser.error("--write needs --survey")
    given.results = given.results or ROOT / ("store/survey/survey.jsonl" if given.survey else "store/systems.jsonl")
    first, _, last = (given.seeds or ("1" if given.survey else "1-10")).partition("-")
    given.seeds = range(int(first), int(last or first) + 1)
    return given


def publish(given, text):
    print(text)
    if given.write:
        before, _, rest = README.read_text().partition(BEGIN)
        README.write_text(before + BEGIN + text + END + rest.partition(END)[2])


def main():
    given = arguments()
    given.results.parent.mkdir(parents=True, exist_ok=True)
    given.results.touch()
    if given.survey:
        text, undecided, problems = survey.run(given)
        publish(given, text)
        print(*undecided, *problems, f"{len(problems)} problems", sep="\n")
        return int(bool(problems))
    results = [json.loads(line) for line in given.results.read_text().splitlines()]
    done = {(r["row"], r["seed"]) for r in results}
    jobs = [(row, seed) for seed in given.seeds for row in PROMISED + WEAKER
            if re.search(given.regex, row) and (row, seed) not in done]
    lock = threading.Lock()

    def play(job):
        result = run_once(given, *job)
        with lock, given.results.open("a") as file:
            file.write(json.dumps(result) + "\n")
            results.append(result)
            print(f"{job[0]} --seed={job[1]}: exit {result['exit']}, {result['sentence'][:150]}",
                  result.get("kept", ""), flush=True)

    with concurrent.futures.ThreadPoolExecutor(given.side_by_side) as pool:
        list(pool.map(play, jobs))
    print(tables(results))
    shares = {row: statistics.mean([as_it_should(r) for r in results if r["row"] == row] or [1])
              for row in PROMISED + WEAKER}
    return int(any(share < (0.9 if row in WEAKER else 1) for row, share in shares.items()))


if __name__ == "__main__":
    sys.exit(main())
