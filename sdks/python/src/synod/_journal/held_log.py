"""Leaves out the log lines that a replay repeats."""

import threading
from collections.abc import Callable

# Beyond this, the lines are written, because repeating a line is better than losing it.
_MAX_HELD_CHARACTERS = 1024 * 1024


class HeldLog:
    """Holds lines back until it is known whether an earlier attempt has written them.

    An earlier attempt has written them if the handler next reaches an entry that is already in the journal.
    """

    def __init__(self, write: Callable[[str], object]) -> None:
        self._write = write
        self._lines: list[str] = []
        self._characters = 0
        self._is_holding = True
        self._lock = threading.RLock()

    def write(self, line: str) -> None:
        with self._lock:
            self._lines.append(line)
            self._characters += len(line) + 1
            if not self._is_holding or self._characters > _MAX_HELD_CHARACTERS:
                self._flush()

    def drop(self) -> None:
        with self._lock:
            self._lines = []
            self._characters = 0

    def release(self) -> None:
        """Writes the held lines, and holds no later ones."""
        with self._lock:
            self._is_holding = False
            self._flush()

    def _flush(self) -> None:
        lines = self._lines
        self.drop()
        for line in lines:
            self._write(line)
