"""A node is an ordinary machine: it has a /tmp of its own, and a service manager."""

import json
import re
import tempfile
from pathlib import Path

from support.machine import require_cluster
from toml_store import FILE, StoreCase


def setUpModule():
    require_cluster("simulator")


def wrapped(script, keys=""):
    return FILE.replace('command = ["python3"', f"{keys}\ncommand = ['sh', '-ec', '{script}', 'sh', 'python3'")


class Case(StoreCase):
    def play(self, file, cluster, *words, code=0, rate=20):
        return self.clew(file, "test", "my.toml", f"--cluster={cluster}", "--nodes=3", f"--rate={rate}", "-q",
                         *(words or ["--nemesis=none", "--time-limit=1"]), code=code)


class TemporaryFolder(Case):
    def setUp(self):
        super().setUp()
        self.named = Path(self.enterContext(tempfile.TemporaryDirectory(dir="/tmp")))
        self.own = Path(f"{self.named}-own")
        self.addCleanup(self.own.unlink, missing_ok=True)
        (self.named / "input").write_text("read from the host\n")

    def test_each_node_has_its_own_and_named_paths_resolve(self):
        for cluster in "lab", "sim":
            self.play(wrapped(f'set -C; echo x >{self.own}; test -s {self.own}; cat {self.named}/input; exec "$@"'), cluster)
            self.assertIn("read from the host", self.log_of("n3"))
            self.assertFalse(self.own.exists())

    def test_a_power_loss_empties_it_and_a_kill_does_not(self):
        require_cluster("/dev/fuse")
        file = wrapped(f'echo x >>{self.own}; echo "start $(wc -l <{self.own})"; exec "$@"')
        for cluster in "lab", "sim":
            for fault, starts in ("kill", ["1", "2"]), ("power-loss", ["1", "1"]):
                (self.named / "faults.toml").write_text(f'fault = [{{ fault = "{fault}", target = "n2", at = "1s", lasts = "200ms" }}]')
                self.play(file + '\n[facts]\nlacks = ["persistence"]\n', cluster, f"--schedule={self.named}/faults.toml", "--time-limit=2")
                self.assertEqual(re.findall(r"start (\d)", self.log_of("n2")), starts)
            self.assertIn(str(self.own), json.loads((self.latest / "results.json").read_text())["faults"][0]["evidence"])

    def test_it_is_shared_with_a_command_that_names_it_or_on_request(self):
        script = f'echo x >{self.own}; exec "$@"'
        self.play(wrapped(script) + f'\n[[setup]]\ncommand = ["cat", "{self.own}"]\n', "sim")
        self.play(wrapped(script, "private-tmp = false"), "lab")
        self.assertTrue(self.own.exists())

    def test_scripts_that_expect_to_meet_there_are_told_what_to_add(self):
        script = f'echo x >>{self.own}; sleep 2; test $(wc -l <{self.own}) = 3; exec "$@"'
        for cluster in "lab", "sim":
            self.assertIn(f"{self.own}, add private-tmp = false to [service]", self.play(wrapped(script), cluster, code=4).stderr)
        self.play(wrapped(script, "private-tmp = false"), "sim")

    def test_the_copy_of_a_crash_state_can_write_to_it(self):
        require_cluster("/dev/fuse")
        self.play(wrapped(f'echo x >{self.own}; exec "$@"'), "lab", "--crash-states=on", "--nemesis=none", "--time-limit=4")
        situations = json.loads((self.latest / "results.json").read_text())["coverage"]["situations"]
        self.assertGreater(next(it["count"] for it in situations if it["name"] == "crash-state"), 0)


class Daemons(Case):
    FILE = wrapped('(setsid "$@" &); exec sleep 1000') + '\n[facts]\nlacks = ["persistence"]\n'

    def successes_under(self, cluster, faults):
        """For each fault, the reads that its victim took and served while it was in force."""
        steps = [f'{{ {words}, target = "n3", at = "{1 + 3 * i}s", lasts = "1s" }}' for i, words in enumerate(faults)]
        (self.home / "faults.toml").write_text(f"fault = [{', '.join(steps)}]")
        self.play(self.FILE, cluster, "--schedule=faults.toml", f"--time-limit={3 * len(faults)}", rate=150)
        began, served = {}, []
        for op in map(json.loads, (self.latest / "history.jsonl").read_text().splitlines()):
            if op["type"] == "invoke":
                began[op["process"]] = op["time"]
            elif op["type"] == "ok" and (op["node"], op["f"]) == ("n3", "read"):  # Writes follow redirects.
                served.append((began[op["process"]], op["time"]))
        played = json.loads((self.latest / "results.json").read_text())["faults"]
        self.assertTrue(all(it["verified"] for it in played), played)
        return [sum(it["applied_ns"] < begin and end < it["healing_ns"] for begin, end in served) for it in played]

    def test_faults_reach_a_worker_that_has_left_its_process_group(self):
        require_cluster("/dev/fuse")
        for cluster in "lab", "sim":
            self.assertEqual(self.successes_under(cluster, [f'fault = "{it}"' for it in ("pause", "kill", "power-loss")]), [0, 0, 0])

    def test_a_schedule_can_aim_at_the_first_process_alone(self):
        for cluster in "lab", "sim":
            self.assertNotIn(0, self.successes_under(cluster, [f'fault = "{it}", first-process = true' for it in ("pause", "kill")]))

    def test_the_simulator_sees_a_child_crash(self):
        done = self.play(wrapped('sh -c "sleep 0.5; kill -SEGV \\$\\$" & exec "$@"'), "sim", code=1)
        self.assertRegex(done.stdout, "a child process, \\w+, was killed by SIGSEGV")


class Restarts(Case):
    # n3 gives up its first start, and then ends every three seconds. `timeout` needs a POSIX timer.
    SCRIPT = '[ {node} = n3 ] || exec "$@"; ! mkdir {data}/tried || exit 124; exec timeout --foreground 3 "$@"'
    FACTS = '\n[facts]\nexits-by-design = ["exited with %d"]\nrestart-after = "100ms"\n'

    def test_a_server_that_exits_by_design_is_started_again(self):
        self.play(wrapped(self.SCRIPT) + self.FACTS % 124, "sim", "--nemesis=none", "--time-limit=10")
        self.assertGreaterEqual(self.log_of("n3").count("is serving"), 3)
        self.assertIn("exits-by-design", (self.latest / "results.json").read_text())

    def test_no_other_exit_is(self):
        self.play(wrapped(self.SCRIPT) + self.FACTS % 3, "sim", code=4)
