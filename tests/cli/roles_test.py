"""Clusters whose nodes differ, and the faults that every default run has."""

import json

from support.machine import require_cluster
from toml_store import StoreCase, file_with

ALIKE = dict.fromkeys(["[log]", "[state]", "[members]", "[snapshot]", "[defragment]", "[stacks]"])
STORE = '"python3", "-S", "{here}/store.py", "--name={node}", "--listen={address}", "--data={data}"'
STATUS = 'request = "GET /status"\nleader = "/leader"\nterm = "/term"'

# Two Raft groups that know nothing of each other: n1 to n3, and n4 to n6.
TWO_ROLES = file_with(ALIKE | {
    "[service]": None, "[leader]": None,
    "[roles]": "coordinator = { count = 3 }\nstore = { count = 3 }",
    "[lists]": 'coordinators = { role = "coordinator", each = "{node}={address}:9000" }\n'
               'stores = { role = "store", each = "{node}={address}:9000" }\n'
               'hosts = { role = "store", each = "{address}", between = " " }',
    "[client]": 'role = "store"\nport = 8080',
}) + f"""
[[service]]
name = "coordinator"
role = "coordinator"
command = [{STORE}, "--peers={{coordinators}}"]

[[service]]
name = "store"
role = "store"
command = [{STORE}, "--peers={{stores}}"]
files.facts = "{{index}} of {{nodes}}"

[[leader]]
role = "store"
{STATUS}

[[leader]]
role = "coordinator"
{STATUS}
"""
WITH_PROXY = TWO_ROLES.replace("store = { count = 3 }", "store = { count = 3 }\nproxy = {}").replace(
    'role = "store"\nport', 'role = "proxy"\nport').replace(
    f'role = "coordinator"\n{STATUS}', "").removesuffix("[[leader]]\n\n") + """
[[service]]
name = "proxy"
role = "proxy"
command = ["sh", "-c", "exec python3 -S {here}/proxy.py {address} {hosts}"]
"""
COORDINATORS, STORES = {"n1", "n2", "n3"}, {"n4", "n5", "n6"}


def setUpModule():
    require_cluster("simulator")


class Case(StoreCase):
    def play(self, file, *words):
        self.clew(file, "test", "my.toml", "--cluster=sim", "--rate=10", "-q", *words)
        return json.loads((self.latest / "results.json").read_text())

    def nodes_with_operations(self, kind):
        return {op["node"] for op in map(json.loads, (self.latest / "history.jsonl").read_text().splitlines())
                if op["type"] == kind and "node" in op and op["process"] != "nemesis"}


class Roles(Case):
    def test_a_default_run_cuts_the_roles_apart_and_hits_each_leader(self):
        results = self.play(TWO_ROLES, "--time-limit=59")
        hits = {it["target"]: it["hit"] for it in reversed(results["faults"])}
        self.assertLess(set(hits["leader"]["nodes"]), STORES)
        self.assertLess(set(hits["leader@coordinator"]["nodes"]), COORDINATORS)
        self.assertEqual({frozenset(it.split("->")) for it in hits["all@store<->all@coordinator"]["links"]},
                         {frozenset((a, b)) for a in STORES for b in COORDINATORS})
        self.assertLessEqual({it["node"] for it in results["leaders"]}, STORES)
        self.assertEqual(self.nodes_with_operations("invoke"), STORES)
        self.assertEqual(results["roles"], {"coordinator": sorted(COORDINATORS), "store": sorted(STORES)})
        self.assertEqual([it.name for it in (self.latest / "nodes/n1").glob("*.log")], ["coordinator.log"])

    def test_behind_a_proxy_the_leader_is_that_of_the_store(self):
        results = self.play(WITH_PROXY, "--time-limit=6", "--nemesis=pause:leader,pause:one@coordinator")
        for fault in results["faults"]:
            self.assertLess(set(fault["hit"]["nodes"]), STORES if fault["target"] == "leader" else COORDINATORS)
        self.assertEqual({it["target"] for it in results["faults"]}, {"leader", "one@coordinator"})
        self.assertIn("n7", self.nodes_with_operations("invoke"))

    def test_a_majority_of_all_nodes_means_nothing(self):
        results = self.play(TWO_ROLES, "--time-limit=6", "--nemesis=kill:n1+n2+n3+n4", "--gate=quorum")
        self.assertEqual(results["recovery"]["broken_claims"], [])
        self.assertIn("each role has a quorum", results["gates"][0]["measured"])

    def test_doctor_tries_each_role(self):
        require_cluster()

        def doctor(file, code=0):
            return {it["table"]: it for it in json.loads(self.clew(file, "doctor", "my.toml", "--json", code=code).stdout)["lines"]}

        lines = doctor(WITH_PROXY)
        self.assertRegex(lines["[service]"]["text"], r"7 nodes served .*; n[456] was back after a kill")
        self.assertRegex(lines["[leader]"]["text"], r"n[456] leads .* after a kill of n[456]")
        self.assertNotIn("wrong", {it["status"] for it in lines.values()})
        wrong = TWO_ROLES.removesuffix('"/term"\n') + '"/none"\n'
        found = [(it["table"], it["line"]) for it in doctor(wrong, 254).values() if it["status"] == "wrong"]
        self.assertEqual(found, [("[leader] coordinator", wrong.count("\n"))])

    def test_variables_count_within_a_role(self):
        self.play(TWO_ROLES + '\n[[ready]]\nrole = "store"\ncommand = ["grep", "-x", "[012] of 3", "{folder}/facts"]\n',
                  "--time-limit=1", "--nemesis=none")

    def test_the_order_of_one_role_does_not_hold_up_another(self):
        # A store is ready only once it knows a leader, which takes two nodes.
        file = TWO_ROLES + '\n[[ready]]\nrole = "store"\nrequest = "GET /kv/none"\nok = [404, 307]\n'
        in_order = "count = 3, start-in-order = true"
        self.play(file.replace("coordinator = { count = 3", "coordinator = { " + in_order), "--time-limit=1", "--nemesis=none")
        said = self.clew(file.replace("store = { count = 3", "store = { " + in_order), "test", "my.toml", "--cluster=sim", "--op-timeout=1s", code=4)
        self.assertRegex(said.stderr, r"on n4: .*start-in-order \(my.toml:\d+\) waits for it")

    def test_each_mistake_gets_one_line(self):
        for old, new, words, message in [
            ("", "", ["--nodes=3"], "need 6 nodes (3 coordinator, 3 store), not 3"),
            ("", "", ["--nemesis=kill:one@stor"], "did you mean 'store'"),
            (f'[[leader]]\nrole = "coordinator"\n{STATUS}', "", ["--nemesis=kill:leader@coordinator"], "the role coordinator has no leader"),
            ('role = "store"\nport', "port", [], "needs the role that clients connect to"),
            ('name = "store"\nrole = "store"', 'name = "store"\nrole = "coordinator"', [], "the role store runs nothing"),
            ('name = "store"\nrole = "store"', 'name = "store"\nrole = "stores"', [], "unknown role 'stores'"),
            ("store = { count = 3 }", "store = { count = 3, quorum = 4 }", [], "quorum must be a number of nodes from 0 to 3"),
            (f'role = "coordinator"\n{STATUS}', STATUS, [], "is the second of the role store"),
            ("[roles]", '[log]\nelected = "x"\n[roles]', [], "log is for nodes that are all alike"),
        ]:
            with self.subTest(message):
                code = 4 if any("@" in it for it in words) else 254
                said = self.clew(TWO_ROLES.replace(old, new), "test", "my.toml", "--cluster=sim", *words, code=code).stderr
                self.assertIn(message, said.splitlines()[-1])


class OneRole(Case):
    """As an import writes it, with a value of its own for each node."""

    FILE = file_with({
        "[roles]": "store = { count = 3 }",
        "[variables]": 'own = { role = "store", each = ["n1", "n2", "n3"] }',
        "[client]": 'role = "store"\nport = 8080',
    }).replace("--name={node}", "--name={own}").replace('"name": "{node}"', '"name": "{own}"')

    def test_it_has_the_tables_and_faults_of_equal_nodes(self):
        (self.home / "faults.toml").write_text("""fault = [
            { fault = "elect", target = "follower", at = "500ms", lasts = "1s" },
            { fault = "quorum", kind = "commit", at = "2s", lasts = "2s" },
            { fault = "membership", kind = "transfer", target = "n2", at = "5s", lasts = "1s" },
            { fault = "membership", kind = "replace", target = "n1", at = "7s", lasts = "1s" }]""")
        faults = self.play(self.FILE, "--schedule=faults.toml", "--time-limit=11")["faults"]
        self.assertLessEqual({("elect", True), ("quorum", True), ("membership", True)}, {(it["fault"], it["verified"]) for it in faults})
        self.assertTrue(faults[-1]["verified"])

    def test_its_count_and_its_quorum_still_hold(self):
        for file, words, code, message in [
            (self.FILE, ["--nodes=5"], 254, "need 3 nodes (3 store), not 5"),
            (self.FILE, ["--nemesis=kill:one@store"], 4, "leave out @store"),
            (self.FILE.replace("count = 3", "count = 3, quorum = 1"), [], 254, "remove it, or the role's quorum"),
        ]:
            with self.subTest(message):
                self.assertIn(message, self.clew(file, "test", "my.toml", "--cluster=sim", "--dry-run", *words, code=code).stderr)


class DefaultFaults(Case):
    def kinds(self, results):
        return {it["fault"].replace("power-loss", "kill") for it in results["faults"] if it["verified"]}

    def test_a_system_without_a_leader_gets_the_rounds_that_need_none(self):
        results = self.play(file_with(ALIKE | {"[leader]": None}), "--nodes=3", "--time-limit=60")
        self.assertLessEqual({"partition", "kill", "pause"}, self.kinds(results))
        rounds = {it["id"].split("#")[0] for it in results["faults"] if "/" in it["id"]}
        self.assertLessEqual({"leader-cut", "minority-away", "all-clocks-behind"}, rounds)
        self.assertFalse([it for it in results["faults"] if "hit:" not in it["target"] and ("leader" in it["target"] or "follower" in it["target"])])

    def test_a_system_that_lacks_a_leader_is_not_told_to_name_one(self):
        for facts, is_told in ("[]", True), ('["leader"]', False):
            said = self.clew(file_with(ALIKE | {"[leader]": None, "[facts]": f"lacks = {facts}"}), "test", "my.toml",
                             "--cluster=sim", "--nodes=3", "--rate=10", "--time-limit=1", "--nemesis=none").stdout
            self.assertEqual(("No election" in said, "[leader]" in said), (is_told, is_told), said)

    def test_a_system_that_is_slow_to_restart_gets_each_kind(self):
        for seconds in 8, 35:
            file = file_with(ALIKE | {"[facts]": f'slowest-start = "{seconds + 5}s"'}).replace(
                'command = ["python3"', f"command = ['sh', '-c', 'sleep {seconds}; exec \"$@\"', 'sh', 'python3'")
            self.assertLessEqual({"partition", "kill", "pause"}, self.kinds(self.play(file, "--nodes=3", "--time-limit=59")))
