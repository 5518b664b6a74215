"""Clients for tests, which need no cluster."""

from __future__ import annotations

import builtins
from collections.abc import AsyncIterator, Callable, Iterable, Iterator
from datetime import timedelta
from types import ModuleType
from typing import Any

from typing_extensions import TypeVar, Unpack

from synod import models
from synod._default_client import submitting_to
from synod.client import AsyncClient, Client, JobId, Progress, Workflow
from synod.client._async.calls import AsyncCalls
from synod.client._async.definitions import AsyncDefinitions
from synod.client._async.limits import AsyncLimits
from synod.client._async.queues import AsyncQueues
from synod.client._async.secrets import AsyncSecrets
from synod.client._async.sso import AsyncSso
from synod.client._bulk import OMITTED, selected_ids
from synod.client._encode import encode, optional_bool
from synod.client._job_id import TypedJob
from synod.client._request import Request
from synod.client._settings import Settings
from synod.client._sync.calls import Calls
from synod.client._sync.definitions import Definitions
from synod.client._sync.limits import Limits
from synod.client._sync.queues import Queues
from synod.client._sync.secrets import Secrets
from synod.client._sync.sso import Sso
from synod.handlers import Handler, find_handlers
from synod.hooks.submissions import with_submit_middleware
from synod.testing.jobs import RunningAttempt, needs_cluster
from synod.testing.queries import cancel_jobs, count_jobs, delete_jobs, progress_of
from synod.testing.retries import InMemoryRetries
from synod.testing.run import run_encoded, run_encoded_async
from synod.testing.schedules import AsyncRecordedSchedules, InMemorySchedules, RecordedSchedules
from synod.testing.validation import check_fields

Result = TypeVar("Result", default=Any)

_NO_CLUSTER = Settings(endpoints=[], token="")


class TestClient(Client):
    """A client that keeps jobs in memory, and runs the given handlers, or those of the given modules, itself.

    A job runs in the caller's thread when it is waited for, or in `drain`. Payloads, results, errors, retries and
    idempotency keys behave as with a cluster. So do groups, workflows and arrays of handler jobs. Delays, timeouts and
    queue limits have no effect, and a schedule fires only when it is triggered. Jobs of other kinds are stored for
    `get` and `list`. Payloads and results may be as large as with a value store. Whatever needs a cluster raises
    NotImplementedError.

    Durable sleeps and the back-offs of steps are skipped, and a called job runs with its caller. `drain` doesn't end a
    wait for a signal or a message. `wait` makes that wait time out, or raises `WaitTimeoutError` if the wait has no
    timeout. A step's own `timeout` applies in real time. With `interrupt_steps`, a handler starts again after each
    durable step, which shows whether it can be replayed. `inherit_limit_key` is the worker's option of that name.
    """

    __test__ = False  # Keeps pytest from collecting this class.

    def __init__(
        self,
        *handlers: str | ModuleType | Handler[Any, Any],
        interrupt_steps: bool = False,
        inherit_limit_key: bool | None = None,
    ) -> None:
        self._jobs = InMemoryRetries(find_handlers(handlers), interrupt_steps=interrupt_steps)
        self._jobs.inherit_limit_key = self._inherit_limit_key = optional_bool(inherit_limit_key, "inherit_limit_key")
        self._calls = _NoCalls(InMemorySchedules(self._jobs))
        self._submitter = ""
        self.schedules = RecordedSchedules(self._calls, self._jobs)
        self.queues = Queues(self._calls)
        self.limits = Limits(self._calls)
        self.secrets = Secrets(self._calls)
        self.sso = Sso(self._calls)
        self.definitions = Definitions(self._calls, self._submitter)

    @with_submit_middleware
    def submit(
        self,
        job: TypedJob[Result] | Workflow | models.JobSpec,
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> JobId[Result]:
        return self._jobs.submit([job], idempotency_key)[0]

    @with_submit_middleware
    def submit_many(
        self,
        jobs: Iterable[TypedJob[Result] | Workflow | models.JobSpec],
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> builtins.list[JobId[Result]]:
        return self._jobs.submit(jobs, idempotency_key)

    def wait(self, job_id: str, *, timeout: timedelta | None = None) -> models.Job:
        self._run(job_id, until_signal=False)
        return self._jobs.get(job_id)

    def drain(self) -> None:
        """Runs all pending handler jobs, and those that they submit. Then raises JobFailedError if one has failed.

        A job that waits for a signal or a message is left waiting.
        """
        for job_id in self._jobs.to_drain():
            self._run(job_id, until_signal=True)

    def get(self, job_id: str) -> models.Job:
        return self._jobs.get(job_id)

    def list(
        self, *, on_not_kept: Callable[[models.NotKept], object] | None = None, **options: Unpack[models.ListOptions]
    ) -> Iterator[models.Job]:
        return iter(self._jobs.matching(options))

    def cancel(self, job_id: str, **options: Unpack[models.CancelOptions]) -> models.CancelResult:
        check_fields("CancelJobRequest", {"jobId": job_id, **encode("CancelOptions", options)})
        self._jobs.check_revision(job_id, options.get("if_revision"))
        return self._jobs.cancel(job_id, options.get("reason") or "", force=bool(options.get("force")))

    def signal(self, step_id: str, data: object = None, **options: Unpack[models.SignalOptions]) -> models.SignalResult:
        return self._jobs.signal(step_id, data, options)

    def send(
        self,
        to: str | models.JobSpec | models.HasSpec,
        topic: str,
        data: object = None,
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> models.SendResult:
        return self._jobs.send(to, topic, data, idempotency_key)

    def retry(self, job_id: str, **options: Unpack[models.RetryOptions]) -> models.RetryResult:
        return self._jobs.retry(job_id, options)

    def delete(self, job_id: str, **options: Unpack[models.DeleteOptions]) -> models.DeleteResult:
        self._jobs.check_revision(job_id, options.get("if_revision"))
        return self._jobs.delete(job_id)

    def delete_many(
        self,
        job_ids: Iterable[str] | None = OMITTED,
        *,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        return delete_jobs(self._jobs, selected_ids(job_ids, conditions), conditions, dry_run=dry_run)

    def cancel_many(
        self,
        job_ids: Iterable[str] | None = OMITTED,
        *,
        reason: str = "",
        force: bool = False,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        ids = selected_ids(job_ids, conditions)
        return cancel_jobs(self._jobs, ids, conditions, reason, force=force, dry_run=dry_run)

    def count(
        self, *, group_by: models.JobGrouping | None = None, **conditions: Unpack[models.JobFilter]
    ) -> models.JobCounts:
        return count_jobs(self._jobs, conditions, group_by)

    def progress(self, job_id: str, *, follow: bool = True) -> Iterator[Progress]:
        if follow:
            self.wait(job_id)
        yield from progress_of(self._jobs, job_id, all_attempts=follow)

    def upload_value(self, data: bytes) -> models.ValueRef:
        return self._jobs.values.add(data)

    def download_value(
        self, ref: models.ValueRef, *, job_id: str | None = None, schedule_id: str | None = None
    ) -> Iterator[bytes]:
        yield self._jobs.values.read(ref)

    def _run(self, job_id: str, *, until_signal: bool) -> None:
        for next_id in self._jobs.to_finish(job_id, until_signal=until_signal):
            with self._jobs.attempt(next_id) as attempt, submitting_to(self):
                attempt.result = self._run_attempt(attempt)

    def _run_attempt(self, attempt: RunningAttempt) -> bytes:
        return run_encoded(attempt.handler, attempt.payload, attempt.context)


class AsyncTestClient(AsyncClient):
    """Like `TestClient`. An `async def` handler runs in the caller's event loop, and a `def` handler in a thread."""

    __test__ = False  # Keeps pytest from collecting this class.

    def __init__(
        self,
        *handlers: str | ModuleType | Handler[Any, Any],
        interrupt_steps: bool = False,
        inherit_limit_key: bool | None = None,
    ) -> None:
        self._jobs = InMemoryRetries(find_handlers(handlers), interrupt_steps=interrupt_steps)
        self._jobs.inherit_limit_key = self._inherit_limit_key = optional_bool(inherit_limit_key, "inherit_limit_key")
        self._stored_schedules = InMemorySchedules(self._jobs)
        self._calls = _AsyncNoCalls(self._stored_schedules)
        self._submitter = ""
        self.schedules = AsyncRecordedSchedules(self._calls, self._jobs)
        self.queues = AsyncQueues(self._calls)
        self.limits = AsyncLimits(self._calls)
        self.secrets = AsyncSecrets(self._calls)
        self.sso = AsyncSso(self._calls)
        self.definitions = AsyncDefinitions(self._calls, self._submitter)

    @with_submit_middleware
    async def submit(
        self,
        job: TypedJob[Result] | Workflow | models.JobSpec,
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> JobId[Result]:
        return self._jobs.submit([job], idempotency_key)[0]

    @with_submit_middleware
    async def submit_many(
        self,
        jobs: Iterable[TypedJob[Result] | Workflow | models.JobSpec],
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> builtins.list[JobId[Result]]:
        return self._jobs.submit(jobs, idempotency_key)

    async def wait(self, job_id: str, *, timeout: timedelta | None = None) -> models.Job:
        await self._run(job_id, until_signal=False)
        return self._jobs.get(job_id)

    async def drain(self) -> None:
        """Runs all pending handler jobs, and those that they submit. Then raises JobFailedError if one has failed.

        A job that waits for a signal or a message is left waiting.
        """
        for job_id in self._jobs.to_drain():
            await self._run(job_id, until_signal=True)

    async def get(self, job_id: str) -> models.Job:
        return self._jobs.get(job_id)

    async def list(
        self, *, on_not_kept: Callable[[models.NotKept], object] | None = None, **options: Unpack[models.ListOptions]
    ) -> AsyncIterator[models.Job]:
        for job in self._jobs.matching(options):
            yield job

    async def cancel(self, job_id: str, **options: Unpack[models.CancelOptions]) -> models.CancelResult:
        check_fields("CancelJobRequest", {"jobId": job_id, **encode("CancelOptions", options)})
        self._jobs.check_revision(job_id, options.get("if_revision"))
        return self._jobs.cancel(job_id, options.get("reason") or "", force=bool(options.get("force")))

    async def signal(
        self, step_id: str, data: object = None, **options: Unpack[models.SignalOptions]
    ) -> models.SignalResult:
        return self._jobs.signal(step_id, data, options)

    async def send(
        self,
        to: str | models.JobSpec | models.HasSpec,
        topic: str,
        data: object = None,
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> models.SendResult:
        return self._jobs.send(to, topic, data, idempotency_key)

    async def retry(self, job_id: str, **options: Unpack[models.RetryOptions]) -> models.RetryResult:
        return self._jobs.retry(job_id, options)

    async def delete(self, job_id: str, **options: Unpack[models.DeleteOptions]) -> models.DeleteResult:
        self._jobs.check_revision(job_id, options.get("if_revision"))
        return self._jobs.delete(job_id)

    async def delete_many(
        self,
        job_ids: Iterable[str] | None = OMITTED,
        *,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        return delete_jobs(self._jobs, selected_ids(job_ids, conditions), conditions, dry_run=dry_run)

    async def upload_value(self, data: bytes) -> models.ValueRef:
        return self._jobs.values.add(data)

    async def download_value(
        self, ref: models.ValueRef, *, job_id: str | None = None, schedule_id: str | None = None
    ) -> AsyncIterator[bytes]:
        yield self._jobs.values.read(ref)

    async def _run(self, job_id: str, *, until_signal: bool) -> None:
        for next_id in self._jobs.to_finish(job_id, until_signal=until_signal):
            with self._jobs.attempt(next_id) as attempt, submitting_to(self):
                attempt.result = await run_encoded_async(attempt.handler, attempt.payload, attempt.context)

    def _blocking_twin(self) -> TestClient:
        """Returns a client with the same jobs, for `.delay`."""
        twin = TestClient()
        twin._jobs = self._jobs
        twin.schedules = RecordedSchedules(_NoCalls(self._stored_schedules), self._jobs)
        return twin

    async def cancel_many(
        self,
        job_ids: Iterable[str] | None = OMITTED,
        *,
        reason: str = "",
        force: bool = False,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        ids = selected_ids(job_ids, conditions)
        return cancel_jobs(self._jobs, ids, conditions, reason, force=force, dry_run=dry_run)

    async def count(
        self, *, group_by: models.JobGrouping | None = None, **conditions: Unpack[models.JobFilter]
    ) -> models.JobCounts:
        return count_jobs(self._jobs, conditions, group_by)

    async def progress(self, job_id: str, *, follow: bool = True) -> AsyncIterator[Progress]:
        if follow:
            await self.wait(job_id)
        for update in progress_of(self._jobs, job_id, all_attempts=follow):
            yield update


class _NoCalls(Calls):
    """Answers requests about schedules and refuses all others, so that no method can reach a real cluster."""

    def __init__(self, schedules: InMemorySchedules) -> None:
        super().__init__(_NO_CLUSTER, deadline_seconds=1, connect_deadline_seconds=1)
        self._schedules = schedules

    def send(self, request: Request, deadline_seconds: float | None = None) -> dict[str, Any]:
        return self._schedules.answer(request)

    def check_open(self) -> None:
        raise needs_cluster("this method")


class _AsyncNoCalls(AsyncCalls):
    def __init__(self, schedules: InMemorySchedules) -> None:
        super().__init__(_NO_CLUSTER, deadline_seconds=1, connect_deadline_seconds=1)
        self._schedules = schedules

    async def send(self, request: Request, deadline_seconds: float | None = None) -> dict[str, Any]:
        return self._schedules.answer(request)

    def check_open(self) -> None:
        raise needs_cluster("this method")
