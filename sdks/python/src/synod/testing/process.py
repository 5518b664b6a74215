"""A background process of a test."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from synod._clock import monotonic_seconds

_START_TIMEOUT_SECONDS = 120
_STOP_TIMEOUT_SECONDS = 30
_POLL_INTERVAL_SECONDS = 0.05


class StartError(RuntimeError):
    """A cluster or a worker did not start. The message includes its output."""


class BackgroundProcess:
    """Runs a command with its output in a file. The command is stopped even if the test process is killed."""

    def __init__(self, command: Sequence[str], env: Mapping[str, str], log_file: Path) -> None:
        self._log_file = log_file
        with log_file.open("wb") as log:
            self._process = subprocess.Popen(command, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.pid = self._process.pid
        # The shell's `read` returns when the test process dies, because that closes the pipe.
        self._reaper = subprocess.Popen(["/bin/sh", "-c", f"read _; kill {self.pid}"], stdin=subprocess.PIPE)

    def output(self) -> str:
        """Returns what the process has written to stdout and stderr."""
        return self._log_file.read_text(errors="replace")

    def wait_until_ready(self, name: str, is_ready: Callable[[], bool]) -> None:
        """Raises StartError if the process exits first or takes too long. On any failure, it stops the process."""
        deadline = monotonic_seconds() + _START_TIMEOUT_SECONDS
        try:
            while not is_ready():
                if (status := self._process.poll()) is not None:
                    raise StartError(f"{name} exited with status {status}:\n{self.output()}")
                if monotonic_seconds() > deadline:
                    raise StartError(f"{name} was not ready after {_START_TIMEOUT_SECONDS} s:\n{self.output()}")
                time.sleep(_POLL_INTERVAL_SECONDS)
        except BaseException:
            self.stop()
            raise

    def stop(self) -> None:
        """Sends SIGTERM and waits for the process to exit. It is killed if it doesn't. Safe to call twice."""
        self._process.terminate()
        with self._reaper:
            self._reaper.kill()
        try:
            self._process.wait(_STOP_TIMEOUT_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
