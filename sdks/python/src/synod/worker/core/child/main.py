"""Starts a child: imports the user's modules, and serves the supervisor until it asks the process to exit."""

import asyncio
import faulthandler
import os
import sys
from collections.abc import Callable, Collection
from typing import Any

from synod._default_client import connect_as_worker
from synod._identity import shared_secrets
from synod.handlers import Handler
from synod.hooks.events import observed_outcomes
from synod.worker.core import messages
from synod.worker.core.child import errors, sources
from synod.worker.core.child.application import Application
from synod.worker.core.child.executor import Executor
from synod.worker.core.child.lifecycle import run_start_hooks, run_stop_hooks
from synod.worker.core.child.link import Link
from synod.worker.core.child.output import Output
from synod.worker.core.child.process import Process
from synod.worker.core.child.signals import StopSignals
from synod.worker.core.safeguard import ChildSafeguard
from synod.worker.core.shared_state import SharedState
from synod.worker.core.system import host

CreateSafeguards = Callable[[Process, Collection[str]], list[ChildSafeguard]]
"""Also gets the names of the disabled safeguards."""

LoadApplication = Callable[[messages.Load, Process], Application]


def main(
    work_fd: int, stop_fd: int, shared_fd: int, create_safeguards: CreateSafeguards, load_application: LoadApplication
) -> None:
    host.die_with_parent()
    # A crash in native code then leaves a Python traceback in the attempt's log.
    if sys.version_info >= (3, 14):
        # The C stack would push that traceback out of the end of the log, which the attempt's record keeps.
        faulthandler.enable(all_threads=False, c_stack=False)
    else:
        faulthandler.enable(all_threads=False)
    shared = SharedState(shared_fd)
    os.close(shared_fd)
    StopSignals(shared)
    link = Link(work_fd)
    stops = Link(stop_fd)
    load = link.receive()
    if not isinstance(load, messages.Load):
        return

    os.set_inheritable(load.worker_file_fd, False)
    shared_secrets.use_file(load.secrets_fd)
    connect_as_worker(load.connection)
    is_shared = load.concurrency > 1
    # Modules may create clients that bind to the current event loop when they are imported.
    loop = asyncio.new_event_loop()
    asyncio.set_event_loop(loop)
    process = Process(link, shared, Output(link, is_shared=is_shared), loop, is_shared)
    process.inherit_limit_key = load.inherit_limit_key
    safeguards = create_safeguards(process, load.disabled_safeguards)
    application = _start_application(load_application, load, process, stops)
    _run_start_hooks(process)
    for safeguard in safeguards:
        safeguard.process_started()
    process.output.flush()
    link.send(application.with_settings(_ready_message(process.handlers)))

    executor = Executor(process, safeguards)
    request = executor.serve(load.concurrency, stops)

    for safeguard in safeguards:
        safeguard.process_stopping(request)
    executor.listeners.close()
    run_stop_hooks(loop)
    for safeguard in safeguards:
        safeguard.process_stopped()
    application.end_process(request)


def _ready_message(handlers: dict[str, Handler[Any, Any]]) -> messages.Ready:
    # Names may be members of a string enum, and messages take only plain strings.
    queues = {
        str.__str__(name): str.__str__(handler.options.get("queue") or "default") for name, handler in handlers.items()
    }
    with_retry_for = frozenset(name for name in queues if handlers[name].retry_for is not None)
    async_handlers = {name for name in queues if handlers[name].has_async_layer}
    return messages.Ready(queues, async_handlers, os.getpid(), observed_outcomes(), with_retry_for, labels={})


def _start_application(
    load_application: LoadApplication, load: messages.Load, process: Process, stops: Link
) -> Application:
    link = process.link
    modules = [load.celery.partition(":")[0]] if load.celery else load.modules
    try:
        try:
            application = load_application(load, process)
        finally:
            if load.reload:
                link.send(messages.Sources(sources.source_roots()))
        _refuse_green_threads()
        process.handlers = application.handlers
        application.start_process(stops)
        return application
    except Exception as error:
        message = errors.traceback_of(error)
        if isinstance(error, ModuleNotFoundError) and any(f"{name}.".startswith(f"{error.name}.") for name in modules):
            message += f"\nStart the worker in the directory that contains it (not {os.getcwd()}), or set PYTHONPATH."
        link.send(messages.LoadFailed(message))
        sys.exit(1)


def _run_start_hooks(process: Process) -> None:
    try:
        run_start_hooks(process)
    except Exception as error:
        process.link.send(messages.LoadFailed(f"A hook of on_process_start has failed.\n{errors.traceback_of(error)}"))
        sys.exit(1)


def _refuse_green_threads() -> None:
    """As a greenlet, the thread that waits for the supervisor's requests would block the whole process."""
    monkey = sys.modules.get("gevent.monkey")
    if monkey is not None and monkey.is_module_patched("threading"):
        raise RuntimeError("gevent has patched threads, which the worker needs: use monkey.patch_all(thread=False)")
    patcher = sys.modules.get("eventlet.patcher")
    if patcher is not None and patcher.is_monkey_patched("thread"):
        raise RuntimeError("eventlet has patched threads, which the worker needs: use monkey_patch(thread=False)")
