"""clew doctor on a TOML file: a right one, one that lacks tables, and ordinary mistakes."""

import json
import os
import signal
import subprocess
import sys
import tomllib
from pathlib import Path

from support.machine import require_cluster
from toml_store import CLEW, FILE, StoreCase, client_program, file_with

ONLY_KEYS = dict.fromkeys(["[members]", "[state]", "[snapshot]", "[defragment]", "[stacks]"])
SHORT = file_with(ONLY_KEYS)


def setUpModule():
    require_cluster()


class DoctorCase(StoreCase):
    def doctor(self, file, code=0, **environment):
        return json.loads(self.clew(file, "doctor", "my.toml", "--json", code=code, **environment).stdout)["lines"]

    def names(self, right, wrong, toml=None, file=SHORT, at=None):
        """With `wrong` in place of `right`, its line alone is named, or the one that has `at`."""
        self.assertIn(right, file)
        changed = file.replace(right, wrong, 1)
        number = changed.count("\n", 0, changed.index(at) if at else file.index(right)) + 1
        found = [line for line in self.doctor(changed, 254) if line["status"] == "wrong"]
        self.assertEqual([line["line"] for line in found], [number], found)
        if toml is not None:
            self.assertIn(toml, found[0]["toml"])
        return found[0]


class Replication(DoctorCase):
    def test_nodes_that_do_not_know_each_other(self):
        self.clew("", "new", "apart", code=0)
        lines = self.doctor((self.home / "apart.toml").read_text().replace("{peers}", "{address}"), 254)
        self.assertRegex(next(line["text"] for line in lines if line["status"] == "wrong"), r"a write to n\d did not reach")


class Groups(DoctorCase):
    def test_it_shows_the_names_that_each_table_finds(self):
        server = [sys.executable, "-BS", str(Path(__file__).parents[1] / "sim/sharded_raft.py")]
        said = {line["table"]: line["text"] for line in self.doctor(f"""
            service.command = {json.dumps([*server, "Sound", "7", "3", "{address}", "{peers}", "{data}"])}
            defaults.nodes = 3
            lists.peers = "{{address}}"
            leader = {{ request = "GET /groups", each = "/groups", group = "/id", leader = "/leader", term = "/term" }}
            log = {{ group = "group {{group}} ", leads = "group {{group}}: elected in term {{term}}" }}
            [client]
            port = 8080
            read = {{ request = "GET /kv/{{key}}", value = "/value", absent = 404 }}
            write = {{ request = "PUT /kv/{{key}}", body = "{{value}}", fail = {{ status = 503, text = "no leader" }} }}""")}
        names = '"1", "2", "3", "4", "5" and 2 more'
        self.assertIn(names, said["[leader]"])
        self.assertIn(f'leads ({names}), group ("1:", "2:"', said["[log]"])


class Redirects(DoctorCase):
    def test_a_redirect_is_tried_as_a_workload_would_meet_it(self):
        for file, status in (SHORT, "works"), (SHORT.replace(', "redirect"]', "]"), "missing"):
            self.assertEqual([it["status"] for it in self.doctor(file) if it["table"] == "redirects"], [status])


class Waiting(DoctorCase):
    def test_it_names_what_it_waits_for_and_keeps_all_at_ctrl_c(self):
        steps = {"[[setup]]": 'request = "GET /status"', "[[ready]]": 'request = "GET /never"'}
        (self.home / "my.toml").write_text(file_with(ONLY_KEYS | steps))
        with subprocess.Popen([CLEW, "doctor", "my.toml", "--json"], cwd=self.home, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, env=os.environ | {"TMPDIR": str(self.home)}) as doctor:
            waiting = next((line for line in doctor.stderr if "waiting for [[ready]]" in line), "")
            doctor.send_signal(signal.SIGINT)
            told = json.loads(doctor.communicate(timeout=60)[0])
        self.assertRegex(waiting, r"waiting for \[\[ready\]\] on n1 \(.*\); n1: GET /never -> HTTP 404")
        self.assertEqual((doctor.returncode, told["interrupted"]), (130, True))
        self.assertEqual([(line["table"], line["status"]) for line in told["lines"]],
                         [("[[setup]]", "works"), ("the rest", "untried")])
        self.assertIn("waiting for [[ready]] on n1", told["lines"][-1]["text"])
        self.assertIn("serving", (Path(told["logs"]) / "nodes/n1/log").read_text())


class RightFile(DoctorCase):
    def test_each_table_works_also_in_the_simulator(self):
        require_cluster("simulator")
        lines = {line["table"]: line for line in self.doctor(FILE) if line["status"] != "missing"}
        self.assertEqual({line["status"] for line in lines.values()}, {"works"}, lines)
        headers = {header for header in FILE.splitlines() if header.startswith("[")} - {"[lists]", "[client]"}
        changes = {f"[members.{name}]" for name in ("add", "add-learner", "promote", "remove", "transfer")}
        self.assertEqual(set(lines), headers | changes | {"broken", "redirects", "workloads", "simulator"})
        self.assertRegex(lines["[leader]"]["text"], r"after a kill of n\d, .*n\d leads term")
        self.assertEqual(list(self.home.glob("clew-doctor-*")), [])

    def test_get_and_put_are_enough_and_the_leader_is_found(self):
        file = file_with(ONLY_KEYS | {"[client.cas]": None, "[leader]": None, "[log]": None})
        missing = {line["table"]: line["toml"] for line in self.doctor(file) if line["status"] == "missing"}
        self.assertIn("[client.cas]", missing)
        suggested = tomllib.loads("\n".join(missing["[leader]"] + missing["[log] elected"]))
        self.assertEqual(suggested, {name: tomllib.loads(FILE)[name] for name in ("leader", "log")})

    def test_a_status_needs_no_term(self):
        lines = self.doctor(file_with(ONLY_KEYS | {"[leader]": 'request = "GET /status"\nleader = "/leader"', "[log]": None}))
        (line,) = (line for line in lines if line["table"] == "[leader]")
        self.assertRegex(line["text"], r"^n\d leads; after a kill of n\d, .*n\d leads$")

    def test_a_client_program_needs_no_cas(self):
        lines = self.doctor(file_with(ONLY_KEYS | client_program("read", "write", "concurrent")))
        self.assertEqual({line["table"]: line["status"] for line in lines if line["table"].startswith("[client]")},
                         {"[client] read": "works", "[client] write": "works", "[client] cas": "missing", "[client] delete": "missing"})


class Mistakes(DoctorCase):
    def test_the_clients_port(self):
        self.names("port = 8080", "port = 8081", "port = 8080")

    def test_a_flag_of_the_server(self):
        self.assertIn("required: --listen", self.names("--listen=", "--lissen=")["text"])

    def test_the_port_of_the_peers(self):
        self.names("{address}:9000", "{address}:9001")

    def test_the_path_of_a_read(self):
        self.names("GET /kv/{key}", "GET /keys/{key}", 'request = "GET /kv/{key}"')

    def test_the_place_of_the_value(self):
        self.names('value = "/value"', 'value = "/index"', 'value = "/value"')

    def test_a_value_below_its_key(self):
        self.names('value = "/value"', 'value = "/data"', 'value = "/{key}"', SHORT.replace("GET /kv/{key}", "GET /kv/{key}?keyed"))

    def test_no_rule_for_an_absent_key(self):
        line = self.names("absent = 404\n", "", "absent = 404", at="[client.read]")
        self.assertRegex(line["evidence"][0], r'GET /kv/\S+ -> HTTP 404: \{"error": "no such key"')

    def test_the_body_of_a_write(self):
        self.names('{"value": {value}}', '{"val": {value}}')

    def test_the_status_of_a_refusal(self):
        self.names("refused = 409", "refused = 412", "refused = 409")

    def test_a_node_s_own_name_as_the_leader(self):
        self.names('leader = "/leader"', 'leader = "/name"', 'leader = "/leader"')

    def test_a_timeout_as_a_failure(self):
        self.assertIn("took effect", self.names('fail = [{ status = 503, text = "no leader" }, "redirect"]', "fail = 503")["text"])


class OtherMistakes(DoctorCase):
    def test_a_refusal_that_errors_match_too(self):
        flat = file_with(ONLY_KEYS | {"[client.cas]": """request = "POST /kv/{key}?flat"
            body = '{"old": {old}, "new": {new}}'\nok = { at = "/swapped", is = true }\nrefused = 409"""})
        line = self.names("refused = 409", 'refused = { status = 200, missing = "/swapped" }', file=flat)
        self.assertIn('HTTP 200: {"error": ', line["evidence"][0])

    def test_a_set_up_that_passes_with_an_error(self):
        file = file_with(ONLY_KEYS | {"[[setup]]": 'request = "POST /second-try"'})
        self.names("POST /second-try", "POST /second-try?flat", 'ok = { status = 200, missing = "/error" }', file, "[[setup]]")

    def test_an_index_as_the_term(self):
        self.names('term = "/term"', 'term = "/index"', 'term = "/term"')

    def test_an_election_line_that_followers_log_too(self):
        self.names('"became leader in term "', '" in term "', 'elected = "became leader in term "')

    def test_a_server_on_loopback(self):
        self.assertIn("loopback", self.names("--listen={address}", "--listen=127.0.0.1")["text"])

    def test_an_alarm_in_a_healthy_log(self):
        self.names("Traceback", "serving")

    def test_the_place_of_the_members(self):
        self.names('each = "/members"', 'each = "/nodes"', file=FILE)

    def test_a_member_that_is_added_under_another_id(self):
        store = self.home / "store.py"  # Its ids are its names, unless the request gives another.
        store.write_text(store.read_text().replace('{"id": int(name[1:]) - 1,', '{"id": self.state.get(name, name),')
                         .replace("name = body.get(\"name\") or f\"n{int(body['id']) + 1}\"", 'name = body.get("name") or body["id"]')
                         .replace('members[name] = body["address"]', 'members[name], self.state[name] = body["address"], body.get("id", name)'))
        file = FILE.replace('"id": {id}', '"id": "{id}"')
        line = self.names("""add", body = '{""", """add", body = '{"id": "{id}", """, file=file)
        self.assertRegex(line["text"], r"listed again with the id \d, but its id was n\d")

    def test_a_leader_whose_name_is_unknown(self):
        line = self.names('leader = "/leader"', 'leader = "/role"')
        self.assertIn("is no node's name or address", line["text"])

    def test_a_state_that_differs_by_node(self):
        self.names('request = "GET /state"\nhash = "/hash"', 'request = "GET /status"\nhash = "/name"', file=FILE, at='hash = "')

    def test_a_misspelled_operation(self):
        said = self.clew(SHORT.replace("client.write", "client.wirte"), "doctor", "my.toml", code=254).stderr
        self.assertRegex(said, r"my.toml:20: .*did you mean 'write'")

    def test_a_secret_is_not_shown(self):
        file = SHORT.replace("GET /kv/{key}", "GET /kv/{key}?token={env:TOKEN}").replace("absent = 404", "")
        said = self.clew(file, "doctor", "my.toml", code=254, TOKEN="opensesame123")
        self.assertIn("?token=*** -> HTTP 404", said.stdout)
        self.assertNotIn("opensesame123", said.stdout + said.stderr)
