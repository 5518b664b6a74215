"""The no-op handler and its producer for Synod."""

import os

import synod

FINAL_STATES = {"succeeded", "failed", "cancelled", "expired"}


@synod.handler("noop")
def noop(payload: dict[str, str]) -> None:
    pass


class Producer:
    def __init__(self) -> None:
        self.client = synod.Client(os.environ["SERVER_URL"])

    def submit(self, payload: dict[str, str]) -> None:
        self.client.submit(noop.job(payload))

    def submit_batch(self, payloads: list[dict[str, str]]) -> None:
        self.client.submit_many([noop.job(payload) for payload in payloads])

    def is_idle(self) -> bool:
        counts = self.client.cluster_status().jobs_by_state
        return all(state in FINAL_STATES for state, count in counts.items() if count > 0)

    def count_run(self) -> int:
        return self.client.cluster_status().jobs_by_state.get("succeeded", 0)
