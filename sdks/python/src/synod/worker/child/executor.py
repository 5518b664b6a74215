"""Runs handlers, and tells the supervisor how they ended."""

import asyncio
import contextvars
import math
import os
import threading
import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import timedelta
from functools import partial
from typing import TYPE_CHECKING, Any

from synod.context import Cancelled, CancelReason, Context, Snoozed, WebhookDelivery
from synod.handlers import Handler
from synod.serialization import InvalidResult
from synod.worker import process_tree
from synod.worker.child import errors
from synod.worker.child.link import Link
from synod.worker.child.output import Output, current_key
from synod.worker.messages import Finished, Run, Stop
from synod.worker.shared_state import SharedState

if TYPE_CHECKING:
    from synod.models import JobSpec

_MAX_RESULT_BYTES = 64 * 1024
_THREAD_PREFIX = "synod-worker"


class Executor:
    """All `async def` handlers of a process use one event loop, so they can keep connections between attempts."""

    def __init__(
        self,
        handlers: Mapping[str, Handler[Any, Any]],
        link: Link,
        output: Output,
        shared: SharedState,
        loop: asyncio.AbstractEventLoop,
    ) -> None:
        self._handlers = handlers
        self._link = link
        self._output = output
        self._shared = shared
        self._loop = loop
        self._lock = threading.Lock()
        self._contexts: dict[int, Context] = {}
        self._early_stops: dict[int, CancelReason] = {}
        """Requests to stop that have overtaken their `Run` message."""
        self._tasks: set[asyncio.Task[Any]] = set()
        """The tasks that run handlers. The event loop itself keeps only weak references."""
        self._initial_threads = set(threading.enumerate())
        self._initial_processes = set(process_tree.descendants(os.getppid()))

    def serve(self, concurrency: int, stops: Link) -> None:
        """Returns when the supervisor asks the process to exit."""
        threading.Thread(target=self._receive_stops, args=(stops,), name=f"{_THREAD_PREFIX}-stops", daemon=True).start()
        if concurrency == 1:
            self._serve_in_main_thread()
            return
        threading.Thread(target=self._dispatch, args=(concurrency,), name=f"{_THREAD_PREFIX}-runs", daemon=True).start()
        self._loop.run_forever()

    def _serve_in_main_thread(self) -> None:
        while isinstance(run := self._link.receive(), Run):
            context = self._accept(run)
            if self._is_async(run):
                self._loop.run_until_complete(self._run_async(run, context))
            else:
                contextvars.copy_context().run(self._run_sync, run, context)

    def _dispatch(self, concurrency: int) -> None:
        threads = ThreadPoolExecutor(concurrency, _THREAD_PREFIX)
        while isinstance(run := self._link.receive(), Run):
            context = self._accept(run)
            if self._is_async(run):
                asyncio.run_coroutine_threadsafe(self._run_async(run, context), self._loop)
            else:
                threads.submit(contextvars.copy_context().run, self._run_sync, run, context)
        self._loop.call_soon_threadsafe(self._loop.stop)

    def _receive_stops(self, stops: Link) -> None:
        while isinstance(stop := stops.receive(), Stop):
            with self._lock:
                context = self._contexts.get(stop.key)
                if stop.key > self._shared.started_key:
                    self._early_stops[stop.key] = stop.reason
            if context:
                context.request_cancel(stop.reason)

    def _is_async(self, run: Run) -> bool:
        return run.handler in self._handlers and self._handlers[run.handler].is_async

    def _accept(self, run: Run) -> Context:
        if time.monotonic() >= self._shared.deadline:
            # The supervisor was suspended while it sent the attempt, and the watchdog is about to kill this process.
            os._exit(1)
        webhook = run.context.pop("webhook", None)
        context = Context(
            **run.context,
            payload_text=run.payload.decode(errors="replace"),
            webhook=webhook and WebhookDelivery(**webhook),
            write_log=partial(self._output.write_line, run.key),
            load_spec=partial(_load_spec, run.spec),
        )
        with self._lock:
            self._shared.started_key = run.key
            self._contexts[run.key] = context
            if reason := self._early_stops.pop(run.key, None):
                context.request_cancel(reason)
        return context

    def _run_sync(self, run: Run, context: Context) -> None:
        try:
            finished = self._succeeded(run, self._invoke(run, context))
        except BaseException as error:
            finished = self._failed(run, context, error)
        self._finish(finished, context)

    async def _run_async(self, run: Run, context: Context) -> None:
        task = asyncio.current_task()
        assert task is not None
        self._tasks.add(task)
        context.on_cancel(partial(self._loop.call_soon_threadsafe, task.cancel))
        try:
            finished = self._succeeded(run, await self._invoke(run, context))
        except BaseException as error:
            finished = self._failed(run, context, error)
        self._finish(finished, context)
        self._tasks.remove(task)

    def _invoke(self, run: Run, context: Context) -> Any:
        current_key.set(run.key)
        context.raise_if_cancelled()
        handler = self._handlers.get(run.handler)
        if handler is None:
            raise LookupError(f"the worker's modules no longer have the handler {run.handler}: restart the worker")
        return handler.invoke(handler.decode_payload(run.payload, secret=run.secret_payload), context)

    def _succeeded(self, run: Run, value: object) -> Finished:
        result = self._handlers[run.handler].encode_result(value)
        if result is not None and len(result) > _MAX_RESULT_BYTES:
            raise InvalidResult(
                f"the result has {len(result)} bytes, more than {_MAX_RESULT_BYTES}: store it and return where"
            )
        return Finished(run.key, result)

    def _failed(self, run: Run, context: Context, error: BaseException) -> Finished:
        if self._link.is_inherited and isinstance(error, SystemExit):
            self._output.flush()
            os._exit(error.code if isinstance(error.code, int) else int(error.code is not None))
        has_stopped = context.cancelled and isinstance(error, Cancelled | asyncio.CancelledError)
        has_snoozed = context.snoozed_for is not None and isinstance(error, Snoozed)
        if not (has_stopped or has_snoozed):
            with suppress(OSError):
                self._output.write_line(run.key, errors.traceback_of(error), is_stderr=True)
        return Finished(run.key, error_type=errors.type_of(error), error_message=errors.message_of(error))

    def _finish(self, finished: Finished, context: Context) -> None:
        self._output.flush()
        if self._link.is_inherited:
            # The handler has forked, and the fork has returned from the handler too.
            os._exit(0 if finished.error_type is None else 1)
        del self._contexts[finished.key]
        if context.snoozed_for is not None:
            finished = Finished(finished.key, snooze_ms=math.ceil(context.snoozed_for / timedelta(milliseconds=1)))
        if context.cancelled:
            finished = finished._replace(
                saw_stop=True, threads_remain=self._threads_remain(), processes_remain=self._processes_remain()
            )
        self._link.send(finished)

    def _threads_remain(self) -> bool:
        if asyncio.all_tasks(self._loop) - self._tasks:
            return True
        new_threads = set(threading.enumerate()) - self._initial_threads
        return any(not thread.name.startswith(_THREAD_PREFIX) for thread in new_threads)

    def _processes_remain(self) -> bool:
        return not self._initial_processes.issuperset(process_tree.descendants(os.getppid()))


def _load_spec(data: bytes) -> "JobSpec":
    # Most handlers never read their spec, and so their processes never import protobuf.
    from synod.worker.child.spec import decode_spec

    return decode_spec(data)
