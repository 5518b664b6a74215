"""With `--preload`, the supervisor's handle on the process that imports the application and forks the children."""

import asyncio
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress

import synod_launcher
from synod.worker.core import messages, shared_state
from synod.worker.core.pipe import Pipe
from synod.worker.core.system import host, process_tree

_POLL_SECONDS = 0.01


class ForkServer:
    """Its children have watchdogs and sessions of their own, so they run on if the server dies, except with Celery."""

    def __init__(
        self, load: messages.Load, environment: Mapping[str, str], on_message: Callable[[messages.Message], None]
    ) -> None:
        self.has_loaded = False
        self._on_message = on_message
        self._is_closed = False
        self.load_error: str | None = None
        self._received = bytearray()
        work, their_work = socket.socketpair()
        self._requests, their_requests = socket.socketpair()
        with (
            their_work,
            their_requests,
            open(host.anonymous_file(), "wb") as shared,
            process_tree.stop_signals_blocked(),
        ):
            shared.truncate(shared_state.SIZE_BYTES)
            fds = (their_work.fileno(), their_requests.fileno(), shared.fileno())
            self.process = subprocess.Popen(
                synod_launcher.command("synod.worker.child", *map(str, fds)),
                stdin=subprocess.DEVNULL,
                pass_fds=(*fds, load.worker_file_fd, load.secrets_fd),
                env=environment,
                start_new_session=True,
            )
        self._work = Pipe(work.detach(), self._receive)
        self._work.write(messages.encode(load))

    def fork(self, fds: Sequence[int]) -> None:
        """The request waits while the server imports. If the server dies instead, the kernel closes the descriptors."""
        with suppress(ConnectionError):
            socket.send_fds(self._requests, [b"\0"], fds)

    def send(self, message: messages.Message) -> None:
        if not self._is_closed:
            self._work.write(messages.encode(message))

    async def stop(self, timeout_seconds: float) -> None:
        """Lets the server exit by itself, and kills it after the timeout."""
        self._requests.close()
        deadline = time.monotonic() + timeout_seconds
        while self.process.poll() is None and time.monotonic() < deadline:
            await asyncio.sleep(_POLL_SECONDS)
        self.close()

    def close(self) -> None:
        self._is_closed = True
        self._requests.close()
        self._work.close()
        self.kill()

    def kill(self, after_seconds: float = 0) -> int:
        """Also kills the programs that the imports have started. Returns the server's exit code."""
        with suppress(subprocess.TimeoutExpired):
            self.process.wait(after_seconds)
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(self.process.pid, signal.SIGKILL)
        return self.process.wait()

    def _receive(self, data: bytes) -> None:
        self._received += data
        while (message := messages.take_message(self._received)) is not None:
            if isinstance(message, messages.LoadFailed):
                self.load_error = message.traceback
                self.kill()
            else:
                self._on_message(message)
