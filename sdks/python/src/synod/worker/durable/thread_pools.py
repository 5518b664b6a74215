"""Tells an error that a handler has dealt with from one that is still on its way out of a thread pool.

A pool starts its next call after one has failed, and `with pool:` even waits for all calls while the error is ending
the handler. If those calls counted as the handler going on, a passing failure would be stored as caught, and no retry
would run the failed step again.
"""

import sys
from concurrent.futures import Future
from types import FrameType
from typing import Any

PROPAGATION_SECONDS = 0.02
"""How long a thread lets other threads run, for example so that their errors can reach the handler."""


class WatchedFuture:
    """Notices that the handler takes an error from a future with `exception()`, which leaves no trace in the error."""

    def __init__(self, future: Future[Any]) -> None:
        self.was_asked = False
        self._exception = future.exception
        vars(future)["exception"] = self._ask
        # The handler is usually inside `exception()` already.
        if any(_is_asking(frame, future) for frame in sys._current_frames().values()):
            self.was_asked = True

    def _ask(self, timeout: float | None = None) -> BaseException | None:
        # `concurrent.futures.wait` calls `exception()` too, which doesn't count as the handler taking the error.
        self.was_asked = self.was_asked or not _is_in_pool(sys._getframe(1))
        return self._exception(timeout)


def watch_current_future() -> WatchedFuture | None:
    """Watches the future for which a pool is running this thread, if there is one."""
    frame: FrameType | None = sys._getframe()
    while frame is not None:
        if _is_in_pool(frame) and isinstance(future := getattr(frame.f_locals.get("self"), "future", None), Future):
            return WatchedFuture(future)
        frame = frame.f_back
    return None


def is_on_its_way(error: BaseException, future: WatchedFuture | None, handler_thread_id: int | None) -> bool:
    was_asked = future is not None and future.was_asked
    # A traceback starts at the outermost frame that the error has reached.
    if not was_asked and error.__traceback__ is not None and _is_in_pool(error.__traceback__.tb_frame):
        return True
    frame = sys._current_frames().get(handler_thread_id or 0)
    while frame is not None:
        if _is_in_pool(frame) and frame.f_code.co_name == "__exit__":
            return frame.f_locals.get("exc_val") is not None
        frame = frame.f_back
    return False


def _is_in_pool(frame: FrameType) -> bool:
    return str(frame.f_globals.get("__name__")).startswith(("concurrent.futures.", "multiprocessing.pool"))


def _is_asking(frame: FrameType | None, future: Future[Any]) -> bool:
    while frame is not None:
        if frame.f_code is Future.exception.__code__ and frame.f_locals.get("self") is future:
            return True
        frame = frame.f_back
    return False
