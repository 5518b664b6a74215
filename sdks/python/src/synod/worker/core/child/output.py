"""Sends what handlers print or log to their attempts' logs."""

import io
import logging
import os
import sys
from contextvars import ContextVar
from typing import Any

from synod.worker.core import messages
from synod.worker.core.child.link import Link

current_key: ContextVar[int | None] = ContextVar("synod_attempt", default=None)
"""The attempt that the current thread or task runs."""

# The output of hooks must not reach the log of an attempt that happens to be running.
_HOOK_KEYS = (messages.STOP_HOOKS_KEY, messages.LISTENERS_KEY)

_LOG_FORMAT = "%(levelname)s %(name)s: %(message)s"
_STDOUT_FD = 1
_STDERR_FD = 2


class Output:
    """Create it before importing the user's modules, which may keep references to `sys.stdout` and `sys.stderr`."""

    def __init__(self, link: Link, *, is_shared: bool) -> None:
        self._link = link
        self._is_shared = is_shared
        sys.stdout = self.stdout = self._open(_STDOUT_FD)
        sys.stderr = self.stderr = self._open(_STDERR_FD)
        self.log_handler = logging.StreamHandler(self.stderr)
        self.log_handler.setFormatter(logging.Formatter(_LOG_FORMAT))

    def configure_logging(self, default_level: str) -> None:
        """Like `logging.basicConfig`, this does nothing if the modules have given the root logger a handler."""
        root = logging.getLogger()
        if not root.handlers:
            root.addHandler(self.log_handler)
            if root.level == logging.WARNING:
                root.setLevel(default_level)

    def write_line(self, key: int, text: str, *, is_stderr: bool = False) -> None:
        self.flush()
        self.write(key, f"{text}\n".encode(errors="backslashreplace"), _STDERR_FD if is_stderr else _STDOUT_FD)

    def write(self, key: int | None, data: bytes, fd: int) -> None:
        for start in range(0, len(data), messages.READ_BYTES):
            chunk = data[start : start + messages.READ_BYTES]
            if key is not None and (key in _HOOK_KEYS or self._is_shared) and not self._link.is_inherited:
                self._link.send(messages.Output(key, chunk, fd == _STDERR_FD))
                continue
            while chunk:
                chunk = chunk[os.write(fd, chunk) :]

    def flush(self) -> None:
        # This runs for every job, and `suppress` would take longer than the flushes.
        try:
            self.stdout.flush()
            self.stderr.flush()
        except (ValueError, OSError):
            # A handler has closed a descriptor.
            pass

    def _open(self, fd: int) -> io.TextIOWrapper:
        # A buffer would mix the output of attempts that share the process.
        binary = _AttemptWriter(self, fd) if self._is_shared else _LastingBuffer(self, fd)
        return _LastingStream(binary, "utf-8", "backslashreplace", line_buffering=True, write_through=True)


class _LastingStream(io.TextIOWrapper):
    """Stays usable when a handler closes or detaches it, because later attempts and `logging` still need it."""

    def close(self) -> None:
        self.flush()

    def detach(self) -> Any:
        return self.buffer


class _LastingBuffer(io.BufferedWriter):
    def __init__(self, output: Output, fd: int) -> None:
        super().__init__(io.FileIO(fd, "w", closefd=False))
        self._output = output

    def write(self, buffer: Any, /) -> int:
        key = current_key.get()
        if key not in _HOOK_KEYS:
            return super().write(buffer)
        data = bytes(buffer)
        self._output.write(key, data, self.fileno())
        return len(data)

    def close(self) -> None:
        self.flush()


class _AttemptWriter(io.FileIO):
    def __init__(self, output: Output, fd: int) -> None:
        super().__init__(fd, "w", closefd=False)
        self._output = output

    def write(self, buffer: Any, /) -> int:
        data = bytes(buffer)
        self._output.write(current_key.get(), data, self.fileno())
        return len(data)

    def close(self) -> None:
        """Stays open for later attempts."""
