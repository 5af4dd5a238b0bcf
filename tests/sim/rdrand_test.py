"""The seed decides rdrand and rdseed, whether or not cpuid is trapped. These programs never ask cpuid."""

import json
import os
import shutil
import subprocess
import unittest.mock

from explore_test import Search
from inside_test import GO, Inside
from known_issues_test import SYSTEM
from simulator_test import setUpModule, simulate  # noqa: F401

DRAW = r"""
#include <stdio.h>
#define DRAW(code) { unsigned long n; char ok; \
  asm volatile("mov $-1, %%r9; " code "; setc %1; mov %%r9, %0" : "=r"(n), "=q"(ok) : : "r9", "rcx"); printf("%016lx %d\n", n, ok); }
extern "C" void draw() { DRAW("rdrand %%r9") DRAW("rdseed %%r9d") DRAW("rdrand %%r9w") DRAW("rdseed %%ecx; mov %%rcx, %%r9") }
"""
DRAWN = r"^(\w{16} 1\n0{8}\w{8} 1\nf{12}\w{4} 1\n0{8}\w{8} 1\n)+$"
LOADER = r"""
#include <dlfcn.h>
#include <pthread.h>
#include <sys/wait.h>
#include <unistd.h>
void (*volatile draw)();
int main(int, char** words) {
  pthread_t older;
  pthread_create(&older, 0, [](void* it) { while (!draw) usleep(100); draw(); return it; }, 0);
  usleep(10000);
  draw = (void (*)())dlsym(dlopen(words[1], RTLD_NOW), "entry");
  pthread_join(older, 0);
  fork() == 0 ? draw() : (void)wait(0);
}"""
BARE = "-fno-asynchronous-unwind-tables", "-fno-exceptions", "-fvisibility=hidden"


class Programs(Search):
    def build(self, source, *flags, name="program"):
        subprocess.run([shutil.which("g++") or os.environ["CXX"], "-xc++", "-", "-s", "-pthread", "-o", self.home / name, *flags],
                       input=source, text=True, timeout=300, check=True)
        return self.home / name

    def output(self, *words, seed=1):
        done = simulate(*words, seed=seed)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def assert_seeded(self, *words):
        for variables in {}, {"CLEW_SIM_NATIVE_CPUID": "1"}:
            with unittest.mock.patch.dict(os.environ, variables):
                first = self.output(*words)
                self.assertRegex(first, DRAWN)
                self.assertEqual(self.output(*words), first)
                self.assertNotEqual(self.output(*words, seed=2), first)


class Seeded(Programs):
    def test_in_a_stripped_program_with_more_sites_than_hardware_breakpoints(self):
        for flags in [], ["-static"]:
            self.assert_seeded(self.build(DRAW + DRAW.replace("draw", "more") + "int main() { draw(); more(); }", *flags))

    def test_in_a_program_without_unwind_tables(self):
        self.assert_seeded(self.build(DRAW + "int main() { draw(); }", *BARE))

    def test_in_a_library_for_an_older_thread_and_a_fork(self):
        loader = self.build(LOADER, "-ldl")
        source = DRAW + 'extern "C" [[gnu::visibility("default")]] void entry() { draw(); }'
        for flags in [], BARE:
            self.assert_seeded(loader, self.build(source, "-shared", "-fPIC", *flags, name="library"))

    def test_data_and_operands_with_the_same_bytes_are_left_alone(self):
        program = self.build(r"""
            #include <stdio.h>
            extern "C" unsigned in_text, after_jump, *after_abort(int), operand();
            asm(".text; in_text: .long 0xf0c70f48;"
                "operand: .cfi_startproc; jmp 1f; after_jump: .long 0xf0c70f48; 1: mov $0xf0c70f48, %eax; ret; .cfi_endproc;"
                "after_abort: .cfi_startproc; lea 2f(%rip), %rax; test %edi, %edi; jnz 1f; ret; 1: call abort@PLT;"
                "2: .long 0xf0c70f48; .cfi_endproc");
            int main() { printf("%x %x %x %x", in_text, after_jump, *after_abort(0), operand()); }""")
        self.assertEqual(self.output(program).split(), ["f0c70f48"] * 4)

    def test_an_ignored_sigtrap_stays_ignored_after_a_breakpoint(self):
        source = DRAW + "#include <signal.h>\nint main() { signal(SIGTRAP, SIG_IGN); draw(); raise(SIGTRAP); }"
        self.assertRegex(self.output(self.build(source, *BARE)), DRAWN)


class Fips(Inside):
    def test_a_module_that_hashes_its_own_code_is_seeded_and_intact(self):
        (self.home / "main.go").write_text('package main\nimport "crypto/rand"\nfunc main() { b := [4]byte{}; rand.Read(b[:]); println(b[0], b[1], b[2], b[3]) }')
        self.tool(GO, "build", "-ldflags=-s", "main.go", GOEXPERIMENT="boringcrypto")
        first, again = (simulate(self.home / "main") for _ in range(2))
        self.assertEqual((first.returncode, first.stdout), (0, again.stdout), first.stdout[:200])


class Unseeded(Programs):
    def test_a_finding_that_does_not_repeat_names_the_program(self):
        self.build(DRAW + '#include <unistd.h>\nint main() { for (int n, i = 0; i < 9; ++i) { asm volatile("rdrand %0" : "=r"(n)); close(n & 0xffff | 8); } }', *BARE)
        (self.home / "my.toml").write_text(SYSTEM.replace("service.command = [", "service.command = ['sh', '-c', '{here}/program; (sleep 3; kill -SEGV $$) & exec \"$@\"', 'sh', "))
        said = self.clew("explore", "my.toml", "--fail-fast", "--minimize-for=0", "--jobs=1", "--nemesis=pause", code=1)
        finding, = self.exploration()["findings"]
        run = self.home / finding["folder"]
        for text in (said, finding["difference"], (self.home / "store/explore/latest/report.html").read_text(),
                     (run / "report.html").read_text(), json.loads((run / "simulation.json").read_text())["difference"]):
            self.assertTrue("program may use rdrand or rdseed" in text, text[:2000])
