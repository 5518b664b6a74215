"""With `--preload`, the supervisor's handle on the process that imports the application and forks the children."""

import os
import signal
import socket
import subprocess
import sys
from collections.abc import Mapping, Sequence
from contextlib import suppress

from synod.worker.core import messages, shared_state
from synod.worker.core.pipe import Pipe
from synod.worker.core.system import host, process_tree

_EXIT_TIMEOUT_SECONDS = 5


class ForkServer:
    """Its children have watchdogs and sessions of their own, so they run on if the server dies."""

    def __init__(self, load: messages.Load, environment: Mapping[str, str]) -> None:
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
                [sys.executable, "-m", "synod.worker.child", *map(str, fds)],
                stdin=subprocess.DEVNULL,
                pass_fds=(*fds, load.worker_file_fd),
                env=environment,
                start_new_session=True,
            )
        self._work = Pipe(work.detach(), self._receive)
        self._work.write(messages.encode(load))

    def fork(self, fds: Sequence[int]) -> None:
        """The request waits while the server imports. If the server dies instead, the kernel closes the descriptors."""
        with suppress(ConnectionError):
            socket.send_fds(self._requests, [b"\0"], fds)

    def close(self) -> None:
        self._requests.close()
        self._work.close()
        self.kill(after_seconds=_EXIT_TIMEOUT_SECONDS)

    def kill(self, after_seconds: float = 0) -> int:
        """Also kills the programs that the imports have started. Returns the server's exit code."""
        with suppress(subprocess.TimeoutExpired):
            self.process.wait(after_seconds)
        with suppress(ProcessLookupError, PermissionError):
            os.killpg(self.process.pid, signal.SIGKILL)
        return self.process.wait()

    def _receive(self, data: bytes) -> None:
        self._received += data
        if isinstance(message := messages.take_message(self._received), messages.LoadFailed):
            self.load_error = message.traceback
            self.kill()
