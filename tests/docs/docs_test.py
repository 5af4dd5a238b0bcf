"""Checks the manual: its links, its commands and the messages that it quotes.

Only RealRuns starts clusters. tests/cli/your_own_test.cpp runs the tutorial and your-system.md as written.
"""

import collections
import http.client
import json
import os
import re
import shlex
import signal
import subprocess
import tempfile
import unittest
import urllib.parse
from pathlib import Path

from support.folders import run_folder
from support.images import Layout, programs
from support.machine import require_cluster, require_download
from support.seeds import seed_for, seeded

ROOT = Path(__file__).resolve().parents[2]
PRODUCT = ["checkers", "harness", "nemesis", "reports", "workloads"]
RELEASED_STORE = ROOT / "tests/data/released/54d633f.tar.gz"
FENCE = re.compile(r"^ *```.*?\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)

# They finish at once and need no cluster, so they run as written.
QUICK = {"check", "completion", "convert", "export", "help", "list", "manual", "new", "report", "--help", "--version"}
# The ./clew script handles these itself.
SCRIPT_COMMANDS = {"package", "self-test"}
VIOLATION, UNKNOWN, ENVIRONMENT_ERROR, INTERRUPTED = 1, 2, 4, 130


def files_in(*folders):
    for top in folders:
        for folder, inner, names in os.walk(ROOT / top):
            inner[:] = [name for name in inner if name not in ("node_modules", "__pycache__")]
            yield from (Path(folder, name) for name in sorted(names))


def read(path):
    return path.read_text(encoding="utf-8", errors="replace")


def anchors(text):
    """The anchors that GitHub gives to the headings of a page."""
    seen = collections.Counter()
    for heading in re.findall(r"^#+ +(.*)$", FENCE.sub("", text), re.MULTILINE):
        name = re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-")
        yield f"{name}-{seen[name]}" if seen[name] else name
        seen[name] += 1


def links(text):
    """The relative link targets of a page, outside code."""
    prose = re.sub(r"`[^`]*`", "", FENCE.sub("", text))
    targets = re.findall(r"\]\(([^)\s]+)[^)]*\)", prose) + re.findall(r"^\[[^]]+\]: +(\S+)", prose, re.MULTILINE)
    return [target for target in targets if not urllib.parse.urlsplit(target).scheme]


def why_dead(page, link):
    path, _, anchor = link.partition("#")
    target = page.parent / urllib.parse.unquote(path) if path else page
    if not target.exists():
        return "no such file"
    if anchor and target.suffix == ".md" and anchor not in anchors(read(target)):
        return "no such heading"
    return None


class Links(unittest.TestCase):
    maxDiff = None

    def assert_alive(self, found):
        self.assertTrue(found)
        self.assertEqual([f"{where}: {link}: {why}" for where, link, why in found if why], [])

    def test_links_between_pages(self):
        pages = [*ROOT.glob("*.md"), *(f for f in files_in("docs", "tests", *PRODUCT) if f.suffix == ".md")]
        self.assert_alive([(page, link, why_dead(page, link)) for page in pages for link in links(read(page))])

    def test_pages_named_in_the_source(self):
        named = re.compile(rf"(?<![\w/.-])(?:{'|'.join(['docs', 'tests', *PRODUCT])})/[\w/-]+\.md\b(?:#[\w-]+)?")
        sources = [ROOT / "clew", *(f for f in files_in(".ci", *PRODUCT) if f.suffix != ".md")]
        self.assert_alive(
            [(file, link, why_dead(ROOT / "README.md", link)) for file in sources for link in named.findall(read(file))]
        )

    def test_dead_links_are_noticed(self):
        text = "[a](gone.md) [b](README.md#gone) [c](README.md#clew) `[d](code.md)` [e](https://example.org/gone)"
        verdicts = [why_dead(ROOT / "README.md", link) for link in links(text)]
        self.assertEqual(verdicts, ["no such file", "no such heading", None])


def words_of(line):
    """The first command of a shell line, up to a pipe, a redirection or a comment."""
    lexer = shlex.shlex(line, posix=True, punctuation_chars=True)
    lexer.whitespace_split = True
    words = []
    for word in lexer:
        if word and set(word) <= set(lexer.punctuation_chars):
            break
        words.append(word)
    return words


def commands(text, folder, real_runs=False):
    """Yields each clew command of a page, after writing the files that the page has created up to there.

    With `real_runs` it also fills the folders that need the results of earlier commands.
    """
    for block in FENCE.findall(text):
        lines = iter(block.replace("\\\n", " ").splitlines())
        for line in map(str.strip, lines):
            if heredoc := re.fullmatch(r"cat (>>?) ([\w.-]+) <<'(\w+)'", line):
                with (folder / heredoc[2]).open("a" if heredoc[1] == ">>" else "w", encoding="utf-8") as file:
                    file.writelines(body + "\n" for body in iter(lines.__next__, heredoc[3]))
            elif re.match(r"(cp|sed) ", line) and "/" not in words_of(line)[-1]:
                subprocess.run(words_of(line), cwd=folder, check=True, timeout=60)
            elif real_runs and line.startswith("mkdir "):
                subprocess.run(["sh", "-c", line], cwd=folder, check=True, timeout=60)
            elif re.match(r"(\$ )?(\./)?clew( |$)", line):
                yield line.removeprefix("$ ")


def stated_exit_code(line):
    stated = re.search(r"# exit (\d+)$", line)
    return int(stated[1]) if stated else 0


def clew(words, folder, env=None, timeout=120):
    return subprocess.run(
        [Path(os.environ["CLEW_BINARY"]).resolve(), *words],
        cwd=folder,
        env=env or {"PATH": os.environ["PATH"], "HOME": str(folder)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        timeout=timeout,
        check=False,
    )


class Commands(unittest.TestCase):
    def check(self, line, folder):
        program, *words = words_of(line)
        if words[0] in SCRIPT_COMMANDS:
            self.assertEqual(program, "./clew")
            self.assertRegex(read(ROOT / "clew"), rf"(?m)^{words[0]}\) exec ")
            return
        expected = 0
        if words[0] in QUICK or {"--dry-run", "--print-config", "--help"} & set(words):
            expected = stated_exit_code(line)
            result = clew(words, folder)
        else:
            # A dry run also checks faults, schedules and TOML files. Other machines are left alone.
            dry = words[0] in ("test", "test-all") and not {"--cluster", "--existing"} & set(words)
            result = clew([words[0], "--dry-run", *words[1:]], folder) if dry else None
            if result is None or result.returncode == ENVIRONMENT_ERROR:  # Such as a machine without FUSE.
                result = clew([words[0], "--print-config", *words[1:]], folder)
        self.assertEqual(result.returncode, expected, result.stderr + result.stdout[:1000])

    def test_commands_of_each_page(self):
        count = 0
        for page in [ROOT / "README.md", *sorted(ROOT.glob("docs/*/*.md"))]:
            with tempfile.TemporaryDirectory() as name:
                folder = Path(name)
                for part in ("harness", "nemesis"):
                    (folder / part).symlink_to(ROOT / part)
                (folder / "node").symlink_to(ROOT / "tests/cli/maelstrom/node.py")
                # Recorded runs, for the commands that use `latest`.
                subprocess.run(["tar", "-xzf", RELEASED_STORE, "--strip-components=1", "54d633f/store"],
                               cwd=folder, check=True, timeout=60)
                if page.name == "your-system.md":  # It continues in the tutorial's folder.
                    self.check("clew new my", folder)
                for line in commands(read(page), folder):
                    count += 1
                    with self.subTest(page=page.name, line=line):
                        self.check(line, folder)
        self.assertGreater(count, 40)

    def test_the_readme_defines_the_store_of_clew_new(self):
        (block,) = re.findall(r"(?s)```toml\n(.*?)```", read(ROOT / "README.md"))
        with tempfile.TemporaryDirectory() as name:
            self.check("clew new my", Path(name))
            Path(name, "my.toml").write_text(block, encoding="utf-8")
            self.check("clew test my.toml", Path(name))

    def test_each_example_job_explores(self):
        jobs = [file for file in files_in("reports/examples") if file.suffix != ".toml"]
        self.assertTrue(jobs)
        for job in jobs:
            with tempfile.TemporaryDirectory() as name, self.subTest(job.name):
                (line,) = re.findall(r"clew explore etcd [^'\n]*", read(job))
                # The scheduler supplies the shard and the variables.
                self.check(re.sub(r"auto\S*", "1/12", line).replace("$", ""), Path(name))

    def test_no_guide_is_only_parsed(self):
        in_other_tests = {"histories", "library", "tutorial", "your-system"}
        on_other_machines = {"existing", "ssh"}
        guides = {page.stem for page in ROOT.glob("docs/guides/*.md")} - in_other_tests - on_other_machines
        self.assertEqual([name for name in guides if not hasattr(RealRuns, "test_" + name.replace("-", "_"))], [])

    def test_wrong_commands_are_noticed(self):
        wrong = ["clew tset", "clew serve --prot 1", "clew test etcd --nemesis kil", "clew check gone.jsonl"]
        for line in [*wrong, "clew list  # exit 1"]:
            with tempfile.TemporaryDirectory() as name, self.subTest(line), self.assertRaises(AssertionError):
                self.check(line, Path(name))


def with_options(words, options):
    """The command with these options in place of its own."""
    kept = [word for before, word in zip(["", *words], words) if not {before, word} & options.keys()]
    return kept + [f"{name}={value}" for name, value in options.items()]


class RealRuns(unittest.TestCase):
    """Runs the commands of a page in order. Tests run in the simulator, so that no verdict depends on the machine's speed."""

    AS_WRITTEN = frozenset({"--dry-run", "--print-config", "--schedule", "--verify"})

    def setUp(self):
        require_cluster("simulator", "/dev/fuse")
        self.folder = run_folder()

    def lines_of(self, page):
        return commands(read(ROOT / page), self.folder, real_runs=True)

    def edit(self, name, old, new):
        file = self.folder / name
        file.write_text(read(file).replace(old, new), encoding="utf-8")

    def execute(self, line, code=None, also=()):
        words = words_of(line)[1:]
        # --publish copies to another machine.
        if words[0] in SCRIPT_COMMANDS or "--publish" in words:
            return
        self.assertFalse({"--existing", "ssh"} & set(words), f"{line} would reach other machines")
        if line.endswith("# exit 0 or 1"):
            # Debian's etcd has published bugs. In one that has their fixes, a finding is a false alarm.
            words = ["etcd@3.7.5" if word == "etcd" else word for word in words]
        code = stated_exit_code(line) if code is None else code
        is_shortened = code == 0 and not self.AS_WRITTEN & set(words)
        if words[0] == "test":
            words = with_options(words, {"--cluster": "sim"} | ({"--time-limit": "20s"} if is_shortened else {}))
        if "--stop-at" in words:
            words = with_options(words, {"--stop-at": "2s"})
        words = seeded(self, words)
        if words[0] == "explore" and is_shortened:
            result, code = self.search_for_a_while(words), INTERRUPTED
        else:  # The user's environment has the cache of servers.
            result = clew(words, self.folder, env=os.environ, timeout=900)
        require_download(result)
        print(f"exit {result.returncode}: clew {shlex.join(words)}", flush=True)
        self.assertIn(result.returncode, {code, *also}, f"{line}\n{result.stderr[-2000:]}{result.stdout[:2000]}")

    def search_for_a_while(self, words):
        """Interrupts the search once two runs have a verdict."""
        words = with_options(words, {"--budget": "15m", "--jobs": "1", "--progress": "json", "--progress-interval": "1s"})
        command, said = [Path(os.environ["CLEW_BINARY"]).resolve(), *words], []
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as search:
            for line in search.stderr:
                said.append(line)
                now = json.loads(line) if line.startswith("{") else {}
                if now.get("passed", 0) + now.get("failed", 0) >= 2:
                    search.send_signal(signal.SIGINT)
                    break
            out, rest = search.communicate()
        return subprocess.CompletedProcess(command, search.returncode, out, "".join(said) + rest)

    def follow(self, page):
        for line in self.lines_of(page):
            self.execute(line)

    def browse(self, line):
        command = [Path(os.environ["CLEW_BINARY"]).resolve(), *with_options(words_of(line)[1:], {"--port": "0"})]
        with subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, text=True) as server:
            try:
                port = re.search(r"127\.0\.0\.1:(\d+)", server.stdout.readline())[1]
                connection = http.client.HTTPConnection("127.0.0.1", int(port), timeout=60)
                self.addCleanup(connection.close)
                connection.request("GET", "/")
                self.assertIn(b"etcd-register", connection.getresponse().read())
            finally:
                server.send_signal(signal.SIGINT)

    def test_readme(self):
        self.follow("README.md")

    def test_install(self):
        self.follow("docs/guides/install.md")

    def test_how_it_works(self):
        self.follow("docs/guides/how-it-works.md")

    def test_groups(self):
        self.follow("docs/guides/groups.md")

    def test_images(self):
        # An image of this machine's etcd stands in for the registry's.
        require_download(clew(["test", "etcd", "--cluster=sim", "--time-limit=1"], self.folder, env=os.environ, timeout=900))
        view = json.loads(read(self.folder / "store/latest/simulation.json"))["view"]
        Layout(self.folder / "images").add("candidate", programs(view["programs"][0]["host"]), Env=["PATH=/bin"])
        (self.folder / ".env").write_text("ETCD_IMAGE=oci:images:candidate")
        for line in self.lines_of("docs/guides/images.md"):
            self.execute(line)
            self.assertNotIn("quay.io", read(self.folder / "my.toml"))

    def test_members(self) -> None:
        # The page wants etcd in PATH. This run fetches it.
        require_download(clew(["test", "etcd", "--cluster=sim", "--time-limit=1"], self.folder, env=os.environ, timeout=900))
        etcd = json.loads(read(self.folder / "store/latest/simulation.json"))["view"]["programs"][0]["host"]
        for line in self.lines_of("docs/guides/members.md"):
            self.edit("cluster.toml", '["etcd", ', f'["{etcd}", ')
            self.execute(line, also=[VIOLATION] if line.endswith("# exit 0 or 1") else [])

    def test_concepts(self) -> None:
        self.follow("docs/guides/concepts.md")

    def test_jepsen(self) -> None:
        self.follow("docs/guides/jepsen.md")

    def test_troubleshooting(self) -> None:
        self.execute("clew test etcd --serializable --cluster sim --nodes 3 --time-limit 5 --nemesis partition --seed 1  # exit 1")
        self.follow("docs/guides/troubleshooting.md")

    def test_inside(self):
        self.follow("docs/guides/inside.md")

    def test_simulator(self):
        self.follow("docs/guides/simulator.md")

    def test_explore(self):
        self.execute("clew new my")
        self.follow("docs/guides/explore.md")

    def test_debugging(self):
        self.follow("docs/guides/debugging.md")

    def test_verify_a_fix(self):
        # The store of clew new, with stale reads, stands in for the reader's rqlite.
        self.execute("clew new rqlite")
        self.edit("rqlite-store.py", "and self.quick_reads:", "and not self.quick_reads:")
        for line in self.lines_of("docs/guides/verify-a-fix.md"):
            if "--bisect" in line:  # It shows another system, with many builds.
                continue
            if "--fixed" in line:
                self.edit("rqlite-store.py", "and not self.quick_reads:", "and self.quick_reads:")
            self.execute(line)

    def test_ci(self):
        for line in self.lines_of("docs/guides/ci.md"):
            self.edit("matrix.toml", 'time-limit = "60s"', 'time-limit = "20s"\ncluster = "sim"\nrate = 100')
            self.edit("matrix.toml", "seeds = 12 ", "seeds = 2 ")
            if line.startswith("clew serve"):
                self.browse(line)
            elif line.startswith("clew test-all"):
                self.execute(f"{line} --seed {seed_for(self.id())}")
            else:
                self.execute(line)

    def test_serve(self) -> None:
        self.execute("clew test etcd --cluster sim --nodes 3")
        (line,) = self.lines_of("docs/guides/serve.md")
        self.browse(line)

    def test_certify(self):
        for line in self.lines_of("docs/guides/certify.md"):
            if "--budget" in line:  # No run fits into it. tests/cli/dossier_test.py has a whole campaign.
                self.execute(re.sub(r"--budget \S+", "--budget 1s", line), code=UNKNOWN)
            else:
                self.execute(line)


class Help(unittest.TestCase):
    def output(self, *words, code=0):
        with tempfile.TemporaryDirectory() as folder:
            result = clew(words, folder)
        self.assertEqual(result.returncode, code, result.stderr)
        return result.stderr if code else result.stdout

    def test_commands_come_once_in_the_order_of_the_guides(self):
        shown = re.findall(r"(?m)^  ([a-z-]+)  ", self.output("help"))
        self.assertCountEqual(shown, [it["name"] for it in json.loads(self.output("manual", "--json"))["commands"]])
        path = ["new", "test", "explore", "replay", "test-all", "certify", "convert"]
        self.assertEqual([name for name in shown if name in path], path)

    def test_each_system_has_one_line(self):
        lines = self.output("list", "systems").split("\n\n")[0].splitlines()
        systems = json.loads(self.output("list", "systems", "--json"))
        self.assertEqual([line.split(maxsplit=1) for line in lines], [[it["name"], it["summary"]] for it in systems])

    def test_a_named_system_has_its_details(self):
        text = self.output("list", "systems", "etcd")
        self.assertIn("--serializable", text)
        self.assertEqual(re.findall(r"(?m)^\S+", text), ["etcd"])
        for name in "kafka", str(ROOT / "harness/systems/described/example/redis.toml"):
            self.assertEqual([it["name"] for it in json.loads(self.output("list", "systems", name, "--json"))], [name])
        self.assertIn("did you mean 'etcd'", self.output("list", "systems", "etdc", code=254))


class Troubleshooting(unittest.TestCase):
    def test_each_quoted_message_is_in_the_source(self) -> None:
        source = "".join(read(file) for file in files_in(*PRODUCT) if file.suffix in (".cpp", ".h"))
        source = re.sub(r'"\s+"', "", source)  # Adjacent string literals are one.
        # Headings and first cells quote them. A message is put together at its colons and around its variable parts.
        quoting = re.findall(r"(?m)^(?:### |\| )(`[^|\n]*)", read(ROOT / "docs/guides/troubleshooting.md"))
        parts = [part.strip() for message in re.findall(r"`([^`]*)`", "".join(quoting)) for part in re.split("…|: ", message)]
        self.assertGreater(len(parts), 40)
        self.assertEqual([part for part in parts if part not in source], [])

    def test_each_headline_of_a_check_is_explained(self) -> None:
        source = "".join(read(file) for file in files_in("checkers/oracles", "harness/checks") if file.suffix == ".cpp")
        bodies = re.findall(r"(?s) headline\(const Verdict[^{;]*\{(.*?)\}", source)
        headlines = set(re.findall(r'"([A-Z][A-Z \']+)"', "".join(bodies)))
        self.assertGreater(len(headlines), 20)
        page = read(ROOT / "docs/guides/troubleshooting.md")
        self.assertEqual([it for it in headlines if f"`{it}`" not in page], [])


class Readme(unittest.TestCase):
    def test_the_two_commands_are_on_the_first_screen(self):
        top = "\n".join(read(ROOT / "README.md").splitlines()[:20])
        for part in "./clew test etcd", "./clew self-test", "![":
            self.assertIn(part, top)

    def test_lists_every_page(self):
        pages = {str(page.relative_to(ROOT)) for page in ROOT.glob("docs/*/*.md")}
        self.assertEqual(pages - set(links(read(ROOT / "README.md"))), set())
