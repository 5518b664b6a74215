"""A Celery application that notes in the file `notes` what happens in which of its processes."""

import atexit
import logging
import os
import signal
import subprocess
import sys
import threading
import time
from contextvars import ContextVar
from pathlib import Path
from typing import Any

from billiard.process import current_process
from celery import Celery, bootsteps, signals

app = Celery("lifecycle", broker="synod://")
app.conf.update(
    result_backend=f"file://{os.getcwd()}",
    worker_concurrency=os.environ.get("CONCURRENCY", "5"),
    worker_max_memory_per_child=int(os.environ.get("MAX_KIB", "0")) or None,
    worker_max_tasks_per_child=int(os.environ.get("MAX_TASKS", "0")) or None,
    worker_soft_shutdown_timeout=int(os.environ.get("SOFT_TIMEOUT", "0")),
)
tenant = ContextVar("tenant", default="")
leaked: list[bytes] = []


def note(text: str) -> None:
    with open("notes", "a") as file:
        file.write(f"{current_process().name.partition('-')[0]} {text}\n")


def note_signal(signal: Any, how: str = "", signum: int | None = None, **_: object) -> None:
    note(f"{signal.name} {how or int(signum or 0) or ''}".strip())


for name in dir(signals):
    if name.startswith(("worker_", "heartbeat_sent", "task_revoked")):
        getattr(signals, name).connect(note_signal)
atexit.register(note, "atexit")


class Probe(bootsteps.StartStopStep):
    requires = ("celery.worker.components:Pool",)

    def start(self, worker: Any) -> None:
        if "BROKEN_STEP" in os.environ:
            raise KeyError("no licence")
        worker.timer.call_after(0, note, ("timer",))

    def stop(self, worker: Any) -> None:
        note("step stopped")

    def terminate(self, worker: Any) -> None:
        note("step terminated")


app.steps["worker"].add(Probe)


@signals.after_setup_logger.connect
def log_to_file(logger: logging.Logger, **_: object) -> None:
    handler = logging.FileHandler("records")
    handler.setFormatter(logging.Formatter("%(processName).14s %(name)s %(levelname)s %(message)s"))
    logger.addHandler(handler)


@app.task(name="describe")
def describe() -> dict[str, object]:
    print("described")
    state = [os.environ.get("TENANT"), tenant.get(), sys.getrecursionlimit()]
    return {"pid": os.getpid(), "parent": os.getppid(), "index": current_process().index, "state": state}


@app.task(name="node_name", bind=True)
def node_name(task: Any) -> str:
    return task.request.hostname


@app.task(name="leave_traces")
def leave_traces() -> None:
    os.environ["TENANT"] = "ann"
    tenant.set("ann")
    sys.setrecursionlimit(1234)
    script = "until [ -e proceed ]; do sleep 0.02; done; echo alive; echo program finished >> notes"
    subprocess.Popen(["timeout", "300", "sh", "-c", script])
    raise ValueError


@app.task(name="leak")
def leak() -> int:
    leaked.append(b"x" * 1024 * app.conf.worker_max_memory_per_child)
    return os.getpid()


@app.task(name="hold", bind=True)
def hold(self: Any) -> None:
    if threading.current_thread() is threading.main_thread():
        signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        note(f"holds {self.request.id}")
        while not Path("release").exists():
            time.sleep(0.02)
    except BaseException as error:
        note(f"{type(error).__name__} in {self.request.id}")
        raise
