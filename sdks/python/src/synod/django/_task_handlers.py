"""Runs a task of Django's Tasks API as a handler, and sends that API's signals."""

from __future__ import annotations

import inspect
import os
import sys
import traceback
from collections.abc import Awaitable, Callable
from typing import Any

from asgiref.sync import sync_to_async
from django.utils import timezone

from synod._default_client import worker_connection
from synod._invocation.layers import is_async
from synod.context import Context
from synod.django._settings import WORKER_ID_VARIABLE
from synod.django._task_results import TRACEBACK_LINE, Call, class_line, class_path, new_result, update
from synod.django._tasks_api import (
    Task,
    TaskContext,
    TaskError,
    TaskResultStatus,
    normalize_json,
    send_signal,
    task_backends,
)
from synod.handlers import Handler


def handler_for(task: Task[Any, Any], name: str, queue: str) -> Handler[Call, Any]:
    def run(call: Call, context: Context) -> Any:
        attempt = _Attempt(task, call, context)
        attempt.start()
        try:
            value = task.func(*attempt.args, **call.kwargs)
            if inspect.isawaitable(value):
                return finish_async(attempt, lambda: value)
            result = checked(value)
        except BaseException as error:
            attempt.fail(error)
            raise
        attempt.succeed(result)
        return result

    async def run_async(call: Call, context: Context) -> Any:
        attempt = _Attempt(task, call, context)
        # Signal receivers may use the ORM.
        await sync_to_async(attempt.start)()
        return await finish_async(attempt, lambda: task.func(*attempt.args, **call.kwargs))

    async def finish_async(attempt: _Attempt, work: Callable[[], Awaitable[Any]]) -> Any:
        try:
            result = checked(await work())
        except BaseException as error:
            await sync_to_async(attempt.fail)(error)
            raise
        await sync_to_async(attempt.succeed)(result)
        return result

    def checked(value: object) -> Any:
        """The signal `task_finished` must not report a success if the result can't be stored."""
        result = normalize_json(value)
        handler.encode_result(result)
        return result

    function = run_async if is_async(task.func) else run
    handler: Handler[Call, Any] = Handler(name, function, {"queue": queue})
    return handler


class _Attempt:
    def __init__(self, task: Task[Any, Any], call: Call, context: Context) -> None:
        self._context = context
        self._result = new_result(task, call, context.job_id)
        self._sender = type(task_backends[call.backend])
        self.args = [TaskContext(task_result=self._result), *call.args] if task.takes_context else call.args

    def start(self) -> None:
        now = timezone.now()
        # Django counts attempts by the ids of their workers, and a worker doesn't know those of earlier attempts.
        worker_ids = [""] * (self._context.attempt - 1) + [os.environ.get(WORKER_ID_VARIABLE, "")]
        update(
            self._result, status=TaskResultStatus.RUNNING, started_at=now, last_attempted_at=now, worker_ids=worker_ids
        )
        send_signal("task_started", self._sender, self._result)

    def succeed(self, value: object) -> None:
        self._finish(status=TaskResultStatus.SUCCESSFUL, _return_value=value)

    def fail(self, error: BaseException) -> None:
        if self._context.snoozed_for is not None:
            return
        text = "".join(traceback.format_exception(error))
        errors = [TaskError(exception_class_path=class_path(type(error)), traceback=text)]
        self._finish(status=TaskResultStatus.FAILED, errors=errors)
        self._context.log(class_line(error))
        # A test client records the traceback alone, so it needs no separator.
        if worker_connection:
            print(TRACEBACK_LINE, file=sys.stderr, flush=True)

    def _finish(self, **fields: Any) -> None:
        update(self._result, finished_at=timezone.now(), **fields)
        # Django logs a receiver's exception. It must not change the outcome of work that is done.
        send_signal("task_finished", self._sender, self._result, robust=True)
