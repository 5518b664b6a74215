"""Runs `ps`, with options and columns that mean the same on macOS, the BSDs and Linux."""

import os
import signal
import threading

# A safeguard later replaces `os.posix_spawn`, and would take `ps` for a handler's program.
from os import posix_spawn

_PATH = "/bin/ps"


class Ps:
    """Its methods return a row for each process: its id, and the columns. They raise `OSError` if `ps` fails."""

    def __init__(self) -> None:
        # Two runs at once would list each other. A fork during a run would inherit the pipe, and keep it open.
        self._lock = threading.RLock()
        os.register_at_fork(
            before=lambda: self._lock.acquire(),
            after_in_parent=lambda: self._lock.release(),
            after_in_child=self._replace_lock,
        )

    def columns_of_all(self, *columns: str) -> list[list[str]]:
        return self._run(["-A"], columns)

    def columns_of(self, pid: int, *columns: str) -> list[list[str]]:
        return self._run(["-p", str(pid)], columns)

    def _run(self, selection: list[str], columns: tuple[str, ...]) -> list[list[str]]:
        command = [_PATH, *selection]
        # Each column needs an option of its own: on BSD, everything after the `=` is the column's heading.
        for column in ("pid", *columns):
            command += ["-o", f"{column}="]
        with self._lock:
            own_pid, output = _output_of(command)
        rows = map(str.split, output.splitlines())
        return [row for row in rows if int(row[0]) != own_pid]

    def _replace_lock(self) -> None:
        self._lock = threading.RLock()


def elapsed_seconds(etime: str) -> int:
    """Parses the column `etime`, whose format is `[[days-]hours:]minutes:seconds`."""
    parts = reversed(etime.replace("-", ":").split(":"))
    return sum(int(part) * unit for part, unit in zip(parts, (1, 60, 3_600, 86_400), strict=False))


def _output_of(command: list[str]) -> tuple[int, str]:
    """Also returns the id that the program had."""
    reader, writer = os.pipe()
    with open(reader, encoding="ascii") as pipe:
        try:
            # A signal to all of the worker's processes must not cut the list short.
            pid = posix_spawn(
                command[0],
                command,
                {"LC_ALL": "C"},
                file_actions=[(os.POSIX_SPAWN_DUP2, writer, 1)],
                setsigmask=(signal.SIGHUP, signal.SIGINT, signal.SIGTERM),
            )
        finally:
            os.close(writer)
        output = pipe.read()
    try:
        _, status = os.waitpid(pid, 0)
    except ChildProcessError:
        # The user's code ignores SIGCHLD, or has waited for any child.
        status = 0
    if status != 0:
        raise OSError(f"{command[0]} ended with status {os.waitstatus_to_exitcode(status)}")
    return pid, output
