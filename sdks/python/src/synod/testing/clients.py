"""Clients for tests, which need no cluster."""

from __future__ import annotations

import builtins
import ssl
from collections.abc import AsyncIterator, Callable, Iterable, Iterator
from datetime import timedelta
from types import ModuleType
from typing import Any

from typing_extensions import TypeVar, Unpack

from synod import models
from synod._default_client import submitting_to
from synod.client import AsyncClient, Client, JobId, Workflow
from synod.client._async.calls import AsyncCalls
from synod.client._async.queues import AsyncQueues
from synod.client._async.schedules import AsyncSchedules
from synod.client._job_id import TypedJob
from synod.client._request import id_list
from synod.client._settings import Settings
from synod.client._sync.calls import Calls
from synod.client._sync.queues import Queues
from synod.client._sync.schedules import Schedules
from synod.handlers import Handler, find_handlers
from synod.testing.jobs import InMemoryJobs, RunningAttempt, needs_cluster
from synod.testing.run import run_encoded, run_encoded_async

Result = TypeVar("Result", default=Any)

_NO_CLUSTER = Settings(urls=[], token="", ssl_context=ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))


class TestClient(Client):
    """A client that keeps jobs in memory, and runs the given handlers, or those of the given modules, itself.

    A job runs in the caller's thread when it is waited for, or in `drain`. Payloads, results, errors, retries and
    idempotency keys behave as with a cluster. Delays, timeouts and queue limits have no effect. Jobs of other kinds are
    stored for `get` and `list`. Whatever needs a cluster raises NotImplementedError.
    """

    __test__ = False  # Keeps pytest from collecting this class.

    def __init__(self, *handlers: str | ModuleType | Handler[Any, Any]) -> None:
        self._jobs = InMemoryJobs(find_handlers(handlers))
        self._calls = _NoCalls(_NO_CLUSTER, deadline_seconds=1, connect_deadline_seconds=1)
        self._submitter = ""
        self.schedules = Schedules(self._calls, self._submitter)
        self.queues = Queues(self._calls)

    def submit(
        self,
        job: TypedJob[Result] | Workflow | models.JobSpec,
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> JobId[Result]:
        return self._jobs.submit([job], idempotency_key)[0]

    def submit_many(
        self,
        jobs: Iterable[TypedJob[Result] | Workflow | models.JobSpec],
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> builtins.list[JobId[Result]]:
        return self._jobs.submit(jobs, idempotency_key)

    def wait(self, job_id: str, *, timeout: timedelta | None = None) -> models.Job:
        while self._jobs.get(job_id).finished_at is None:
            with self._jobs.attempt(job_id) as attempt, submitting_to(self):
                attempt.result = self._run_attempt(attempt)
        return self._jobs.get(job_id)

    def drain(self) -> None:
        """Runs all pending handler jobs, and those that they submit. Then raises JobFailedError if one has failed."""
        for job_id in self._jobs.to_drain():
            self.wait(job_id)

    def get(self, job_id: str) -> models.Job:
        return self._jobs.get(job_id)

    def list(
        self, *, on_not_kept: Callable[[models.NotKept], object] | None = None, **options: Unpack[models.ListOptions]
    ) -> Iterator[models.Job]:
        return iter(self._jobs.matching(options))

    def cancel(self, job_id: str, **options: Unpack[models.CancelOptions]) -> models.CancelResult:
        return self._jobs.cancel(job_id, options.get("reason") or "")

    def delete(self, job_id: str, **options: Unpack[models.DeleteOptions]) -> models.DeleteResult:
        return self._jobs.delete(job_id)

    def delete_many(
        self,
        job_ids: Iterable[str] | None = None,
        *,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        return self._jobs.delete_many(id_list(job_ids), conditions, dry_run=dry_run)

    def _run_attempt(self, attempt: RunningAttempt) -> bytes:
        return run_encoded(attempt.handler, attempt.payload, attempt.context)


class AsyncTestClient(AsyncClient):
    """Like `TestClient`. An `async def` handler runs in the caller's event loop, and a `def` handler in a thread."""

    __test__ = False  # Keeps pytest from collecting this class.

    def __init__(self, *handlers: str | ModuleType | Handler[Any, Any]) -> None:
        self._jobs = InMemoryJobs(find_handlers(handlers))
        self._calls = _AsyncNoCalls(_NO_CLUSTER, deadline_seconds=1, connect_deadline_seconds=1)
        self._submitter = ""
        self.schedules = AsyncSchedules(self._calls, self._submitter)
        self.queues = AsyncQueues(self._calls)

    async def submit(
        self,
        job: TypedJob[Result] | Workflow | models.JobSpec,
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> JobId[Result]:
        return self._jobs.submit([job], idempotency_key)[0]

    async def submit_many(
        self,
        jobs: Iterable[TypedJob[Result] | Workflow | models.JobSpec],
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> builtins.list[JobId[Result]]:
        return self._jobs.submit(jobs, idempotency_key)

    async def wait(self, job_id: str, *, timeout: timedelta | None = None) -> models.Job:
        while self._jobs.get(job_id).finished_at is None:
            with self._jobs.attempt(job_id) as attempt, submitting_to(self):
                attempt.result = await run_encoded_async(attempt.handler, attempt.payload, attempt.context)
        return self._jobs.get(job_id)

    async def drain(self) -> None:
        """Runs all pending handler jobs, and those that they submit. Then raises JobFailedError if one has failed."""
        for job_id in self._jobs.to_drain():
            await self.wait(job_id)

    async def get(self, job_id: str) -> models.Job:
        return self._jobs.get(job_id)

    async def list(
        self, *, on_not_kept: Callable[[models.NotKept], object] | None = None, **options: Unpack[models.ListOptions]
    ) -> AsyncIterator[models.Job]:
        for job in self._jobs.matching(options):
            yield job

    async def cancel(self, job_id: str, **options: Unpack[models.CancelOptions]) -> models.CancelResult:
        return self._jobs.cancel(job_id, options.get("reason") or "")

    async def delete(self, job_id: str, **options: Unpack[models.DeleteOptions]) -> models.DeleteResult:
        return self._jobs.delete(job_id)

    async def delete_many(
        self,
        job_ids: Iterable[str] | None = None,
        *,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        return self._jobs.delete_many(id_list(job_ids), conditions, dry_run=dry_run)

    def _blocking_twin(self) -> TestClient:
        """Returns a client with the same jobs, for `.delay`."""
        twin = TestClient()
        twin._jobs = self._jobs
        return twin


class _NoCalls(Calls):
    """Refuses every request, so that an inherited method can never reach a real cluster."""

    def check_open(self) -> None:
        raise needs_cluster("this method")


class _AsyncNoCalls(AsyncCalls):
    def check_open(self) -> None:
        raise needs_cluster("this method")
