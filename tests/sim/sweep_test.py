"""The sweep, looking before a cure, and generated rounds outside a search."""

import json
from xml.etree import ElementTree

from explore_test import Search
from simulator_test import setUpModule  # noqa: F401
from support.seeds import seed_for
from whole_life_test import SHARING_NODE, SHARING_SYSTEM

# A start that is interrupted between its two lines leaves the node stuck until the next restart.
FRAGILE_START = """
import pathlib, sys, time
half_done = pathlib.Path(sys.argv[1], "half-done")
was_interrupted = half_done.exists()
time.sleep(0.03)
half_done.touch()
print("step 1: replaying", flush=True)
time.sleep(0.005)
half_done.unlink()
print("step 2: serving", flush=True)
"""

# Only a node that was frozen replaces its segment, and it cannot start with both.
FRAGILE_ROTATION = """
import pathlib, sys, threading, time
old, new = (pathlib.Path(sys.argv[1], name) for name in ("old-segment", "new-segment"))
assert not new.exists(), "two segments"
old.touch()
def rotate_after_a_pause():
    while True:
        before = time.monotonic()
        time.sleep(0.2)
        if time.monotonic() > before + 0.5:
            new.touch()
            new.rename(old)
threading.Thread(target=rotate_after_a_pause, daemon=True).start()
"""

# It stops when its disk fails, and does not say so.
SILENT_STOP = """
import os, pathlib, sys, threading, time
def write_until_it_fails():
    try:
        while True:
            pathlib.Path(sys.argv[1], "beat").write_text("x")
            time.sleep(0.05)
    except OSError:
        print("giving up", flush=True)
        os._exit(1)
threading.Thread(target=write_until_it_fails, daemon=True).start()
"""


class Nodes(Search):
    def write(self, node, *faults):
        (self.home / "node.py").write_text(node)
        (self.home / "my.toml").write_text("defaults = { nodes = 3, rate = 30 }" + SHARING_SYSTEM)
        (self.home / "faults.toml").write_text("fault = [" + ",".join(f"{{ {it} }}" for it in faults) + "]")

    def fragile(self, *faults):
        self.write(FRAGILE_START + SHARING_NODE.replace("starts.tell() == 2", "was_interrupted"), *faults)

    def play(self, *words, code):
        return self.clew("test", "my.toml", "--cluster=sim", "--schedule=faults.toml", "--rounds", *words, code=code)

    def lines(self, name):
        return [json.loads(line) for line in (self.home / "store/latest" / name).read_text().splitlines()]


class Steps(Nodes):
    def test_a_step_that_looks_first_does_not_cure_a_stuck_node_unseen(self):
        first = 'id = "a", fault = "kill", target = "n2", at = "1s", lasts = "10ms"'
        second = 'fault = "kill", target = "n2", on = { healed = "a", delay = "1s" }, lasts = "10ms"'
        self.write(SHARING_NODE, first, second)
        self.play(code=0)
        self.write(SHARING_NODE, first, second + ", look = true")
        self.assertIn("A NODE", self.play(code=1))

    def test_a_fault_can_wait_for_a_moment_that_was_observed(self):
        restart = 'id = "r#1/kill", fault = "kill", target = "hit:r#1/mark", on = { applied = "r#1/mark" }, lasts = "10ms"'
        mark = 'id = "r#1/mark", fault = "mark", target = "n2", at = "1s", lasts = "1ms"'
        self.fragile(mark + ", observe = true", restart)
        self.play(code=0)
        moments = {it["match"]: it for it in self.lines("moments.jsonl")}
        self.assertEqual(moments["create half-done"]["event"], "file")
        (line,) = [match for match in moments if "replaying" in match]
        self.assertEqual(moments[line]["node"], "n2")
        self.fragile(mark, restart, f'id = "r#1/hit", fault = "kill", target = "trigger", on = {{ log = "{line}" }}, lasts = "10ms"')
        self.assertIn("A NODE", self.play(code=1))

    def test_a_fault_in_the_first_start_is_a_step_that_is_minimized(self):
        crash = 'if was_interrupted: raise AssertionError("half a file")\n'
        self.write(FRAGILE_START + crash + SHARING_NODE.replace("starts.tell() == 2", "False"),
                   'id = "first-start/kill", fault = "kill", target = "trigger", on = { file = "unlink half" }, lasts = "10ms"',
                   'id = "later/pause", fault = "pause", target = "n1", at = "1s", lasts = "10ms"')
        self.assertIn("while the cluster formed, a kill hit n", self.play(code=1))
        self.clew("minimize", "latest", "--budget=5m", "--jobs=1")
        minimized = (self.home / "store/latest/minimized.toml").read_text()
        self.assertEqual((minimized.count("[[fault]]"), minimized.count("first-start/kill")), (1, 1))

    def test_a_cluster_that_never_forms_leaves_its_run_as_the_latest(self):
        self.write(FRAGILE_START + "if was_interrupted: time.sleep(1000)\n" + SHARING_NODE.replace("starts.tell() == 2", "False"),
                   'id = "first-start/kill", fault = "kill", target = "trigger", on = { file = "unlink half" }, lasts = "10ms"')
        self.play(code=2)
        self.assertEqual(json.loads((self.home / "store/latest/results.json").read_text())["cause_code"], "not-formed")

    def test_a_flood_can_leave_much_data(self):
        (self.home / "faults.toml").write_text('fault = [{ fault = "flood", megabytes = 2, at = "0s", lasts = "1ms" }]')
        self.clew("test", "etcd", "--cluster=sim", "--nodes=1", "--rate=20", "--schedule=faults.toml", "--rounds")
        self.assertGreaterEqual(int(self.lines("schedule.jsonl")[-1]["evidence"].split()[0]) * 32_000, 2_000_000)

    def test_a_test_plays_generated_rounds_by_name(self):
        self.subjects("test", "raft", "--cluster=sim", "--nodes=3", "--nemesis=scenario:crashes", "--time-limit=12", code=0)
        self.assertIn("crashes#1/", " ".join(it["id"] for it in self.lines("schedule.jsonl") if it["verified"]))
        self.assertIn("scenario:walk needs the fault membership", self.subjects("test", "raft", "--nemesis=scenario:walk,kill", code=254))


class Searches(Nodes):
    def swept(self, operation, count):
        rows = self.exploration().get("sweep", {}).get("operations", [])
        return sum(it[count] for row in rows if row["name"] == operation for it in row["faults"])

    def test_the_sweep_learns_a_moment_and_strikes_at_it(self):
        self.fragile()
        # Other operations have two moments from the outset. The first start has only those that were observed.
        self.interrupt_when(lambda _: self.swept("first-start", "played") > 0, "my.toml", "--nemesis=kill", "--nodes=3",
                            "--workload=register", "--time-limit=4", "--jobs=1", "--minimize-for=0")
        search = self.exploration()
        self.assertGreater(next(it["moments"] for it in search["sweep"]["operations"] if it["name"] == "first-start"), 0)
        self.assertIn("rounds of the kind walk", [it["what"] for it in search["not_tested"]])

    def test_a_step_of_the_files_that_only_a_fault_leads_to_gets_a_crash(self):
        self.write(FRAGILE_ROTATION + SHARING_NODE.replace("starts.tell() == 2", "False"))
        self.interrupt_when(lambda _: self.swept("file-steps", "failed") > 0, "my.toml", "--nemesis=kill,pause", "--nodes=3",
                            "--workload=register", "--jobs=1", "--minimize-for=0")
        search = self.exploration()
        self.assertIn("two segments", json.dumps(search["findings"] + search["troubles"]))
        page = ElementTree.parse(self.home / "store/explore/latest/report.html")
        self.assertIn("✗", page.find(".//table[@class='sweep']//td[@class='failed']").text)

    def test_each_source_has_its_turn_and_a_seed_repeats_them(self):
        def search():
            self.interrupt_when(lambda now: now["passed"] + now["failed"] + now["inconclusive"] >= 8, "raft", "--jobs=1", f"--seed={seed}")
            return self.exploration()
        seed = seed_for(self.id())
        first, second = search(), search()
        self.assertEqual(*([(run["seed"], run["exit_code"]) for run in it["runs"][:8]] for it in (first, second)), seed)
        self.assertEqual({it["name"] for it in first["sources"] if it["rounds"] > 2}, {"sweep", "generated", "swarm"}, seed)
        self.assertGreater(first["sweep"]["tiers"][0]["played"], 0, seed)

    def test_a_run_without_a_verdict_is_stored_and_linked(self):
        self.write(SILENT_STOP + SHARING_NODE.replace("starts.tell() == 2", "False"))

        def undecided():
            # A run may also lack a verdict because no fault took effect.
            return [it for it in self.exploration().get("troubles", []) if it["abnormal"] and "Not decided" in it["text"]]

        self.interrupt_when(lambda now: now["failed"] or undecided(), "my.toml", "--nemesis=disk:write-error", "--nodes=3",
                            "--jobs=1", "--minimize-for=0")
        self.assertEqual(self.exploration()["findings"], [])
        trouble = undecided()[0]
        folder = self.home / "store/explore/latest"
        links = [it.get("href") for it in ElementTree.parse(folder / "report.html").findall(".//details//a")]
        self.assertIn((self.home / trouble["folder"] / "report.html").resolve(), [(folder / it).resolve() for it in links])
        self.assertIn("Not decided", self.clew("check", trouble["folder"], code=2))


class Lab(Search):
    def test_a_search_in_the_lab_stores_its_finding(self):
        self.subjects("explore", "etcd", "--cluster=lab", "--serializable", "--nodes=3", "--nemesis=partition", "--fail-fast",
                      "--budget=9m", "--minimize-for=0", code=1)
        search = self.exploration()
        self.assertEqual(search["cluster"], "lab")
        folder = self.home / search["findings"][0]["folder"]
        self.assertTrue((folder / "bug.toml").is_file())
        self.assertFalse((folder / "simulation.json").exists())
