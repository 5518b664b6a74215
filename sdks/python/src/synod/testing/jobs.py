"""The jobs of a test client, kept in memory."""

from __future__ import annotations

import itertools
import threading
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from typing import Any

from synod._invocation.options import snapshot
from synod._limit_keys import default_key
from synod._progress_values import last_progress_value
from synod._retries import DEFAULT_MAX_ATTEMPTS, JobTries, Retry, RetryRules
from synod._secret_mask import SecretMask
from synod._step_jobs import step_jobs
from synod.client._decode import decode
from synod.client._encode import encode, encode_job
from synod.client._job_id import JobId, ResultDecoder
from synod.client._large_payloads import with_inline_payloads
from synod.client._own_duplicate import refuse_own_duplicate
from synod.context import AsyncContext, Cancelled, Context, Snoozed
from synod.errors import ConflictError, NotFoundError, OwnDuplicateError
from synod.handlers import Handler, handler_retry_rules
from synod.models import (
    Attempt,
    CancelResult,
    DeleteResult,
    HasSpec,
    Job,
    JobSpec,
    JobState,
)
from synod.serialization import parse_number
from synod.tasks import tasks_in
from synod.testing import steps
from synod.testing.events import notify_listeners
from synod.testing.expiry import misses_its_start
from synod.testing.limit_keys import check_limit_keys, with_key_from_parameter
from synod.testing.other_handlers import Holder, refuse_other_handlers
from synod.testing.parameters import check_values
from synod.testing.reserved_keys import ReservedKeys, exclusive_key, key_in_queue
from synod.testing.snooze import with_snooze
from synod.testing.trace_context import without_trace_context
from synod.testing.validation import check_fields, check_options
from synod.testing.values import InMemoryValues
from synod.worker.core.child import errors
from synod.worker.core.output.masked_stream import mask_lines

_PARAMETER_TYPES: Mapping[str, Callable[[str], int | float | bool]] = {
    "integer": int,
    "number": parse_number,
    "boolean": lambda text: text == "true",
}


def needs_cluster(what: str) -> NotImplementedError:
    return NotImplementedError(f"{what} needs a real cluster: use the pytest fixture synod_client")


@dataclass
class RunningAttempt:
    """What a test client needs to run an attempt. The client sets `result`."""

    handler: Handler[Any, Any]
    payload: bytes
    context: Context
    result: bytes = b""


@dataclass
class _Submission:
    specs: list[JobSpec]
    ids: list[JobId[Any]]
    message: tuple[object, str, str] | None = None
    """If the idempotency key belongs to a message, its recipient, topic and data."""


class InMemoryJobs:
    """Stores jobs and decides their states. The test clients call the handlers."""

    def __init__(self, handlers: Mapping[str, Handler[Any, Any]]) -> None:
        self.values = InMemoryValues()
        self.inherit_limit_key: bool | None = None
        """The option of the test client, which is both a client and a worker."""
        self._handlers = dict(handlers)
        self._jobs: dict[str, Job] = {}
        self._reserved_keys = ReservedKeys(self._jobs)
        self._numbers = itertools.count(1)
        self._submissions: dict[str, _Submission] = {}
        self._running: dict[str, Context] = {}
        self._lock = threading.RLock()

    def submit(self, jobs: Iterable[JobSpec | HasSpec], key: str | None) -> list[JobId[Any]]:
        jobs = [snapshot(job) for job in jobs]
        limit_key = default_key(self.inherit_limit_key)
        specs = [_checked_spec(job, limit_key) for job in jobs]
        # An idempotency key ignores the limit key of a block or a running job.
        compared = [_checked_spec(job) for job in jobs] if key and limit_key else specs
        with self._lock:
            self.learn_tasks(jobs)
            earlier = self._earlier_use_of(key, compared)
            if not earlier:
                self._check_cancel_policy(specs)
                refuse_other_handlers(specs, self._holder_of)
            ids = earlier.ids if earlier else [self._add_or_merge(spec) for spec in specs]
            if key:
                self._submissions[key] = _Submission(compared, ids)
        refuse_own_duplicate(ids, (spec.get("on_duplicate") for spec in specs))
        return [
            JobId(job_id, replayed=bool(earlier), duplicate=job_id.duplicate, decoder=ResultDecoder.for_job(job))
            for job_id, job in zip(ids, jobs, strict=True)
        ]

    def learn_tasks(self, jobs: object) -> None:
        """Adds the tasks that the jobs call to the handlers, so that a test needn't name their modules."""
        for task in tasks_in(jobs):
            self._handlers.setdefault(task.name, task)

    def learn_handlers(self, handlers: Mapping[str, Handler[Any, Any]]) -> None:
        """Adds handlers by name, in place of any that have the same name."""
        self._handlers.update(handlers)

    def get(self, job_id: str) -> Job:
        if job_id not in self._jobs:
            raise NotFoundError(f"there is no job {job_id}", reason="JOB_UNKNOWN")
        return self._jobs[job_id]

    def check_revision(self, job_id: str, if_revision: int | None) -> None:
        if if_revision and if_revision != self.get(job_id).revision:
            raise ConflictError(f"job {job_id} has another revision: read it again", reason="REVISION_MISMATCH")

    def cancel(self, job_id: str, reason: str) -> CancelResult:
        with self._lock:
            if self.get(job_id).finished_at is not None:
                return CancelResult(already_final=True)
            self._update(job_id, cancel_requested=True, cancel_reason=reason)
            if job_id in self._running:
                self._running[job_id].request_cancel()
            else:
                self._finish(job_id, "cancelled")
        return CancelResult()

    def delete(self, job_id: str) -> DeleteResult:
        with self._lock:
            job = self.get(job_id)
            if job.finished_at is None:
                message = f"job {job_id} is {job.state}, so it can't be deleted yet: wait for it, or cancel it"
                raise ConflictError(message, reason="JOB_STATE_UNFIT")
            del self._jobs[job_id]
        return DeleteResult()

    @contextmanager
    def attempt(self, job_id: str) -> Iterator[RunningAttempt]:
        """Starts an attempt, and records the result or the exception of the `with` block as its outcome."""
        log: list[str] = []
        running = self._start(job_id, log.append)
        number = running.context.attempt
        record = Attempt(attempt=number, fencing_token=number, worker_id="test", state="lost", started_at=_now())
        mask = running.context._secret_mask
        is_retried = False
        try:
            yield running
            if running.context.retry_request is not None:
                raise running.context.retry_request
            record = replace(record, state="succeeded", result=running.result)
        except BaseException as error:
            # A task group wraps `Snoozed` and `Retry` in a BaseExceptionGroup.
            request = running.context.retry_request
            journal = running.context._open_journal()
            has_left = request is not None or journal.misuse is not None or running.context.snoozed_for is not None
            if not has_left and not running.context.cancelled and journal.clean_up.is_finished_by(error):
                record = replace(record, state="succeeded")
                return
            is_outcome = has_left or isinstance(error, Exception | Cancelled | Snoozed | Retry | SystemExit)
            if not is_outcome or isinstance(error, KeyboardInterrupt):
                raise
            if journal.misuse is not None:
                error = journal.misuse
            elif request is not None:
                error = request if request.error is None else request.error
            is_retried = running.context.will_retry(error) and not isinstance(error, OwnDuplicateError)
            note = journal.note_on(error)
            record = replace(
                record,
                state="cancelled" if running.context.cancelled else "failed",
                error_type=errors.type_of(error),
                message=errors.message_of(error, mask) + (f" ({note})" if note else ""),
                stderr_tail=f"{errors.traceback_of(error, mask)}\n".encode(errors="replace"),
            )
        finally:
            output = "".join(f"{line}\n" for line in log).encode(errors="replace")
            if mask is not None:
                output = mask_lines(output, mask)
            record = replace(record, stdout_tail=output, progress_value=last_progress_value(output), finished_at=_now())
            record = self._end(job_id, record, is_retried=is_retried)
            notify_listeners(running.context, record, is_retried=is_retried)

    def _earlier_use_of(
        self, key: str | None, specs: list[JobSpec], message: tuple[object, str, str] | None = None
    ) -> _Submission | None:
        check_fields("SubmitJobRequest", {"idempotencyKey": key})
        earlier = self._submissions.get(key or "")
        if earlier is None:
            return None
        if earlier.message != message or without_trace_context(earlier.specs) != without_trace_context(specs):
            raise ConflictError(
                f"the idempotency key {key!r} was used for a different submission", reason="IDEMPOTENCY_KEY_REUSED"
            )
        return earlier

    def _start(self, job_id: str, write_log: Callable[[str], object]) -> RunningAttempt:
        with self._lock:
            job = self.get(job_id)
            if job_id in self._running:
                raise needs_cluster("waiting for one job in two places at once")
            if job.wait_reason == "uniqueKey":
                raise needs_cluster("waiting for a job while another with its unique key runs")
            call = job.spec["handler"]
            if call["handler"] not in self._handlers:
                raise LookupError(f"the test client has no handler {call['handler']!r}: pass it or its module")
            payload = self.values.read(call["payload_ref"]) if "payload_ref" in call else call.get("payload", b"")
            self._running[job_id] = _context_of(job, self._handlers[call["handler"]], write_log)
            self._running[job_id]._inherit_limit_key = self.inherit_limit_key
            if call.get("secret_payload"):
                self._running[job_id]._secret_mask = SecretMask(payload)
            self._update(job_id, state="running")
            return RunningAttempt(self._handlers[call["handler"]], payload, self._running[job_id])

    def _end(self, job_id: str, attempt: Attempt, *, is_retried: bool) -> Attempt:
        """Returns the attempt as it is recorded."""
        with self._lock:
            context = self._running.pop(job_id)
            context._has_attempt_ended = True
            job = self.get(job_id)
            if context.snoozed_for is not None and context._open_journal().misuse is None:
                attempt = with_snooze(job, attempt, context)
                # A refused snooze is an ordinary failure.
                is_retried = _is_retried(job.spec, job.failed_attempts + 1, attempt.error_type)
            if attempt.state == "snoozed":
                self._update(job_id, snoozed_attempts=(job.snoozed_attempts or 0) + 1)
            failures = job.failed_attempts + (attempt.state == "failed")
            self._update(job_id, state="ready", attempts=[*job.attempts, attempt], failed_attempts=failures)
            self._conclude(self._jobs[job_id], context, is_retried=is_retried)
        return attempt

    def _conclude(self, job: Job, context: Context, *, is_retried: bool) -> None:
        """Decides what the job's last attempt means for the job, which stays ready unless it finishes here."""
        outcome = job.attempts[-1].state
        if outcome == "succeeded":
            self._finish(job.job_id, "succeeded")
        elif job.cancel_requested:
            self._finish(job.job_id, "cancelled")
        elif outcome == "failed" and not is_retried:
            self._finish(job.job_id, "failed")
            self._submit_on_failure(job)

    def _submit_on_failure(self, job: Job) -> None:
        if "on_failure" in job.spec:
            follow_up = stored_spec(job.spec["on_failure"])
            follow_up["labels"] = {**follow_up.get("labels", {}), "synod.failed-job": job.job_id}
            if "params" in job.spec:
                follow_up["params"] = job.spec["params"]
                follow_up["param_values"] = job.spec.get("param_values", {})
            self._add(follow_up)

    def _with_key_of(self, spec: JobSpec) -> list[Job]:
        """Returns the unfinished jobs that have the spec's queue and unique key."""
        if not (key := exclusive_key(spec)):
            return []
        unfinished = (job for job in self._jobs.values() if job.finished_at is None)
        return [job for job in unfinished if exclusive_key(job.spec) == key and job.spec["queue"] == spec["queue"]]

    def _has_started(self, job: Job) -> bool:
        return job.state == "running" or bool(job.attempts)

    def _is_consumer(self, job: Job) -> bool:
        return bool(job.spec.get("consumer"))

    def _check_cancel_policy(self, specs: list[JobSpec]) -> None:
        """Refuses the policy `cancel` for a key that is reserved or held by a consumer, or would be by these specs."""
        protected = {key_in_queue(spec) for spec in specs if spec.get("unique_for") or spec.get("consumer")}
        for spec in specs:
            if spec.get("on_duplicate") != "cancel":
                continue
            is_protected = key_in_queue(spec) in protected or self._reserved_keys.holder_of(spec) is not None
            if is_protected or any(map(self._is_consumer, self._with_key_of(spec))):
                raise ConflictError(
                    f"the unique key {spec['unique_key']!r} is reserved or held by a consumer, so "
                    'on_duplicate="cancel" can\'t give it to a newer job: use another key',
                    reason="UNIQUE_KEY_TAKEN",
                )

    def _cancel_superseded(self, spec: JobSpec, successor_id: str) -> None:
        if spec.get("on_duplicate") != "cancel":
            return
        for job in self._with_key_of(spec):
            if self._has_started(job) and not job.cancel_requested:
                self.cancel(job.job_id, f"the newer job {successor_id} with its unique key takes its place")

    def _add_or_merge(self, spec: JobSpec) -> JobId[Any]:
        for job in self._with_key_of(spec):
            self._expire_if_late(job.job_id)
        if (target := self._merge_target(spec)) is not None:
            self._merge(spec, target)
            self._cancel_superseded(spec, target.job_id)
            return JobId(target.job_id, duplicate=True)
        others = self._with_key_of(spec)
        job_id = self._add(spec)
        self._reserved_keys.reserve(spec, job_id)
        if others:
            self._update(job_id, state="waiting", wait_reason="uniqueKey")
        self._cancel_superseded(spec, job_id)
        self._expire_if_late(job_id)
        return JobId(job_id)

    def _holder_of(self, spec: JobSpec) -> Holder | None:
        for job in self._with_key_of(spec):
            self._expire_if_late(job.job_id)
        if (target := self._merge_target(spec)) is None:
            return None
        is_reserved = self._reserved_keys.holder_of(spec) is not None
        return Holder(target.spec, is_reserved=is_reserved, is_replaceable=not self._has_started(target))

    def _merge_target(self, spec: JobSpec) -> Job | None:
        """Returns the job that the spec is a duplicate of."""
        if (holder := self._reserved_keys.holder_of(spec)) is not None:
            return holder
        joins_started = spec.get("on_duplicate") == "drop" or spec.get("unique_for")
        for job in reversed(self._with_key_of(spec)):
            if not self._has_started(job) or (joins_started and not job.cancel_requested):
                return job
        return None

    def _merge(self, spec: JobSpec, target: Job) -> None:
        is_pending = target.finished_at is None and not self._has_started(target)
        replaces = is_pending and spec.get("on_duplicate") in ("replace", "cancel")
        if replaces:
            self._update(target.job_id, spec=self._reserved_keys.apply_replacement(with_key_from_parameter(spec)))
        self._reserved_keys.reserve(spec, target.job_id)

    def _expire_if_late(self, job_id: str) -> bool:
        job = self._jobs[job_id]
        if not misses_its_start(job):
            return False
        self._finish(job_id, "expired")
        self._submit_on_failure(job)
        return True

    def _add(self, spec: JobSpec) -> str:
        job_id = f"j{next(self._numbers)}"
        spec = with_key_from_parameter(spec)
        self._jobs[job_id] = Job(job_id=job_id, spec=spec, state="ready", revision=1, submitted_at=_now())
        return job_id

    def _finish(self, job_id: str, state: JobState) -> None:
        self._update(job_id, state=state, finished_at=_now(), wait_reason=None)
        self._release_key(self.get(job_id).spec)

    def _release_key(self, spec: JobSpec) -> None:
        for job in self._with_key_of(spec):
            if job.wait_reason == "uniqueKey":
                self._update(job.job_id, state="ready", wait_reason=None)

    def _update(self, job_id: str, **changes: Any) -> None:
        self._jobs[job_id] = replace(self._jobs[job_id], **changes)


def _checked_spec(job: JobSpec | HasSpec, default_limit_key: str | None = None) -> JobSpec:
    """Like `stored_spec`, but also applies the checks of a cluster."""
    encoded = with_inline_payloads(encode_job(job, default_limit_key))
    check_fields("JobSpec", encoded)
    check_options(encoded)
    check_values(encoded.get("params", ()), encoded.get("paramValues", {}), "param_values")
    check_limit_keys(encoded, encoded.get("params", ()), encoded.get("paramValues", {}))
    spec = _decoded_spec(encoded)
    steps.check_workflow(spec)
    return spec


def stored_spec(job: JobSpec | HasSpec) -> JobSpec:
    """Converts a job to the API's JSON and back, and fills in defaults."""
    return _decoded_spec(with_inline_payloads(encode("JobSpec", job)))


def _decoded_spec(encoded: dict[str, Any]) -> JobSpec:
    if "retry" in encoded:
        encoded["retry"].setdefault("maxAttempts", DEFAULT_MAX_ATTEMPTS)
    spec = decode(JobSpec, encoded)
    _fill_in_queues(spec, None)
    return spec


def _fill_in_queues(spec: JobSpec, inherited: str | None) -> None:
    """Steps inherit their workflow's queue, and a workflow without one gets that of its first step."""
    queue = spec.get("queue", inherited)
    jobs = step_jobs(spec)
    for job in jobs:
        _fill_in_queues(job, queue)
    spec["queue"] = queue or (jobs[0]["queue"] if jobs else "default")


def max_tries_of(spec: JobSpec) -> int:
    if "retry" not in spec or spec.get("mode") == "atMostOnce":
        return 1
    return spec["retry"].get("max_attempts") or DEFAULT_MAX_ATTEMPTS


def retry_rules_of(handler: Handler[Any, Any], spec: JobSpec, failures: int) -> RetryRules:
    tries = JobTries(
        failures=failures,
        tries_left=max(1, max_tries_of(spec) - failures),
        has_policy=spec.get("retry") is not None,
        not_retried_errors=(spec.get("retry") or {}).get("not_retried_errors") or (),
        is_at_most_once=spec.get("mode") == "atMostOnce",
    )
    return handler_retry_rules(handler, tries)


def _is_retried(spec: JobSpec, failures: int, error_type: str) -> bool:
    return failures < max_tries_of(spec) and error_type not in spec.get("retry", {}).get("not_retried_errors", ())


def _context_of(job: Job, handler: Handler[Any, Any], write_log: Callable[[str], object]) -> Context:
    texts: dict[str, str] = {}
    values: dict[str, str | int | float | bool] = {}
    for parameter in job.spec.get("params", ()):
        name = parameter["name"]
        given = job.spec.get("param_values", {}).get(name, parameter.get("default"))
        if given is not None:
            texts[name] = str(given)
            values[name] = _PARAMETER_TYPES.get(parameter.get("type", "string"), str)(texts[name])
    number = len(job.attempts) + 1
    rules = retry_rules_of(handler, job.spec, job.failed_attempts)
    return (AsyncContext if handler.has_async_layer else Context)(
        job_id=job.job_id,
        attempt=number,
        failures=job.failed_attempts,
        is_last_try=rules.is_last_try,
        retry_rules=rules,
        fencing_token=number,
        limit_key=job.spec.get("limit_key"),
        params=values,
        param_texts=texts,
        write_log=write_log,
        load_spec=lambda: job.spec,
    )


def _now() -> datetime:
    return datetime.now(timezone.utc)
