"""An application that runs on Redis and on Synod. Each try of a task adds a line to the file `runs`."""

import json
import os
import signal
from pathlib import Path
from typing import Any

from celery import Celery, signals
from kombu import Exchange, Queue

app = Celery("shop")
app.conf.update(
    accept_content=["json", "pickle"],
    task_queues=[Queue("celery"), Queue("feeds", Exchange("news", "topic"), "feed.#")],
    task_routes={"mail.*": {"queue": "mail"}, "billing.*": {"queue": "billing"}},
    worker_prefetch_multiplier=1,
)
app.conf.update(json.loads(os.environ.get("SETTINGS", "{}")))


def customer(_name: str, _args: Any, kwargs: dict[str, Any]) -> Any:
    return kwargs.get("customer")


def note(name: str, **fields: object) -> None:
    with open(name, "a") as file:
        file.write(json.dumps(fields) + "\n")


@signals.worker_ready.connect
def note_ready(**_: object) -> None:
    note("ready")


@signals.task_revoked.connect
def note_revoked(request: Any, **_: object) -> None:
    note("revoked", id=request.id)


@signals.task_prerun.connect
def note_run(task: Any, args: Any, **_: object) -> None:
    request = task.request
    note("runs", id=request.id, retries=request.retries, args=repr(args)[:100])


@app.task(name="echo")
def echo(value: object = None, customer: object = None) -> object:
    return value


@app.task(name="size")
def size(value: Any) -> int:
    return len(value)


@app.task(name="total")
def total(values: list[int]) -> int:
    note("totals", total=sum(values))
    return sum(values)


@app.task(name="mail.send")
def send_mail() -> None:
    pass


@app.task(name="report", queue="reports")
def report() -> None:
    pass


@app.task(name="flaky", bind=True, max_retries=None)
def flaky(self: Any, quick_retries: int) -> None:
    """Retries at once a few times, and then after a day, until the file `healed` exists."""
    if not Path("healed").exists():
        raise self.retry(countdown=0 if self.request.retries < quick_retries else 86_400)


@app.task(name="hang")
def hang() -> None:
    signal.pause()


@app.task(name="hang_late", acks_late=True)
def hang_late() -> None:
    signal.pause()
