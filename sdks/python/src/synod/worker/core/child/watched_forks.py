"""Forks children whose watchdogs are threads of their parent, which saves a process for each child.

Towards the supervisor, such a thread behaves like watchdog.py. But it leaves the programs of a child that has ended by
itself alone, and it can't run while the parent's own code holds the GIL.
"""

import gc  # noqa: TID251 (only to freeze what the children inherit)
import os
import signal
import socket
import threading
import time
from contextlib import ExitStack, suppress

from synod.worker.core.child.forking import enter_session, release_inherited_state
from synod.worker.core.child.link import Link
from synod.worker.core.child.process import Process
from synod.worker.core.shared_state import SharedState
from synod.worker.core.system import host, process_tree
from synod.worker.core.system.poller import poller

_POLL_INTERVAL_SECONDS = 0.1


class WatchedForks:
    def __init__(self, process: Process, stops: Link) -> None:
        self._process = process
        self._stops = stops
        self._controls: set[socket.socket] = set()
        # The supervisor learns of this process's death when the sockets close, so no fork may keep them open.
        os.register_at_fork(after_in_child=self._close_controls)
        # A collection would write to every object, and so give each child its own copy of the application.
        gc.freeze()

    def fork(self, fds: list[int]) -> bool:
        """Takes the descriptors of the supervisor's request. Returns True in the child, and False in the parent."""
        shared_fd, control_fd, work_fd, stop_fd, stdout_fd, stderr_fd = fds
        self._process.output.flush()
        try:
            if child := os.fork():
                control = socket.socket(fileno=os.dup(control_fd))
                self._controls.add(control)
                arguments = (child, SharedState(shared_fd), control)
                threading.Thread(target=self._watch, args=arguments, name="synod-worker-watchdog", daemon=True).start()
                return False
            host.die_with_parent()
            enter_session(self._process, shared_fd, stdout_fd, stderr_fd)
            self._process.link.reconnect(work_fd)
            self._stops.reconnect(stop_fd)
            release_inherited_state(self._process.loop)
            return True
        finally:
            for fd in fds:
                os.close(fd)

    def _watch(self, child: int, shared: SharedState, control: socket.socket) -> None:
        # The supervisor may be gone, or the application may have reaped the child.
        with control, suppress(OSError):
            status = _await_exit(child, shared, control.fileno())
            was_killed = status is None or time.monotonic() >= shared.deadline
            if status is None:
                status = _kill_with_programs(child)
            control.sendall(b"%d %d" % (os.waitstatus_to_exitcode(status), was_killed))
            control.shutdown(socket.SHUT_WR)
        self._controls.remove(control)

    def _close_controls(self) -> None:
        for control in self._controls:
            control.close()


def _await_exit(child: int, shared: SharedState, control_fd: int) -> int | None:
    """Returns the child's wait status when it has ended, or None when it must be killed."""
    with ExitStack() as stack:
        fds = [control_fd]
        if (exit_fd := host.open_exit_fd(child)) is not None:
            stack.callback(os.close, exit_fd)
            fds.append(exit_fd)
        poll = poller(*fds)
        while (remaining_seconds := shared.deadline - time.monotonic()) > 0:
            pid, status = os.waitpid(child, os.WNOHANG)
            if pid:
                return status
            if control_fd in dict(poll(1000 * min(remaining_seconds, _POLL_INTERVAL_SECONDS))):
                break
    return None


def _kill_with_programs(child: int) -> int:
    """Returns the child's wait status."""
    # A dead child's descendants could no longer be found.
    os.kill(child, signal.SIGSTOP)
    for pid in [child, *process_tree.descendants(child)]:
        process_tree.kill(pid)
    with suppress(ProcessLookupError, PermissionError):
        os.killpg(child, signal.SIGKILL)
    return os.waitpid(child, 0)[1]
