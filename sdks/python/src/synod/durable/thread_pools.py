"""Tells an error that a handler has dealt with from one that is still on its way out of a thread pool.

A pool starts its next call after one has failed, and `with pool:` even waits for all calls while the error is ending
the handler. If those calls counted as the handler going on, a passing failure would be stored as caught, and no retry
would run the failed step again.
"""

import sys
from types import FrameType

PROPAGATION_SECONDS = 0.02
"""How long a thread lets other threads run, for example so that their errors get as far as they will."""


def is_on_its_way(error: BaseException, handler_thread_id: int | None) -> bool:
    # A traceback starts at the outermost frame that the error has reached.
    if error.__traceback__ is not None and _is_in_pool(error.__traceback__.tb_frame):
        return True
    frame = sys._current_frames().get(handler_thread_id or 0)
    while frame is not None:
        if _is_in_pool(frame) and frame.f_code.co_name == "__exit__":
            return frame.f_locals.get("exc_val") is not None
        frame = frame.f_back
    return False


def _is_in_pool(frame: FrameType) -> bool:
    return str(frame.f_globals.get("__name__")).startswith(("concurrent.futures.", "multiprocessing.pool"))
