#!/usr/bin/env python3
"""Which mistakes do real runs find?

    tests/subjects/detect.py [MISTAKE...] [--mode NAME=FAULTS...] [--seeds 1-10]
    tests/subjects/detect.py --system etcd [none] [SERVER...]

Each mistake of tests/subjects/raft/bugs.h, and `none`, is run with each seed in each mode: `clew-subjects
test raft --bug M4 --fail-fast` on real servers, several runs side by side. Results are kept in a file, a
line a run, and what stands there is not run again: a matrix may take several nights.
With --system a mistake is the path of a server that makes one.

Exit code: 1 if `none`, which makes no mistake, was found guilty; 2 if it got no verdict, or any run
ended with an error; 3 if a mode found a smaller share of its runs than --at-least asks for; 0 otherwise.
"""
import argparse
import collections
import concurrent.futures
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parents[2]
MODES = {"default": "", "all": "all", "swarm": "swarm", "connectivity": "connectivity"}


def mistakes():
    """By id, as bugs.h tells them."""
    text = (ROOT / "tests/subjects/raft/bugs.h").read_text()
    found = re.findall(r'BugInfo\{\s*Bug::\w+,\s*"(M\d+)",\s*"([^"]*)"', text)
    return {"none": "no mistake: must stay silent", **dict(found)}


def seeds_of(text):
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def run_once(given, mistake, mode, faults, seed):
    store = pathlib.Path(tempfile.mkdtemp(prefix="clew-detect-"))
    words = [given.binary, "test", given.system, f"--seed={seed}", f"--time-limit={given.seconds}",
             "--fail-fast", "--quiet", f"--store={store}"]
    words += [f"--nemesis={faults}"] if faults else []
    if mistake != "none":
        words += [f"--bug={mistake}" if given.system == "raft" else f"--bin={mistake}"]
    try:
        ended = subprocess.run(words, capture_output=True, text=True, timeout=given.seconds + 300)
    except subprocess.TimeoutExpired:
        ended = subprocess.CompletedProcess(words, 255, stderr="it did not end")
    result = {"system": given.system, "mistake": mistake, "mode": mode, "seed": seed,
              "seconds": given.seconds, "exit": ended.returncode}
    try:
        told = json.loads((store / "latest/results.json").read_text())
        result |= {"after": round(told["duration_ns"] / 1e9, 1), "sentence": told["sentence"],
                   "ok": told["ops"]["ok"],
                   "by": [each["name"] for each in told["checkers"] if each["verdict"] == "invalid"]}
    except (OSError, ValueError):
        result["sentence"] = ended.stderr[-500:]
    if given.keep or ended.returncode not in ((0,) if mistake == "none" else (0, 1)):
        result["kept"] = str(store)
    else:
        shutil.rmtree(store, ignore_errors=True)
    return result


def table(results, known):
    """Of all that was run: how many of the seeds found it, and after how long in the middle."""
    modes = [mode for mode in MODES if any(r["mode"] == mode for r in results)]
    modes += sorted({r["mode"] for r in results} - set(modes))
    cells = collections.defaultdict(list)
    for r in results:
        cells[r["mistake"], r["mode"]].append(r)
    rows = ["| mistake | " + " | ".join(modes) + " |", "|---|" + "---|" * len(modes)]
    for mistake, what in known.items():
        row = []
        for mode in modes:
            runs = cells[mistake, mode]
            hits = sorted(r.get("after", 0) for r in runs if r["exit"] == 1)
            cell = f"{len(hits)} of {len(runs)}" if runs else ""
            cell += f", {hits[len(hits) // 2]:.0f} s" if hits else ""
            undecided = sum(r["exit"] not in (0, 1) for r in runs)
            row.append(cell + (f" ({undecided} without a verdict)" if undecided else ""))
        if any(row):
            rows.append(f"| {mistake} {what} | " + " | ".join(row) + " |")
    return "\n".join(rows) + "\n"


def share_found(results, mode):
    runs = [r for r in results if r["mode"] == mode and r["mistake"] != "none"]
    return sum(r["exit"] == 1 for r in runs) / len(runs) if runs else 1


def arguments():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mistake", nargs="*", help="as M4, or none; default: all")
    parser.add_argument("--system", default="raft", help="as clew test takes it; default raft")
    parser.add_argument("--mode", action="append", metavar="NAME[=FAULTS]",
                        help="default, all, swarm, connectivity, or one of yours; may repeat")
    parser.add_argument("--seeds", default="1", help="as 7 or 1-10")
    parser.add_argument("--seconds", type=int, default=60, help="of each run; default 60")
    parser.add_argument("--side-by-side", type=int, default=2, help="runs at a time; default 2")
    parser.add_argument("--stop-after", type=float, default=1e9, metavar="SECONDS",
                        help="begin no run after so long")
    parser.add_argument("--results", type=pathlib.Path, default=ROOT / "store/detect.jsonl")
    parser.add_argument("--binary", default=str(ROOT / "build/release/clew-subjects"))
    parser.add_argument("--at-least", type=float, default=0, metavar="SHARE")
    parser.add_argument("--keep", action="store_true", help="keep the folder of every run")
    return parser.parse_args()


def main():
    given = arguments()
    known = mistakes() if given.system == "raft" else dict.fromkeys(given.mistake or ["none"], "")
    if unknown := [each for each in given.mistake if each not in known]:
        sys.exit(f"there is no {unknown[0]} in tests/subjects/raft/bugs.h")
    modes = {}
    for word in given.mode or ["default"]:
        name, equals, faults = word.partition("=")
        if not equals and name not in MODES:
            sys.exit(f"--mode: '{name}' is none of {', '.join(MODES)}; write {name}=partition,kill")
        modes[name] = faults if equals else MODES[name]
    results = [json.loads(line) for line in given.results.read_text().splitlines()
               ] if given.results.exists() else []
    results = [r for r in results if r.get("system", "raft") == given.system]
    done = {(r["mistake"], r["mode"], r["seed"], r["seconds"]) for r in results}
    jobs = [(mistake, mode, faults, seed) for seed in seeds_of(given.seeds)
            for mode, faults in modes.items() for mistake in given.mistake or known
            if (mistake, mode, seed, given.seconds) not in done]
    given.results.parent.mkdir(parents=True, exist_ok=True)
    lock, begun = threading.Lock(), time.monotonic()

    def play(job):
        if time.monotonic() - begun > given.stop_after:
            return
        mistake, mode, faults, seed = job
        result = run_once(given, mistake, mode, faults, seed)
        with lock, given.results.open("a") as file:
            file.write(json.dumps(result) + "\n")
            results.append(result)
            print(f"{mistake} {mode} seed {seed}: exit {result['exit']} after "
                  f"{result.get('after', 0)} s, {result['sentence'][:150]} {result.get('kept', '')}",
                  flush=True)

    with concurrent.futures.ThreadPoolExecutor(given.side_by_side) as pool:
        list(pool.map(play, jobs))
    print(table(results, known))
    if any(r["exit"] == 1 for r in results if r["mistake"] == "none"):
        return 1
    if not results or any(r["exit"] not in ((0,) if r["mistake"] == "none" else (0, 1, 2)) for r in results):
        return 2
    return 3 if any(share_found(results, mode) < given.at_least for mode in modes) else 0


if __name__ == "__main__":
    sys.exit(main())
