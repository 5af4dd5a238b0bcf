#!/usr/bin/env python3
"""Fails unless each run of a job has passed, or has only findings that survey.toml expects of the system.

expected.py SYSTEM STORE/JOB
"""

import sys
import tomllib
from pathlib import Path

from survey_match import Run, expanded
from survey_report import Row


def main(system, job):
    settings = tomllib.loads(Path(__file__).with_name("survey.toml").read_text())
    row = Row(system, [expanded(it, settings["groups"]) for it in settings["expected"]])
    folders = [it for it in Path(job).iterdir() if not it.is_symlink()]
    for folder in folders:
        if Run(folder).results.get("verdict") != "valid":
            row.add_finding(folder)
    print(*row.problems, f"{len(row.problems)} problems in {len(folders)} runs", sep="\n")
    return int(bool(row.problems) or not folders)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
