"""The client's public methods."""

from __future__ import annotations

import builtins
import math
from collections.abc import AsyncIterator, Callable, Iterable, Sequence
from datetime import timedelta
from functools import partial
from typing import Any, overload

from typing_extensions import Self, TypeVar, Unpack

from synod import models
from synod._clock import monotonic_seconds
from synod._limit_keys import default_key, without_inheritance
from synod.client._async.calls import AsyncCalls
from synod.client._async.definitions import AsyncDefinitions
from synod.client._async.limits import AsyncLimits
from synod.client._async.queues import AsyncQueues
from synod.client._async.schedules import AsyncSchedules
from synod.client._async.secrets import AsyncSecrets
from synod.client._async.sso import AsyncSso
from synod.client._async.stream import AsyncStream
from synod.client._async.values import download, load_result
from synod.client._async.waits import result_of, timeout_seconds_of, wait_for_job
from synod.client._async_io import run_blocking
from synod.client._bulk import OMITTED, bulk_action
from synod.client._decode import decode
from synod.client._encode import encode, encode_job, encode_query, json_text, optional_bool, to_seconds
from synod.client._files.notices import warn_of_files
from synod.client._files.pack import pack_files, path_list
from synod.client._job_id import JobId, ResultDecoder, TypedJob, decoder_of
from synod.client._large_payloads import checked_large_payload, is_large
from synod.client._own_duplicate import refuse_own_duplicate
from synod.client._progress import Progress, ProgressReader, progress_before
from synod.client._request import (
    PATIENT_TRY_SECONDS,
    Request,
    key_or_random,
    message,
    path_of,
    submission,
    upload,
    value_download,
)
from synod.client._settings import header_value, resolve_settings
from synod.client._sign_in import session_of
from synod.client._submission_warnings import warn_of_submission
from synod.client._tls import FilePath
from synod.client._workflow import Workflow
from synod.errors import InvalidArgumentError
from synod.hooks.submissions import with_submit_middleware

Result = TypeVar("Result", default=Any)


class AsyncClient:
    """Submits, watches and manages jobs.

    ```python
    async with synod.AsyncClient() as client:
        resized = await client.run(resize.job(Resize(id=7)))
        job_id = await client.submit({"exec": {"command": "echo", "args": ["hello"]}})
    ```

    Create one client and share it. It connects when it is first used, and works from several threads and on both
    sides of a fork. It uses one coordinator until that fails, and then tries the others. A failed call raises a
    `SynodError`.

    Args:
        address: The coordinators, as a list or separated by commas. `host:port` is a gRPC address, as `synod dev`
            prints it; the client calls the HTTP port, which is 100 higher. Give an http(s) URL for another port or a
            reverse proxy. Defaults to `SYNOD_ADDRESS`, or else to the ports of `synod dev`.
        token: An access token. Defaults to `SYNOD_TOKEN`. A client without any credentials finds the token of your own
            `synod dev` by itself. An empty string sends no token.
        identity_token_file: A file with an OpenID Connect token, such as a Kubernetes service account's. The client
            signs in with it, and renews its session. Defaults to `SYNOD_IDENTITY_TOKEN_FILE`. An argument takes
            precedence over a variable, and among those of one kind, a token takes precedence over a file.
        tls_ca: The PEM file of the cluster's authority, which turns TLS on. Defaults to `SYNOD_TLS_CA`.
        tls_cert: The PEM file of a client certificate. Defaults to `SYNOD_TLS_CERT`. TLS files are read only once.
        tls_key: The certificate's private key. Defaults to `SYNOD_TLS_KEY`.
        insecure: Allows addresses other than loopback without TLS. Defaults to `SYNOD_INSECURE`.
        deadline: How long a call keeps trying before it raises `UnavailableError`. Waiting for a job, and following
            events or logs, outlast any outage.
        connect_deadline: A shorter deadline that applies until the cluster has first been reached, so that a wrong
            address is noticed soon.
        submitter: A name such as `billing`, which is stored with the jobs, schedules and signals of this client.
        inherit_limit_key: If true, a job that a handler submits through this client gets the running job's limit key,
            unless something gives another. `run` never inherits. Defaults to the worker's option, or else to false.

    Attributes:
        schedules: The methods for schedules.
        queues: The methods for queues.
        limits: The methods for named limits, which span queues.
        secrets: The methods for named secrets.
        sso: The methods for single sign-on.
        definitions: The methods that apply schedules, queues, limits, working days and notifications.
    """

    def __init__(
        self,
        address: str | Sequence[str] | None = None,
        *,
        token: str | None = None,
        identity_token_file: FilePath | None = None,
        tls_ca: FilePath | None = None,
        tls_cert: FilePath | None = None,
        tls_key: FilePath | None = None,
        insecure: bool | None = None,
        deadline: timedelta = timedelta(seconds=30),
        connect_deadline: timedelta = timedelta(seconds=5),
        submitter: str = "",
        inherit_limit_key: bool | None = None,
    ) -> None:
        settings = resolve_settings(
            address,
            token=token,
            identity_token_file=identity_token_file,
            tls_ca=tls_ca,
            tls_cert=tls_cert,
            tls_key=tls_key,
            insecure=insecure,
        )
        self._calls = AsyncCalls(
            settings,
            to_seconds(deadline, "deadline"),
            to_seconds(connect_deadline, "connect_deadline"),
            session_of(settings),
        )
        self._submitter = header_value(submitter, "submitter")
        self._inherit_limit_key = optional_bool(inherit_limit_key, "inherit_limit_key")
        self.schedules = AsyncSchedules(self._calls, submitter)
        self.queues = AsyncQueues(self._calls)
        self.limits = AsyncLimits(self._calls)
        self.secrets = AsyncSecrets(self._calls)
        self.sso = AsyncSso(self._calls)
        self.definitions = AsyncDefinitions(self._calls, submitter)

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exc_info: object) -> None:
        await self.aclose()

    async def aclose(self) -> None:
        """Close this process's connections. Later calls raise `ClientClosedError`. Jobs are not affected."""
        await self._calls.aclose()

    @with_submit_middleware
    async def submit(
        self,
        job: TypedJob[Result] | Workflow | models.JobSpec,
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> JobId[Result]:
        """Submit a job, and return its id once a majority of the coordinators has it on disk.

        Args:
            job: A handler's job, a workflow, or a `JobSpec` dict.
            idempotency_key: Up to 256 ASCII characters. Submitting the same job with the same key returns the first
                job's id. The default is a random key, so the client's own retries never create a second job.
            idempotency_key_lifetime: How long the cluster remembers your key: 24 hours by default, at most 7 days.
        """
        spec = encode_job(job, default_key(self._inherit_limit_key), idempotency_key=idempotency_key)
        request = submission(spec, self._submitter, idempotency_key, idempotency_key_lifetime)
        answer = await self._calls.send(request)
        warn_of_submission(answer)
        submitted: JobId[Any] = JobId(
            answer["jobId"],
            replayed=answer["replayed"],
            duplicate=answer.get("duplicate", False),
            decoder=ResultDecoder.for_job(job),
        )
        refuse_own_duplicate([submitted], [spec.get("onDuplicate")])
        return submitted

    @with_submit_middleware
    async def submit_many(
        self,
        jobs: Iterable[TypedJob[Result] | Workflow | models.JobSpec],
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> builtins.list[JobId[Result]]:
        """Submit up to 10,000 jobs in one request, all or none. Return their ids in the same order."""
        specs, decoders = [], []
        limit_key = default_key(self._inherit_limit_key)
        # A generator may yield one dict again and again, so each job is encoded before the next is taken.
        for index, job in enumerate(jobs):
            specs.append(encode_job(job, limit_key, f"jobs[{index}]", idempotency_key=idempotency_key))
            decoders.append(ResultDecoder.for_job(job))
        if not specs:
            return []
        body = {"jobs": specs}
        answer = await self._calls.send(submission(body, self._submitter, idempotency_key, idempotency_key_lifetime))
        warn_of_submission(answer)
        duplicates = set(answer.get("duplicates", ()))
        job_ids: builtins.list[JobId[Result]] = [
            JobId(
                job_id,
                replayed=answer["replayed"],
                duplicate=position in duplicates,
                decoder=decoder,
            )
            for position, (job_id, decoder) in enumerate(zip(answer["jobIds"], decoders, strict=True))
        ]
        refuse_own_duplicate(job_ids, (spec.get("onDuplicate") for spec in specs))
        return job_ids

    async def run(
        self,
        job: TypedJob[Result] | Workflow | models.JobSpec,
        *,
        timeout: timedelta | None = None,
        idempotency_key: str | None = None,
    ) -> Result:
        """Submit a job and return its result. This is `submit` followed by `result`."""
        # Refuse an invalid timeout before there is a job.
        timeout_seconds_of(timeout)
        with without_inheritance():
            job_id = await self.submit(job, idempotency_key=idempotency_key)
        result: Result = await self.result(job_id, timeout=timeout)
        return result

    @overload
    async def result(self, job_id: JobId[Result], *, timeout: timedelta | None = None) -> Result: ...

    @overload
    async def result(self, job_id: str, *, timeout: timedelta | None = None) -> Any: ...

    async def result(self, job_id: str, *, timeout: timedelta | None = None) -> Any:
        """Wait for a job or a step, and return its result.

        For an id from `submit`, the result has the handler's return type. For a plain string, it is parsed JSON.
        An array, or a step with `for_each`, gives a list. A workflow gives a dict by step name, with None for a step
        that was skipped or didn't succeed. A group gives its callback's result, or else a list. A nested workflow
        with `result` gives the result of that step.

        Raises:
            JobFailedError: The job failed, was cancelled or expired. The error shows the handler's traceback.
            NotFoundError: The job, or the result of one of its steps or tasks, is no longer kept.
            DataLossError: The value store has lost or changed a large result.
            WaitTimeoutError: The job has not finished within `timeout`. It is not cancelled.
        """
        ends_at = monotonic_seconds() + timeout_seconds_of(timeout)
        job = await self.wait(job_id, timeout=timeout)
        return await result_of(self.list, partial(self._load_result, ends_at=ends_at), job, decoder_of(job_id))

    async def wait(self, job_id: str, *, timeout: timedelta | None = None) -> models.Job:
        """Wait until a job has finished, with any outcome, and return its record.

        A result in the value store is loaded as by `get`, but an outage of the store is waited out until `timeout`.

        Raises:
            WaitTimeoutError: The job has not finished within `timeout`. It is not cancelled.
        """
        timeout_seconds = timeout_seconds_of(timeout)
        ends_at = monotonic_seconds() + timeout_seconds
        return await self._load_result(await wait_for_job(self._calls, job_id, timeout_seconds), ends_at=ends_at)

    async def get(self, job_id: str) -> models.Job:
        """Return a job's current record, or raise `NotFoundError`. `ID.name` names a step, and `ID.7` an array task.

        If the last attempt's result is in the value store, it is loaded. If it has expired or can't be had, reading
        that attempt's `result` raises the cause.
        """
        job = decode(models.Job, await self._calls.send(Request("GET", path_of("jobs", job_id))))
        return await self._load_result(job, ends_at=0)

    def list(
        self, *, on_not_kept: Callable[[models.NotKept], object] | None = None, **options: Unpack[models.ListOptions]
    ) -> AsyncIterator[models.Job]:
        """Iterate over jobs, newest first, as in `list(queue="mail", states=["failed"])`. Pages load as needed.

        `on_not_kept` is called for each page that reaches back to a time from which finished jobs may be missing.
        Results in the value store are not loaded, so reading one raises an error.
        """
        request = Request("GET", "/v1/jobs", query=encode_query("ListOptions", options))
        return (decode(models.Job, job) async for job in self._calls.paginate(request, "jobs", on_not_kept))

    async def count(
        self, *, group_by: models.JobGrouping | None = None, **conditions: Unpack[models.JobFilter]
    ) -> models.JobCounts:
        """Count the jobs that meet all conditions, in total and by group."""
        query = {**encode_query("JobFilter", conditions), "groupBy": group_by}
        return decode(models.JobCounts, await self._calls.send(Request("GET", "/v1/jobs:count", query=query)))

    async def cancel(self, job_id: str, **options: Unpack[models.CancelOptions]) -> models.CancelResult:
        """Cancel a job, without waiting for it to stop. Cancelling a finished job changes nothing.

        A job with `clean_up_timeout` first cleans up, unless `force` is true.
        """
        request = Request("POST", path_of("jobs", job_id, ":cancel"), encode("CancelOptions", options))
        return decode(models.CancelResult, await self._calls.send(request))

    async def retry(self, job_id: str, **options: Unpack[models.RetryOptions]) -> models.RetryResult:
        """Run a finished job again under the same id. A workflow or an array reruns what didn't succeed.

        `mark_succeeded=["STEP"]` lets a workflow go on after a step that was done by hand.

        A handler resumes after its recorded durable steps, unless the job had succeeded. `from_entry="NAME"` runs that
        step and all later ones again, and `fresh=True` all steps, both with new keys. The result's `journal` says what
        is kept. With `dry_run=True`, nothing changes.
        """
        if options.get("from_entry") == "":
            raise ValueError("from_entry is empty: name a durable step, or leave it out")
        body = encode("RetryOptions", options)
        if "spec" in body:
            body["submitter"] = self._submitter
        request = Request(
            "POST",
            path_of("jobs", job_id, ":retry"),
            body,
            is_dry_run=bool(options.get("dry_run")),
            specs=[body.get("spec")],
        )
        return decode(models.RetryResult, await self._calls.send_once(request))

    async def resubmit(self, job_id: str, *, idempotency_key: str | None = None) -> JobId[Any]:
        """Submit a copy of a job, without its delay and expiry time, and return the copy's id."""
        key = key_or_random(idempotency_key)
        body = {"idempotencyKey": key, "submitter": self._submitter}
        request = Request("POST", path_of("jobs", job_id, ":resubmit"), body, idempotency_key=key)
        answer = await self._calls.send(request)
        warn_of_submission(answer)
        submitted: JobId[Any] = JobId(
            answer["jobId"],
            replayed=answer["replayed"],
            duplicate=answer.get("duplicate", False),
            warnings=tuple(answer.get("warnings", ())),
            decoder=decoder_of(job_id),
        )
        refuse_own_duplicate([submitted])
        return submitted

    async def change(self, job_id: str, *, json: object = OMITTED, **changes: Unpack[models.ChangeOptions]) -> None:
        """Change the `priority`, `queue`, `delay` or payload of a job that no worker has.

        Give a new payload as a value in `json`, or as bytes in `payload`. A finished job uses it when it is retried.
        A job that has recorded durable steps needs `fresh=True`, and then runs them all again.
        `clear_output=True` removes the output of the job's finished attempts.
        """
        if json is not OMITTED:
            if changes.get("payload") is not None:
                raise InvalidArgumentError.for_field("json", "give either json or payload, not both")
            changes["payload"] = json_text(json, "json", "a changed job").encode()
        large = changes.pop("payload") if is_large(changes.get("payload")) else None
        body = encode("ChangeOptions", changes)
        if large is not None:
            # The job is read first, because a secret payload must never reach the value store.
            task = (await self.get(job_id)).spec.get("handler")
            if task is None:
                raise InvalidArgumentError.for_field("payload", f"is given for job {job_id}, which has no handler")
            corrected = {**task, "payload": large, "payload_ref": changes.get("payload_ref")}
            body["payloadRef"] = checked_large_payload(corrected, "payload")
        # A caller that repeats the request could empty the journal again, after the job has recorded new steps.
        send = self._calls.send_once if changes.get("fresh") else self._calls.send_patiently
        await send(Request("PATCH", path_of("jobs", job_id), body))

    async def delete(self, job_id: str, **options: Unpack[models.DeleteOptions]) -> models.DeleteResult:
        """Delete a finished job with its payload, its output and its child jobs. Its idempotency key stays in force.

        For a job that has only just finished, the call takes up to two seconds, so that waiting callers get the result.

        Raises:
            ConflictError: The job or its parent has not finished.
            NotFoundError: There is no such job.
        """
        request = Request("DELETE", path_of("jobs", job_id), query=encode_query("DeleteOptions", options))
        return decode(models.DeleteResult, await self._calls.send_once(request))

    async def delete_many(
        self,
        job_ids: Iterable[str] | None = OMITTED,
        *,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        """Delete up to 10,000 finished jobs, as in `delete_many(labels={"customer": "42"})`.

        Args:
            job_ids: If given, only these jobs are deleted, and only if they meet the conditions.
            dry_run: Only return the ids of the jobs that would be deleted.
            cursor: The previous result's `next_cursor`, which is set if more jobs meet the conditions.

        Raises:
            InvalidArgumentError: A condition is None, an empty str or an empty list. Or `job_ids` is None, and
                there is no condition.
        """
        request = bulk_action(
            "delete", job_ids, conditions, self._calls.deadline_seconds, dryRun=dry_run, cursor=cursor
        )
        return decode(models.BulkResult, await self._calls.send_once(request))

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
        """Cancel up to 10,000 jobs, as in `cancel_many(queue="mail")`. It selects them as `delete_many` does."""
        request = bulk_action(
            "cancel",
            job_ids,
            conditions,
            self._calls.deadline_seconds,
            dryRun=dry_run,
            cursor=cursor,
            reason=reason,
            force=force,
        )
        return decode(models.BulkResult, await self._calls.send_once(request))

    async def retry_many(
        self,
        job_ids: Iterable[str] | None = OMITTED,
        *,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        """Retry up to 10,000 failed or expired jobs, or those in `states`. It selects them as `delete_many` does."""
        request = bulk_action("retry", job_ids, conditions, self._calls.deadline_seconds, dryRun=dry_run, cursor=cursor)
        return decode(models.BulkResult, await self._calls.send_once(request))

    async def change_many(
        self,
        job_ids: Iterable[str] | None = OMITTED,
        *,
        new_priority: int | None = None,
        new_queue: str | None = None,
        dry_run: bool = False,
        cursor: str | None = None,
        **conditions: Unpack[models.JobFilter],
    ) -> models.BulkResult:
        """Change up to 10,000 jobs that no worker has, as in `change_many(queue="mail", new_queue="slow")`.

        It selects them as `delete_many` does.
        """
        changes = encode("ChangeOptions", {"priority": new_priority, "queue": new_queue})
        request = bulk_action(
            "change", job_ids, conditions, self._calls.deadline_seconds, dryRun=dry_run, cursor=cursor, **changes
        )
        return decode(models.BulkResult, await self._calls.send_once(request))

    async def stats(self, **options: Unpack[models.StatsOptions]) -> models.JobStats:
        """Return the outcomes, wait times and durations of the jobs that finished within the last 24 hours."""
        request = Request("GET", "/v1/stats", query=encode_query("StatsOptions", options))
        return decode(models.JobStats, await self._calls.send_patiently(request))

    async def upload_files(self, paths: Iterable[FilePath], *, cwd: FilePath = ".") -> builtins.list[models.Bundle]:
        """Upload files and directories, and return the value for `files`, which any number of commands can use.

        The files keep their paths relative to `cwd`, and their executable bits. Inside a directory, `.gitignore` is
        heeded and `.git` is left out.

        Raises:
            InvalidArgumentError: A path is missing or leads out of `cwd`, the files are too large, or a directory has
                credentials, such as `.env`, that `paths` doesn't name.
        """
        names = path_list(paths)
        packed = await run_blocking(lambda: pack_files(names, cwd))
        warn_of_files(packed.heads)
        answer = await self._calls.send(upload(packed.archive))
        return [{"sha256": answer["sha256"], "paths": names}]

    async def upload_value(self, data: bytes) -> models.ValueRef:
        """Store 1 byte to 64 MiB in the cluster's value store, and return the value for a handler's `payload_ref`.

        Large payloads are uploaded without this call, so it only saves repeated uploads of one payload.

        Raises:
            ConflictError: The cluster has no value store, or no room in it.
        """
        return await self._calls.upload_value(data)

    def download_value(
        self, ref: models.ValueRef, *, job_id: str | None = None, schedule_id: str | None = None
    ) -> AsyncIterator[bytes]:
        """Stream a stored payload, result or output, through the job or the schedule that names it.

        The value's hash is checked at its end, so use the data only if the iteration ends without an error.

        Raises:
            NotFoundError: The value has expired.
            DataLossError: The value is missing or damaged.
        """
        return download(self._calls, value_download(ref, job_id, schedule_id), ref, self._calls.deadline_seconds)

    async def signal(
        self, step_id: str, data: object = None, **options: Unpack[models.SignalOptions]
    ) -> models.SignalResult:
        """Approve a step that waits for a signal, as in `signal(job_id.step("approve"), {"by": "ann"})`.

        `data` is encoded like a payload, and becomes the step's result. With `reject=True`, the step fails. A signal
        that comes before the step's turn is kept until then.

        A handler's `wait_for_signal("approve")` is answered likewise, as `signal(f"{job_id}.approve")`. The result has
        `waits_for` if the signal was kept while the handler waits for one with another name.
        """
        key = key_or_random(options.get("idempotency_key"))
        body = {"sender": self._submitter, **encode("SignalOptions", options), "idempotencyKey": key}
        if data is not None:
            body["data"] = json_text(data, "data", f"the signal for step {str(step_id).rpartition('.')[2]!r}")
        request = Request("POST", path_of("jobs", step_id, ":signal"), body, idempotency_key=key)
        return decode(models.SignalResult, await self._calls.send(request))

    async def send(
        self,
        to: str | models.JobSpec | models.HasSpec,
        topic: str,
        data: object = None,
        *,
        idempotency_key: str | None = None,
        idempotency_key_lifetime: timedelta | None = None,
    ) -> models.SendResult:
        """Append a message to a job's mailbox, from which its handler takes it with `receive`.

        Args:
            to: A job's id, or a handler's job with a `unique_key`. The message then goes to the key's started job, or
                else to its pending job. If there is neither, the given job is created, without submit middleware.
            data: Encoded like a payload, in at most 64 MiB. Without a value store, or if the job's payload is secret,
                the limit is 64 KiB.
            idempotency_key: Sending the same message with the same key adds no second one. The default is a random
                key, which covers the client's own retries.

        Raises:
            ConflictError: The job has finished, or has no handler.
            ResourceExhaustedError: The mailbox is full.
        """
        limit_key = default_key(self._inherit_limit_key)
        request = message(to, topic, data, self._submitter, idempotency_key, idempotency_key_lifetime, limit_key)
        return decode(models.SendResult, await self._calls.send(request))

    async def explain(self, job_id: str) -> models.Explanation:
        """Say why a job is not running, and what would let it start."""
        return decode(models.Explanation, await self._calls.send(Request("GET", path_of("jobs", job_id, "/explain"))))

    async def plan(self, jobs: Iterable[models.JobSpec | models.HasSpec]) -> Sequence[models.PlannedJob]:
        """Say what would happen to each job or step if it were submitted now, without submitting it."""
        limit_key = default_key(self._inherit_limit_key)
        specs = [encode_job(job, limit_key, f"jobs[{index}]") for index, job in enumerate(jobs)]
        request = Request("POST", "/v1/jobs:plan", {"specs": specs}, is_dry_run=True, specs=specs)
        answer = await self._calls.send_patiently(request)
        return [decode(models.PlannedJob, job) for job in answer["jobs"]]

    async def check_fence(self, job_id: str, fencing_token: int) -> models.FenceCheck:
        """Check whether the attempt with this token may still write, for systems that can't compare tokens."""
        request = Request("GET", path_of("jobs", job_id, "/fence"), query={"fencingToken": fencing_token})
        return decode(models.FenceCheck, await self._calls.send(request))

    def logs(self, job_id: str, **options: Unpack[models.LogOptions]) -> AsyncStream[models.LogChunk]:
        """Stream a job's stdout and stderr as bytes. With `follow=True`, go on until the job has finished.

        ```python
        async for chunk in client.logs(job_id, follow=True):
            sys.stdout.buffer.write(chunk.data)
        ```

        A workflow or an array gives the output of its child jobs, which `chunk.part` names. A job that runs again
        repeats its output in chunks with a higher `chunk.attempt`.

        The stream starts at the job's latest attempt. A handler with durable steps continues in a new attempt after
        each wait, and doesn't repeat its earlier lines. To read those, pass the `attempt` of each of `job.attempts`.
        """
        request = Request("GET", path_of("jobs", job_id, "/logs"), query=encode_query("LogOptions", options))
        return AsyncStream(self._calls, request, models.LogChunk, follow=options.get("follow", False))

    async def lines(self, job_id: str, **options: Unpack[models.LinesOptions]) -> models.JobLines:
        """Return lines of a job's output as text, as in `lines(job_id, tail=20)` or `lines(job_id, search="error")`."""
        request = Request("GET", path_of("jobs", job_id, "/lines"), query=encode_query("LinesOptions", options))
        return decode(models.JobLines, await self._calls.send_patiently(request))

    async def progress(self, job_id: str, *, follow: bool = True) -> AsyncIterator[Progress]:
        """Iterate over a job's progress updates, from its latest attempt on, until it has finished.

        With `follow=False`, end after the updates that the latest attempt has made so far. A workflow or an array
        gives the updates of its child jobs, which `part` names. A handler with durable steps continues in a new attempt
        after a wait, so its updates begin with the last one before that attempt.
        """
        job = decode(models.Job, await self._calls.send(Request("GET", path_of("jobs", job_id))))
        options: models.LogOptions = {"follow": follow}
        if job.journal and job.journal.entries and job.attempts:
            attempt = job.attempts[-1].attempt
            if earlier := progress_before(job, attempt):
                yield earlier
            if not follow:
                # Another attempt may have started since the job was read.
                options["attempt"] = attempt
        reader = ProgressReader()
        async with self.logs(job_id, **options) as chunks:
            async for chunk in chunks:
                for update in reader.feed(chunk):
                    yield update

    def events(self, **options: Unpack[models.EventOptions]) -> AsyncStream[models.JobEvent]:
        """Stream changes to jobs, workers, queues and schedules, from now or from after a `cursor`.

        ```python
        async with client.events(queue="mail", types=["jobFinished"]) as events:
            async for event in events:
                print(event.job_id, event.job_state)
        ```

        No event after the start of the block is missed. The stream raises `OutOfRangeError` if the cluster no longer
        keeps the events after its cursor.
        """
        query = encode_query("EventOptions", options)
        request = Request("GET", "/v1/events", query=query, starts_now=not options.get("cursor"))
        return AsyncStream(self._calls, request, models.JobEvent, follow=True)

    async def workers(self, *, include_gone: bool = False) -> Sequence[models.Worker]:
        """Return the cluster's agents and handler workers."""
        request = Request("GET", "/v1/workers", query={"includeGone": include_gone})
        return [decode(models.Worker, worker) for worker in await self._calls.whole_list(request, "workers")]

    async def worker(self, worker_id: str) -> models.Worker:
        """Return an agent or a handler worker, or raise `NotFoundError`."""
        return decode(models.Worker, await self._calls.send(Request("GET", path_of("workers", worker_id))))

    async def cluster_status(self) -> models.ClusterStatus:
        """Return the leader and the state of each coordinator."""
        return decode(models.ClusterStatus, await self._calls.send_patiently(Request("GET", "/v1/cluster")))

    async def reset_time(self) -> models.TimeReset:
        """Set cluster time to the coordinators' clocks, even if they are earlier. No job is changed."""
        request = Request("POST", "/v1/cluster:resetTime", {}, is_exempt=True)
        return decode(models.TimeReset, await self._calls.send_patiently(request))

    async def adopt_value_store(self) -> str:
        """Declare that no other cluster uses the value store, and return its location.

        After `--keep-values-for`, the cluster removes everything from the store that it doesn't name. Call this after
        a restore, once the original cluster is gone, or after the store was replaced. It fails while another cluster
        runs on the store.
        """
        answer = await self._calls.send_once(Request("POST", "/v1/values:adoptStore", {}, min_try_seconds=math.inf))
        return str(answer["location"])

    async def _load_result(self, job: models.Job, *, ends_at: float) -> models.Job:
        """Keep trying until the monotonic time `ends_at`, and in any case long enough for a slow store to answer."""
        shortest_seconds = min(PATIENT_TRY_SECONDS, self._calls.deadline_seconds)
        return await load_result(self._calls, job, max(shortest_seconds, ends_at - monotonic_seconds()))
