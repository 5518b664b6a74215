"""An ordinary Celery application. Its tasks note what happens to them in files that are named after their ids."""

import asyncio
import os
import re
import signal
import time
from pathlib import Path
from typing import Any

import django.db  # noqa: F401 (Sentry imports it too, and nothing sets Django up)
from billiard.process import current_process
from celery import Celery, signals
from celery.exceptions import Ignore, Reject, SoftTimeLimitExceeded
from kombu import Exchange, Queue

app = Celery("shop", broker="synod://", set_as_current=False)
app.conf.update(
    result_backend=f"file://{os.getcwd()}",
    result_chord_retry_interval=0.05,
    accept_content=["json"],
    task_queues=[Queue("celery"), Queue("feeds", Exchange("news", "topic"), "feed.#")],
)


def note(name: object, line: object) -> int:
    """Returns how many lines the file has now."""
    with open(str(name), "a") as file:
        file.write(f"{line}\n")
    return len(Path(str(name)).read_text().splitlines())


@signals.worker_ready.connect
def note_ready(**_: object) -> None:
    note("ready", "ready")


@signals.worker_process_init.connect
def note_index(**_: object) -> None:
    note("indexes", current_process().index)


@signals.task_revoked.connect
def note_revoked(request: Any, terminated: bool, expired: bool, **_: object) -> None:
    note(request.id, "terminated" if terminated else "expired" if expired else "revoked")


@app.task(name="echo")
def echo(value: object) -> object:
    return value


@app.task(name="Add them up!")
def total(numbers: list[int]) -> int:
    return sum(numbers)


@app.task(name="fail_once", bind=True)
def fail_once(self: Any) -> None:
    print("about to fail")
    if note(self.request.id, "ran") == 1:
        raise ValueError("out of stock")


@app.task(name="buy", bind=True, throws=(LookupError,), autoretry_for=(KeyError,), max_retries=1, default_retry_delay=0)
def buy(self: Any, error: str) -> None:
    note(self.request.id, "ran")
    raise {"KeyError": KeyError, "IndexError": IndexError, "OSError": OSError}[error]("out of stock")


@app.task(name="note_failure")
def note_failure(request: Any, error: BaseException, _traceback: object) -> None:
    note(request.id, type(error).__name__)


@app.task(name="retry", bind=True, max_retries=None)
def retry(self: Any, times: int, **options: object) -> int:
    if self.request.retries < times:
        raise self.retry(exc=OSError("busy"), countdown=0, **options)
    note(self.request.id, self.request.retries)
    return self.request.retries


@app.task(name="abort")
def abort(name: str) -> None:
    raise {"CancelledError": asyncio.CancelledError, "SystemExit": SystemExit}[name]


def _crash_once(self: Any) -> bool:
    if note(self.request.id, "ran") == 1:
        os.kill(os.getpid(), signal.SIGKILL)
    return self.request.delivery_info["redelivered"]


crash_once = app.task(name="crash_once", bind=True)(_crash_once)
crash_once_late = app.task(name="crash_once_late", bind=True, acks_late=True, reject_on_worker_lost=True)(_crash_once)


@app.task(name="reject_once", bind=True, acks_late=True)
def reject_once(self: Any) -> bool:
    if note(self.request.id, "ran") == 1:
        raise Reject("not now", requeue=True)
    return self.request.delivery_info["redelivered"]


def _hold(self: Any, retries: int = 0, countdown: int = 0) -> str:
    note(self.request.id, "ran")
    while not Path(f"release-{self.request.id}").exists():
        time.sleep(0.02)
    if self.request.retries < retries:
        raise self.retry(countdown=countdown)
    return "released"


hold = app.task(name="hold", bind=True)(_hold)
hold_late = app.task(name="hold_late", bind=True, acks_late=True)(_hold)


@app.task(name="catch_soft_limit")
def catch_soft_limit() -> str:
    try:
        time.sleep(600)
    except SoftTimeLimitExceeded:
        return "caught"
    return "slept"


@app.task(name="hold_gil", time_limit=0.5)
def hold_gil() -> None:
    re.match("(a+)+$", "a" * 64 + "b")


@app.task(name="limited", rate_limit="1/h")
def limited() -> None:
    pass


@app.task(name="ignore")
def ignore() -> None:
    raise Ignore


@app.task(name="retry_with_less", bind=True)
def retry_with_less(self: Any, left: int) -> None:
    """The old job waits for its release, so that the new job can overtake it."""
    if left == 0:
        note(self.request.id, "done")
        return
    retry = self.retry(args=[left - 1], exc=KeyError("busy"), countdown=0, throw=False)
    while not Path(f"release-{self.request.id}").exists():
        time.sleep(0.02)
    raise retry


@app.task(name="fail_at_length")
def fail_at_length() -> None:
    raise ValueError("\N{COLLISION SYMBOL}" * 10_000)
