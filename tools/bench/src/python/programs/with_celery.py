"""The no-op handler and its producer for Celery."""

import os

from celery import Celery
from redis import Redis

app = Celery(broker=os.environ["SERVER_URL"])
app.conf.task_ignore_result = True
app.conf.worker_prefetch_multiplier = 64


@app.task
def noop(payload: dict[str, str]) -> None:
    pass


class Producer:
    def __init__(self) -> None:
        self.redis = Redis.from_url(os.environ["SERVER_URL"])

    def submit(self, payload: dict[str, str]) -> None:
        noop.delay(payload)

    def submit_batch(self, payloads: list[dict[str, str]]) -> None:
        # Celery publishes each task by itself, also in a group. A batch can only share the producer.
        with app.producer_or_acquire() as producer:
            for payload in payloads:
                noop.apply_async((payload,), producer=producer)

    def is_idle(self) -> bool:
        # Redis deletes the queue's list and the hash of unacknowledged messages when they are empty.
        return self.redis.exists("celery", "unacked") == 0

    def count_run(self) -> int:
        workers = app.control.inspect(limit=1).stats() or {}
        return sum(stats["total"].get(noop.name, 0) for stats in workers.values())
