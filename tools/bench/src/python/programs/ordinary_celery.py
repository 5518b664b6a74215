"""The ordinary job as a task of Celery. As a program, it sends the tasks of each line of JSON."""

import json
import os
import sys
from typing import Any

import ordinary_job
from celery import Celery
from redis import Redis

app = Celery(broker=os.environ["SERVER_URL"])
if app.conf.broker_url == "synod://":
    app.conf.broker_transport_options = {"limit_key": lambda _name, args, _kwargs: args[0]["customer"]}
wait = app.task(name="wait", ignore_result=True)(ordinary_job.wait)


def send(queue: str, payloads: list[dict[str, Any]]) -> None:
    with app.producer_or_acquire() as producer:
        for payload in payloads:
            wait.apply_async((payload,), queue=queue, producer=producer)


def release_backlog(queue: str, payloads: list[dict[str, Any]], appendfsync: str) -> None:
    with Redis.from_url(os.environ["SERVER_URL"]) as redis:
        redis.config_set("appendfsync", "no")
        send("held", payloads)
        redis.config_set("appendfsync", appendfsync)
        # Celery can't pause a queue. A queue is a list in Redis, so renaming it releases all jobs at once.
        redis.rename("held", queue)


def main() -> None:
    calls = {"send": send, "release_backlog": release_backlog}
    for line in sys.stdin:
        name, *arguments = json.loads(line)
        calls[name](*arguments)
        print("done", flush=True)


if __name__ == "__main__":
    main()
