"""The candidates of the election workload, on a simulated etcd."""

import json

from simulator_test import Case, setUpModule  # noqa: F401


class Candidates(Case):
    def test_none_replaces_a_leader_whose_lease_runs(self):
        self.clew("test", "etcd", "--cluster=sim", "--nodes=1", "--nemesis=none", "--workload=election", "--offices=1",
                  "--concurrency=4", "--lease=1m", "--time-limit=2", "--rate=100")
        events = map(json.loads, (self.latest() / "history.jsonl").read_text().splitlines())
        swaps = [it["value"] for it in events if (it["type"], it["f"]) == ("invoke", "cas")]
        bids = [(old or "vacant", new) for old, new in swaps if new.startswith("client")]
        self.assertGreater(len({new.partition(",")[0] for _, new in bids}), 1)
        self.assertEqual([old for old, _ in bids if not old.startswith("vacant")], [])
