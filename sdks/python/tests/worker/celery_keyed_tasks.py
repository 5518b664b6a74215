"""A Celery application whose tasks have their argument `org` as their limit key."""

import asyncio
import os
from concurrent.futures import ThreadPoolExecutor
from contextlib import nullcontext
from pathlib import Path
from typing import Any
from unittest.mock import patch

from celery import Celery, Task, signals
from celery.exceptions import Reject

import synod


def org_of(name: str, args: Any, kwargs: dict[str, Any]) -> Any:
    return kwargs["org"]


def optional_org_of(name: str, args: Any, kwargs: dict[str, Any]) -> Any:
    return kwargs.get("org")


class WrappingTask(Task):
    """Puts the application's frames around each task and each send, as Flask's recipe and monitoring packages do."""

    def __call__(self, *args: Any, **kwargs: Any) -> Any:
        return self.run(*args, **kwargs)

    def apply_async(self, *args: Any, **kwargs: Any) -> Any:
        return super().apply_async(*args, **kwargs)


app = Celery("keyed", broker="synod://", task_cls=WrappingTask, set_as_current=False)
app.conf.update(
    # A released library, which needs this setting, runs this application too.
    broker_transport="synod.celery:Transport",
    broker_transport_options={"limit_key": os.environ.get("LIMIT_KEY", f"{__name__}.org_of") or None},
    result_backend=os.environ.get("RESULT_BACKEND"),
    result_chord_retry_interval=float(os.environ.get("POLL_SECONDS", "0.1")),
    task_default_queue=os.environ.get("QUEUE"),
)
app.conf.task_routes = {"retry_with_key": {"queue": os.environ.get("QUEUE"), "limit_key": "route"}}
if "NO_INHERITANCE" in os.environ:
    app.conf.broker_transport_options["inherit_limit_key"] = False


@app.task(name="work", shared=False)
def work(*_: object, **__: object) -> None:
    pass


@app.task(name="fail", shared=False)
def fail(org: str, crashes: bool = False) -> None:
    if crashes:
        os._exit(1)
    raise RuntimeError("the task has failed")


@app.task(name="retry", bind=True, shared=False)
def retry(self: Any, org: str, next_org: str) -> None:
    if not self.request.retries:
        raise self.retry(kwargs={"org": next_org, "next_org": next_org}, countdown=0)


@app.task(name="retry_with_key", bind=True, shared=False)
def retry_with_key(self: Any, key: str | None) -> None:
    if not self.request.retries:
        raise self.retry(countdown=0, limit_key=key)


@app.task(name="send_all", shared=False)
def send_all(signatures: list[Any], org: str | None = None, block: str | None = None) -> None:
    with nullcontext() if block is None else synod.limit_key(block):
        for signature in signatures:
            app.signature(signature).delay()


@app.task(name="add_member", bind=True, shared=False)
def add_member(self: Any, signature: Any, org: str) -> None:
    # Only Redis can count an added member, and the chord's body doesn't need to wait for it here.
    with patch.object(self.backend, "add_to_chord"):
        self.add_to_chord(app.signature(signature))


@app.task(name="requeue", bind=True, acks_late=True, shared=False)
def requeue(self: Any, org: str) -> None:
    if not self.request.delivery_info["redelivered"]:
        raise Reject(requeue=True)


@app.task(name="replace", bind=True, shared=False)
def replace(self: Any, signature: Any, org: str) -> None:
    self.replace(app.signature(signature))


@app.task(name="send", autoretry_for=(OSError,), shared=False)
def send(org: str) -> None:
    work.delay()


@app.task(name="fan_out", shared=False)
def fan_out(org: str, signatures: list[Any]) -> None:
    work.apply_async(task_id="applied")
    app.send_task("work", task_id="by name")
    asyncio.run(asyncio.to_thread(work.apply_async, task_id="from a thread"))
    with ThreadPoolExecutor(1) as threads:
        threads.submit(work.apply_async, task_id="from a plain thread").result()
    work.apply_async(task_id="opted out", limit_key="")
    with synod.limit_key("block"):
        work.apply_async(task_id="in a block")
    for signature in signatures:
        app.signature(signature).delay()


@app.task(name="relay", shared=False)
def relay(task_id: str, org: str | None = None, leaves_block_open: bool = False) -> None:
    work.apply_async(task_id=task_id)
    if leaves_block_open:
        synod.limit_key("left open").__enter__()


@app.task(name="notify", shared=False)
def notify(org: str) -> None:
    pass


@signals.task_success.connect(sender=notify)
def send_from_receiver(**_: object) -> None:
    try:
        work.delay()
    except ValueError as error:
        Path("refusal").write_text(str(error))
