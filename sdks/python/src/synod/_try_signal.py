"""Tells a step's function that its try should stop, through the context's usual methods for cancellation."""

from __future__ import annotations

import threading
from collections.abc import Callable
from contextlib import suppress
from contextvars import ContextVar
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from synod.context import Context


class TrySignal:
    """Belongs to one try of a step with a timeout. It is aborted at that timeout, or when the attempt should stop."""

    def __init__(self, context: Context) -> None:
        self.context = context
        self.is_aborted = False
        self._callbacks: list[Callable[[], object]] = []
        self._lock = threading.RLock()

    def on_abort(self, callback: Callable[[], object]) -> Callable[[], None]:
        """Like `Context.on_cancel`."""
        with self._lock:
            was_aborted = self.is_aborted
            if not was_aborted:
                self._callbacks.append(callback)
        if was_aborted:
            callback()

        def unsubscribe() -> None:
            with self._lock, suppress(ValueError):
                self._callbacks.remove(callback)

        return unsubscribe

    def abort(self) -> None:
        with self._lock:
            self.is_aborted = True
            callbacks, self._callbacks = self._callbacks, []
        self.context._run_cancel_callbacks(callbacks)


current_try: ContextVar[TrySignal | None] = ContextVar("synod_try", default=None)
