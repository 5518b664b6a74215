"""A backend for Django's Tasks API: `TASKS = {"default": {"BACKEND": "synod.django.backend.SynodBackend"}}`."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from django.apps import apps
from django.core import checks
from django.core.exceptions import ImproperlyConfigured
from django.utils import timezone

import synod
from synod._delay import submit_now
from synod._warnings import warn_once
from synod.django import _backend_checks, _discovery
from synod.django._eager import EagerClient
from synod.django._on_commit import databases_in_transaction
from synod.django._task_handlers import handler_for
from synod.django._task_results import Call, new_result, update_from_job
from synod.django._tasks_api import (
    BaseTaskBackend,
    Task,
    TaskResult,
    missing_result,
    normalize_json,
    send_signal,
    task_backends,
)
from synod.django.apps import SynodConfig
from synod.models import Job
from synod.testing import TestClient

__all__ = ["SynodBackend"]

_NOT_INSTALLED = 'SynodBackend needs "synod.django" in INSTALLED_APPS.'

_known_tasks: dict[str, Task[Any, Any]] = {}
"""The tasks that this process has enqueued or looked for, by their functions' paths."""


class SynodBackend(BaseTaskBackend):
    """Enqueues tasks as jobs of the cluster that the setting SYNOD names. `manage.py synod_worker` runs them."""

    supports_defer = True
    supports_async_task = True
    supports_get_result = True
    supports_priority = True

    def __init__(self, alias: str, params: dict[str, Any]) -> None:
        super().__init__(alias, params)
        self._entry = params

    def enqueue(self, task: Task[Any, Any], args: Any, kwargs: Any) -> TaskResult[Any]:
        if not SynodConfig.has_started:
            raise ImproperlyConfigured(_NOT_INSTALLED)
        self.validate_task(task)
        _warn_in_transaction(task)
        _known_tasks[task.module_path] = task
        call = Call(
            args=normalize_json(args),
            kwargs=normalize_json(kwargs),
            backend=self.alias,
            queue_name=task.queue_name,
            priority=int(task.priority),
            run_after=task.run_after,
            enqueued_at=timezone.now(),
        )
        job = self._job_of(task, call)
        client = synod.default_client()
        if isinstance(client, TestClient) and isinstance(job.handler, synod.Handler):
            client._jobs.learn_handlers({job.handler.name: job.handler})
        job_id = client.store(job) if isinstance(client, EagerClient) else submit_now(job, idempotency_key=None)
        result = new_result(task, call, job_id)
        send_signal("task_enqueued", type(self), result)
        if isinstance(client, EagerClient):
            # As with Django's ImmediateBackend, the task's exception is in the result, and is not raised.
            update_from_job(result, client.wait(job_id))
        return result

    def get_result(self, result_id: str) -> TaskResult[Any]:
        try:
            job = synod.default_client().get(result_id)
        except (synod.NotFoundError, synod.InvalidArgumentError) as error:
            raise missing_result(result_id) from error
        name = job.spec["handler"]["handler"] if "handler" in job.spec else ""
        task = _find_task(name.partition(":")[0])
        if task is None:
            raise missing_result(result_id)
        try:
            call = self.handler(task, task.queue_name).decode_payload(_payload_of(job))
            result = new_result(task, call, job.job_id)
            update_from_job(result, job)
        except synod.NotFoundError as error:
            # The arguments or the return value were in the value store, and have expired.
            raise missing_result(result_id) from error
        return result

    def check(self, **kwargs: Any) -> Iterable[checks.CheckMessage]:
        if not apps.is_installed("synod.django"):
            yield checks.Error(_NOT_INSTALLED, id="synod.E002")
        yield from _backend_checks.check_entry(self.alias, self._entry)
        yield from _backend_checks.check_tasks(self)

    def handler(self, task: Task[Any, Any], queue: str) -> synod.Handler[Call, Any]:
        return handler_for(task, self.handler_name(task, queue), queue)

    def handler_name(self, task: Task[Any, Any], queue: str) -> str:
        """Jobs find workers by their handler's name. So `--queues` needs a task to have a name for each queue."""
        has_plain_name = queue == "default" or not self.queues
        return task.module_path if has_plain_name else f"{task.module_path}:{queue}"

    def _job_of(self, task: Task[Any, Any], call: Call) -> synod.HandlerJob[Any]:
        handler = self.handler(task, task.queue_name)
        priority = int(task.priority)
        run_at = task.run_after
        if run_at is None:
            return handler.job(call, priority=priority)
        if timezone.is_naive(run_at):
            run_at = timezone.make_aware(run_at, timezone.get_default_timezone())
        return handler.job(call, priority=priority, run_at=run_at)


def declared_handlers() -> list[synod.Handler[Any, Any]]:
    """Returns handlers for the imported tasks. A job can name only these, and never a module or another function."""
    backends = [backend for backend in task_backends.all() if isinstance(backend, SynodBackend)]
    handlers = [
        backend.handler(task, queue)
        for task in _discovery.loaded(Task)
        for backend in backends
        for queue in backend.queues or [task.queue_name]
    ]
    return list({handler.name: handler for handler in handlers}.values())


def _payload_of(job: Job) -> bytes:
    call = job.spec["handler"]
    if "payload_ref" in call:
        return b"".join(synod.default_client().download_value(call["payload_ref"], job_id=job.job_id))
    return call.get("payload", b"")


def _find_task(path: str) -> Task[Any, Any] | None:
    """Looks only among the project's tasks, because anybody who can submit a job chooses `path`."""
    if path not in _known_tasks:
        _discovery.import_tasks()
        _known_tasks.update({task.module_path: task for task in _discovery.loaded(Task)})
    return _known_tasks.get(path)


def _warn_in_transaction(task: Task[Any, Any]) -> None:
    if databases_in_transaction():
        warn_once(
            (task.module_path, "in a transaction"),
            f"{task.module_path} is enqueued inside a transaction, so it can run before the commit or after a "
            f"rollback: use transaction.on_commit(partial({task.name}.enqueue, ...))",
        )
