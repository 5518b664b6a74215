"""The supervisor's end of a pipe or socket to a child."""

import asyncio
import errno
import os
from collections import deque
from collections.abc import Callable, Iterable

from synod.worker.core.messages import READ_BYTES, Message, encode

# Enough to empty a full pipe, but a process that writes without pause can't keep the supervisor from its other work.
_MAX_READS = 16


class Pipe:
    """Never blocks. Unlike an asyncio transport, it can be emptied on demand, as is needed when an attempt ends."""

    def __init__(self, fd: int, on_data: Callable[[bytes], None] | None = None) -> None:
        self._fd = fd
        self._on_data = on_data
        self._closes_at_end = False
        self._unsent = bytearray()
        self._queued: deque[Message] = deque()
        self._loop = asyncio.get_running_loop()
        os.set_blocking(fd, False)
        if on_data:
            self._loop.add_reader(fd, self.read_available)

    def read_available(self) -> None:
        assert self._on_data, "the pipe was opened for reading"
        for _ in range(_MAX_READS):
            try:
                data = os.read(self._fd, READ_BYTES)
            except BlockingIOError:
                return
            except ConnectionError:
                data = b""
            if data:
                self._on_data(data)
            elif self._closes_at_end:
                self.close()
            else:
                self._loop.remove_reader(self._fd)
            if len(data) < READ_BYTES:
                return

    def write(self, data: bytes) -> None:
        self._unsent += data
        self._send()
        if self._unsent or self._queued:
            self._loop.add_writer(self._fd, self._writable)

    def enqueue(self, messages: Iterable[Message]) -> None:
        """Sends the messages in order, one in each turn of the event loop. What `write` sends may overtake them."""
        self._queued.extend(messages)
        self.write(b"")

    def close(self) -> None:
        self._loop.remove_reader(self._fd)
        self._loop.remove_writer(self._fd)
        os.close(self._fd)

    def close_at_end(self) -> None:
        """Goes on reading until the last writer is gone."""
        self._closes_at_end = True
        self.read_available()

    def _writable(self) -> None:
        self._send()
        if not self._unsent and not self._queued:
            self._loop.remove_writer(self._fd)

    def _send(self) -> None:
        if not self._unsent and self._queued:
            self._unsent += encode(self._queued.popleft())
        try:
            del self._unsent[: os.write(self._fd, self._unsent)]
        except BlockingIOError:
            pass
        except OSError as error:
            # macOS has a third error for a socket whose other end is being closed.
            if error.errno not in (errno.EPIPE, errno.ECONNRESET, errno.ENOTCONN):
                raise
            # The child has died, and its watchdog reports that.
            self._unsent.clear()
            self._queued.clear()
