"""The application of the `celery` benchmark. Celery's own variables name its broker and its result backend."""

import time

from celery import Celery

app = Celery()
IS_ON_SYNOD = app.conf.broker_url == "synod://"


def work(duration_ms: int, ends_file: str) -> None:
    time.sleep(duration_ms / 1000)
    with open(ends_file, "a") as ends:
        ends.write(f"{time.monotonic()}\n")


def echo(value: object) -> object:
    return value


# The keys say whether the task has acks_late.
WORK = {late: app.task(work, name=f"work-{late}", acks_late=late, ignore_result=True) for late in (False, True)}
ECHO = {late: app.task(echo, name=f"echo-{late}", acks_late=late) for late in (False, True)}
