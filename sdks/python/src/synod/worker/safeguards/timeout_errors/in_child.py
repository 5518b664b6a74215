"""Raises exceptions inside a running handler: `SoftTimeout`, and `Cancelled` if it doesn't notice its timeout.

Only a signal ends a blocking call such as `time.sleep`, and Python handles signals only in the main thread. Any other
thread gets an asynchronous exception, which waits until that thread runs Python code again.
"""

import asyncio
import inspect
import signal
import threading
import time
import types
from collections.abc import Awaitable, Callable, Generator
from typing import Any

from synod._retries import SoftTimeout
from synod._warnings import warn_once
from synod.context import Cancelled, Context
from synod.handlers import Handler
from synod.worker.core.child.process import Call, Process
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.core.system import host

# A signal that arrives just before a blocking call starts doesn't end that call, so it is repeated after these waits.
_RESEND_SECONDS = (0.05, 0.5, 2)

_due_in_main_thread: list[type[BaseException]] = []


class TimeoutErrors(ChildSafeguard):
    name = "timeout-errors"

    def __init__(self, process: Process) -> None:
        install()

    def attempt_started(self, call: Call) -> None:
        grace_seconds = call.run.timeout_grace_seconds
        if grace_seconds is not None or (call.handler and call.handler.soft_timeout is not None):
            call.invoke = Interrupts(call.context, grace_seconds or 0).invoke


class IgnoredSoftTimeouts(ChildSafeguard):
    """Takes the place of `TimeoutErrors` when that is disabled, so that no declared option is ignored in silence."""

    def __init__(self, process: Process) -> None:
        self._process = process

    def process_started(self) -> None:
        for name, handler in self._process.handlers.items():
            if handler.soft_timeout is not None:
                message = f"the soft_timeout of {name!r} has no effect without the safeguard {TimeoutErrors.name}"
                warn_once((handler, "soft_timeout"), message)


def install() -> None:
    """Call it in the main thread."""
    signal.signal(host.spare_signal, _raise_if_due)


def _raise_if_due(*_: object) -> None:
    if _due_in_main_thread:
        raise _due_in_main_thread.pop()


class Interrupts:
    """Interrupts the function of one attempt, and never the code around that function."""

    def __init__(self, context: Context, grace_seconds: float) -> None:
        self._context = context
        self._grace_seconds = grace_seconds
        self._lock = threading.RLock()
        self._thread: threading.Thread | None = None
        """The thread that is inside the handler's function."""
        self._timers: list[threading.Timer] = []

    def invoke(self, handler: Handler[Any, Any], payload: object, context: Context) -> Any:
        """Like `Handler.invoke`."""
        seconds = None if handler.soft_timeout is None else handler.soft_timeout.total_seconds()
        started_at = time.monotonic()
        if handler.is_async:
            value = handler.invoke(payload, context)
        else:
            value = self._call(lambda: handler.invoke(payload, context), seconds)
        if seconds is not None and inspect.isawaitable(value):
            return _await_with_soft_timeout(value, started_at + seconds, self._context)
        return value

    def _call(self, function: Callable[[], Any], soft_seconds: float | None) -> Any:
        try:
            try:
                self._enter(soft_seconds)
                return function()
            finally:
                self._leave()
        finally:
            # The exception may have interrupted the first call.
            self._leave()

    def _enter(self, soft_seconds: float | None) -> None:
        self._thread = threading.current_thread()
        self._context.on_cancel(self._stop_requested)
        self._context._is_watched = False
        if soft_seconds is not None:
            self._after(soft_seconds, self._soft_timeout_passed)

    def _leave(self) -> None:
        with self._lock:
            if self._thread is threading.main_thread():
                _due_in_main_thread.clear()
            self._thread = None
        for timer in self._timers:
            timer.cancel()

    def _stop_requested(self) -> None:
        if self._thread is not None and self._context._cancel_reason == "timed_out":
            # A handler that is almost done can still finish, and `finally` gets the other half of the grace.
            self._after(self._grace_seconds / 2, self._half_of_grace_passed)

    def _half_of_grace_passed(self) -> None:
        # A handler that looks for its cancellation stops in its own way, and may be cleaning up now.
        if not self._context._is_watched:
            self._raise(Cancelled)

    def _soft_timeout_passed(self) -> None:
        if self._thread not in (None, threading.main_thread()):
            self._context.log(
                "The soft timeout has passed. The handler runs in a thread, as with --concurrency, so it gets "
                f"SoftTimeout only when its current blocking call returns (safeguard {TimeoutErrors.name})."
            )
        self._raise(SoftTimeout)

    def _after(self, seconds: float, action: Callable[[], None]) -> None:
        timer = threading.Timer(min(seconds, threading.TIMEOUT_MAX), action)
        timer.name = "synod-worker-interrupt"
        timer.daemon = True
        self._timers.append(timer)
        timer.start()

    def _raise(self, error: type[BaseException]) -> None:
        with self._lock:
            thread = self._thread
            if thread is None or thread.ident is None:
                return
            if thread is not threading.main_thread():
                _raise_in_thread(thread.ident, error)
                return
            _due_in_main_thread[:] = [error]
            signal.pthread_kill(thread.ident, host.spare_signal)
        for seconds in _RESEND_SECONDS:
            time.sleep(seconds)
            with self._lock:
                if self._thread is None or not _due_in_main_thread:
                    return
                signal.pthread_kill(thread.ident, host.spare_signal)


def _raise_in_thread(thread_id: int, error: type[BaseException]) -> None:
    # Most processes never need ctypes, which is slow to import.
    import ctypes

    ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread_id), ctypes.py_object(error))


async def _await_with_soft_timeout(awaitable: Awaitable[Any], deadline: float, context: Context) -> Any:
    """Cancels whatever the handler awaits at the deadline, and raises `SoftTimeout` in place of `CancelledError`."""
    task = asyncio.current_task()
    assert task is not None
    is_due = False

    def expire() -> None:
        nonlocal is_due
        is_due = True
        task.cancel()

    def replace(error: BaseException) -> BaseException:
        nonlocal is_due
        if not is_due or not isinstance(error, asyncio.CancelledError) or context.cancelled:
            return error
        is_due = False
        # From Python 3.11, timeouts and task groups would otherwise see a pending cancellation.
        getattr(task, "uncancel", lambda: None)()
        return SoftTimeout()

    timer = task.get_loop().call_later(deadline - time.monotonic(), expire)
    try:
        return await _with_replaced_errors(awaitable.__await__(), replace)
    finally:
        timer.cancel()


@types.coroutine
def _with_replaced_errors(
    steps: Generator[Any, Any, Any], replace: Callable[[BaseException], BaseException]
) -> Generator[Any, Any, Any]:
    """Like `yield from steps`, but passes each exception that is thrown into it through `replace`."""
    resume: Callable[[Any], Any] = steps.send
    argument: Any = None
    while True:
        try:
            awaited = resume(argument)
        except StopIteration as stop:
            return stop.value
        try:
            argument = yield awaited
            resume = steps.send
        except BaseException as error:
            argument = replace(error)
            resume = steps.throw
