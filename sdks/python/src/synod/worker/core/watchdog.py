"""The parent of one child process: `watchdog.py CONTROL_FD SHARED_FD COMMAND...`, or a forked child's id for COMMAND.

It kills the child when the deadline in shared memory passes, or when the control socket closes because the supervisor
wants that or has died. However the child ends, the watchdog kills everything that the child started. Only then does it
write `EXIT_CODE WAS_KILLED` to the control socket.
"""

import os
import signal
import sys
import time
from contextlib import suppress

# This file runs as a script and doesn't import the package, which keeps the process small and quick to start.
TYPE_CHECKING = False
if TYPE_CHECKING:
    from synod.worker.core import shared_state
    from synod.worker.core.system import host, process_tree
    from synod.worker.core.system.poller import poller
else:
    sys.path.append(os.path.dirname(__file__))
    import shared_state
    from system import host, process_tree
    from system.poller import poller

# How soon the watchdog notices that a new attempt has moved the deadline forward. The lease's margin covers this time.
_POLL_INTERVAL_SECONDS = 0.1


def main(control_fd: int, shared_fd: int, command: list[str]) -> None:
    host.adopt_orphans()
    os.set_inheritable(control_fd, False)
    shared = shared_state.SharedState(shared_fd)
    signal_fd = _redirect_signals(shared)
    # The supervisor has blocked these signals. The child inherits that, so they can't kill it while it starts.
    child = int(command[0]) if command[0].isdecimal() else os.posix_spawn(command[0], command, os.environ)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, process_tree.STOP_SIGNALS)

    status = _watch(child, shared, control_fd, signal_fd)
    was_killed = status is None or time.monotonic() >= shared.deadline
    if status is None:
        # Listing the descendants takes time. A dead child would lose those that the watchdog can't adopt.
        os.kill(child, signal.SIGSTOP)
        # A child with much memory takes long to exit, and its own children must not run on meanwhile.
        for pid in [child, *process_tree.descendants(os.getpid())]:
            process_tree.kill(pid)
        _, status = os.waitpid(child, 0)
    process_tree.kill_descendants()
    with suppress(OSError):
        os.write(control_fd, b"%d %d" % (os.waitstatus_to_exitcode(status), was_killed))


def _redirect_signals(shared: shared_state.SharedState) -> int:
    """Returns a pipe that becomes readable at a signal. A service manager's SIGTERM is meant for the supervisor."""

    def note(number: int, _: object) -> None:
        if number in process_tree.STOP_SIGNALS:
            shared.is_signalled = True

    reader, writer = os.pipe()
    os.set_blocking(writer, False)
    signal.set_wakeup_fd(writer)
    for number in (signal.SIGCHLD, signal.SIGHUP, *process_tree.STOP_SIGNALS):
        signal.signal(number, note)
    return reader


def _watch(child: int, shared: shared_state.SharedState, control_fd: int, signal_fd: int) -> int | None:
    """Returns the child's wait status when it has ended, or None when it must be killed."""
    poll = poller(control_fd, signal_fd)
    while (remaining_seconds := shared.deadline - time.monotonic()) > 0:
        pid, status = os.waitpid(-1, os.WNOHANG)
        if pid == child:
            return status
        if pid != 0:
            continue
        for fd, _ in poll(1000 * min(remaining_seconds, _POLL_INTERVAL_SECONDS)):
            if fd == control_fd:
                return None
            os.read(signal_fd, 1024)
    return None


if __name__ == "__main__":
    try:
        main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:])
    except Exception:
        sys.excepthook(*sys.exc_info())
    # The watchdog leads the process group. This ends the child and most programs even if they could not be listed.
    os.killpg(os.getpid(), signal.SIGKILL)
