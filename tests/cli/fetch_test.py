"""Fetches of servers, with stand-ins for the package managers."""

import os
import platform
import re
import select
import shutil
import subprocess
import tempfile
import tomllib
import unittest
from pathlib import Path

from support.machine import require_cluster

CLEW = Path(os.environ["CLEW_BINARY"]).resolve()
SYSTEMS = Path(__file__).resolve().parents[2] / "harness/systems"
FILE = """
service.command = ["{program}"]
client = { port = 80, read.request = "GET /{key}", write.request = "PUT /{key}", cas.request = "POST /{key}" }
[versions."1"]
program = "server"
"""
OFFLINE = """warning  libmamba Retrying in 2 seconds
critical libmamba Multiple errors occurred:
    Download error (6) Could not resolve hostname
    Subdir conda-forge/noarch not loaded!
    If you still are having issues, please report the error
"""


class Fetch(unittest.TestCase):
    def setUp(self):
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.home / "bin").mkdir()
        (self.home / "user").mkdir()
        self.environment = {**os.environ, "CLEW_CACHE": str(self.home / "cache"), "HOME": str(self.home / "user"),
                            "PATH": f"{self.home}/bin:{os.environ['PATH']}"}
        require_cluster()

    def stand_in(self, name, script):
        (self.home / "bin" / name).write_text("#!/bin/sh\n" + script)
        (self.home / "bin" / name).chmod(0o755)

    def start(self, system):
        return subprocess.Popen([CLEW, "test", system, "--nemesis=none"], cwd=self.home, env=self.environment, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def failure(self, system):
        with self.start(system) as clew:
            said = clew.communicate(timeout=120)[0]
        self.assertEqual(clew.returncode, 4, said)
        return said

    def own(self, fetch, more=""):
        (self.home / "my.toml").write_text(f"{FILE}{more}\nfetch = '''{fetch}'''")
        return "my.toml"

    def test_nothing_that_it_started_outlives_clew(self):
        os.mkfifo(self.home / "alive")
        with (open(os.open(self.home / "alive", os.O_RDONLY | os.O_NONBLOCK), "rb", 0) as alive,
              self.start(self.own("(echo; exec sleep 100) >{here}/alive; true")) as clew):
            select.select([alive], [], [], 60)
            self.assertEqual(alive.read(1), b"\n")
            clew.kill()
            select.select([alive], [], [], 30)
            self.assertEqual(alive.read(1), b"")

    def test_a_failure_has_its_cause(self):
        self.stand_in("python3", "")
        self.stand_in("micromamba", f'case "$*" in *--version*) exit;; *" -q"*|*--quiet*) ;; *) echo "{OFFLINE}" >&2;; esac; exit 1')
        for system in "mongodb", "rabbitmq", "postgres@12.3", "redis@8.8.0":
            self.assertIn("Could not resolve hostname", self.failure(system))
        self.stand_in("python3", "echo 'ERROR: Ignored the following versions that require a different python version: "
                                 "2.9.2 Requires-Python >=3.11' >&2; exit 1")
        self.assertIn("it needs Python >=3.11", self.failure("mongodb"))
        self.assertIn("only here", self.failure(self.own("echo only here; exit 1")))
        self.assertIn("exited with 7", self.failure(self.own("exit 7")))

    def test_it_writes_only_into_the_cache(self):
        (self.home / "user/.condarc").write_text("the user's mirror\n")
        self.stand_in("micromamba", 'mkdir -p ~/.conda; echo "$@" >>~/.conda/environments.txt; echo "$@" $(cat ~/.condarc) >&2; exit 1')
        said = self.failure("postgres@12.3")
        self.assertIn("the user's mirror", said)
        self.assertIn(f"--relocate-prefix {self.home}/cache/postgres-12.3-", said)
        self.assertEqual([path.name for path in (self.home / "user").iterdir()], [".condarc"])

    def test_a_conda_lock_is_for_one_architecture(self):
        self.stand_in("micromamba", 'for last; do :; done; (cat "$last" || echo "$last") 2>/dev/null | grep ^redis-server >&2; exit 1')
        if platform.machine() == "x86_64":
            self.assertRegex(self.failure("redis@8.8.0"), r"redis-server=8.8.0=\w+\[sha256=")
        self.stand_in("uname", "echo aarch64")
        self.assertIn("redis-server==8.8.0", self.failure("redis@8.8.0"))

    def test_a_changed_lock_is_fetched_anew(self):
        system = self.own("cat my.lock >>{here}/seen; printf '#!/bin/sh\\n' >server", 'locks = ["my.lock"]')
        self.assertRegex(self.failure(system), "cannot fetch .*my.lock")
        for text in "it's $one\n", "it's $one\n", "two\\n\n":
            (self.home / "my.lock").write_text(text)
            self.assertIn("exited with 0", self.failure(system))
        self.assertEqual((self.home / "seen").read_text(), "it's $one\ntwo\\n\n")

    def test_other_jars_are_refused(self):
        if not shutil.which("java"):
            self.skipTest("there is no java")
        self.stand_in("python3", "")
        self.stand_in("mvn", "mkdir libs; echo >libs/kafka.jar")
        self.assertIn("the jars differ", self.failure("kafka"))


class Locks(unittest.TestCase):
    def test_each_version_from_conda_has_one(self):
        packages = {"consul": "consul", "etcd": "etcd", "kubernetes": "kubernetes-server", "redis": "redis-server"}
        listed = subprocess.check_output([CLEW, "list", "versions"], text=True)
        versions = re.findall(r"(\S+)@(\S+) +a package of conda-forge", listed)
        self.assertEqual({f"{packages[system]}-{version}.lock" for system, version in versions},
                         {lock.name for lock in (SYSTEMS / "fetch/locks").iterdir()})

    def test_each_package_has_a_hash_and_no_address(self):
        locks = list(SYSTEMS.rglob("*.lock"))
        self.assertGreater(len(locks), 10)
        for lock in locks:
            for line in lock.read_text().replace("\\\n", "").splitlines():
                self.assertRegex(line, r"^#|[0-9a-f]{64}", lock)
                self.assertNotIn("://", line, lock)
        for file in SYSTEMS.rglob("*.toml"):
            for version in tomllib.loads(file.read_text()).get("versions", {}).values():
                for command in re.findall("pip install.*|micromamba.*", version.get("fetch", "")):
                    self.assertRegex(command, "--require-hashes|--requirement wanted", file)
