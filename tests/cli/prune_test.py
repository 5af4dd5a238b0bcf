"""Checks `clew prune`, `--keep` and compressed runs, on copies of the released stores."""

import fcntl
import http.client
import io
import json
import os
import random
import resource
import shutil
import signal
import subprocess
import tarfile
import time
import unittest
from pathlib import Path

from support.folders import run_folder
from support.machine import require_cluster, require_download

ROOT = Path(__file__).resolve().parents[2]
CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
ARCHIVE = "recording.tar.gz"


def contents(folder):
    """Everything below a folder: the bytes of files, the targets of links, None for folders."""
    return {
        str(path.relative_to(folder)): os.readlink(path) if path.is_symlink() else None if path.is_dir() else path.read_bytes()
        for path in folder.rglob("*")
    }


def stamp(days_ago):
    return time.strftime("%Y%m%dT%H%M%S.000Z", time.gmtime(time.time() - days_ago * 86400))


class Case(unittest.TestCase):
    maxDiff = 2000

    def setUp(self):
        self.home = run_folder()
        self.store = self.home / "store"

    def release(self, commit="54d633f"):
        subprocess.run(["tar", "--no-same-owner", "-xzf", ROOT / f"tests/data/released/{commit}.tar.gz"],
                       cwd=self.home, check=True, timeout=60)
        return self.home / commit / "store"

    def clew(self, *words, code=0, **more):
        done = subprocess.run([CLEW, *words], cwd=self.home, capture_output=True, text=True, timeout=300,
                              check=False, **more)
        if code is not None:
            self.assertEqual(done.returncode, code, done.stderr + done.stdout[:1000])
        return done


class Compression(Case):
    def setUp(self):
        super().setUp()
        self.release().rename(self.store)
        self.stale = (self.store / "stale/latest").resolve()

    def compress(self, **more):
        return self.clew("prune", "--uncompressed=0", **more)

    def test_released_runs_survive_whole(self):
        for job in self.release("9b1660c").iterdir():
            if not job.is_symlink():
                job.rename(self.store / f"first-{job.name}")
        runs = [link.resolve() for link in self.store.glob("*/latest")]
        self.assertEqual(len(runs), 8)

        def exports(run):
            self.clew("export", run, "--to=bundle", "-o", "bundle.tgz")
            return [(self.home / "bundle.tgz").read_bytes(), self.clew("export", run).stdout,
                    self.clew("convert", run, "--to=edn").stdout]

        before = {run: exports(run) for run in runs}
        totals = json.loads(self.clew("prune", "--uncompressed=0", "--json").stdout)
        self.assertEqual((totals["compressed"], totals["deleted"]), (8, 0))
        self.assertLess(totals["bytes_after"], totals["bytes_before"] / 2)
        for run in runs:
            with self.subTest(run.parent.name):
                self.assertTrue(exports(run) == before[run])
                code = 1 if run == self.stale else 0
                self.clew("check", run, code=code)
                self.clew("report", run, code=code)
                self.assertFalse((run / "history.jsonl").exists() or (run / "nodes").exists())
        self.assertIn("compressed 0 and deleted 0 of 8", self.compress().stdout)

    def test_report_and_history_file_are_as_before(self):
        self.clew("report", self.stale, code=1)
        page = (self.stale / "report.html").read_bytes()
        self.compress()
        self.clew("report", self.stale, code=1)
        self.assertTrue((self.stale / "report.html").read_bytes() == page)
        self.clew("check", self.stale / "history.jsonl", code=1)

    def test_readers_at_the_same_time(self):
        expected = self.clew("export", self.stale).stdout
        self.compress()
        readers = [subprocess.Popen([CLEW, "export", self.stale, "-o", f"{i}.jsonl"], cwd=self.home) for i in range(6)]
        self.compress()
        self.assertEqual([reader.wait(300) for reader in readers], [0] * 6)
        self.assertTrue(all((self.home / f"{i}.jsonl").read_text() == expected for i in range(6)))

    def test_serve_reads_the_archive_and_writes_nothing(self):
        log = (self.stale / "nodes/n2/log").read_bytes()
        self.compress()
        before = contents(self.store)
        server = self.enterContext(subprocess.Popen([CLEW, "serve", "--port=0"], cwd=self.home, text=True,
                                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT))
        self.addCleanup(server.kill)
        port = int(next(line for line in server.stdout if line.endswith("/\n")).rsplit(":", 1)[1].strip("/\n"))

        def get(path):
            connection = http.client.HTTPConnection("127.0.0.1", port, timeout=120)
            self.addCleanup(connection.close)
            connection.request("GET", f"/run/stale/{self.stale.name}/{path}")
            response = connection.getresponse()
            return response.status, response.read()

        self.assertTrue(get("nodes/n2/log") == (200, log))
        self.assertIn(b"history.jsonl", get("")[1])
        self.assertIn(b"n3/", get("nodes/")[1])
        self.assertEqual([get(path)[0] for path in ("nodes", "nodes/n9/log", "nodes/n2/log/")], [303, 404, 404])
        self.assertTrue(contents(self.store) == before)

    def test_full_disk_and_kill_lose_nothing(self):
        before = contents(self.store)

        def limit(on_excess):
            signal.signal(signal.SIGXFSZ, on_excess)
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
            resource.setrlimit(resource.RLIMIT_FSIZE, (1000, 1000))

        full = self.compress(code=4, preexec_fn=lambda: limit(signal.SIG_IGN))
        self.assertEqual(full.stderr.count("cannot prune"), 4)
        self.assertTrue(contents(self.store) == before)
        self.compress(code=-signal.SIGXFSZ, preexec_fn=lambda: limit(signal.SIG_DFL))
        self.assertTrue(before.items() < contents(self.store).items())
        self.compress()
        self.assertEqual(list(self.store.rglob("*.tmp*")), [])
        self.clew("check", self.stale, code=1)

    def test_damaged_archive_gives_no_verdict_and_costs_no_file(self):
        history = (self.stale / "history.jsonl").read_bytes()
        self.compress()
        sound = (self.stale / ARCHIVE).read_bytes()
        wrong_checksum = sound[:-8] + bytes([sound[-8] ^ 1]) + sound[-7:]
        for damaged in (wrong_checksum, sound[:-4], sound[:len(sound) // 2], b"", b"text"):
            (self.stale / ARCHIVE).write_bytes(damaged)
            self.assertIn("is damaged", self.clew("check", self.stale, code=254).stderr)
            self.assertFalse((self.stale / "history.jsonl").exists())
        (self.stale / ARCHIVE).write_bytes(wrong_checksum)
        (self.stale / "history.jsonl").write_bytes(history)
        self.compress(code=4)
        self.assertTrue((self.stale / "history.jsonl").read_bytes() == history)

    def test_archive_stays_inside_its_run(self):
        self.compress()
        outside = self.home / "outside"
        outside.mkdir()
        (self.stale / "nodes").symlink_to(outside)
        self.clew("export", self.stale)
        for name, kind in (("nodes/../../../../outside/file", tarfile.REGTYPE), ("history.jsonl", tarfile.SYMTYPE)):
            with tarfile.open(self.stale / ARCHIVE, "w:gz") as archive:
                entry = tarfile.TarInfo(name)
                entry.type, entry.linkname = kind, "run.json" if kind == tarfile.SYMTYPE else ""
                archive.addfile(entry, io.BytesIO())
            self.assertIn("outside the run", self.clew("export", self.stale, code=254).stderr)
        self.assertEqual(contents(outside), {})

    def test_changed_and_foreign_files_stay(self):
        (self.stale / "notes.txt").write_text("mine")
        (self.stale / "nodes/n1/link").symlink_to(self.stale / "notes.txt")
        self.compress()
        (self.stale / "nodes/n1/log").write_text("edited")
        self.compress()
        self.clew("export", self.stale)
        self.assertEqual((self.stale / "nodes/n1/link").read_text(), "mine")
        self.assertEqual((self.stale / "nodes/n1/log").read_text(), "edited")


class Retention(Case):
    def setUp(self):
        super().setUp()
        self.released = self.release()

    def add(self, days_ago, kind="valid", job="job", weight=0):
        run = self.store / job / stamp(days_ago)
        shutil.copytree(self.released / kind / "latest", run)
        (run / "nodes/n1/ballast").write_bytes(random.Random(1).randbytes(weight))
        return run

    def left(self, runs):
        return [i for i, run in enumerate(runs) if run.exists()]

    def test_nothing_is_deleted_unless_asked(self):
        runs = [self.add(days) for days in (1, 400, 4000)]
        self.clew("prune")
        self.assertEqual([(run / ARCHIVE).exists() for run in runs], [False, True, True])

    def test_count_and_age_spare_failures_and_the_latest(self):
        runs = [self.add(1), self.add(2, "stale"), self.add(3), self.add(9), self.add(20), self.add(30, "stale"),
                self.add(90, job="other")]
        self.clew("prune", "--keep=3")
        self.assertEqual(self.left(runs), [0, 1, 2, 3, 5, 6])
        self.clew("prune", "--keep=1w")
        self.assertEqual(self.left(runs), [0, 1, 2, 5, 6])
        self.clew("prune", "--keep-failures=10d")
        self.assertEqual(self.left(runs), [0, 1, 2, 6])

    def test_size_takes_violations_last_as_the_dry_run_says(self):
        runs = [self.add(day, kind, weight=10**6) for day, kind in enumerate(["valid"] * 4 + ["stale"])]
        results = runs[3] / "results.json"
        results.write_text(json.dumps(json.loads(results.read_text()) | {"exit": 2, "verdict": "unknown"}))
        for size, expected in (("5MB", [0, 1, 3, 4]), ("4MB", [0, 3, 4]), ("3MB", [0, 4]), ("1KB", [0])):
            before = contents(self.store)
            planned = json.loads(self.clew("prune", "--keep", size, "--dry-run", "--json").stdout)
            self.assertTrue(contents(self.store) == before)
            done = json.loads(self.clew("prune", "--keep", size, "--json").stdout)
            self.assertEqual(*([(s["action"], s["folder"]) for s in each["steps"]] for each in (planned, done)))
            self.assertEqual(self.left(runs), expected)
        self.assertIn("still over the limit", self.clew("prune", "--keep=1KB").stdout)

    def test_what_is_not_a_finished_run_is_not_touched(self):
        self.add(0)
        job = self.store / "job"
        self.add(1).rename(job / "my-favourite")
        (self.add(2) / "run.json").write_text("{}")
        (job / stamp(3)).symlink_to((self.released / "valid/latest").resolve())
        (self.store / "linked").symlink_to(self.released / "bank")
        (self.add(4) / "live.json").write_text("{}")
        starting = self.add(5)
        (starting / "results.json").unlink()
        (starting / "history.jsonl").touch()
        locked = os.open(self.add(6), os.O_RDONLY)
        self.addCleanup(os.close, locked)
        fcntl.flock(locked, fcntl.LOCK_SH)
        (self.store / "certify/first").mkdir(parents=True)
        (self.store / "certify/first/certification.json").write_text(json.dumps({"run": str(self.add(7))}))
        before = contents(self.home)
        self.clew("prune", "--keep=1,1h,1KB", "--keep-failures=1,1h")
        self.assertTrue(contents(self.home) == before)

    def test_foreign_file_or_latest_link_keeps_a_run(self):
        runs = [self.add(days) for days in range(4)]
        (runs[1] / "notes.txt").write_text("mine")
        (self.store / "latest").symlink_to(runs[2])
        (runs[3] / "nodes/n1/link").symlink_to(self.released)
        before = contents(self.released)
        self.assertIn("it contains notes.txt", self.clew("prune", "--keep=1").stdout)
        self.assertEqual(self.left(runs), [0, 1, 2])
        self.assertTrue(contents(self.released) == before)

    def test_unfinished_and_latest_batches_keep_their_runs(self):
        runs = [self.add(days) for days in range(4)]
        for age, name, totals in ((1, "latest-batch", True), (2, "unfinished", False), (3, "old", True)):
            folder = self.store / "test-all" / name / "1-of-1"
            folder.mkdir(parents=True)
            (folder / "shard.json").write_text(json.dumps(
                {"schema": "clew.shard/1", "file": "m.toml", "seed": "1", "planned": 1, "started": stamp(age)}))
            lines = [{"schema": "clew.batch-run/1", "number": 1, "repetition": 0, "job": "job", "title": "job",
                      "seed": "1", "exit": 0, "folder": str(runs[age]), "trouble": None, "failures": [],
                      "reproduction": None}] + [{"schema": "clew.batch/1"}] * totals
            (folder / "batch.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))
            os.utime(folder / "batch.jsonl", (time.time() - age * 86400,) * 2)
        collect = ("collect", "store", "--batch=latest-batch", "--json")
        collected = self.clew(*collect).stdout
        batches = contents(self.store / "test-all")
        self.clew("prune", "--keep=1")
        self.assertEqual(self.left(runs), [0, 1, 2])
        self.assertTrue(contents(self.store / "test-all") == batches)
        self.assertEqual(self.clew(*collect).stdout, collected)

    def test_bad_limits_are_refused(self):
        self.add(0)
        for option in ("--keep=0", "--keep=30m", "--keep=-1d", "--keep=1.5", "--keep=3,4", "--keep=all,3", "--keep=3,",
                       "--keep=nan", "--keep-failures=1GB", "--job=../store", "--job=gone", "--store=gone"):
            self.assertEqual(self.clew("prune", option, code=254).stderr.count("\n"), 1, option)


class Runs(Case):
    def test_keep_prunes_its_own_job_and_preallocated_files_take_no_space(self):
        self.release().rename(self.store)
        others = contents(self.store / "stale")
        first = (self.store / "valid/latest").resolve()
        first = first.rename(first.with_name(stamp(9)))
        test = ("test", "etcd", "--nodes=1", "--nemesis=none", "--time-limit=1", "--rate=100", "--data=disk",
                "--name=valid", "--keep=1", "--keep-failures=1")
        require_cluster()
        done = self.clew(*test, "--test-count=2", code=None)
        require_download(done)
        self.assertEqual(done.returncode, 0, done.stderr)
        run = (self.store / "latest").resolve()
        self.assertEqual([path for path in run.parent.iterdir() if not path.is_symlink()], [run])
        self.assertTrue(contents(self.store / "stale") == others)
        self.assertNotIn("--keep", json.loads((run / "run.json").read_text())["repeat_command"])
        files = [path.stat() for path in (run / "nodes").rglob("*")]
        self.assertGreater(sum(file.st_size for file in files), 60e6)
        self.assertLess(sum(file.st_blocks for file in files) * 512, 5e6)
        self.clew("prune", "--job=valid", "--uncompressed=0")
        self.clew("replay", run)
        self.assertTrue((run / ARCHIVE).exists())
