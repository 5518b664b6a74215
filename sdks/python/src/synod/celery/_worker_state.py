"""What the processes of one worker share."""

import fcntl
import itertools
import json
import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

# Each lock is on one byte of the file. The kernel releases a process's locks when the process dies.
_CONTENT_LOCK = 0
_FIRST_INDEX_LOCK = 1


class WorkerState:
    """A small dict in an anonymous file, which the supervisor keeps open."""

    def __init__(self, fd: int) -> None:
        self._fd = fd
        self._renew_thread_lock()
        # A thread of the main process may hold the lock at a fork.
        os.register_at_fork(after_in_child=self._renew_thread_lock)

    @contextmanager
    def locked(self) -> Iterator[dict[str, Any]]:
        with self._thread_lock:
            fcntl.lockf(self._fd, fcntl.LOCK_EX, 1, _CONTENT_LOCK)
            try:
                stored = os.pread(self._fd, os.fstat(self._fd).st_size, 0)
                values = json.loads(stored or b"{}")
                yield values
                os.pwrite(self._fd, json.dumps(values).encode().ljust(len(stored)), 0)
            finally:
                fcntl.lockf(self._fd, fcntl.LOCK_UN, 1, _CONTENT_LOCK)

    def claim_process_index(self) -> int:
        """Returns the lowest number that no other live process has."""
        return next(index for index in itertools.count() if self._try_to_lock(_FIRST_INDEX_LOCK + index))

    def _renew_thread_lock(self) -> None:
        self._thread_lock = threading.Lock()

    def _try_to_lock(self, byte: int) -> bool:
        try:
            fcntl.lockf(self._fd, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, byte)
        except (BlockingIOError, PermissionError):
            return False
        return True
