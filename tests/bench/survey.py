"""Runs the survey of systems.py. survey.toml has its settings, and survey_report.py checks its results."""

import concurrent.futures
import hashlib
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import threading
import tomllib
from pathlib import Path

from survey_report import PARTS, read, report, unconfirmed

HERE = Path(__file__).resolve().parent


def run_clew(given, words, store):
    """Its exit code, and the CPU seconds of all its processes."""
    shutil.rmtree(store, ignore_errors=True)
    store.mkdir(parents=True)
    with (store / "output").open("w") as output:
        command = ["timeout", "--foreground", "--kill-after=1m", given.command_limit, given.binary, *words, f"--store={store}"]
        child = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, cwd=HERE.parents[1])
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    return {"exit": child.returncode, "cpu": usage.ru_utime + usage.ru_stime}


def jobs_of(name, seed, settings, overrides):
    own = settings["systems"].get(name, {})
    for part in PARTS:
        if part not in own.get("skip", {}):
            options = settings["options"]["all"] | own.get("all", {}) | settings["options"][part] | own.get(part, {})
            options |= {key: value for of, key, value in overrides if of == part} | {"seed": seed}
            words = ["explore" if part == "search" else "test", own.get("as", name), *(f"--{key}={value}" for key, value in options.items())]
            yield {"system": name, "seed": seed, "part": part, "words": words}


def leave_out(systems, given, settings):
    """Notes in `settings` what the command line does not ask for."""
    for name in systems:
        own = settings["systems"].setdefault(name, {})
        parts = () if name in given.skip or not re.search(given.regex, name) else given.part or PARTS
        own["skip"] = {it: "left out on the command line" for it in PARTS if it not in parts} | own.get("skip", {})


def stored_results(given):
    return [json.loads(line) for line in given.results.read_text().splitlines()]


def judge_stored(given, settings):
    """Of each system, seed and part, the latest result counts."""
    results = {(it["system"], it["seed"], it["part"]): it for it in stored_results(given) if it["seed"] in given.seeds}.values()
    systems = sorted({it["system"] for it in results})
    leave_out(systems, given, settings)
    for name in systems:
        missing = {*PARTS} - {it["part"] for it in results if it["system"] == name}
        settings["systems"][name]["skip"] = {it: "not stored" for it in PARTS if it in missing} | settings["systems"][name]["skip"]
    return report(systems, [it for it in results if it["part"] not in settings["systems"][it["system"]]["skip"]], settings)


def play_all(jobs, given):
    earlier, lock = {it["store"]: it for it in stored_results(given)}, threading.Lock()

    def play(job):
        # Another build or other options get another folder, so no run with a finding is overwritten.
        digest = hashlib.sha256(json.dumps(job).encode()).hexdigest()[:8]
        store = given.results.resolve().parent / "{system}-{seed}-{part}-{digest}".format(**job, digest=digest)
        if str(store) in earlier and store.exists():
            return earlier[str(store)]
        result = job | run_clew(given, job["words"], store) | {"store": str(store)}
        if job["part"] == "replay":
            run_clew(given, ["replay", store / "latest"], store / "again")
        for folder, trouble in unconfirmed(read(store / "explore/latest/exploration.json"), store):
            run_clew(given, shlex.split(trouble["command"])[1:], folder)
        with lock, given.results.open("a") as file:
            file.write(json.dumps(result) + "\n")
            print(f"clew {' '.join(job['words'])}: exit {result['exit']}", file=sys.stderr, flush=True)
        return result

    results = []
    for in_lab, workers in (True, given.labs), (False, given.side_by_side):
        with concurrent.futures.ThreadPoolExecutor(workers) as pool:
            results += pool.map(play, [it for it in jobs if ("--cluster=lab" in it["words"]) == in_lab])
    return results


def run(given):
    """Returns the table, the undecided runs and the problems. What this build has already run is only checked again."""
    settings = tomllib.loads((HERE / "survey.toml").read_text())
    if given.stored:
        return judge_stored(given, settings)
    systems = [it["name"] for it in json.loads(subprocess.check_output([given.binary, "list", "systems", "--json"], timeout=120))]
    if unknown := {*given.skip, *settings["systems"], *(it["system"] for it in settings["expected"])} - {*systems}:
        sys.exit(f"there is no built-in system {', '.join(sorted(unknown))}; see clew list systems")
    leave_out(systems, given, settings)
    build = hashlib.sha256(given.binary.read_bytes()).hexdigest()
    jobs = [job | {"build": build} for seed in given.seeds for name in systems for job in jobs_of(name, seed, settings, given.option)]
    return report(systems, play_all(jobs, given), settings)
