"""The supervisor's end of a pipe or socket to a child."""

import asyncio
import errno
import os
from collections.abc import Callable

from synod.worker.core.messages import READ_BYTES

# Enough to empty a full pipe, but a process that writes without pause can't keep the supervisor from its other work.
_MAX_READS = 16


class Pipe:
    """Never blocks. Unlike an asyncio transport, it can be emptied on demand, as is needed when an attempt ends."""

    def __init__(self, fd: int, on_data: Callable[[bytes], None] | None = None) -> None:
        self._fd = fd
        self._on_data = on_data
        self._unsent = bytearray()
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
            else:
                self._loop.remove_reader(self._fd)
            if len(data) < READ_BYTES:
                return

    def write(self, data: bytes) -> None:
        self._unsent += data
        self._send()
        if self._unsent:
            self._loop.add_writer(self._fd, self._writable)

    def close(self) -> None:
        self._loop.remove_reader(self._fd)
        self._loop.remove_writer(self._fd)
        os.close(self._fd)

    def _writable(self) -> None:
        self._send()
        if not self._unsent:
            self._loop.remove_writer(self._fd)

    def _send(self) -> None:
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
