"""Servers, steps and clients run in images as in containers, in the simulator and in the lab."""

import functools
import json
import os
import re
import shutil
import subprocess
import tomllib
import unittest.mock

from simulator_test import CLEW, Case, run, setUpModule  # noqa: F401
from support.images import Layout, entry, folder, layer, programs, symlink
from support.machine import require
from support.seeds import seeded

RAFT = CLEW.parent / "tests/subjects/raft/clew-raft"
NOBODY = 65534
# The usual entry point. It runs the script `before` as root, and `after` as its user.
ENTRY_POINT = b"""#!/bin/sh -e
if [ "$(id -u)" = 0 ]; then
  eval "$before"
  chown -R store:store /var/lib/store
  exec ${drop:-setpriv --reuid=store --regid=store --init-groups} "$0" "$@"
fi
eval "$after"
exec "$@" $extra
"""
SYSTEM = """
defaults = { nodes = 3, rate = 50 }
lists.peers = "{node}={address}:7000"
[client]
port = 7000
read = { request = "GET /kv/{key}", absent = 404, fail = 503 }
write = { request = "PUT /kv/{key}", body = "{value}", fail = 503 }
[service]
image = "oci:images:1"
command = ["clew-raft", "--name", "{node}", "--peers", "{peers}", "--data", "/store/raft"]
"""


@functools.cache
def base_layer():
    tools = programs(RAFT, "sh", "cat", "chown", "chroot", "find", "getent", "id", "rm", "setpriv", "stat", "sync", "tee", "uname")
    accounts = [entry("etc/passwd", b"root:x:0:0::/root:/bin/sh\nstore:x:999:998::/home/store:/bin/sh\n"),
                entry("etc/group", b"root:x:0:\nstore:x:998:\nmore:x:997:store\n")]
    return layer([*tools, *accounts, entry("start", ENTRY_POINT), folder("tmp", 0o1777), entry("var/lib/store/seed", b"seeded\n"),
                  symlink("store", "/var/lib/store"), entry("etc/store/hidden")])


class Images(Case):
    cluster = "sim"

    def setUp(self):
        super().setUp()
        self.enterContext(unittest.mock.patch.dict(os.environ, CLEW_CACHE=str(self.home / "cache")))
        self.layout = Layout(self.home / "images")
        self.digest = self.build("1")

    def build(self, tag, *env, **config):
        usual = {"Entrypoint": ["/start"], "Env": ["PATH=/bin", *(env or ["motto=own"])], "WorkingDir": "/work", "Volumes": {"/var/lib/store": {}}}
        return self.layout.add(tag, base_layer(), **{**usual, **config})

    def words(self, keys, faults, system=SYSTEM):
        """A fault hits for 1 s, and one begins every 2 s."""
        (self.home / "my.toml").write_text(system + keys)
        steps = [f'{{ fault = "{name}", target = "{target or "n3"}", at = "{1 + 2 * i}s", lasts = "1s" }}'
                 for i, (name, _, target) in enumerate(it.partition(":") for it in faults)]
        (self.home / "faults.toml").write_text(f"fault = [{', '.join(steps)}]")
        return ["test", "my.toml", *["--cluster=sim"] * (self.cluster == "sim"), "--schedule=faults.toml" if faults else "--nemesis=none",
                f"--time-limit={2 * len(faults) + 2}"]

    def play(self, keys, *faults, code=0, **more):
        return self.clew(*self.words(keys, faults, **more), code=code)

    def said(self, node):
        return re.findall(r"^said (.*)", (self.latest() / "nodes" / node / "log").read_text(), re.MULTILINE)


class Containers:
    """The same in both clusters."""

    def test_a_service_has_its_root_names_variables_and_user(self):
        self.play("""hostname = "db{number}"
            aliases = ["also-{node}"]
            environment.before = 'echo said $(id -u) $PWD $HOME $motto $(uname -n) $HOSTNAME $(getent hosts also-n3) /usr/* $(cat /store/seed)'
            environment.after = 'echo said $(id -u) $(id -G) $(stat -c %U /store/ /store/seed); ! setpriv --reuid=0 id || echo said root again'""")
        self.assertEqual(self.said("n2"), ["0 /work /root own db2 db2 10.88.0.3 db3 also-n3 n3 /usr/* seeded", "999 998 997 store store"])

    def test_the_file_overrides_the_image(self):
        self.play("""entrypoint = ["sh", "-c", 'echo said $(id -u) $(id -G) $PWD $HOME $motto; exec "$@"', "sh"]
            user = "store:5"
            workdir = "/elsewhere"
            environment.motto = "given" """)
        self.assertEqual(self.said("n1"), ["999 5 /elsewhere /home/store given"])

    def test_a_power_loss_reaches_the_volumes_and_the_run_names_what_it_spared(self):
        if self.cluster == "lab":
            require("/dev/fuse")
        said = self.play("""environment.drop = "chroot --userspec=store /"
            environment.after = '''cd /store; echo >>/tmp/starts; echo >>/dev/shm/starts; echo >>synced; sync -f synced
              echo said $(stat -c %s /tmp/starts /dev/shm/starts synced)'''""", "kill", "power-loss")
        self.assertEqual((self.said("n1"), self.said("n3")), (["1 1 1"], ["1 1 1", "2 1 2", "3 1 3"]))
        self.assertIn("power losses spared /tmp/starts, which the servers wrote outside their volumes", said)

    def test_a_shutdown_signals_only_the_first_process(self):
        self.play("""entrypoint = ["sh", "-c", 'trap : TERM; "$@" & wait; kill -KILL $!; wait $!; echo said worker $?', "sh"]""", "shutdown")
        self.assertEqual(self.said("n3"), ["worker 137"])

    def test_mounted_files_are_copies(self):
        (self.home / "conf").mkdir()
        (self.home / "conf/a").write_text("folder\n")
        (self.home / "b").write_text("file\n")
        self.play("""mounts = { "/etc/store" = "conf", "/store/b" = "{here}/b", "/c" = "{folder}/c" }
            files.c = "{node}"
            environment.here = "{here}"
            environment.before = '''echo said /etc/store/* $(cat /etc/store/a /store/b $here/b /c)
              echo new | cat >/etc/store/a; echo new >/store/b; echo >/etc/store/new; ! (echo >$here/b) || echo said written'''""")
        self.assertEqual(self.said("n2"), ["/etc/store/a folder file file n2"])
        self.assertEqual([it.read_text() for it in (*(self.home / "conf").iterdir(), self.home / "b")], ["folder\n", "file\n"])

    def test_a_shared_folder_is_one_for_all_containers(self):
        (self.home / "conf").mkdir()
        (self.home / "conf/a").write_text("seed\n")
        self.play("""shared = { "/conf" = "{here}/conf", "/etc/store" = "named" }
            environment.before = 'echo {node} >>/conf/a; echo said $(cat /conf/a) /etc/store/*'
            [[setup]]
            image = "oci:images:1"
            shared."/elsewhere" = "named"
            entrypoint = ["sh", "-c", "echo >/elsewhere/step"]""", "kill")
        words = self.said("n3")[-1].split()
        self.assertEqual((words[0], sorted(words[1:])), ("seed", ["/etc/store/hidden", "/etc/store/step", "n1", "n2", "n3", "n3"]))
        self.assertEqual((self.home / "conf/a").read_text(), "seed\n")

    def test_a_mounted_file_follows_the_settings_of_each_start(self):
        words = self.words("""files.c = "{size}"
            mounts = { "/c" = "{folder}/c", "/store/in/volume" = "{folder}/c" }
            environment.after = 'echo said $(cat /c)-$(cat /store/in/volume)-{size}'
            [settings]
            size = { values = [2, 3], per-node = true }""", ["kill"])
        self.clew(*words, "--initial-settings=size=1")
        self.assertIn(self.said("n3"), (["1-1-1", "2-2-2"], ["1-1-1", "3-3-3"]))

    def test_steps_run_beside_the_clients_and_inside_a_node(self):
        self.play("""setup = ["sh", "-c", "echo said set up"]
            hostname = "db{number}"
            environment.before = "echo >/tmp/mark"
            [[setup]]
            image = "oci:images:1"
            entrypoint = ["sh", "-ec", '[ ! -e /tmp/mark ]; getent hosts db3 $only']
            environment.only = "db1"
            [[ready]]
            inside = true
            command = ["sh", "-ec", '[ -e /tmp/mark ]; echo said ready $(uname -n) $motto >>{folder}/ready']""", "kill")
        self.assertEqual(self.said("n3"), ["set up"])
        self.assertEqual((self.latest() / "nodes/n2/ready").read_text(), "said ready db2 own\n")


class Simulated(Containers, Images):
    def test_a_store_without_fsync_is_found_and_its_fix_verified_on_another_tag(self):
        broken = self.build("1", "extra=--bug M3")
        self.build("2")
        self.play("", *["power-loss:all"] * 12, code=1)
        failed = self.latest()
        self.assertIn(f"oci:{self.home}/images:1 {broken} (id sha256:", json.dumps(self.recorded("run.json")))
        self.assertIn("trace: identical", self.clew("replay", failed, code=1))
        self.assertIn(f"{broken} is not used", self.clew("replay", failed, "--bin=oci:images:2"))
        self.assertIn(f"has moved from {broken} to {self.build('1')}", self.clew("replay", failed))
        self.assertIn("trace: identical", self.clew("replay", failed, f"--bin={broken}", code=1))

    def test_env_files_follow_composes_rules(self):
        (self.home / ".env").write_text("P=top\nW='-c \"echo said one two\"'")
        (self.home / "a.env").write_text("A=v# kept\nB=\"v #\\$A\" # note\nC='$A\\t'\nD='it\\'s'\nP=own\nG=file\nMODE=never\n")
        (self.home / "n2.env").write_text("E=${MODE:-always}\nF=$P-$G\n")
        for other in "n1", "n3":
            (self.home / f"{other}.env").write_text("")
        self.play("""env-file = ["a.env", "{here}/{node}.env"]
            environment = { G = "key", after = 'printf "said %s\\n" "$A|$B|$C|$D|$E|$F|$G|$P"' }
            [[setup]]
            image = "oci:images:1"
            entrypoint = "sh {env:W}" """, system='env-file = ".env"' + SYSTEM)
        self.assertEqual(self.said("n2"), ["v# kept|v #$A|$A\\t|it's|never|top-key|key|own"])
        (self.home / "n3.env").unlink()
        self.assertRegex(self.play('env-file = "{node}.env"', code=254), "my.toml:9: cannot read .*/n3.env: No such file")

    def test_a_local_path_is_not_taken_for_an_image_of_a_registry(self):
        # Without skopeo, docker and podman in PATH, nothing could reach a registry.
        (self.home / "saved.tar").write_text("")
        for name in "images", "images:1", "images/", "./images", "saved.tar", "~/images":
            done = run(CLEW, *self.words("", []), f"--bin={name}", cwd=self.home, env={**os.environ, "PATH": str(self.home / "nothing")})
            self.assertEqual(done.returncode, 254, done.stderr)
            self.assertIn(f"{name} is a path, and no image", done.stderr)

    def test_a_node_waits_only_for_those_that_its_role_names(self):
        keys = """shared."/up" = "up"
            environment.before = 'echo said /up/*; echo >/up/{node}'
            [[ready]]
            inside = true
            command = ["sh", "-c", '[ -e /up/{node} ] && [ {node} = n1 -o -e /up/n3 ]']"""
        roles = 'roles.db = { count = 3, waits = ["n1"] }' + SYSTEM.replace("port = 7000", 'port = 7000\nrole = "db"')
        self.play(keys, system=roles)
        self.assertIn("/up/n1", self.said("n2")[0])
        self.assertIn("the role db waits for it", self.play(keys, system=roles.replace('["n1"]', '["n1", "n2"]'), code=4))

    def test_the_leader_may_be_named_by_its_host(self):
        system = 'leader = { request = "GET /status", leader = "/leader" }' + SYSTEM.replace("{node}", "db{number}")
        self.play('hostname = "db{number}"', "kill:leader", system=system)
        (kill,) = json.loads((self.latest() / "results.json").read_text())["faults"]
        self.assertTrue(kill["verified"], kill)

    def test_data_outside_a_volume_is_no_pass(self):
        self.build("1", Volumes=None)
        self.assertRegex(self.play("", *["power-loss"] * 3, code=2), "they wrote to /var/lib/store/raft/.* hardly to a volume")

    def test_a_busy_log_in_a_volume_does_not_hide_data_outside(self):
        self.build("1", Volumes={"/logs": {}})
        keys = """environment.after = 'n=0; while [ $((n += 1)) -le 100 ]; do echo >>/logs/log; done'"""
        self.assertRegex(self.play(keys, *["power-loss"] * 3, code=2), "they wrote to /var/lib/store/raft/.* read that after a restart")

    def test_a_file_whose_bin_is_a_program_takes_an_image_too(self):
        system = SYSTEM.replace('image = "oci:images:1"', "").replace('"clew-raft"', '"{bin}"').replace("/store/raft", "{data}")
        words = self.words("""setup = ["sh", "-c", "echo said $motto $(cat /store/seed)"]
            [options]
            bin = { default = "clew-raft", help = "the server" }""", ["kill"], 'version = ["{bin}", "--version"]' + system)
        self.clew(*words, "--bin=oci:images:1")
        self.assertEqual(self.said("n3"), ["own seeded"])
        self.assertIn(self.digest, json.dumps(self.recorded("run.json")))
        self.assertIn("trace: identical", self.clew("replay", self.latest()))
        self.assertIn("maelstrom takes a program, not an image", self.clew("test", "maelstrom", "--bin=oci:images:1", code=254))

    def test_an_upgrade_keeps_the_volumes_only(self):
        self.build("2", "motto=new")
        system = 'versions = { 1 = "oci:images:1", 2 = "oci:images:2" }' + SYSTEM.replace('image = "oci:images:1"', 'image = "{program}"')
        self.words("environment.after = 'echo >>/tmp/n; echo >>/store/n; echo said $motto $(stat -c %s /tmp/n /store/n)'", [], system)
        self.clew("test", "my.toml@1..2", "--cluster=sim", "--nemesis=upgrade", "--nemesis-interval=1s", "--time-limit=15")
        self.assertEqual(self.said("n1"), ["own 1 1", "new 1 2"])

    def test_a_shutdown_sends_the_signal_that_the_image_names(self):
        for name, number in ("SIGUSR1", 10), ("usr2", 12), ("SIGRTMIN+3", 37):
            with self.subTest(name):
                self.build("1", StopSignal=name)
                self.play(f"""entrypoint = ["sh", "-c", 'trap "echo said asked; kill \\$!; wait; exit 0" {number}; "$@" & wait', "sh"]""", "shutdown")
                self.assertEqual(self.said("n3"), ["asked"])
        self.build("1", StopSignal="SIGNONE")
        self.assertIn("has the unknown stop signal 'SIGNONE'", self.play("", code=254))

    def test_a_client_program_runs_in_an_image(self):
        (self.home / "client.sh").write_text("""echo '{"clew":1,"verbs":["read","write"]}'; echo "in $PWD as $(id -un)" >&2; read -r request""")
        client = 'client = { port = 7000, image = "oci:images:1", command = ["sh", "{here}/client.sh"] }\n'
        self.assertIn("in /work as store", self.play("", code=4, system=re.sub(r"(?s)\[client\].*(?=\[service\])", client, SYSTEM)))

    def test_mistakes_in_the_file_are_named(self):
        for keys, why in [('user = "nobody-here"', "my.toml:9: the image .* has no user 'nobody-here'"),
                          ('mounts."/a" = "missing"', "my.toml:9: there is no missing to mount at /a"),
                          ('volumes = ["data"]', "my.toml:11: 'data' is no path below the image's root"),
                          ('[[ready]]\ninside = "other"\ncommand = ["id"]', "my.toml:12: inside needs a service 'other' with an image")]:
            with self.subTest(keys):
                self.assertRegex(self.play(keys, code=254), why)
        self.assertIn("volumes is for a program in an image", self.play('volumes = ["/a"]', code=254, system=SYSTEM.replace("image =", "#")))

    def test_other_clusters_say_that_they_have_no_images(self):
        words = self.words("", [])[:2]
        self.assertIn("images are not supported over SSH", self.clew(*words, "--cluster=ssh", "--nodes=127.0.0.1", "--dry-run", code=254))
        done = run(CLEW.with_name("clew-contained"), CLEW, *words, cwd=self.home)
        self.assertEqual(done.returncode, 4)
        self.assertIn("images are not supported without namespaces", done.stderr)

    def test_a_compose_file_runs_in_the_order_of_its_dependencies(self):
        (self.home / "compose.yaml").write_text("""
x-node: &node
  image: oci:images:1
  expose: [7000]
  depends_on: { first: { condition: service_healthy } }
  environment: { after: 'echo said $$(getent hosts first)' }
services:
""" + "".join(f"""
  raft{n}:
    <<: *node
    networks: {{ net: {{ ipv4_address: 172.20.0.{n} }} }}
    command: clew-raft --name n{n} --data /store/raft --peers n1=172.20.0.1:7000,n2=172.20.0.2:7000,n3=172.20.0.3:7000""" for n in (1, 2, 3)) + """
  first:
    image: oci:images:1
    command: clew-raft --name n1 --data /store/raft --peers n1=127.0.0.1:7000
    healthcheck: { test: 'echo >>/tmp/tries; [ $$(stat -c %s /tmp/tries) -ge $$(cat /wanted) ]' }
    volumes: ["./wanted:/wanted:ro"]
""")
        (self.home / "wanted").write_text("3")
        self.clew("new", "from", "--from=compose.yaml")
        file = self.home / "from.toml"
        file.write_text(re.sub(r"(?m)^# (?=\[client\.|\w+ = )", "", file.read_text()))
        self.assertEqual(tomllib.loads(file.read_text())["roles"], {"first": {"count": 1}, "raft": {"count": 3, "waits": ["first"]}})
        self.clew("test", "from.toml", "--cluster=sim", "--nemesis=none", "--time-limit=2")
        self.assertRegex((self.latest() / "nodes/n4/raft.log").read_text(), r"said 10.88.0.1 first \S+-first-1 n1")
        (self.home / "wanted").write_text("never")
        self.assertIn("the role raft waits for it", self.clew("test", "from.toml", "--cluster=sim", "--op-timeout=1s", code=4))
        self.assertFalse((max(self.home.glob("store/*/2*")) / "nodes/n2/raft.log").exists())


class Lab(Containers, Images):
    cluster = "lab"

    def clew(self, *words, code=0, program=CLEW, **more):
        """Whether a few real seconds earn a verdict depends on the machine. Simulated demands it of the same runs."""
        self.assertEqual(code, 0)
        done = run(program, *seeded(self, words), cwd=self.home, **more)
        self.assertTrue((self.latest() / "results.json").exists(), done.stdout + done.stderr)
        results = self.recorded("results.json")
        self.assertEqual(results["findings"], [], done.stdout)
        self.assertIn('"ok"', (self.latest() / "history.jsonl").read_text(), "no client reached a container")
        return done.stdout + done.stderr

    def test_a_plain_user_can_run_the_usual_entry_point(self):
        other = {"user": NOBODY, "group": NOBODY, "extra_groups": []} if os.geteuid() == 0 else {}
        if subprocess.run(["unshare", "-rmpf", "--mount-proc", "true"], check=False, **other).returncode != 0:
            self.skipTest("a plain user gets no namespaces here")
        words = self.words("environment.after = 'echo said $(id -un) $(stat -c %U /store/)'", ["kill"])
        program = shutil.copy(CLEW, self.home)
        for path in [self.home, *self.home.rglob("*")] if other else []:
            os.lchown(path, NOBODY, NOBODY)
        self.clew(*words, program=program, **other)
        self.assertEqual(self.said("n3"), ["store store"] * 2)
