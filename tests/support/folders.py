"""Folders for the runs of tests. Those of a failed test are kept, so that its runs can be read and replayed."""

import subprocess
import tempfile
from pathlib import Path

_made = []


def run_folder():
    _made.append(Path(tempfile.mkdtemp(prefix="clew-test-")).resolve())
    return _made[-1]


def clean_up(has_passed):
    for folder in _made:
        if has_passed:
            # A test may have left a read-only folder.
            subprocess.run(["chmod", "-R", "u+rwX", folder], check=False)
            subprocess.run(["rm", "-rf", folder], check=True)
        else:
            print("kept:", folder)
