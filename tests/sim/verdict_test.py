"""The whole verdict: no planted symptom passes under any fault, and a sound cluster is never accused."""

import itertools
import json
import os
import random
import shutil

from simulator_test import CLEW, HERE, Case, run, setUpModule  # noqa: F401
from support.seeds import seed_for

# Each with the checks of which one must fail. With one serving node, its silence is that of the cluster.
SYMPTOMS = {"none": set(), "dead": {"incidents"}, "exit": {"incidents"}, "crash": {"crashes"}, "panic": {"server-health"},
            "stall": {"rejoin"}, "lost-write": {"linearizable"}, "divergence": {"linearizable"},
            "outage": {"progress"}, "no-writes": {"rejoin"}, "no-reads": {"progress"}, "locked-key": {"dead-keys"}}
# Each with what the system's file says of it.
SHAPES = {"all": "", "leader": "", "witness": "witnesses = 1", "non-voter": "", "slow-start": 'facts.slowest-start = "60s"'}
# Those that the simulator can aim at a node of any system with members.
FAULTS = ["kill", "pause", "shutdown", "power-loss", "partition", "hold", "packet:delay", "packet:loss", "cpu", "stall",
          "connection:reset", "clock:jump", "disk:slow-fsync", "disk:hanging-fsync", "disk:lying-fsync",
          "disk:fsync-error", "disk:write-error", "disk:read-error", "disk:full", "disk:bit-rot", "damage", "erase",
          "wipe", "membership:remove", "membership:replace"]
# Symptoms begin after 4 s, on n3.
PLACES = {"before": ("n3", "1s", "1s"), "during": ("n3", "3500ms", "1500ms"), "elsewhere": ("n2", "3500ms", "1500ms"),
          "long": ("n3", "1s", "70s"), "all": ("all", "1s", "2s")}
LENGTHS = [7, 50]
MEMBERSHIP = {"wipe", "membership:remove", "membership:replace"}
# No system has to survive these, or a server may stop for them. A symptom may then be unknown, or another check's.
EXCUSING = MEMBERSHIP | {"disk:lying-fsync", "disk:bit-rot", "damage", "erase", "shutdown", "disk:fsync-error", "disk:write-error",
                         "disk:read-error", "disk:full"}

# Where a symptom may pass, and the rule that must then be named: symptoms, faults, places.
EXCEPTIONS = {
    "corrupted-data": ({"dead", "exit", "crash", "panic", "stall", "no-writes"}, {"disk:bit-rot", "damage", "erase"},
                       {"before", "during", "long", "all"}),
}


def is_possible(symptom, shape, fault, place):
    if fault in MEMBERSHIP and (shape != "all" or place in ("long", "all")):
        return False
    if (shape, place) == ("leader", "long"):  # No other node takes over.
        return False
    if place == "all":
        return fault in ("kill", "pause", "shutdown", "power-loss")
    # In a slow start, n3 may not get as far as its symptom.
    return not (shape == "slow-start" and symptom in ("lost-write", "divergence") and place != "elsewhere")


class Planted(Case):
    def setUp(self):
        super().setUp()
        for name in "planted.py", "planted.toml":
            shutil.copy(HERE / "servers" / name, self.home)

    def add_to_file(self, line):
        file = self.home / "planted.toml"
        file.write_text(line + "\n" + file.read_text())

    def words(self, symptom, fault, target="n3", at="1s", lasts="1s", length=7):
        name, _, kind = fault.partition(":")
        more = (f'kind = "{kind}"\n' if kind else "") + ("share = 1\n" if name in ("disk", "damage") else "")
        (self.home / "faults.toml").write_text(f'[[fault]]\nfault = "{name}"\ntarget = "{target}"\nat = "{at}"\nlasts = "{lasts}"\n{more}')
        return ["planted.toml", "--cluster=sim", f"--symptom={symptom}", f"--time-limit={length}", "--keys=2",
                "--schedule=faults.toml" if fault else "--nemesis=none"]

    def play(self, symptom, fault="", *more, code, **when):
        said = self.clew("test", *self.words(symptom, fault, **when), *more, code=code)
        self.clew("check", "latest", code=code)
        return said

    def tolerated(self):
        """The terminal only counts them if there are several kinds."""
        return "\n".join(f"{it['rule']}: {it['example']}" for it in self.recorded("results.json")["tolerated"])

    def code_of_a_sound_run(self):
        """It passes if its fault took effect, and is unknown if not."""
        return 0 if any(it["verified"] for it in self.faults()) else 2

    def rules(self):
        return {it["rule"] for it in self.recorded("results.json")["tolerated"]}


class Property(Planted):
    def check(self, symptom):
        cases = [it for it in itertools.product(SHAPES, FAULTS, PLACES, LENGTHS) if is_possible(symptom, *it[:3])]
        rng = random.Random(seed_for(symptom))
        each = int(os.environ.get("CLEW_TEST_SCALE", "1")) * (2 if symptom == "none" else 1)
        for shape in SHAPES:
            for case in rng.sample([it for it in cases if it[0] == shape], each):
                seed = seed_for(f"{symptom} {case}")
                with self.subTest(case=case, seed=seed):
                    self.check_case(symptom, *case, seed)

    def check_case(self, symptom, shape, fault, place, length, seed):
        shutil.copy(HERE / "servers/planted.toml", self.home)
        self.add_to_file(SHAPES[shape])
        length = (78 if place == "long" else length) + (40 if symptom == "locked-key" else 0)  # Its key needs a few writes.
        words = self.words(symptom, fault, *PLACES[place], length)
        done = run(CLEW, "__trial", *words, f"--shape={shape}", "--ops-per-key=10000", "--rate=15", f"--seed={seed}", cwd=self.home)
        self.assertIn(done.returncode, (0, 1, 2), done.stderr)
        results = self.recorded("results.json")
        # A fault without effect makes any run unknown, which would say nothing of the symptom.
        failed = {it["name"] for it in results["checkers"] if it["verdict"] == "invalid"}
        doubts = {it["name"] for it in results["checkers"] if it["verdict"] == "unknown"}
        if symptom == "none":
            self.assertEqual(failed | doubts - {"activity"}, set(), results["sentence"])
            self.assertEqual(done.returncode, self.code_of_a_sound_run(), results["sentence"])
        elif fault not in EXCUSING:
            checks = {"progress"} if shape == "leader" and SYMPTOMS[symptom] == {"rejoin"} else SYMPTOMS[symptom]
            self.assertEqual(done.returncode, 1, results["sentence"])
            self.assertLessEqual(checks, failed, results["sentence"])
        elif not failed | doubts:
            allowed = {rule for rule, (symptoms, faults, places) in EXCEPTIONS.items()
                       if symptom in symptoms and fault in faults and place in places}
            self.assertTrue(allowed & self.rules(), results["tolerated"])


for each in SYMPTOMS:
    setattr(Property, "test_" + each.replace("-", "_"), lambda self, symptom=each: self.check(symptom))


class Incidents(Planted):
    def test_a_clean_stop_on_a_disk_error_is_shown_and_a_segfault_fails(self):
        self.assertRegex(self.play("none", "disk:write-error", code=0), "tolerated .*disk-error")
        self.assertRegex(self.tolerated(), "disk-error.*cannot write the journal")
        for file in "junit.xml", "summary.md", "report.html":
            self.assertIn("disk-error", (self.latest() / file).read_text())
        self.assertIn("A SERVER CRASHED", self.play("careless", "disk:write-error", code=1))

    def test_an_exit_fails_unless_the_file_expects_it(self):
        self.assertRegex(self.play("exit", code=1), r"(?s)A SERVER EXITED.*the log has a gap")
        self.add_to_file('facts.exits-by-design = ["has a gap"]')
        self.assertIn("tolerated exits-by-design", self.play("exit", code=0))
        self.assertIn("its log: nodes/n3/log", self.play("dead", code=1))

    def test_a_non_voter_makes_no_majority(self):
        self.play("none", "kill", "--shape=non-voter", code=0, at="5s", lasts="70s", length=95)
        self.assertIn("progress under some faults", str(self.recorded("results.json")["coverage"]["not_tested"]))

    def test_a_short_run_waits_for_a_silent_node(self):
        self.assertIn("A NODE STOPS SERVING", self.play("stall", code=1))

    def test_what_nothing_explains_is_unknown_unless_it_is_waived(self):
        self.assertIn("not by clew", self.play("killed", code=2))
        self.assertIn('{"done": true, "error": null}', self.play("garbage", code=2))
        self.add_to_file('known_issue = [{ fingerprint = "*:unknown-malformed-response:*", reason = "ticket" }]')
        self.assertIn("tolerated known-issue", self.play("garbage", code=0))

    def test_a_refused_removal_has_changed_nothing(self):
        self.assertIn("no fault took effect", self.play("refuses", "membership:remove", code=2))
        self.assertEqual(self.faults()[0]["heal_code"], "members-kept")

    def test_a_search_shows_what_it_tolerated_and_how_thin_it_is(self):
        said = self.clew("explore", "planted.toml", "--nemesis=disk:write-error", "--budget=15s", "--jobs=1")
        self.assertRegex(said, r"(?s)NO FINDING IN .*\d+ RUN.*No .*snapshot installation.*\[log].*tolerated disk-error")
        junit, = self.home.glob("store/explore/2*/junit.xml")
        self.assertIn("cannot write the journal", junit.read_text())


class Evidence(Planted):
    def test_a_pattern_that_gives_up_leaves_no_verdict(self):
        self.add_to_file(r"log.snapshot-taken = '((.+)+)+\1\d{9}'")
        self.assertIn("takes too long on a text of", self.clew("test", *self.words("panic", ""), code=254))

    def test_a_secret_hides_no_panic(self):
        (self.home / "level.txt").write_text("error")
        self.add_to_file('service.environment = { LOG_LEVEL = "{file:level.txt}" }')
        self.assertIn("reported 'panic: runtime error: index out of range'", self.play("panic", code=1))

    def test_a_list_of_alarms_hides_no_data_race(self):
        self.add_to_file('broken = ["corrupt"]')
        self.assertIn("DATA RACE", self.play("race", code=1))

    def test_a_refusal_that_names_the_leader_is_an_operation_of_its_own(self):
        for way in "hint", "redirect":
            self.play(way, code=0)
            history = map(json.loads, (self.latest() / "history.jsonl").read_text().splitlines())
            outcomes = [op["type"] for op in history if (op["f"], op.get("node")) == ("write", "n3")]
            self.assertGreater(outcomes.count("ok"), outcomes.count("fail"))
            self.play(way + "-applied", "", "--concurrency=30", "--rate=100", code=1)

    def test_a_redirected_write_may_have_happened_unless_the_file_denies_it(self):
        file = self.home / "planted.toml"
        file.write_text(file.read_text().replace(', "redirect"]', "]"))
        self.play("redirect-applied", "", "--concurrency=30", "--rate=100", code=0)
        history = map(json.loads, (self.latest() / "history.jsonl").read_text().splitlines())
        self.assertEqual({op["type"] for op in history if op.get("error", "").startswith("redirected")}, {"info"})

    def test_a_power_loss_names_its_files_and_those_out_of_its_reach(self):
        self.play("none", "power-loss", "--rate=200", code=0, length=3)
        self.assertIn("lost journal (1 page", self.faults()[0]["evidence"])
        self.assertIn("they wrote to journal in {folder}", self.play("outside", "power-loss", code=2))


class Handicaps(Planted):
    COARSE = "--seed=1"  # Its world has coarse timers.

    def test_a_stalled_server_gets_true_timers(self):
        self.play("paced", "kill", self.COARSE, code=0)
        self.assertRegex(self.tolerated(), "short-stall.*true timers")
        self.assertNotIn("short-stall", self.play("paced", "kill", self.COARSE, "--true-timers", code=0))

    def test_clients_wait_for_a_server_that_has_become_slow(self):
        self.play("slow", "kill", target="all", at="3s", code=0)
        self.assertRegex(self.tolerated(), "short-stall.*--op-timeout")

    def test_only_a_failure_that_needs_coarse_timers_is_unknown(self):
        self.assertIn("none of eight with --true-timers", self.play("watchdog", "kill", self.COARSE, "--fail-fast", code=2))
        self.assertIn("also fails with --true-timers", self.play("crash", "kill", self.COARSE, code=1))
