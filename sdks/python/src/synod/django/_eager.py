"""The default client in eager mode."""

from __future__ import annotations

import functools
import unittest
from collections.abc import Awaitable, Iterable
from typing import Any

from asgiref.sync import async_to_sync
from django.conf import settings
from django.db import connections
from django.utils import timezone, translation

from synod._default_client import default_client
from synod._invocation.options import snapshot
from synod._warnings import warn_once
from synod.client import JobId
from synod.django import _settings
from synod.django._handlers import project_handlers
from synod.django._transactions import guard_eager_steps
from synod.errors import JobFailedError
from synod.handlers import Handler, HandlerJob, find_handlers
from synod.hooks.bridge import is_loop_running
from synod.models import CancelResult, Job, RetryResult, SendResult, SignalResult
from synod.testing.clients import TestClient
from synod.testing.jobs import RunningAttempt
from synod.testing.run import run_encoded, run_encoded_async


class EagerClient(TestClient):
    """Runs each job when it is submitted, in the caller's thread and transaction, and raises the job's exception."""

    def __init__(self) -> None:
        super().__init__(inherit_limit_key=_settings.read().get("INHERIT_LIMIT_KEY"))
        self._errors: dict[str, Exception] = {}
        """The latest exception of each job or child job that is being run."""
        self._test_of_keys: object = None
        """The transaction of the test that has used the stored idempotency keys."""

    def submit(self, job: Any, **options: Any) -> JobId[Any]:
        job_id = self.store(job, **options)
        if not job_id.replayed:
            self._run_now(job_id)
        return job_id

    def submit_many(self, jobs: Iterable[Any], **options: Any) -> list[JobId[Any]]:
        jobs = [snapshot(job) for job in jobs]
        self._prepare(jobs, options.get("idempotency_key"))
        job_ids: list[JobId[Any]] = super().submit_many(jobs, **options)
        for job_id in job_ids:
            if not job_id.replayed:
                self._run_now(job_id)
        return job_ids

    def store(self, job: Any, **options: Any) -> JobId[Any]:
        """Submits a job without running it."""
        self._prepare([job], options.get("idempotency_key"))
        return super().submit(job, **options)

    def signal(self, step_id: str, data: object = None, **options: Any) -> SignalResult:
        """Also runs the job that was waiting for the signal, and the jobs that have called it."""
        result = super().signal(step_id, data, **options)
        if result.outcome == "delivered":
            self._run_now(self._outermost(str(step_id).rpartition(".")[0]))
        return result

    def send(self, to: Any, topic: str, data: object = None, **options: Any) -> SendResult:
        """Also runs the job that gets the message."""
        self._prepare([to], options.get("idempotency_key"))
        result = super().send(to, topic, data, **options)
        if not result.replayed:
            self._resume(result.job_id)
        return result

    def cancel(self, job_id: str, **options: Any) -> CancelResult:
        """Also lets the job clean up."""
        result = super().cancel(job_id, **options)
        if self.get(job_id).clean_up is not None:
            self._resume(job_id)
        return result

    def retry(self, job_id: str, **options: Any) -> RetryResult:
        result = super().retry(job_id, **options)
        if not options.get("dry_run"):
            self._run_now(job_id)
        return result

    def _run(self, job_id: str, *, until_signal: bool) -> None:
        self._learn_project_handlers()
        super()._run(job_id, until_signal=until_signal)

    def _resume(self, job_id: str) -> None:
        """A job whose workflow or caller is being run goes on with that run."""
        outer_id = self._outermost(job_id)
        if self.get(job_id).state == "ready" and outer_id not in map(self._outermost, list(self._jobs._running)):
            self._run_now(outer_id)

    def _outermost(self, job_id: str) -> str:
        job = self.get(job_id)
        outer_id = job.called_by.job_id if job.called_by else job.parent
        return job_id if outer_id is None else self._outermost(outer_id)

    def _prepare(self, jobs: Iterable[Any], idempotency_key: str | None) -> None:
        if is_loop_running():
            raise RuntimeError("an eager task can't run inside the caller's event loop: use `await task.adelay(...)`")
        self._learn_project_handlers()
        for job in jobs:
            if isinstance(job, HandlerJob) and isinstance(job.handler, Handler):
                self._jobs.learn_handlers({job.handler.name: job.handler})
        if idempotency_key:
            self._forget_keys_of_other_tests()

    def _learn_project_handlers(self) -> None:
        """The constructor can't do this, because it may run while Django is still importing the apps."""
        self._jobs.learn_handlers(_project_handlers() | self._jobs._handlers)

    def _forget_keys_of_other_tests(self) -> None:
        """One client serves many tests, and a key from one must not suppress the job of another."""
        test = _transaction_of_test()
        if test is None:
            message = "outside a django.test.TestCase, eager mode runs a job even if its idempotency key is repeated"
            warn_once(message, message)
        if test is None or test is not self._test_of_keys:
            self._jobs._submissions.clear()
        self._test_of_keys = test

    def _run_now(self, job_id: str) -> None:
        if not self._can_run(self.get(job_id)):
            return
        self._run(job_id, until_signal=True)
        job = self.get(job_id)
        errors = {key: self._errors.pop(key) for key in list(self._errors) if key.partition(".")[0] == job_id}
        if "on_failure" in job.spec or "unique_key" in job.spec:
            for other in self.list(states=["ready"]):
                if _has_waited_for(other, job):
                    self._run_now(other.job_id)
        if job.state == "failed":
            failed = self._jobs._failed_descendant(job_id) or job
            raise errors.get(failed.job_id) or JobFailedError(job)

    def _can_run(self, job: Job) -> bool:
        """Commands, requests and the handlers of other programs are only stored."""
        if job.wait_reason == "uniqueKey" or job.job_id in self._jobs._running:
            return False
        return "workflow" in job.spec or (
            "handler" in job.spec and job.spec["handler"]["handler"] in self._jobs._handlers
        )

    def _run_attempt(self, attempt: RunningAttempt) -> bytes:
        # As in a worker, the task doesn't get the language and the time zone of the request, and can't change them.
        with translation.override(settings.LANGUAGE_CODE), timezone.override(None), guard_eager_steps():
            try:
                # Unlike `asyncio.run`, `async_to_sync` runs the async ORM's queries in this thread's transaction.
                if attempt.handler.is_async:
                    return async_to_sync(run_encoded_async)(attempt.handler, attempt.payload, attempt.context)
                return run_encoded(attempt.handler, attempt.payload, attempt.context, _wait_for)
            except Exception as error:
                self._errors[attempt.context.job_id] = error
                raise


@functools.cache
def isolate_tests() -> None:
    """Removes each test's jobs when the test ends. Django has no signal for that, so this wraps `TestCase.run`."""
    run = unittest.TestCase.run

    def run_isolated(self: unittest.TestCase, result: Any = None) -> Any:
        if _settings.is_eager() and isinstance(client := default_client(), EagerClient):
            for table in vars(client._jobs).values():
                if isinstance(table, dict):
                    self.addCleanup(_keep_only, set(table), table)
        return run(self, result)

    unittest.TestCase.run = run_isolated  # type: ignore[method-assign]


def _keep_only(keys: set[str], table: dict[str, Any]) -> None:
    for key in table.keys() - keys:
        del table[key]


def _wait_for(awaitable: Awaitable[Any]) -> Any:
    async def wait() -> Any:
        return await awaitable

    return async_to_sync(wait)()


@functools.cache
def _project_handlers() -> dict[str, Handler[Any, Any]]:
    return find_handlers(project_handlers())


def _transaction_of_test() -> object:
    """Returns the `atomic` block that `TestCase` has put around the running test, or None."""
    blocks = [block for each in connections.all(initialized_only=True) for block in getattr(each, "atomic_blocks", ())]
    return next((block for block in reversed(blocks) if getattr(block, "_from_testcase", False)), None)


def _has_waited_for(other: Job, job: Job) -> bool:
    """Whether `other` is the job's `on_failure` job, or was held back by its unique key."""
    key = job.spec.get("unique_key")
    is_follow_up = other.spec.get("labels", {}).get("synod.failed-job") == job.job_id
    return is_follow_up or (bool(key) and other.spec.get("unique_key") == key)
