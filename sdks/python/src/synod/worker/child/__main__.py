"""A child's entry point: `python -m synod.worker.child WORK_FD STOP_FD SHARED_FD`."""

import asyncio
import faulthandler
import os
import signal
import sys
import threading
from typing import Any

from synod.handlers import Handler, find_handlers
from synod.worker import messages, process_tree
from synod.worker.child import errors
from synod.worker.child.executor import Executor
from synod.worker.child.link import Link
from synod.worker.child.output import Output
from synod.worker.shared_state import SharedState


def main(work_fd: int, stop_fd: int, shared_fd: int) -> None:
    process_tree.die_with_parent()
    _leave_signals_to_supervisor()
    # A crash in native code then leaves a Python traceback in the attempt's log.
    faulthandler.enable(all_threads=False)
    shared = SharedState(shared_fd)
    os.close(shared_fd)
    link = Link(work_fd)
    stops = Link(stop_fd)
    load = link.receive()
    if not isinstance(load, messages.Load):
        return

    output = Output(link, is_shared=load.concurrency > 1)
    # Modules may create clients that bind to the current event loop when they are imported.
    loop = asyncio.new_event_loop()
    asyncio.set_event_loop(loop)
    handlers = _import_handlers(load.modules, link)
    output.capture_logging(load.log_level)
    output.flush()
    executor = Executor(handlers, link, output, shared, loop)
    # Names may be members of a string enum, and messages take only plain strings.
    queues = {
        str.__str__(name): str.__str__(handler.options.get("queue") or "default") for name, handler in handlers.items()
    }
    link.send(messages.Ready(queues))
    executor.serve(load.concurrency, stops)


def _leave_signals_to_supervisor() -> None:
    """systemd sends SIGTERM to every process of a service, and running attempts must survive that for the drain."""
    masks = threading.local()

    def ignore(*_: object) -> None:
        """Unlike SIG_IGN, a function is not inherited by the programs that handlers start."""

    def block() -> None:
        masks.previous = signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])

    def unblock() -> None:
        signal.pthread_sigmask(signal.SIG_SETMASK, masks.previous)

    def restore_default() -> None:
        if signal.getsignal(signal.SIGTERM) is ignore:
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
        unblock()

    signal.signal(signal.SIGTERM, ignore)
    # multiprocessing ends its forks with SIGTERM. The signal stays blocked until a fork no longer ignores it.
    os.register_at_fork(before=block, after_in_parent=unblock, after_in_child=restore_default)


def _import_handlers(modules: list[str], link: Link) -> dict[str, Handler[Any, Any]]:
    try:
        return find_handlers(modules)
    except Exception as error:
        message = errors.traceback_of(error)
        if isinstance(error, ModuleNotFoundError) and any(f"{name}.".startswith(f"{error.name}.") for name in modules):
            message += f"\nStart the worker in the directory that contains it (not {os.getcwd()}), or set PYTHONPATH."
        link.send(messages.LoadFailed(message))
        sys.exit(1)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
