"""The ordinary job as a task of Celery. As a program, it creates a backlog for each line of JSON."""

import json
import os
import sys

import ordinary_job
from celery import Celery
from redis import Redis

app = Celery(broker=os.environ["SERVER_URL"])
wait = app.task(name="wait", ignore_result=True)(ordinary_job.wait)


def main() -> None:
    redis = Redis.from_url(os.environ["SERVER_URL"])
    for line in sys.stdin:
        queue, payloads, appendfsync = json.loads(line)
        redis.config_set("appendfsync", "no")
        with app.producer_or_acquire() as producer:
            for payload in payloads:
                wait.apply_async((payload,), queue="held", producer=producer)
        redis.config_set("appendfsync", appendfsync)
        # Celery can't pause a queue. A queue is a list in Redis, so renaming it releases all jobs at once.
        redis.rename("held", queue)
        print("released", flush=True)


if __name__ == "__main__":
    main()
