"""A service manager may signal every process of the worker. Running attempts must survive that for the drain."""

import os
import signal
import threading
from typing import Any

from synod.worker.core.shared_state import SharedState

_DEFAULT_HANDLERS: dict[int, Any] = {signal.SIGTERM: signal.SIG_DFL, signal.SIGINT: signal.default_int_handler}


class StopSignals:
    """Leaves SIGTERM and SIGINT to the supervisor, which has started this process with both blocked."""

    def __init__(self, shared: SharedState) -> None:
        self._shared = shared
        self._masks = threading.local()
        for number in _DEFAULT_HANDLERS:
            signal.signal(number, self._note)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, _DEFAULT_HANDLERS)
        # multiprocessing ends its forks with SIGTERM. The signal stays blocked until a fork no longer ignores it.
        os.register_at_fork(before=self._block, after_in_parent=self._unblock, after_in_child=self._restore_defaults)

    def _note(self, *_: object) -> None:
        """Unlike SIG_IGN, a function is not inherited by the programs that handlers start."""
        self._shared.is_signalled = True

    def _block(self) -> None:
        self._masks.previous = signal.pthread_sigmask(signal.SIG_BLOCK, _DEFAULT_HANDLERS)

    def _unblock(self) -> None:
        signal.pthread_sigmask(signal.SIG_SETMASK, self._masks.previous)

    def _restore_defaults(self) -> None:
        for number, handler in _DEFAULT_HANDLERS.items():
            if signal.getsignal(number) == self._note:
                signal.signal(number, handler)
        self._unblock()
