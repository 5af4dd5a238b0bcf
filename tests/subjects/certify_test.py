"""Campaigns on clew's own Raft: killed, resumed, interrupted, collected and tampered with.

Campaigns get a large budget and are ended at an event, so nothing depends on the machine's speed.
"""

import contextlib
import hashlib
import json
import os
import shutil
import signal
import subprocess
import threading
import time
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster

CLEW = str(Path(os.environ["CLEW_BINARY"]).resolve().with_name("clew-subjects"))
CERTIFY = ["certify", "raft", "--nodes=3", "--json"]


def clew(folder, *words):
    return subprocess.run([CLEW, *words], cwd=folder, capture_output=True, text=True, timeout=200, check=False)


def end_campaign_when(folder, words, condition, signal_number):
    """Returns its exit code."""
    log = folder / "log"
    with log.open("w") as out, subprocess.Popen([CLEW, *words], cwd=folder, stdout=out, stderr=out) as campaign:
        try:
            deadline = time.monotonic() + 250
            while not condition(log.read_text()):
                if campaign.poll() is not None or time.monotonic() > deadline:
                    raise AssertionError(log.read_text())
                time.sleep(0.05)
            campaign.send_signal(signal_number)
            return campaign.wait(100)
        finally:
            campaign.kill()


def search_in(folder):
    """The process id of the search that stores there."""
    for command in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            words = command.read_bytes()
            if b"\0explore\0" in words and f"--store={folder.resolve()}/".encode() in words:
                return int(command.parent.name)
    raise AssertionError("no search runs")


def statuses(dossier):
    return {claim["status"] for claim in dossier["claims"]} - {"not-applicable"}


def replace_in(file, old, new):
    text = file.read_text()
    assert old in text, (file, old)
    file.write_text(text.replace(old, new, 1))


def sha256(file):
    return hashlib.sha256(file.read_bytes()).hexdigest()


class InFolder(unittest.TestCase):
    def setUp(self):
        self.folder = run_folder()

    def expect(self, code, *words):
        result = clew(self.folder, *words)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result


class Campaigns(InFolder):
    def setUp(self):
        require_cluster("/dev/fuse")
        super().setUp()

    def test_ctrl_c_leaves_a_dossier_that_holds_nothing(self):
        def is_running(_log):
            return any(self.folder.glob("store/test-all/one/1-of-1/runs/*/2*/history.jsonl"))

        self.assertEqual(end_campaign_when(self.folder, [*CERTIFY, "--batch=one"], is_running, signal.SIGINT), 130)
        self.assertRegex((self.folder / "log").read_text(), r"clew: run .*; \d.* left\n")
        dossier = json.loads((self.folder / "store/test-all/one/certification.json").read_text())
        self.assertEqual(statuses(dossier), {"not-tested"})
        self.assertEqual(dossier["shards"][0]["state"], "unfinished")
        self.assertEqual([f["sha256"] for f in dossier["tested_files"]], [sha256(Path(f["path"])) for f in dossier["tested_files"]])
        self.assertIn("raft", Path(dossier["tested_files"][0]["path"]).name)
        self.expect(0, "certify", "--verify", "store/test-all/one")
        self.assertIn("it had another", self.expect(254, *CERTIFY, "--batch=one", "--", "--bug=M4").stderr)

    def test_what_the_simulator_finds_violates_a_claim(self):
        require_cluster("simulator")
        words = [*CERTIFY, "--bug=M4", "--batch=sim", "--simulate=10m"]

        def has_finding(log):
            if not any(self.folder.glob("**/finding-1.json")):
                return "No search" in log
            # On a busy machine it takes this long to store the finding.
            search = search_in(self.folder)
            os.kill(search, signal.SIGSTOP)
            threading.Timer(13, os.kill, (search, signal.SIGCONT)).start()
            return True

        end_campaign_when(self.folder, words, has_finding, signal.SIGINT)
        dossier = json.loads((self.folder / "store/test-all/sim/certification.json").read_text())
        self.assertIn("violated", statuses(dossier))
        self.assertEqual({run["recipe"] for run in dossier["runs"]}, {"simulated"})
        self.assertIn("Functions never entered", (self.folder / "store/test-all/sim/certification.html").read_text())
        self.expect(0, "certify", "--verify", "store/test-all/sim")

    def test_two_shards_give_one_dossier_whose_changes_are_caught(self):
        first = [*CERTIFY, "--batch=two", "--shard=1/2", "--store=a"]

        def is_past_the_controls(log):
            return log.count("red, as intended") == 2 and any(self.folder.glob("a/**/*-scenarios/2*/history.jsonl"))

        end_campaign_when(self.folder, first, is_past_the_controls, signal.SIGKILL)
        self.assertIn("shard 1/2 is unfinished", self.expect(2, "collect", "a").stdout)
        self.expect(2, *first, "--budget=1s")
        self.assertIn("shard 2/2 is missing", self.expect(2, "collect", "a").stdout)
        self.expect(2, *CERTIFY, "--batch=two", "--shard=2/2", "--store=b", "--budget=1s")
        dossier = json.loads(self.expect(2, "collect", "b", "a", "--json").stdout)
        self.assertEqual([shard["state"] for shard in dossier["shards"]], ["finished", "finished"])
        self.assertEqual([control["red"] for control in dossier["controls"]], [True, True, False, False])
        self.assertEqual(statuses(dossier), {"not-tested"})
        self.assertEqual(dossier["failures"], [])

        # Another attempt at a shard cannot take the place of the first.
        self.expect(2, *CERTIFY, "--batch=two", "--shard=2/2", "--store=c", "--budget=1s")
        self.assertIn("was run twice", self.expect(254, "collect", "b", "c").stderr)

        campaign = self.folder / "b/test-all/two"
        digest = sha256(campaign / "certification.json")
        checked = json.loads(self.expect(0, "certify", "--verify", campaign, "--digest", digest, "--json").stdout)
        self.assertGreater(checked["certificates"], 0)
        self.expect(1, "certify", "--verify", campaign, "--digest", "0" * 64)
        self.check_tampering(campaign, next(run for run in dossier["runs"] if run["status"] == "control-red"))

    def check_tampering(self, original, row):
        campaign = self.folder / "copy/test-all/two"
        run = campaign / row["folder"]

        def forge_hashes():
            """Does all that a forger can: only the certificate still stands against it."""
            file = campaign / "1-of-2/campaign.json"
            journal = json.loads(file.read_text())
            sums = "".join(sha256(run / name) + "\n" for name in ("history.jsonl", "results.json", "certificate.json"))
            journal["runs"][int(row["id"].split(".")[1]) - 1]["digest"] = hashlib.sha256(sums.encode()).hexdigest()
            file.write_text(json.dumps(journal))
            self.expect(2, "collect", "copy")

        def history():
            replace_in(run / "history.jsonl", '"type":"ok"', '"type":"info"')

        def verdict():
            results = json.loads((run / "results.json").read_text())
            results["verdict"] = results["checkers"][0]["verdict"] = "valid"
            (run / "results.json").write_text(json.dumps(results))

        def collect():
            self.expect(2, "collect", "copy")

        def add_run():
            shutil.copytree(run.parent, run.parent.with_name("099-clocks"))

        cases = [
            ("history.jsonl has changed", [history]),
            ("results.json has changed", [verdict]),
            ("certificate.json has changed", [lambda: replace_in(run / "certificate.json", '"invalid"', '"valid"')]),
            ("certification.json is not", [lambda: replace_in(campaign / "certification.json", "not-tested", "held")]),
            ("certification.html is not", [lambda: replace_in(campaign / "certification.html", "not tested", "held")]),
            ("history.jsonl is missing", [lambda: shutil.rmtree(run)]),
            ("campaign.json is missing", [lambda: shutil.rmtree(campaign / "2-of-2")]),
            ("history.jsonl was added", [add_run]),
            ("changed after it ended", [history, collect]),
            ("its folder is missing", [lambda: shutil.rmtree(run), collect]),
            ("the journal does not have", [add_run, collect]),
            ("clew-verify says", [history, forge_hashes]),
            ("its results say otherwise", [verdict, forge_hashes]),
        ]
        for problem, steps in cases:
            with self.subTest(problem):
                shutil.rmtree(self.folder / "copy", ignore_errors=True)
                shutil.copytree(original, campaign)
                for step in steps:
                    step()
                self.assertIn(problem, self.expect(1, "certify", "--verify", campaign, "--json").stdout)


class WithoutClusters(InFolder):
    def test_options_that_would_change_the_claims_are_refused(self):
        for option in ("--nemesis=none", "--expect=promised", "--keys=1"):
            self.assertIn("a campaign chooses this", self.expect(254, *CERTIFY, "--", option).stderr)
        self.assertIn("3 nodes or more", self.expect(254, "certify", "raft", "--nodes=1").stderr)
        self.assertIn("--batch", self.expect(254, *CERTIFY, "--shard=1/2").stderr)
        self.assertIn("has no certification.json", self.expect(254, "certify", "--verify", ".").stderr)
        self.assertEqual(list(self.folder.iterdir()), [])

    def test_a_matrix_names_what_its_budget_left_out(self):
        (self.folder / "matrix.toml").write_text('[[matrix]]\nsystem = "raft"\nworkload = "register"\nnemesis = "none"\nseeds = 2\n')
        for words in (["test-all", "matrix.toml", "--budget=1s", "--batch=night"], ["collect"]):
            out = self.expect(2, *words).stdout
            self.assertIn("no time for 2 of 2 runs", out)
            self.assertIn("not run with any seed: raft", out)
