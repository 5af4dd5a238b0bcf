"""No secret of a Compose project reaches anything that clew writes."""

import base64
import gzip
import hashlib
import json
import os
import random
import re
import string
import tarfile
import unittest.mock

from image_test import base_layer
from simulator_test import Case, setUpModule  # noqa: F401
from support.images import Layout
from support.seeds import seed_for

PLACES = """passed interpolated in_url in_command split_word in_health in_content secret_variable unused shell
            env_file chained_head per_node_1 per_node_2 per_node_3 of_step secret_file in_json in_volume mount_in_volume""".split()
# The server logs each secret that it is given, and copies them into its data. It has a bug, so that runs fail.
NODE = """
  db{n}:
    image: oci:images:1
    ports: [7000]
    entrypoint: sh -c 'eval "$$SHOW" | tee -a /store/copy; shift 3; exec "$$@"' sh $ARGUMENT $WORDS
    command: clew-raft --name n{n} --data /store/raft --peers n1=10.88.0.1:7000,n2=10.88.0.2:7000,n3=10.88.0.3:7000 --bug M3
    env_file: [common.env, db{n}.env]
    environment:
      PASSED:
      FROM_SHELL:
      DSN: user=me;x=${{INTERPOLATED}}
      META_URL: $META_URL
      PLAIN: $LEVEL
      SHOW: >-
        echo given $$PASSED $$FROM_SHELL $${{DSN#*x=}} $$META_URL $$GOSSIP $$CHAINED $$OWN $$1 $$2 $$PLAIN
        $$(cat /run/secrets/a /run/secrets/b /store/c /text); IFS='"' read -r _ _ _ it _ </run/secrets/d; echo member $$it;
        echo size $$(stat -c %s /store/tls/key)
    healthcheck: {{ test: [CMD, sh, -c, "echo $HEALTH"] }}
    secrets: [a, b, {{ source: c, target: /store/c }}, d]
    configs: [text]
    volumes: ["./tls:/store/tls:ro"]"""
REST = """
  init: { image: "oci:images:1", env_file: step.env, entrypoint: [sh, -c, 'echo $$STEP'], depends_on: { db1: { condition: service_healthy } } }
secrets: { a: { file: a.txt }, b: { environment: FOR_SECRET }, c: { file: c.txt }, d: { file: d.json } }
configs: { text: { content: "x $CONTENT" } }
"""


def contents_of(path):
    data = path.read_bytes()
    if tarfile.is_tarfile(path):
        with tarfile.open(path) as archive:
            return b"".join(archive.extractfile(it).read() for it in archive if it.isfile())
    return gzip.decompress(data) if path.suffix == ".gz" else data


class Secrets(Case):
    def setUp(self):
        super().setUp()
        rng = random.Random(seed_for(self.id()))
        self.secrets = it = {place: "".join(rng.choices(string.ascii_letters + string.digits, k=rng.randint(8, 30))) for place in PLACES}
        self.enterContext(unittest.mock.patch.dict(os.environ, CLEW_CACHE=str(self.home / "cache"), FROM_SHELL=it["shell"]))
        Layout(self.home / "images").add("1", base_layer(), Env=["PATH=/bin"], Volumes={"/var/lib/store": {}})
        (self.home / "tls").mkdir()
        self.sources = {
            ".env": f"""PASSED={it["passed"]}\nINTERPOLATED="{it["interpolated"]}"\nMETA_URL=pg://me:{it["in_url"]}@meta/db\nLEVEL=info
                ARGUMENT={it["in_command"]}\nWORDS={it["split_word"]} more\nHEALTH={it["in_health"]}\nCONTENT={it["in_content"]}
                FOR_SECRET={it["secret_variable"]}\nUNUSED={it["unused"]}""",
            "common.env": f"GOSSIP={it['env_file']}\nCHAINED={it['chained_head']}$PASSED", "step.env": f"STEP={it['of_step']}",
            "a.txt": it["secret_file"] + "\n", "c.txt": it["in_volume"] + "\n", "d.json": json.dumps({"k": it["in_json"]}) + "\n",
            "tls/key": it["mount_in_volume"], **{f"db{n}.env": f"OWN={it[f'per_node_{n}']}" for n in (1, 2, 3)}}
        for name, text in self.sources.items():
            (self.home / name).write_text(text)
        (self.home / "compose.yaml").write_text("services:" + "".join(NODE.format(n=n) for n in (1, 2, 3)) + REST)
        self.printed = self.clew("new", "my", "--from=compose.yaml")
        file = self.home / "my.toml"
        file.write_text(re.sub(r"(?m)^# (?=\[client\.|(request|absent|body) = )", "", file.read_text()))

    def assert_none_was_written(self):
        written = {str(it): contents_of(it) for it in self.home.rglob("*") if it.is_file() and str(it.relative_to(self.home)) not in self.sources}
        written["the terminal"] = self.printed.encode()
        digests = [hashlib.sha256(self.sources[it].encode()).hexdigest() for it in ("a.txt", "c.txt", "d.json")]
        forms = {**self.secrets, **{f"base64 of {place}": base64.b64encode(it.encode()).decode() for place, it in self.secrets.items()}, **{it: it for it in digests}}
        self.assertEqual([(place, name) for name, data in written.items() for place, it in forms.items() if it.encode() in data], [])
        log = written[max(it for it in written if it.endswith("nodes/n2/db.log"))].decode()
        self.assertRegex(log, rf"given( \*+){{9}} info \*+ \*+ x \*+\nmember \*+\nsize {len(self.secrets['mount_in_volume'])}\n")

    def test_a_failing_search_writes_none(self):
        self.printed += self.clew("explore", "my.toml", "--budget=9m", "--jobs=1", "--fail-fast", "--minimize-for=0", "--nemesis=power-loss:all", code=1)
        self.printed += self.clew("export", "latest", "--to=bundle", "-o", "bundle.tar.gz")
        self.assert_none_was_written()

    def test_the_lab_and_the_doctor_write_none(self):
        self.printed += self.clew("doctor", "my.toml") + self.clew("test", "my.toml", "--dry-run") + self.clew("test", "my.toml", "--print-config")
        self.printed += self.clew("test", "my.toml", "--nemesis=none", "--time-limit=3", "--rate=50")
        self.assert_none_was_written()
