"""A node of the lab has its own user, names and IPC, and its faults reach all its processes or fail."""

import json
import re

from support.machine import require, require_cluster
from toml_store import FILE, StoreCase, client_program, file_with

IN_MEMORY = '\n[facts]\nlacks = ["persistence"]\n'


def setUpModule():
    require_cluster()


class Case(StoreCase):
    def play(self, script, *words, keys="", faults=(), target="n3", file=FILE + IN_MEMORY, seconds=1, code=0):
        """`script` starts each server, whose command is "$@". A fault lasts 1 s, and one begins every 3 s."""
        (self.home / "start.sh").write_text(script)
        steps = [f'{{ {it}, target = "{target}", at = "{1 + 3 * i}s", lasts = "1s" }}' for i, it in enumerate(faults)]
        (self.home / "faults.toml").write_text(f"fault = [{', '.join(steps)}]")
        file = file.replace('command = ["python3", "-S", "{here}/store', f'{keys}\ncommand = ["sh", "-e", "{{here}}/start.sh", "python3", "-S", "{{here}}/store')
        return self.clew(file, "test", "my.toml", "--cluster=lab", "--nodes=3", "--rate=100", "-q", *words,
                         "--schedule=faults.toml" if faults else "--nemesis=none", f"--time-limit={3 * len(faults) or seconds}", code=code)

    def results(self):
        return json.loads((self.latest / "results.json").read_text())

    def said(self, node):
        return re.findall(r"^said (.*)", self.log_of(node), re.MULTILINE)


class Identity(Case):
    def test_a_service_has_its_user_its_host_name_and_names_for_its_peers(self):
        script = """echo said $(id -un) $(id -gn) $USER $(stat -c %U "$HOME/data") $(uname -n) $(getent hosts n3)
                    test $(id -u) != 0; mkdir -p /run/ariadne; exec "$@" """
        for keys in "", "private-tmp = false":
            self.play(script.replace("mkdir", ": mkdir") if keys else script, keys=f'user = "ariadne"\n{keys}')
            self.assertEqual(self.said("n2"), ["ariadne ariadne ariadne ariadne n2 10.88.0.3 n3"])

    def test_a_node_keeps_the_names_of_the_host(self):
        self.play('cat /etc/hosts; exec "$@"')
        with open("/etc/hosts") as hosts:
            self.assertIn("10.88.0.3 n3\n" + hosts.read(), self.log_of("n2"))

    def test_a_node_has_its_own_ipc_until_it_loses_power(self):
        require("/dev/fuse")
        script = """ipcmk -M 4096; echo >>/dev/shm/starts; echo >>/run/starts; echo >data/owned
                    echo said $(ipcs -m | grep -c ^0x) $(wc -l </dev/shm/starts) $(wc -l </run/starts) $(stat -c %U data/owned)
                    exec "$@" """
        self.play(script, keys='user = "ariadne"', faults=['fault = "kill"', 'fault = "power-loss"'])
        self.assertEqual(self.said("n3"), ["1 1 1 ariadne", "2 2 2 ariadne", "1 1 1 ariadne"])

    def test_the_copy_of_a_crash_state_is_the_same_machine(self):
        require("/dev/fuse")
        script = """test "$(id -un) $(getent hosts $(uname -n) | cut -c-8)" = "ariadne 10.88.0."; grep -q start.sh /proc/$$/cmdline
                    echo >/dev/shm/x; echo >/run/x; exec "$@" """
        self.play(script, "--crash-states=on", keys='user = "ariadne"', file=FILE, seconds=4)
        self.assertGreater(next(it["count"] for it in self.results()["coverage"]["situations"] if it["name"] == "crash-state"), 0)


class Children(Case):
    def test_a_daemon_is_asked_to_stop_and_gets_the_time_for_it(self):
        script = """(setsid sh -c 'trap "sleep 0.2; echo said stopped; exit" TERM; while sleep 0.1; do :; done' &); exec "$@" """
        self.play(script, faults=['fault = "shutdown"'])
        self.assertEqual(self.said("n3"), ["stopped"])

    def test_a_daemon_and_its_later_children_have_the_skewed_clock_until_the_heal(self):
        require("clocks")
        (self.home / "clocks.py").write_text(
            "import os, time\n"
            "def say(who):\n"
            "    os.write(1, b'said %s %d\\n' % (who, round((time.time() - time.monotonic() - gap) / 3600)))\n"
            "gap, who = time.time() - time.monotonic(), b'daemon'\n"
            "while not time.sleep(0.05):\n"
            "    say(who)\n"
            "    if who == b'daemon' and time.time() - time.monotonic() > gap + 60:\n"
            "        who = b'parent' if os.fork() else b'child'\n")
        self.play(f'(setsid python3 -S {self.home}/clocks.py &); exec "$@"', faults=['fault = "clock", kind = "jump", by = "1h"'])
        for who in "parent", "child":
            hours = [it.split()[1] for it in self.said("n3") if it.startswith(who)]
            self.assertEqual((hours[:1], hours[-1:]), (["1"], ["0"]), who)

    def test_a_power_loss_spares_no_service_on_the_disk(self):
        require("/dev/fuse")
        file = FILE.replace("[service]", '[[service]]\nname = "idle"\ncommand = ["sleep", "1000"]\n\n[[service]]\nname = "store"')
        self.play('echo said started; exec "$@"', faults=['fault = "power-loss"'], target="n3/idle", file=file + IN_MEMORY)
        self.assertEqual((self.latest / "nodes/n3/store.log").read_text().count("said started"), 2)

    def test_the_crash_of_a_daemon_is_a_finding(self):
        done = self.play("""[ $(uname -n) != n2 ] || (setsid sh -c 'sleep 0.5; kill -SEGV $$' &); exec "$@" """, code=1)
        self.assertIn("on n2 a child process, sh, was killed by SIGSEGV", done.stdout)


class Survivors(Case):
    # The server sheds both marks by which clew finds it, as one does that a service manager starts.
    ESCAPE = '! mkdir data/escaped || (setsid unshare --uts prlimit --locks=unlimited "$@" &); exec sleep 1000'
    PROGRAM = file_with(client_program("read", "write", "cas")) + IN_MEMORY

    def verified(self):
        return [it["verified"] for it in self.results()["faults"]]

    def test_a_fault_whose_victim_still_serves_has_failed(self):
        done = self.play(self.ESCAPE, faults=['fault = "pause"', 'fault = "kill"'], target="all", code=2)
        self.assertRegex(done.stdout, r"did not take effect: n\d still acknowledged \d+ operation")
        self.assertEqual(self.verified(), [False, False])

    def test_so_has_a_kill_behind_a_client_program(self):
        self.play(self.ESCAPE, faults=['fault = "kill"'], file=self.PROGRAM, code=2)
        self.assertEqual(self.verified(), [False])

    def test_a_client_program_that_asks_another_node_is_no_evidence(self):
        client = self.home / "client.py"
        client.write_text(client.read_text().replace('address.split(":")', 'address.replace(".3:", ".1:").split(":")'))
        self.play('exec "$@"', faults=['fault = "pause"', 'fault = "kill"'], file=self.PROGRAM)
        self.assertEqual(self.verified(), [True, True])
