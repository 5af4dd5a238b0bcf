"""What a deployment does around its servers: set-up with secrets, steps after each start, restarts and sidecars."""

import json
import re

from simulator_test import HERE, Case, setUpModule  # noqa: F401

SEALED = f"""
folder = "{HERE}/servers"
single-server = true
defaults.rate = 30
service.command = ["python3", "-BS", "{{here}}/sealed.py", "{{data}}"]
setup = [
  {{ request = "PUT /init", keep = {{ unseal = "/key", root = "/token" }} }},
  {{ request = "PUT /unseal", body = "{{unseal}}", headers.X-Token = "{{root}}", each-start = true }},
]
[client]
port = 8080
headers.X-Token = "{{root}}"
read = {{ request = "GET /{{key}}", absent = 404, fail = 503 }}
write = {{ request = "PUT /{{key}}", body = "{{value}}", fail = 503 }}
"""
# It ends whenever it cannot reach n1, as many a script does.
WATCHDOG = "import socket, time\nwhile True: socket.create_connection(('10.88.0.1', 8080), 1).close(); time.sleep(1)"
PROXY = """
import asyncio, itertools
turns = itertools.cycle("123")
async def pipe(reader, writer):
    try:
        while data := await reader.read(9999): writer.write(data)
    except OSError: pass
    writer.close()
async def serve(reader, writer):
    try: back = await asyncio.open_connection("10.88.0." + next(turns), 8080)
    except OSError: return writer.close()
    await asyncio.gather(pipe(reader, back[1]), pipe(back[0], writer))
async def main(): await (await asyncio.start_server(serve, "0.0.0.0", 8080)).serve_forever()
asyncio.run(main())
"""


class Deployment(Case):
    def play(self, system, *options, code=0, cluster="sim"):
        (self.home / "my.toml").write_text(system)
        return self.clew("test", "my.toml", *["--cluster=sim"] * (cluster == "sim"), *options, code=code)

    def schedule(self, *faults):
        steps = [f'{{ fault = "{name}", target = "{target}", at = "{2 + 6 * i}s", lasts = "1s" }}'
                 for i, (name, target) in enumerate(it.split(":") for it in faults)]
        (self.home / "faults.toml").write_text(f"fault = [{', '.join(steps)}]")
        return "--schedule=faults.toml", f"--time-limit={6 * len(faults)}"

    def log(self, name):
        return (self.latest() / "nodes" / name).read_text()


class Steps(Deployment):
    def assert_no_secret_was_written(self, said):
        files = {str(it): it.read_bytes() for it in self.home.rglob("*") if it.is_file()}
        self.assertEqual([name for name, data in {**files, "the terminal": said.encode()}.items() if b"-is-" in data], [])

    def test_kept_values_unseal_each_start_and_stay_secret(self):
        for cluster in "sim", "lab":
            said = self.play(SEALED, *self.schedule("kill:n1"), cluster=cluster)
            self.assertRegex(self.log("n1/log"), r"^(unseal \*+ \*+\n){2}$")
            self.assert_no_secret_was_written(said)

    def test_a_server_that_stays_sealed_fails(self):
        self.play(SEALED.replace(", each-start = true", ""), *self.schedule("kill:n1"), code=1)

    def test_the_doctor_keeps_the_values_and_shows_none(self):
        (self.home / "my.toml").write_text(SEALED)
        said = self.clew("doctor", "my.toml")
        self.assertIn("its values were kept", said)
        (self.home / "my.toml").write_text(SEALED.replace('"/token"', '"/tokn"'))
        wrong = self.clew("doctor", "my.toml", code=254)
        self.assertIn("nothing to keep at /tokn", wrong)
        self.assertNotIn("-is-", said + wrong)

    def test_a_mistake_gets_one_line(self):
        for old, new, why in [("unseal = ", "node = ", "{node} is a variable already"), ("keep = ", 'on = "all", keep = ', "runs once"),
                              ("each-start = ", 'on = "any", each-start = ', "remove on"),
                              ("single-server", 'service.restart = "yes"\nsingle-server', "value of restart")]:
            self.assertIn(why, self.play(SEALED.replace(old, new), code=254))


class FilesOutsideData(Deployment):
    def test_a_log_is_no_state_but_a_journal_is(self):
        self.assertIn("power losses spared access.log", self.play(SEALED, *self.schedule("power-loss:n1")))
        beside = SEALED.replace('"{data}"]', '"{data}", "{folder}/journal"]')
        busy = 'service.command = ["sh", "-c", \'while sleep 0.2; do echo >>{data}/other; done & exec "$@"\', "sh", '
        said = self.play(beside.replace("service.command = [", busy), *self.schedule("power-loss:n1"), code=2)
        self.assertIn("they wrote to journal in {folder}, and read that after a restart", " ".join(said.split()))


class Sidecars(Deployment):
    def system(self, script, client="store", restart='restart = "on-failure"'):
        planted = (HERE / "servers/planted.toml").read_text().replace("nodes = 3, ", "").replace("port = 8080", f'port = 8080\nrole = "{client}"')
        command = re.search(r"service\.(command = .*)", planted)
        return f"""folder = "{HERE}/servers"
            roles = {{ store = {{ count = 3 }}, helper = {{ sidecar = true }} }}
            log.elected = "leads term "
            {planted.replace(command[0], "")}
            [[service]]
            name = "store"
            role = "store"
            {command[1]}
            [[service]]
            name = "helper"
            role = "helper"
            command = ["python3", "-BSc", {json.dumps(script)}]
            {restart}"""

    def hit(self):
        return {node.split("/")[0] for fault in self.faults() for node in re.findall(r'"(n\d)', json.dumps({**fault.get("hit", {}), "views": 0}))}

    def test_only_a_fault_that_names_it_hits_one(self):
        for faults in ["kill:all"], ["pause:all"], ["partition:leader", "pause:follower"]:
            # These nodes send each other nothing, so a partition takes no effect.
            self.play(self.system(WATCHDOG), *self.schedule(*faults), code=2 if "partition:leader" in faults else 0)
            self.assertEqual(self.hit(), {"n1", "n2", "n3"})
        self.play(self.system(WATCHDOG), *self.schedule("kill:all@helper"))
        self.assertEqual(self.hit(), {"n4"})

    def test_members_change_beside_one(self):
        (self.home / "faults.toml").write_text('fault = [{ fault = "membership", kind = "replace", target = "n3", at = "1s", lasts = "1s" }]')
        self.assertIn("1 fault took effect", self.play(self.system(WATCHDOG), "--schedule=faults.toml", "--time-limit=6"))

    def test_its_exit_needs_a_restart_policy(self):
        self.assertIn("exits-by-design", self.play(self.system(WATCHDOG), *self.schedule("kill:n1")))
        self.play(self.system("import time; time.sleep(4); exit(3)", restart=""), *self.schedule("pause:n1"), code=1)

    def test_clients_may_reach_the_store_through_one(self):
        self.play(self.system(PROXY, client="helper"), *self.schedule("kill:leader", "pause:all", "kill:all@helper"))
        self.assertEqual([{it[:2] for it in fault["hit"]["nodes"]} for fault in self.faults()][1:], [{"n1", "n2", "n3"}, {"n4"}])


class Restarts(Deployment):
    def with_script(self, script):
        return SEALED.replace("service.command = [", f"""service.restart = "always"\nservice.command = ["sh", "-c", '{script}', "sh", """)

    def test_a_server_may_fail_until_it_can_start(self):
        self.play(self.with_script('echo >>tries; [ $(wc -l <tries) = 3 ] && exec "$@"'), "--nemesis=none", "--time-limit=2")

    def test_a_server_that_never_stays_up_is_named(self):
        system = re.sub(r"service.command = .*", 'service = { command = ["sh", "-c", "exit 7"], restart = "always" }', SEALED)
        system = re.sub(r"(?s)setup = .*?\n]|headers.X-Token = \S+\n", "", system)
        self.assertIn("restarted by its policy, and last exited with 7", self.play(system, code=4))

    def test_a_restart_excuses_no_exit_of_the_store(self):
        self.play(self.with_script('timeout 4 "$@"'), "--nemesis=none", "--time-limit=8", code=1)
