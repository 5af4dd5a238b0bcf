"""Stalls at places in a server's code, and the functions that a search never entered.

CLEW_TEST_GO names another go command, to try a further release.
"""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path

from explore_test import Search
from known_issues_test import SYSTEM
from simulator_test import CLEW, HERE, setUpModule  # noqa: F401

GO = os.environ.get("CLEW_TEST_GO") or shutil.which("go") or "/usr/local/go/bin/go"
CACHED = (HERE / "servers/cached.go").read_text()
CACHED_SYSTEM = """
single-server = true
service.command = ["{here}/program"]
[client]
port = 8080
read = { request = "GET /{key}", value = "/value" }
write = { request = "PUT /{key}", body = "{value}" }
"""
RACY_LINES = [number for number, line in enumerate(CACHED.splitlines(), 1) if line.endswith("// race")]
FIXED = re.sub(r".*// race\n", "", CACHED)


class Inside(Search):
    def tool(self, *words, **variables):
        if not shutil.which(words[0]):
            self.skipTest(f"there is no {Path(words[0]).name}")
        return subprocess.check_output(words, cwd=self.home, text=True, timeout=600, env=os.environ | variables)

    def build_go(self, source, *flags):
        (self.home / "go.mod").write_text("module example.test/store\ngo 1.18\n")
        (self.home / "cached.go").write_text(source)
        (self.home / "my.toml").write_text(CACHED_SYSTEM)
        self.tool(GO, "build", "-buildvcs=false", "-o", "program", *flags)

    def play(self, *faults, code, words=()):
        (self.home / "faults.toml").write_text("fault = [" + ",".join(f"{{ {it} }}" for it in faults) + "]")
        return self.clew("test", "my.toml", "--cluster=sim", "--schedule=faults.toml", "--rate=200", "--keys=2",
                         "--concurrency=6", "--time-limit=5", *words, code=code)

    def before_the_server(self, command):
        (self.home / "my.toml").write_text(SYSTEM.replace("service.command = [", f"service.command = ['sh', '-c', '{command}; exec \"$@\"', 'sh', "))

    def search(self, *words):
        """Its page, and by name whether each function was entered."""
        self.assertEqual(self.interrupt_when(lambda now: now["passed"] + now["failed"] >= 3, "my.toml", "--nemesis=pause",
                                             "--time-limit=6", "--jobs=1", *words, program=CLEW), 130)
        page = (self.home / "store/explore/latest/report.html").read_text()
        return page, {it["name"]: it["entered"] for it in self.exploration()["code"]["functions"]}


def stall(where, each='each = "40ms",'):
    return f'id = "s", fault = "stall", target = "n1", at = "200ms", {each} lasts = "4s", {where}'


class Stalls(Inside):
    def test_a_named_line_shows_the_race_in_a_stripped_server(self):
        self.build_go(CACHED, "-ldflags=-s -w")
        said = self.play(stall(f'place = "cached.go:{RACY_LINES[1]}"'), code=1)
        self.assertIn("The failure is repeatable", said)
        self.assertRegex((self.latest() / "report.html").read_text(), rf"n1 stalled for [\d.]+.ms at cached.go:{RACY_LINES[1]}")
        self.play(stall('place = "main.put"'), code=0)

    def test_a_search_names_the_line_and_verifies_only_a_true_fix(self):
        self.build_go(CACHED)
        said = self.clew("explore", "my.toml", "--nemesis=stall", "--fail-fast", "--jobs=1", "--minimize-for=3m", code=1)
        self.assertRegex(said, r"stall n1 at cached.go:\d+")  # A stall under the lock can open the race too.
        self.assertRegex((self.home / "store/explore/latest/report.html").read_text(), r"at cached.go:\d+ in main.get\b")
        shutil.copy(self.latest() / "bug.toml", self.home)
        verify = ["reproduce", "bug.toml", "--fixed", "--jobs=1", "--seed=1"]
        self.build_go("\n" * 4 + CACHED)  # The first lock is now on the line of the race.
        self.assertIn("still fails", self.clew(*verify, code=1))
        self.build_go(CACHED.replace("get(", "fetch("))
        self.assertIn("cannot tell", self.clew(*verify, code=2))
        self.build_go(FIXED)
        self.assertIn("not seen", self.clew(*verify))

    def test_a_package_goes_by_its_name_without_the_major_version(self):
        (self.home / "raft/v3").mkdir(parents=True)
        (self.home / "raft/v3/raft.go").write_text('package raft\nimport "time"\n//go:noinline\nfunc Tick() {\nfor { time.Sleep(time.Second) } }')
        (self.home / "tick.go").write_text('package main\nimport "example.test/store/raft/v3"\nfunc init() { go raft.Tick() }')
        self.build_go(FIXED)
        self.play(stall('place = "raft.Tick"'), code=0)
        self.assertIn("raft.go:5 in raft.Tick", self.faults()[0]["evidence"])

    def test_no_site_changes_what_a_program_computes(self):
        shutil.copy(HERE / "servers/self_checking.go", self.home)
        for flags in [(), ("-buildmode=pie", "-ldflags=-linkmode=external")]:
            self.build_go(FIXED, *flags)
            for where in ('place = "main.compute"', "slices = 1"):
                self.play(stall(where, 'each = "8ms",'), code=0, words=["--true-timers"] * bool(flags))
                (fault,) = self.faults()
                self.assertGreater(int(re.search(r"stalled (\d+) times", fault["evidence"])[1]), 100)
                self.assertTrue(fault["verified_healed"])

    def test_a_fault_is_healed_only_when_its_goroutine_runs_again(self):
        self.build_go(FIXED)
        self.play(stall('place = "main.put"', ""), code=0)
        (fault,) = self.faults()
        (only,) = fault["hit"]["stalls"]
        self.assertTrue(fault["healing"] < fault["applied"] + only["after_ns"] + only["ns"] <= fault["healed"] + 100_000, fault)

    def test_a_run_that_stalls_nowhere_is_no_pass(self):
        self.build_go(FIXED)
        self.assertIn("no code at 'main.gone'", self.play(stall('place = "main.gone"'), code=2))
        program = self.home / "program"
        program.write_bytes(re.sub(rb"go1\.\d\d", b"go1.99", program.read_bytes()))
        self.assertIn("built by go1.99", self.play(stall('place = "main.get"'), code=2))
        self.assertIn("need a place or slices", self.play(stall("skip = 1"), code=254))

    def test_a_crash_strikes_at_a_function_of_c(self):
        (self.home / "a.cpp").write_text("""#include <unistd.h>
            void commit() { write(1, "committed\\n", 10); }
            int main() { sleep(3); write(1, "prepared\\n", 9); commit(); }""")
        self.tool("g++", "-g", "-o", "program", "a.cpp")
        self.before_the_server("mkdir once && {here}/program & true")
        self.play(stall('place = "commit"', ""), 'fault = "kill", target = "hit:s", on = { applied = "s" }, lasts = "100ms"', code=0)
        self.assertEqual(re.findall("prepared|committed", (self.latest() / "nodes/n1/log").read_text()), ["prepared"])


class Functions(Inside):
    def assert_agreement(self, ours, theirs):
        """Both are by file and line. Prints the figures of the manual."""
        wrong = [place for place, is_entered in ours.items() if theirs.get(place, is_entered) != is_entered]
        print(f"{len(theirs)} functions, {len(ours.keys() & theirs.keys())} listed, {len(wrong)} disagree")
        self.assertEqual(wrong, [])
        self.assertGreater(len(ours.keys() & theirs.keys()), len(theirs) / 2)
        self.assertEqual(set(ours.values()), {True, False})

    def by_line(self):
        self.search()
        return {(Path(it["file"]).name, it["line"]): it["entered"] for it in self.exploration()["code"]["functions"]}

    def test_the_list_agrees_with_go_build_cover(self):
        root, release = self.tool(GO, "env", "GOROOT", "GOVERSION").split()
        for package in ("encoding/xml", "regexp/syntax"):
            shutil.copytree(Path(root, "src", package), self.home / Path(package).name, ignore=shutil.ignore_patterns("*_test.go"))
        (self.home / "go.mod").write_text(f"module example.test/store\ngo {release[2:6]}\n")
        (self.home / "main.go").write_text("""package main
            import ("example.test/store/syntax"; "example.test/store/xml")
            type T struct { A []int `xml:"a"` }
            func main() {
                tree, _ := syntax.Parse(`(a|bc)*[x-z]{2}`, syntax.Perl)
                program, _ := syntax.Compile(tree.Simplify())
                text, _ := xml.Marshal(T{[]int{len(program.String()), len(tree.String())}})
                xml.Unmarshal(text, &T{})
            }""")
        self.tool(GO, "build", "-buildvcs=false", "-cover", "-o", "covered")
        self.tool(self.home / "covered", GOCOVERDIR=str(self.home))
        rows = re.findall(r"(\w+\.go):(\d+):.*?([\d.]+)%", self.tool(GO, "tool", "covdata", "func", "-i=."))
        theirs = {(file, int(line)): share != "0.0" for file, line, share in rows}
        self.before_the_server("{here}/program")
        for flags in ("-ldflags=-s -w", "-gcflags=./...=-l"):
            self.tool(GO, "build", "-buildvcs=false", flags, "-o", "program")
            self.assert_agreement(self.by_line(), theirs)

    def build_native(self, *flags):
        body = "".join(f"int f{n}(int x) {{ return x % 3 ? f{n // 2}(x / 2) + rand() % 2 : f{n - 1}(x + 1) * 2; }}\n" for n in range(1, 200))
        (self.home / "library.cpp").write_text("#include <cstdlib>\nint f0(int x) { return rand() % 2 + x; }\n" + body)
        (self.home / "main.cpp").write_text("""#include <cstdio>
            #include <unistd.h>
            #include <sys/wait.h>
            int f199(int), f150(int);
            namespace store { struct Log { int inlined(int), unused(int), in_child(int); }; }
            int store::Log::inlined(int x) { return f199(x) + 1; }
            int store::Log::unused(int x) { return puts("never") + x; }
            [[gnu::noinline]] int store::Log::in_child(int x) { return f150(x) * 0; }
            int main(int count, char**) {
              if (fork() == 0) return store::Log().in_child(900 * count);
              wait(nullptr);
              printf("%d\\n", store::Log().inlined(5000 * count));
            }""")
        self.tool("g++", *flags, "-shared", "-fPIC", "-fno-inline", "-o", "libown.so", "library.cpp")
        self.tool("g++", *flags, "-o", "program", "main.cpp", "-L.", "-lown", "-Wl,-rpath,$ORIGIN")
        self.before_the_server("{here}/program")

    def test_the_list_agrees_with_gcov_also_in_a_library_and_a_fork(self):
        self.build_native("--coverage")
        self.tool(self.home / "program")
        reports = map(json.loads, self.tool("gcov", "--json-format", "--stdout", *self.home.glob("*.gcda")).splitlines())
        theirs = {(file["file"], it["start_line"]): it["execution_count"] > 0 for each in reports for file in each["files"] for it in file["functions"]}
        self.build_native("-g", "-O2")
        self.assert_agreement(self.by_line(), theirs)
        folder = self.home / "store/explore/latest"
        self.assertIn("<code>store::Log::unused</code> main.cpp:7", (folder / "report.html").read_text())
        self.assertRegex((folder / "functions.lcov").read_text(), "FNDA:0,store::Log::unused\nFNDA:1,store::Log::in_child\n")

    def test_split_debug_information_is_read_or_missed_by_name(self):
        self.build_native("-g", "-gsplit-dwarf")
        functions = self.search()[1]
        self.assertEqual((functions["store::Log::in_child"], functions["store::Log::unused"]), (True, False))
        for file in self.home.glob("*.dwo"):
            file.unlink()
        self.assertIn("a .dwo file is missing", self.search()[0])

    def test_a_module_with_a_dot_has_its_root_package_and_paths_from_its_folder(self):
        (self.home / "server").mkdir()
        for name, text in {"go.mod": "module example.test/kv.go\ngo 1.18\n", "my.toml": CACHED_SYSTEM, "server/cached.go": FIXED,
                           "kv.go": 'package kv\n//go:noinline\nfunc Open() { println("open") }',
                           "server/open.go": 'package main\nimport "example.test/kv.go"\nfunc init() { kv.Open() }'}.items():
            (self.home / name).write_text(text)
        self.tool(GO, "build", "-buildvcs=false", "-trimpath", "-o", "program", "./server")
        self.assertTrue(self.search()[1]["kv.go.Open"])
        self.assertIn("SF:server/cached.go\n", (self.home / "store/explore/latest/functions.lcov").read_text())

    def test_rust_has_a_list_without_its_standard_library(self):
        (self.home / "main.rs").write_text("""
            #[inline(never)] fn unused() { println!("never") }
            #[inline(never)] fn used() { println!("once") }
            #[inline(always)] fn inlined() { println!("too") }
            fn main() { used(); inlined(); println!("{:?}", [unused as fn(), inlined]); }""")
        self.tool("rustc", "-O", "-g", "-o", "program", "main.rs")
        self.before_the_server("{here}/program")
        self.assertEqual(self.search()[1], {"main::main": True, "main::used": True, "main::unused": False})

    def test_shards_merge_their_lists(self):
        self.build_native("-g")
        self.assertFalse(self.search("--shard=1/2", "--batch=b", "--seed=1")[1]["f198"])
        self.before_the_server("{here}/program a b")
        self.assertTrue(self.search("--shard=2/2", "--batch=b", "--seed=1")[1]["f198"])
        # An interrupted shard counts as missing, but what it saw is merged.
        merged = json.loads(self.clew("collect", "store", "--batch=b", "--json", code=4))["code"]["functions"]
        self.assertEqual([it["entered"] for it in merged if it["name"] in ("f198", "store::Log::unused")], [True, False])

    def test_a_stripped_or_damaged_file_gets_a_line(self):
        self.build_native()
        library = self.home / "libown.so"
        library.write_bytes(library.read_bytes()[:-500])
        page, functions = self.search()
        self.assertEqual(functions, {})
        self.assertRegex(page, "no list of functions: libown.so is damaged.*; program has no debug information.*; python.* as bytecode")

    def test_watching_changes_no_trace(self):
        self.build_go(FIXED)
        (self.home / "watched").write_bytes(bytes(8))  # An empty list: nothing is known yet.
        traces = set()
        for words in ([], ["--watched", "watched"]):
            self.clew("__trial", *words, "my.toml", "--cluster=sim", "--nemesis=pause", "--time-limit=12", "--seed=1")
            traces.add(self.recorded()["trace"])
        self.assertIn(b"main.put", (self.home / "watched.news").read_bytes())
        self.assertEqual(len(traces), 1)
