"""Wraps the functions of the standard library that start work, so that the tracker learns who starts what.

Comparing lists of threads before and after an attempt would not do. It misses a call on a pool's existing thread, and
can't tell apart the attempts that share a process.
"""

import asyncio
import functools
import os
import subprocess
import sys
import threading
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor, ThreadPoolExecutor
from multiprocessing.process import BaseProcess
from types import ModuleType
from typing import Any

from synod.hooks.attempts import is_in_middleware
from synod.worker.core.child.work import Tracker, Work, acting_for
from synod.worker.core.shared_state import SharedState

Function = Callable[..., Any]

#: How `subprocess` and shells report a death by SIGTERM or SIGINT.
_STOP_STATUSES = frozenset({-15, -2, 143, 130})


def install(tracker: Tracker, shared: SharedState, on_late_exit: Callable[[], None]) -> None:
    """Call it before importing the user's modules, which may keep references to the functions."""
    _track_threads(tracker)
    _track_event_loops(tracker)
    _track_programs(tracker, shared)
    _track_exit_statuses(tracker, shared)
    _intercept_late_exits(tracker, on_late_exit)


def wrap(holder: type | ModuleType, name: str, hook: Function) -> None:
    """Replaces a function with `hook`, which gets the original function as its first argument."""
    original = getattr(holder, name)

    @functools.wraps(original)
    def wrapper(*args: Any, **kwargs: Any) -> Any:
        return hook(original, *args, **kwargs)

    if isinstance(holder, ModuleType):
        # pickle finds a function by its module, as in `pool.map(os.system, commands)`.
        wrapper.__module__ = holder.__name__
    setattr(holder, name, wrapper)


def _track_threads(tracker: Tracker) -> None:
    starting_pool = threading.local()

    def start(original: Function, thread: threading.Thread) -> None:
        work = tracker.current()
        # Error trackers and exporters start such a thread on first use, and it serves all later attempts.
        is_service = thread.daemon and is_in_middleware.get()
        if work is not None and not is_service and not getattr(starting_pool, "is_set", False):
            tracker.claim(thread, work)
        original(thread)

    def submit(original: Function, pool: object, function: Function, /, *args: Any, **kwargs: Any) -> Any:
        """An attempt owns its calls, and not the pool's threads, which are harmless while they are idle."""
        work = tracker.current()
        if work is None:
            return original(pool, function, *args, **kwargs)
        if isinstance(pool, ProcessPoolExecutor):
            tracker.program_starts(work)
        elif type(pool).__name__ != "InterpreterPoolExecutor":
            # Only a call that stays in this interpreter can carry its owner.
            function = functools.partial(_call_for, work, function)
        starting_pool.is_set = True
        try:
            with acting_for(None):
                future = original(pool, function, *args, **kwargs)
        finally:
            starting_pool.is_set = False
        tracker.claim(future, work)
        return future

    wrap(threading.Thread, "start", start)
    wrap(ThreadPoolExecutor, "submit", submit)
    wrap(ProcessPoolExecutor, "submit", submit)


def _call_for(work: Work, function: Function, /, *args: Any, **kwargs: Any) -> Any:
    with acting_for(work):
        return function(*args, **kwargs)


def _track_event_loops(tracker: Tracker) -> None:
    def claim(loop: object, activity: asyncio.Task[Any] | asyncio.TimerHandle, work: Work) -> None:
        tracker.claim(activity, work)
        if loop is tracker.loop and threading.current_thread() is threading.main_thread():
            tracker.has_used_loop = True

    def create_task(original: Function, loop: object, /, *args: Any, **kwargs: Any) -> Any:
        task = original(loop, *args, **kwargs)
        if work := tracker.current():
            claim(loop, task, work)
        return task

    def set_timer(original: Function, loop: object, /, *args: Any, **kwargs: Any) -> Any:
        """The timers of libraries are left alone, because they maintain connections that outlive the attempt."""
        timer = original(loop, *args, **kwargs)
        # The caller is two frames up, past the wrapper.
        package = str(sys._getframe(2).f_globals.get("__name__")).partition(".")[0]
        if package != "asyncio" and (work := tracker.current()) and package == work.package:
            claim(loop, timer, work)
        return timer

    wrap(asyncio.BaseEventLoop, "create_task", create_task)
    wrap(asyncio.BaseEventLoop, "call_later", set_timer)
    wrap(asyncio.BaseEventLoop, "call_at", set_timer)


def _track_programs(tracker: Tracker, shared: SharedState) -> None:
    def track(holder: type | ModuleType, name: str, pid_of: Callable[[tuple[Any, ...], Any], int | None]) -> None:
        def start(original: Function, /, *args: Any, **kwargs: Any) -> Any:
            work = tracker.current()
            tracker.program_starts(work)
            result = original(*args, **kwargs)
            if work is not None and (pid := pid_of(args, result)):
                tracker.programs.record(pid, work)
                if not shared.is_signalled:
                    work.pids_before_signal.add(pid)
            return result

        wrap(holder, name, start)

    track(subprocess.Popen, "__init__", lambda args, _: args[0].pid)
    track(BaseProcess, "start", lambda args, _: args[0].pid)
    track(os, "system", lambda *_: None)
    track(os, "forkpty", lambda _, result: result[0])
    for name in ("fork", "posix_spawn", "posix_spawnp"):
        track(os, name, lambda _, result: result)


def _track_exit_statuses(tracker: Tracker, shared: SharedState) -> None:
    def is_interruption(status: int) -> bool:
        # A program may end before this process has handled the signal. Others, such as ffmpeg, pick their own status.
        return status in _STOP_STATUSES or (status != 0 and shared.is_signalled)

    def note(pid: int, status: int | None) -> int | None:
        work = tracker.current()
        if work is not None and status is not None and pid in work.pids_before_signal:
            work.pids_before_signal.discard(pid)
            work.has_interrupted_program |= is_interruption(status)
        return status

    def wait(original: Function, program: subprocess.Popen[Any], /, *args: Any, **kwargs: Any) -> int | None:
        return note(program.pid, original(program, *args, **kwargs))

    async def wait_async(original: Function, program: asyncio.subprocess.Process) -> int | None:
        return note(program.pid, await original(program))

    def system(original: Function, /, *args: Any, **kwargs: Any) -> Any:
        was_signalled = shared.is_signalled
        status = original(*args, **kwargs)
        if status > 0 and not was_signalled and (work := tracker.current()):
            work.has_interrupted_program |= is_interruption(os.waitstatus_to_exitcode(status))
        return status

    def send_signal(original: Function, program: subprocess.Popen[Any], /, *args: Any, **kwargs: Any) -> None:
        """A handler that stops its own program expects the status."""
        if work := tracker.current():
            work.pids_before_signal.discard(program.pid)
        original(program, *args, **kwargs)

    wrap(subprocess.Popen, "wait", wait)
    wrap(subprocess.Popen, "poll", wait)
    wrap(subprocess.Popen, "send_signal", send_signal)
    wrap(asyncio.subprocess.Process, "wait", wait_async)
    wrap(os, "system", system)


def _intercept_late_exits(tracker: Tracker, on_late_exit: Callable[[], None]) -> None:
    def exit_process(original: Function, status: int) -> None:
        """If the caller's attempt is over, only its thread or task ends now. The process may be running another job."""
        work = None if tracker.is_in_fork else tracker.current()
        if work is not None and work.state != "running":
            on_late_exit()
            raise SystemExit(status)
        original(status)

    wrap(os, "_exit", exit_process)
