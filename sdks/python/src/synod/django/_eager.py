"""The default client in eager mode."""

from __future__ import annotations

import functools
from collections.abc import Iterable
from typing import Any

from asgiref.sync import async_to_sync
from django.conf import settings
from django.utils import timezone, translation

from synod.client import JobId
from synod.django._handlers import project_handlers
from synod.errors import JobFailedError
from synod.handlers import Handler, HandlerJob
from synod.hooks.bridge import is_loop_running
from synod.models import Job
from synod.testing.clients import TestClient
from synod.testing.jobs import RunningAttempt
from synod.testing.run import run_encoded_async

_project_handlers = functools.cache(project_handlers)


class EagerClient(TestClient):
    """Runs each job when it is submitted, in the caller's thread and transaction, and raises the job's exception.

    It ignores idempotency keys. One client serves many tests, and a key from one must not suppress the job of another.
    """

    def __init__(self) -> None:
        super().__init__(*_project_handlers())
        self._errors: dict[str, Exception] = {}
        """The exception of each job whose last attempt has failed."""

    def submit(self, job: Any, **_keys: Any) -> JobId[Any]:
        job_id = self.store(job)
        self._run_now(job_id)
        return job_id

    def submit_many(self, jobs: Iterable[Any], **_keys: Any) -> list[JobId[Any]]:
        job_ids = [self.store(job) for job in jobs]
        for job_id in job_ids:
            self._run_now(job_id)
        return job_ids

    def store(self, job: Any) -> JobId[Any]:
        """Submits a job without running it."""
        if is_loop_running():
            raise RuntimeError("an eager task can't run inside the caller's event loop: use `await task.adelay(...)`")
        if isinstance(job, HandlerJob) and isinstance(job.handler, Handler):
            self._jobs._handlers[job.handler.name] = job.handler
        return super().submit(job)

    def _run_now(self, job_id: str) -> None:
        if not self._can_run(self.get(job_id)):
            return
        job = self.wait(job_id)
        error = self._errors.pop(job_id, None)
        if "on_failure" in job.spec or "unique_key" in job.spec:
            for other in self.list(states=["ready"]):
                if _has_waited_for(other, job):
                    self._run_now(other.job_id)
        if job.state == "failed":
            raise error or JobFailedError(job)

    def _can_run(self, job: Job) -> bool:
        """Commands, requests and the handlers of other programs are only stored."""
        if job.wait_reason == "uniqueKey" or job.state == "running":
            return False
        return "workflow" in job.spec or (
            "handler" in job.spec and job.spec["handler"]["handler"] in self._jobs._handlers
        )

    def _run_attempt(self, attempt: RunningAttempt) -> bytes:
        # As in a worker, the task doesn't get the language and the time zone of the request, and can't change them.
        with translation.override(settings.LANGUAGE_CODE), timezone.override(None):
            try:
                if attempt.handler.is_async:
                    # Unlike `asyncio.run`, this brings the async ORM's queries back to this thread's transaction.
                    return async_to_sync(run_encoded_async)(attempt.handler, attempt.payload, attempt.context)
                return super()._run_attempt(attempt)
            except Exception as error:
                # The error of a workflow's step counts for the workflow.
                self._errors[attempt.context.job_id.partition(".")[0]] = error
                raise


def _has_waited_for(other: Job, job: Job) -> bool:
    """Whether `other` is the job's `on_failure` job, or was held back by its unique key."""
    key = job.spec.get("unique_key")
    is_follow_up = other.spec.get("labels", {}).get("synod.failed-job") == job.job_id
    return is_follow_up or (bool(key) and other.spec.get("unique_key") == key)
