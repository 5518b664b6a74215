"""Middleware, hooks for a process's start and stop, and listeners for the ends of attempts."""

from synod.hooks.chain import MiddlewareError
from synod.hooks.events import AttemptEvent
from synod.hooks.registry import (
    Dual,
    add_outermost,
    middleware,
    on_attempt,
    on_process_start,
    on_process_stop,
    remove_hook,
    submit_middleware,
)
from synod.hooks.submissions import Submission

__all__ = [
    "AttemptEvent",
    "Dual",
    "MiddlewareError",
    "Submission",
    "add_outermost",
    "middleware",
    "on_attempt",
    "on_process_start",
    "on_process_stop",
    "remove_hook",
    "submit_middleware",
]
