"""Wraps the functions of the standard library that start work, so that the tracker learns who starts what."""

import asyncio
import functools
import multiprocessing.util
import os
import subprocess
import threading
from collections.abc import Callable
from concurrent.futures import Executor, Future, ProcessPoolExecutor, ThreadPoolExecutor
from multiprocessing.process import BaseProcess
from typing import Any

from synod.worker.core.child.process import Process
from synod.worker.safeguards._ownership.tracker import INFRASTRUCTURE, Tracker, Work, acting_for
from synod.worker.safeguards._wrap import Function, wrap


def track_work(process: Process) -> Tracker:
    tracker = Tracker(process)
    _track_threads(tracker)
    _track_pools(tracker)
    _track_tasks(tracker, process)
    _track_programs(tracker)
    return tracker


def _track_threads(tracker: Tracker) -> None:
    def start(original: Function, thread: threading.Thread) -> None:
        if work := tracker.current():
            tracker.claim(thread, work)
        original(thread)

    wrap(threading.Thread, "start", start)


def _track_pools(tracker: Tracker) -> None:
    """An attempt owns its calls, and not the threads and processes that a pool starts for them."""

    def submit(original: Function, pool: object, /, *args: Any, **kwargs: Any) -> Any:
        work = tracker.current()
        if work is None or work is INFRASTRUCTURE:
            return original(pool, *args, **kwargs)
        # Only a call that stays in this interpreter can carry its owner.
        if args and isinstance(pool, ThreadPoolExecutor) and type(pool).__name__ != "InterpreterPoolExecutor":
            args = (functools.partial(_call_for, work, args[0]), *args[1:])
        with acting_for(INFRASTRUCTURE):
            future = original(pool, *args, **kwargs)
        if isinstance(future, Future):
            tracker.claim(future, work)
        return future

    def track(pool_class: type[Executor], /, **options: Any) -> None:
        super(Executor, pool_class).__init_subclass__(**options)
        # A subclass of these two reaches their `submit`, after doing work of its own for the caller.
        if "submit" in vars(pool_class) and not issubclass(pool_class, ThreadPoolExecutor | ProcessPoolExecutor):
            wrap(pool_class, "submit", submit)

    wrap(ThreadPoolExecutor, "submit", submit)
    wrap(ProcessPoolExecutor, "submit", submit)
    Executor.__init_subclass__ = classmethod(track)  # type: ignore[assignment]


def _call_for(work: Work, function: Function, /, *args: Any, **kwargs: Any) -> Any:
    with acting_for(work):
        return function(*args, **kwargs)


def _track_tasks(tracker: Tracker, process: Process) -> None:
    def create_task(original: Function, loop: object, /, *args: Any, **kwargs: Any) -> Any:
        task = original(loop, *args, **kwargs)
        if work := tracker.current():
            tracker.claim(task, work)
            if loop is process.loop and threading.current_thread() is threading.main_thread():
                process.has_used_loop = True
        return task

    wrap(asyncio.BaseEventLoop, "create_task", create_task)


def _track_programs(tracker: Tracker) -> None:
    def track(holder: object, name: str, pid_of: Callable[[tuple[Any, ...], Any], int | None]) -> None:
        def start(original: Function, /, *args: Any, **kwargs: Any) -> Any:
            work = tracker.current()
            tracker.program_starts(work)
            result = original(*args, **kwargs)
            if work is not None and (pid := pid_of(args, result)):
                tracker.programs.record(pid, work)
            return result

        wrap(holder, name, start)

    def start_helper(original: Function, /, *args: Any, **kwargs: Any) -> Any:
        """This starts the resource tracker and the fork server. `BaseProcess.start` records its own process again."""
        pid = original(*args, **kwargs)
        tracker.programs.record(pid, INFRASTRUCTURE)
        return pid

    track(subprocess.Popen, "__init__", lambda args, _: args[0].pid)
    track(BaseProcess, "start", lambda args, _: args[0].pid)
    track(os, "system", lambda *_: None)
    track(os, "forkpty", lambda _, result: result[0])
    for name in ("fork", "posix_spawn", "posix_spawnp"):
        track(os, name, lambda _, result: result)
    wrap(multiprocessing.util, "spawnv_passfds", start_helper)
