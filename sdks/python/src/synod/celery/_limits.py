"""Time limits and rate limits. As in Celery, the worker enforces them, because a sender may not know the task."""

import faulthandler
import os
import random
import signal
import threading
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from datetime import timedelta
from typing import Any

from celery.exceptions import SoftTimeLimitExceeded
from celery.utils.time import rate

import synod
from synod.celery._pool_process import announce_exit
from synod.celery._worker_state import WorkerState

NO_LIMITS_IN_THREADS = (
    "time_limit and soft_time_limit need a pool of processes: as in Celery, they don't apply to threads"
)

# A task whose turn comes this soon waits in its process. Any other gives its process to other tasks.
_LONGEST_SLEEP_SECONDS = 0.25
# How far ahead turns are handed out. Those of a purged backlog must not delay new tasks for hours.
_HORIZON_SECONDS = 300
# As in Celery, a task gets a moment after its hard limit in which its `finally` blocks can run.
_UNWIND_SECONDS = 0.5
_STDERR_FD = 2


def hard_limit_seconds(request: Any) -> float:
    """A whole number stays an int, because the limit appears in Celery's error."""
    limit = float(request.time_limits[0] or request.task.time_limit or request.app.conf.task_time_limit or 0)
    return int(limit) if limit.is_integer() else limit


@contextmanager
def time_limits(request: Any) -> Iterator[None]:
    hard = hard_limit_seconds(request)
    soft = float(request.time_limits[1] or request.task.soft_time_limit or request.app.conf.task_soft_time_limit or 0)
    if (hard or soft) and threading.current_thread() is not threading.main_thread():
        synod.current_context().log(f"warning: {NO_LIMITS_IN_THREADS}")
        hard = soft = 0
    if not hard and not soft:
        yield
        return

    is_over = threading.Event()
    thread_id = threading.get_ident()

    def reach_hard_limit() -> None:
        is_over.set()
        signal.pthread_kill(thread_id, signal.SIGUSR1)

    def interrupt(*_: object) -> None:
        if is_over.is_set():
            faulthandler.dump_traceback(_STDERR_FD, all_threads=False)
            raise SystemExit(1)
        request.on_timeout(soft=True, timeout=soft)
        raise SoftTimeLimitExceeded

    def announce_hard_exit() -> None:
        if is_over.is_set():
            announce_exit(1)

    timers = [threading.Timer(soft, signal.pthread_kill, (thread_id, signal.SIGUSR1))] if soft else []
    try:
        with ExitStack() as stack:
            if hard:
                timers.append(threading.Timer(hard, reach_hard_limit))
                # This timer ends the process even if the task holds the GIL, and logs where the task was.
                faulthandler.dump_traceback_later(hard + _UNWIND_SECONDS, file=_STDERR_FD, exit=True)
                stack.callback(faulthandler.cancel_dump_traceback_later)
                stack.callback(announce_hard_exit)
            stack.callback(signal.signal, signal.SIGUSR1, signal.signal(signal.SIGUSR1, interrupt))
            for timer in timers:
                timer.start()
                stack.callback(timer.join)
                stack.callback(timer.cancel)
            # The callbacks run from the last to the first, so a late signal is ignored until the timers are gone.
            stack.callback(signal.signal, signal.SIGUSR1, signal.SIG_IGN)
            yield
    finally:
        if is_over.is_set():
            os._exit(1)


def has_rate_limit(task: Any) -> bool:
    return bool(task.rate_limit) and not task.app.conf.worker_disable_rate_limits


def wait_for_rate_limit(task: Any, state: WorkerState) -> None:
    """Returns when this worker may start the task, or snoozes the job until a later turn."""
    if not has_rate_limit(task) or not (per_second := rate(task.rate_limit)):
        return
    with state.locked() as values:
        now = time.monotonic()
        times = values.setdefault(f"rate of {task.name}", {"next_start": now, "next_turn": now})
        wait_seconds = max(times["next_start"] - now, 0)
        may_start = wait_seconds <= _LONGEST_SLEEP_SECONDS
        if may_start:
            times["next_start"] = now + wait_seconds + 1 / per_second
        elif times["next_turn"] - now < _HORIZON_SECONDS:
            wait_seconds = max(wait_seconds, times["next_turn"] - now)
            times["next_turn"] = now + wait_seconds + 1 / per_second
        else:
            wait_seconds += random.uniform(0, _HORIZON_SECONDS)
    if not may_start:
        synod.current_context().log(f"The task waits for its rate_limit of {task.rate_limit}.")
        synod.current_context().snooze(timedelta(seconds=wait_seconds))
    time.sleep(wait_seconds)
