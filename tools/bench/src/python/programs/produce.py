"""python produce.py MODULE: reads lines such as `batches 2000`, runs that many jobs, and prints the seconds taken."""

import importlib
import sys
import time
import uuid
from typing import Protocol

BATCH_SIZE = 100
POLL_SECONDS = 0.02
# With its id, a payload has about 200 bytes as JSON.
PADDING = "x" * 148


class Producer(Protocol):
    """The class `Producer` of each library's module."""

    def submit(self, payload: dict[str, str]) -> None: ...

    def submit_batch(self, payloads: list[dict[str, str]]) -> None: ...

    def is_idle(self) -> bool:
        """Whether the server has no waiting or running jobs."""

    def count_run(self) -> int:
        """The number of jobs that have run so far. This call is not timed."""


def run_jobs(producer: Producer, workload: str, jobs: int) -> float:
    payloads = [{"id": uuid.uuid4().hex, "text": PADDING} for _ in range(jobs)]
    start = time.perf_counter()
    if workload == "batches":
        for first in range(0, jobs, BATCH_SIZE):
            producer.submit_batch(payloads[first : first + BATCH_SIZE])
    else:
        for payload in payloads:
            producer.submit(payload)
    while not producer.is_idle():
        time.sleep(POLL_SECONDS)
    return time.perf_counter() - start


def check_count(producer: Producer, submitted: int) -> None:
    """Exits unless all jobs have run. Redis looks idle while the last job passes to a worker, so this retries."""
    deadline = time.monotonic() + 10
    while (count := producer.count_run()) != submitted:
        if time.monotonic() > deadline:
            sys.exit(f"{count} of {submitted} jobs have run")
        time.sleep(POLL_SECONDS)


def main() -> None:
    producer: Producer = importlib.import_module(sys.argv[1]).Producer()
    submitted = 0
    for line in sys.stdin:
        workload, jobs = line.split()
        seconds = run_jobs(producer, workload, int(jobs))
        submitted += int(jobs)
        check_count(producer, submitted)
        print(seconds, flush=True)


if __name__ == "__main__":
    main()
