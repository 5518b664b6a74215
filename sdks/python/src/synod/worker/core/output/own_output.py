"""The worker's own stdout and stderr, which may have a slow reader or none."""

import logging
import os
import select
import sys
import threading
import time
from contextlib import suppress

_MAX_UNWRITTEN_BYTES = 16 * 1024 * 1024
_FLUSH_TIMEOUT_SECONDS = 5


class LineWriter:
    """Writes from a thread, because a blocked supervisor would send no heartbeats. When it is full, it drops lines."""

    def __init__(self, fd: int) -> None:
        self._fd = fd
        self._changed = threading.Condition()
        self._queued: list[bytes] = []
        self._unwritten_bytes = 0
        self._dropped_lines = 0
        threading.Thread(target=self._run, name="synod-worker-output", daemon=True).start()

    def write(self, lines: bytes) -> None:
        with self._changed:
            if self._unwritten_bytes >= _MAX_UNWRITTEN_BYTES:
                self._dropped_lines += lines.count(b"\n")
            else:
                self._enqueue(lines)

    def write_beyond_limit(self, lines: bytes) -> None:
        with self._changed:
            self._enqueue(lines)

    def flush(self, timeout_seconds: float) -> None:
        with self._changed:
            self._changed.wait_for(lambda: self._unwritten_bytes == 0, timeout_seconds)

    def _enqueue(self, lines: bytes) -> None:
        self._queued.append(lines)
        self._unwritten_bytes += len(lines)
        self._changed.notify_all()

    def _run(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._queued)
                data = b"".join(self._queued)
                self._queued.clear()
            # The reader may be gone, or the disk full.
            with suppress(OSError):
                self._write_all(memoryview(data))
            with self._changed:
                self._unwritten_bytes -= len(data)
                if self._dropped_lines:
                    notice = b"The worker dropped %d lines here, because its output was read too slowly.\n"
                    self._enqueue(notice % self._dropped_lines)
                    self._dropped_lines = 0
                self._changed.notify_all()

    def _write_all(self, data: memoryview) -> None:
        while data:
            try:
                data = data[os.write(self._fd, data) :]
            except BlockingIOError:
                select.select([], [self._fd], [])


class OwnOutput(logging.Handler):
    """Everything that the supervisor prints passes through this object, so lines never mix and nothing blocks."""

    def __init__(self) -> None:
        super().__init__()
        self.setFormatter(logging.Formatter("%(asctime)s %(levelname)s %(message)s"))
        stdout = sys.__stdout__.fileno() if sys.__stdout__ else os.open(os.devnull, os.O_WRONLY)
        stderr = sys.__stderr__.fileno() if sys.__stderr__ else os.open(os.devnull, os.O_WRONLY)
        self._stdout = LineWriter(stdout)
        # Two threads that write to one pipe could cut each other's lines.
        self._stderr = self._stdout if os.path.sameopenfile(stdout, stderr) else LineWriter(stderr)

    def write(self, lines: bytes, *, is_stderr: bool) -> None:
        (self._stderr if is_stderr else self._stdout).write(lines)

    def write_error(self, text: str) -> None:
        self._stderr.write(f"{text}\n".encode(errors="backslashreplace"))

    def write_last_words(self, text: str) -> None:
        """Says why the worker exits. Unlike other lines, these are not dropped when the queue is full."""
        self._stderr.write_beyond_limit(f"{text}\n".encode(errors="backslashreplace"))

    def emit(self, record: logging.LogRecord) -> None:
        try:
            self.write_error(self.format(record))
        except Exception:
            self.handleError(record)

    def finish(self) -> None:
        """Waits a few seconds at most for the reader to take the remaining lines."""
        deadline = time.monotonic() + _FLUSH_TIMEOUT_SECONDS
        for writer in (self._stderr, self._stdout):
            writer.flush(deadline - time.monotonic())
