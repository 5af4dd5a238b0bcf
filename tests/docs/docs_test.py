"""Checks the manual: its links, its commands and the README's size.

No cluster is started here. tests/cli/your_own_test.cpp runs the tutorial on a real one.
"""

import collections
import json
import os
import re
import shlex
import subprocess
import tempfile
import unittest
import urllib.parse
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PRODUCT = ["checkers", "harness", "nemesis", "reports", "workloads"]
RELEASED_STORE = ROOT / "tests/data/released/54d633f.tar.gz"
FENCE = re.compile(r"^ *```.*?\n(.*?)^ *```$", re.MULTILINE | re.DOTALL)

# They finish at once and need no cluster, so they run as written.
QUICK = {"check", "completion", "convert", "export", "help", "list", "manual", "new", "report", "--help", "--version"}
# The ./clew script handles these itself.
SCRIPT_COMMANDS = {"package", "self-test"}
ENVIRONMENT_ERROR = 4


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


def commands(text, folder):
    """Yields each clew command of a page, after writing the files that the page has created up to there."""
    for block in FENCE.findall(text):
        lines = iter(block.replace("\\\n", " ").splitlines())
        for line in map(str.strip, lines):
            if heredoc := re.fullmatch(r"cat (>>?) ([\w.-]+) <<'(\w+)'", line):
                with (folder / heredoc[2]).open("a" if heredoc[1] == ">>" else "w", encoding="utf-8") as file:
                    file.writelines(body + "\n" for body in iter(lines.__next__, heredoc[3]))
            elif re.match(r"(cp|sed) ", line) and "/" not in words_of(line)[-1]:
                subprocess.run(words_of(line), cwd=folder, check=True, timeout=60)
            elif re.match(r"(\$ )?(\./)?clew( |$)", line):
                yield line.removeprefix("$ ")


def clew(words, folder):
    return subprocess.run(
        [Path(os.environ["CLEW_BINARY"]).resolve(), *words],
        cwd=folder,
        env={"PATH": os.environ["PATH"], "HOME": str(folder)},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        encoding="utf-8",
        errors="replace",
        timeout=120,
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
            stated = re.search(r"# exit (\d+)$", line)
            expected = int(stated[1]) if stated else 0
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

    def test_wrong_commands_are_noticed(self):
        wrong = ["clew tset", "clew serve --prot 1", "clew test etcd --nemesis kil", "clew check gone.jsonl"]
        for line in [*wrong, "clew list  # exit 1"]:
            with tempfile.TemporaryDirectory() as name, self.subTest(line), self.assertRaises(AssertionError):
                self.check(line, Path(name))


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


class Readme(unittest.TestCase):
    def test_fits_in_7_kb(self):
        self.assertLessEqual((ROOT / "README.md").stat().st_size, 7000)

    def test_lists_every_page(self):
        pages = {str(page.relative_to(ROOT)) for page in ROOT.glob("docs/*/*.md")}
        self.assertEqual(pages - set(links(read(ROOT / "README.md"))), set())
