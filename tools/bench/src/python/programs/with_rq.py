"""The no-op handler and its producer for RQ. Run as a program, the module is one worker."""

import os

from redis import Redis
from rq import Queue, SimpleWorker

redis = Redis.from_url(os.environ["SERVER_URL"])
queue = Queue(connection=redis)


def noop(payload: dict[str, str]) -> None:
    pass


class Producer:
    def submit(self, payload: dict[str, str]) -> None:
        queue.enqueue(noop, payload, result_ttl=0)

    def submit_batch(self, payloads: list[dict[str, str]]) -> None:
        queue.enqueue_many([Queue.prepare_data(noop, (payload,), result_ttl=0) for payload in payloads])

    def is_idle(self) -> bool:
        return redis.exists(queue.key, queue.intermediate_queue_key, queue.started_job_registry.key) == 0

    def count_run(self) -> int:
        return sum(worker.successful_job_count for worker in SimpleWorker.all(connection=redis))


if __name__ == "__main__":
    # RQ's default worker forks for each job, which is much slower.
    SimpleWorker([queue], connection=redis).work(logging_level="WARNING")
