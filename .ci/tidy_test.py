#!/usr/bin/env python3
"""That no finding of tidy.py gets lost in a batch or in its cache. .ci/lint runs this first."""

import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

MISTAKE = "double half(int whole) { return 1.0 + whole / 2; }\n"


class Batches(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()

    def blamed(self, texts: dict[str, str], *options: str) -> set[str]:
        for name, text in texts.items():
            (self.home / name).write_text(text)
        (self.home / "db").write_text(json.dumps([{"file": f"{self.home}/a.cpp", "command": "c++ -std=c++20 -o a"}]))
        done = subprocess.run([Path(__file__).resolve().with_name("tidy.py"), *options, "db", *texts], cwd=self.home, text=True,
                              env={**os.environ, "XDG_CACHE_HOME": str(self.home)}, capture_output=True, check=False)
        names = set(re.findall(r"([\w.]+):\d+:\d+: error: ", done.stdout))
        self.assertEqual(done.returncode, int(bool(names)), done.stdout + done.stderr)
        return names

    def test_sources_that_clash_are_each_linted_until_they_pass(self) -> None:
        texts = {"a.cpp": "double half(int whole) { return whole / 2.0; }\n", "b.cpp": MISTAKE, "c.cpp": MISTAKE}
        for _ in range(2):
            self.assertEqual(self.blamed(texts), {"b.cpp", "c.cpp"})
        self.assertEqual(self.blamed(dict.fromkeys(texts, texts["a.cpp"])), set())

    def test_so_are_the_users_of_headers_that_clash(self) -> None:
        self.assertEqual(self.blamed({"a.h": "#pragma once\nusing Size = double;\n", "b.h": "#pragma once\nusing Size = int;\n",
                                      "b.cpp": '#include "b.h"\n' + MISTAKE.replace("int", "Size")}), {"b.cpp"})

    def test_the_analyzer_sees_each_file_of_a_batch(self) -> None:
        self.assertEqual(self.blamed({"a.cpp": "int one() { return 1; }\n", "b.cpp": "int none() { int* p = nullptr; return *p; }\n"},
                                     "--thorough"), {"b.cpp"})

    def test_a_fatal_error_hides_nothing(self) -> None:
        self.assertEqual(self.blamed({"a.cpp": '#include "absent.h"\n', "b.cpp": MISTAKE}), {"a.cpp", "b.cpp"})


if __name__ == "__main__":
    unittest.main()
