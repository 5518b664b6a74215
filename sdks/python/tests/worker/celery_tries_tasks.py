"""A Celery application without a result backend. Its tasks note their runs and failures in the file `notes`."""

import os
import signal
import time
from pathlib import Path
from typing import Any

from celery import Celery, signals
from celery.worker.request import Request

app = Celery("tries", broker="synod://", set_as_current=False)
# A released library, which needs this setting, runs this application too.
app.conf.broker_transport = "synod.celery:Transport"
app.conf.worker_prefetch_multiplier = int(os.environ.get("PREFETCH_MULTIPLIER", "4"))


def note(task_id: str, event: str) -> None:
    with open("notes", "a") as file:
        file.write(f"{task_id} {event}\n")


@signals.task_failure.connect
def note_failure(task_id: str, exception: BaseException, **_: object) -> None:
    note(task_id, type(exception).__name__)


@signals.task_revoked.connect
def note_revocation(request: Any, **_: object) -> None:
    note(request.id, "revoked")


def wait_at(gate: str) -> None:
    while not Path(gate).exists():
        time.sleep(0.02)


if os.environ.get("RECEIVER_GATE"):

    @signals.task_received.connect
    def wait_in_receiver(request: Any, **_: object) -> None:
        note(request.id, "received")
        wait_at(os.environ["RECEIVER_GATE"])


def _work(self: Any, gate: str = ".", retries: int = 0, revokes: str | None = None, crashes: bool = False) -> None:
    note(self.request.id, "redelivered" if self.request.delivery_info["redelivered"] else "ran")
    if revokes:
        app.control.revoke(revokes)
    wait_at(gate)
    if crashes:
        os._exit(1)
    if self.request.retries < retries:
        raise self.retry(countdown=0, max_retries=retries)


app.task(name="early", bind=True)(_work)
app.task(name="late", bind=True, acks_late=True)(_work)
app.task(name="limited", bind=True, shared=False, acks_late=True, rate_limit="2/s")(_work)


class InterruptedRequest(Request):
    """The first process that decodes the task waits at the task's gate, or is killed if there is none."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.id not in Path("notes").read_text():
            note(self.id, "decoding")
            if self.kwargs.get("gate") is None:
                os.kill(os.getpid(), signal.SIGKILL)
            wait_at(self.kwargs["gate"])


app.task(name="interrupted", bind=True, Request=InterruptedRequest)(_work)


@app.task(name="lingering", bind=True)
def lingering(self: Any, countdown: float, crashes: bool = False) -> None:
    """Its first try never ends after it has asked for a retry."""
    if self.request.retries:
        note(self.request.id, "retried")
        return
    self.retry(countdown=countdown, throw=False)
    note(self.request.id, "asked")
    if crashes:
        os._exit(1)
    wait_at("release")


@app.task(name="set_limit")
def set_limit() -> None:
    app.tasks["early"].rate_limit = "1/h"


class FaultyRequest(Request):
    def on_failure(self, *args: Any, **kwargs: Any) -> None:
        super().on_failure(*args, **kwargs)
        note(self.id, "on_failure")
        raise RuntimeError("a bug in the application")

    def on_timeout(self, soft: bool, timeout: float) -> None:
        note(self.id, "on_timeout")


@app.task(name="overrun", bind=True, time_limit=1, Request=FaultyRequest)
def overrun(self: Any) -> None:
    try:
        time.sleep(600)
    finally:
        note(self.request.id, "finally")


@app.task(name="counting_down", bind=True)
def counting_down(self: Any, left: int, **options: Any) -> None:
    """Retries with other arguments and with the options, and fails in the end."""
    note(self.request.id, f"left={left}")
    if left:
        raise self.retry(kwargs={"left": left - 1, **options}, countdown=0, **options)
    raise LookupError
