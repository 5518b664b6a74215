"""With `--preload`, one process imports the modules, and then serves as the fork server of all children."""

import asyncio
import atexit
import gc  # noqa: TID251 (only to freeze what the children inherit)
import io
import multiprocessing.util
import os
import signal
import socket
import sys
import threading
import weakref
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from synod._identity import RENEWAL_THREAD
from synod.worker.core import messages
from synod.worker.core.child.link import Link
from synod.worker.core.child.process import Process
from synod.worker.core.system import host, process_tree

_inherited_files: list[object] = []


@atexit.register  # Registered first, so it runs after the application's exit functions.
def _flush_files() -> None:
    """Python flushes a file when it destroys it, which never happens to a file that a frozen object holds."""
    if _inherited_files:
        for file in _files_among(_inherited_files + gc.get_objects()):
            with suppress(OSError, ValueError):
                file.flush()


def _files_among(objects: list[Any]) -> list[Any]:
    return [item for item in objects if type(item) in (io.TextIOWrapper, io.BufferedWriter, io.BufferedRandom)]


def serve_forks(process: Process, stops: Link) -> None:
    """Returns only in a new child, whose links, output and shared state are then its own. The server exits."""
    # This cycle keeps an exiting child from destroying what all children use, such as a NamedTemporaryFile.
    inherited = gc.get_objects()
    inherited.append(inherited)
    _inherited_files.extend(_files_among(inherited))
    # A collection would write to every object, and so give each child its own copy of the application.
    gc.freeze()
    # A fork restores the default handlers, because that is what a handler's own forks need.
    handlers = {number: signal.getsignal(number) for number in process_tree.STOP_SIGNALS}
    unreported_threads = _thread_names()
    with process_tree.stop_signals_blocked():
        fds = _fork_on_request(process, stops, after_fork=unreported_threads.clear)
        shared_fd, control_fd, work_fd, stop_fd, stdout_fd, stderr_fd = fds
        enter_session(process, shared_fd, stdout_fd, stderr_fd)
        host.adopt_orphans()
        if child := os.fork():
            os.execv(sys.executable, [*process_tree.WATCHDOG_COMMAND, *map(str, (control_fd, shared_fd, child))])
        host.die_with_parent()
        process.link.reconnect(work_fd)
        stops.reconnect(stop_fd)
        for fd in fds:
            os.close(fd)
        for number, handler in handlers.items():
            signal.signal(number, handler)
    release_inherited_state(process.loop)
    # Only the first child warns. Libraries such as OpenTelemetry have restarted their threads by now, in fork hooks.
    if lost_threads := unreported_threads - _thread_names():
        _warn_of_threads(lost_threads)


def enter_session(process: Process, shared_fd: int, stdout_fd: int, stderr_fd: int) -> None:
    """Gives a new fork a session, shared state and output of its own."""
    os.setsid()
    process.shared.attach(shared_fd)
    process.shared.watchdog_pid = os.getpid()
    os.dup2(stdout_fd, 1)
    os.dup2(stderr_fd, 2)


def _thread_names() -> set[str]:
    """Leaves out the renewal of a session, which restarts by itself."""
    return {thread.name for thread in threading.enumerate()} - {RENEWAL_THREAD}


def _warn_of_threads(names: set[str]) -> None:
    """Bypasses `logging`, which may need one of those threads, and `warnings`, whose filters may raise an error."""
    message = (
        "SynodWarning: With --preload, the threads that your imports have started don't exist in the processes that "
        f"run jobs: {', '.join(sorted(names))}. Work that a job hands to them may never be done. Unless their library "
        "restarts them, start them in a hook of on_process_start, or use --no-preload.\n"
    )
    os.write(2, message.encode(errors="backslashreplace"))


def _fork_on_request(process: Process, stops: Link, after_fork: Callable[[], None]) -> list[int]:
    """Returns the request's descriptors in the fork. Only the server calls `after_fork`."""
    with socket.socket(fileno=os.dup(stops.fileno())) as requests:
        # The application may have set a default timeout.
        requests.setblocking(True)
        while fds := socket.recv_fds(requests, bufsize=1, maxfds=6)[1]:
            process.output.flush()
            _flush_files()
            with suppress(ChildProcessError):
                while os.waitpid(-1, os.WNOHANG)[0]:
                    pass
            try:
                if os.fork() == 0:
                    return fds
                after_fork()
            except OSError as error:
                process.link.send(messages.LoadFailed(f"Can't start a process: {error}. Try fewer --processes."))
            for fd in fds:
                os.close(fd)
    gc.unfreeze()
    sys.exit(0)


def release_inherited_state(loop: asyncio.AbstractEventLoop) -> None:
    # Modules and safeguards may hold the loop, so the same object gets a selector of its own.
    type(loop).__init__(loop)
    asyncio.set_event_loop(loop)
    # Libraries such as Celery close their inherited connections in these hooks.
    multiprocessing.util._run_after_forkers()  # type: ignore[attr-defined]
    # A child that exits must not remove what all children use, such as an import's TemporaryDirectory or process.
    multiprocessing.process._children.clear()  # type: ignore[attr-defined]
    for finalizer in list(weakref.finalize._registry):  # type: ignore[attr-defined]
        finalizer.atexit = False
