"""Every form of a report shows the same finding. The runs are the failing ones that releases stored."""

import html
import json
import os
import re
import subprocess
import tarfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

from support.folders import run_folder

CLEW = str(Path(os.environ["CLEW_BINARY"]).resolve())
RELEASED = Path(__file__).resolve().parents[1] / "data/released"


def failing_runs(*commits):
    home = run_folder()
    for commit in commits:
        with tarfile.open(RELEASED / f"{commit}.tar.gz") as archive:
            archive.extractall(home)
    return [file.parent for file in sorted(home.glob("*/store/*/2*/results.json")) if json.loads(file.read_text())["exit"] == 1]


def clew(*words):
    return subprocess.run([CLEW, *words], capture_output=True, text=True, timeout=120, check=False).stdout


def text_in(pattern, page):
    return html.unescape(re.search(pattern, page, re.DOTALL)[1])


class Forms(unittest.TestCase):
    def compare(self, run, terminal):
        """Returns the page, and the headline that all forms have."""
        page = (run / "report.html").read_text()
        headline = text_in(r'<p id="cause"><strong>(.*?)</strong>', page)
        op = int(text_in(r'<article class="finding"[^>]* data-op="(-?\d+)"', page))
        failure = ElementTree.parse(run / "junit.xml").find(".//failure")
        forms = {
            "terminal": terminal,
            "finding": text_in(r'<article class="finding".*?<h3>(.*?)</h3>', page),
            "diagram": text_in(r'<section id="diagram">.*?"Space-time diagram: (.*?)"', page),
            "JUnit's message": failure.get("message"),
            "JUnit's text": failure.text,
            "summary.md": (run / "summary.md").read_text(),
        }
        if op >= 0:
            forms["counterexample"] = text_in(r'<article class="counterexample".*?<p>(.*?)</p>', page)
        for form, text in forms.items():
            self.assertIn(headline, text, form)

        name, node, time = re.match(r"(.*?) on (n\d+) at ([\d.]+) s", headline).groups()
        self.assertRegex(terminal, rf" {time} s  first symptom on {node}\b")
        diagram = re.sub(r"<title>.*?</title>|<[^>]*>", " ", text_in(r'<section id="diagram">(.*?)</svg>', page))
        self.assertEqual(re.sub(r"\s+", " ", diagram).count(f": {name.lower()} "), 1, "the diagram marks one symptom")
        for stored in json.loads((run / "results.json").read_text()).get("findings", []):
            if stored["op"] == op and (op >= 0 or stored["headline"] == headline):
                self.assertEqual((stored["node"], f"{stored['at_ns'] / 1e9:.3f}"), (node, time))
        return page, headline

    def test_as_stored_and_as_checked_again(self):
        runs = failing_runs("54d633f", "9e40eaa", "04ced59", "c5516dd", "1171891", "b1c5c80", "4c354c2")
        self.assertGreaterEqual(len(runs), 7)
        for run in runs:
            with self.subTest(run=run):
                self.compare(run, clew("report", run))
                _, headline = self.compare(run, clew("check", run))
                # Dossiers, matrices and bug files quote this sentence.
                self.assertTrue(json.loads((run / "results.json").read_text())["sentence"].startswith(headline))

    def test_a_counterexample_that_ends_with_a_later_read(self):
        run = failing_runs("b1c5c80")[0]
        terminal = clew("report", run)
        page, headline = self.compare(run, terminal)
        self.assertEqual(headline, "Missed write on n1 at 1.413 s, during hold n3->n1,n3->n2 (1.4–2.0 s), "
                                   "after partition {n2}|{n1,n3} (0.0–1.3 s)")
        self.assertIn("operation 75 on n1 at 1.413 s was the first that did not see an earlier write. Here is a later example", terminal)
        self.assertNotRegex(terminal, "Lost update|During")
        self.assertIn("This mode promises no more", terminal)
        drawing = text_in(r'<article class="counterexample".*?<svg(.*?)</figure>', page)
        self.assertEqual(re.findall(r">(hold|partition|power-loss) ", drawing), ["hold", "partition", "power-loss"])
