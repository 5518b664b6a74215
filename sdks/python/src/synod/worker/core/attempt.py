"""What the supervisor knows about one attempt."""

import math
import time
from collections.abc import Iterable
from dataclasses import replace
from functools import cached_property
from typing import Any, Literal

from synod._journal.entries import OpenTry
from synod._retries import JobTries
from synod._secret_mask import SecretMask, combine_masks
from synod._value_limits import MAX_INLINE_RESULT_BYTES
from synod.context import CancelReason
from synod.serialization import parse_number
from synod.worker.core.messages import Run
from synod.worker.core.output.attempt_log import AttemptLog
from synod.worker.core.output.output_relay import Author
from synod.worker.core.session.lease import lease_seconds
from synod.worker.core.shared_state import SharedState
from synod.worker.core.values.value import Value
from synod.worker.generated import wire

StopCause = CancelReason | Literal["evicted"]

_DEFAULT_LOST_AFTER_MS = 10_000
_DEFAULT_KILL_GRACE_MS = 5_000
_LONG_ATTEMPT_SECONDS = 5


class Attempt:
    """Times whose names end in `_at` are seconds of `time.monotonic`."""

    def __init__(self, assignment: wire.Assignment, received_at: float, hello_at: float) -> None:
        self.assignment = assignment
        self.received_at = received_at
        self.hello_at = hello_at
        """When the worker opened the session in which the assignment arrived."""
        spec = assignment.spec
        has_lease = spec.mode != wire.EXECUTION_MODE_AT_LEAST_ONCE
        self.nominal_lease_seconds = lease_seconds(spec.lost_after_ms or _DEFAULT_LOST_AFTER_MS)
        """After this long without contact, the cluster may have given the job to another worker, in any mode."""
        self.lease_seconds = self.nominal_lease_seconds if has_lease else math.inf
        self.started_at_ms: int | None = None
        self.start_reported = False
        self.has_unused_start = False
        """Whether the start of a Celery task has been written, and its process has not announced the try since."""
        self.long_at = math.inf
        """From when the attempt counts as long, so that the cluster copies its output."""
        self.timeout_at = math.inf
        self.kill_at = math.inf
        self.stop_cause: StopCause | None = None
        self.requested_signal: int | None = None
        """The signal with which somebody terminates a Celery task."""
        self.has_cleaned_up = False
        self.open_tries: dict[str, OpenTry] = {}
        """The tries of steps with `retry` that have started and have no outcome, by the steps' names."""
        self.deferred_end: wire.AttemptEnd | None = None
        """The handler's outcome, if it may be reported only when the work that the handler has left is gone."""
        self.has_certain_leftovers = True
        """False if that work may belong to other attempts in the process."""
        self._process: SharedState | None = None
        self.log: AttemptLog | None = None
        self.transfers = 0
        """How many uploads and downloads are in progress."""
        self._timeout_seconds_left = math.inf
        self.has_waited_for_store = False
        self.stored_payload: Value | None = None
        """A downloaded payload, if listeners may need it."""
        self.large_value: Value | None = None
        """The result or restart payload that has to be uploaded before the attempt's report."""

    @property
    def grace_seconds(self) -> float:
        spec = self.assignment.spec
        return (spec.kill_grace_ms if spec.HasField("kill_grace_ms") else _DEFAULT_KILL_GRACE_MS) / 1000

    @property
    def is_process_signalled(self) -> bool:
        return self._process is not None and self._process.is_signalled

    @cached_property
    def secret_mask(self) -> SecretMask | None:
        task = self.assignment.spec.handler
        return SecretMask(task.payload) if task.secret_payload else None

    @cached_property
    def author(self) -> Author:
        return Author(self.assignment.job_id, self.assignment.attempt, self.secret_mask)

    def also_mask(self, masks: Iterable[SecretMask]) -> None:
        """Hides the secrets of other jobs in this attempt's output. Call it before the attempt starts."""
        self.author = replace(self.author, secret_mask=combine_masks([self.secret_mask, *masks]))

    def __str__(self) -> str:
        return f"attempt {self.assignment.attempt} of job {self.assignment.job_id}"

    def lease_end(self, renewed_at: float) -> float:
        return math.inf if self.lease_seconds == math.inf else renewed_at + self.lease_seconds

    def cleans_up_after_timeout(self) -> bool:
        """Whether this attempt has timed out, and a clean-up follows instead of another try of the job or a step."""
        assignment = self.assignment
        if self.stop_cause != "timed_out" or not assignment.cleans_up_after_timeout or self.open_tries:
            return False
        return assignment.tries_left == 1 or "timedOut" in assignment.not_retried_errors

    def ref(self) -> wire.AttemptRef:
        it = self.assignment
        return wire.AttemptRef(job_id=it.job_id, attempt=it.attempt, fencing_token=it.fencing_token)

    def begin_stop(self, cause: StopCause) -> None:
        self.stop_cause = cause
        self.kill_at = min(self.kill_at, time.monotonic() + self.grace_seconds)

    def transfer_started(self) -> None:
        """Stops the clock of the timeout, so that a slow or unavailable store uses up no tries."""
        if self.transfers == 0:
            self._timeout_seconds_left = self.timeout_at - time.monotonic()
            self.timeout_at = math.inf
        self.transfers += 1

    def transfer_ended(self) -> None:
        self.transfers -= 1
        if self.transfers == 0:
            self.timeout_at = time.monotonic() + self._timeout_seconds_left

    def open_log(self) -> AttemptLog:
        if self.log is None:
            self.log = AttemptLog(self.author.secret_mask, masks_progress=self.secret_mask is not None)
        return self.log

    def start(self, key: int, process: SharedState) -> Run:
        """Starts the attempt's clock, and returns the message for its child."""
        spec = self.assignment.spec
        self._process = process
        self.started_at_ms = time.time_ns() // 1_000_000
        self.long_at = time.monotonic() + _LONG_ATTEMPT_SECONDS
        timeout_grace_seconds = None
        if spec.start_to_close_timeout_ms:
            timeout_grace_seconds = self.grace_seconds
            self.timeout_at = time.monotonic() + spec.start_to_close_timeout_ms / 1000
        task = spec.handler
        context = _context_arguments(self.assignment)
        tries = tuple(_tries_of(self.assignment))
        journal = self.assignment.journal
        encoded_spec = spec.SerializeToString()
        return Run(
            key,
            task.handler,
            task.payload,
            task.secret_payload,
            encoded_spec,
            context,
            tries,
            timeout_grace_seconds,
            self.nominal_lease_seconds,
            self.assignment.journal_scope,
            tuple(entry.SerializeToString() for entry in journal) if journal else (),
            self.assignment.journal_version,
            self.assignment.assigned_at_ms,
            spec.clean_up_timeout_ms > 0,
            self.assignment.cleans_up,
            _inline_result_max_bytes(self.assignment),
            (task.payload_ref.sha256, task.payload_ref.size_bytes) if task.HasField("payload_ref") else None,
            _stored_results(self.assignment.part) if self.assignment.HasField("part") else (),
            self.assignment.key_is_free,
            self.assignment.was_only_deferred,
            self.has_unused_start,
            tuple(patches.items()) if (patches := self.assignment.patches) else (),
            self.assignment.published_position,
            tuple(self.assignment.pending_patches) if patches else (),
            self.assignment.may_have_unrecorded_step,
        )

    def report(self, end: wire.AttemptEnd | None = None) -> wire.AttemptReport:
        return wire.AttemptReport(
            job_id=self.assignment.job_id,
            attempt=self.assignment.attempt,
            fencing_token=self.assignment.fencing_token,
            started_at_ms=self.started_at_ms,
            finished_at_ms=None if end is None else time.time_ns() // 1_000_000,
            end=end,
        )


def fill_in_array_task(assignment: wire.Assignment, previous: wire.Assignment) -> None:
    """Copies what the coordinator sends only with the first of several tasks of one array."""
    assignment.spec.CopyFrom(previous.spec)
    assignment.inputs.CopyFrom(previous.inputs)
    part = previous.part
    assignment.part.MergeFrom(wire.PartInput(parent=part.parent, step=part.step, size=part.size, results=part.results))
    if part.masked_results:
        assignment.part.MergeFrom(wire.PartInput(masked_results=part.masked_results))
    if part.outermost:
        assignment.part.outermost = part.outermost
    if not assignment.part.stored_results:
        assignment.part.MergeFrom(wire.PartInput(stored_results=part.stored_results))


def _inline_result_max_bytes(assignment: wire.Assignment) -> int:
    return (assignment.inline_result_max_bytes or MAX_INLINE_RESULT_BYTES) if assignment.values else 0


def _stored_results(part: wire.PartInput) -> tuple[tuple[str, int | None, tuple[str, int]], ...]:
    return tuple(
        (it.step, it.index if it.HasField("index") else None, (it.value.sha256, it.value.size_bytes))
        for it in part.stored_results
    )


def _tries_of(assignment: wire.Assignment) -> JobTries:
    return JobTries(
        failures=assignment.failed_attempts,
        tries_left=assignment.tries_left,
        has_policy=assignment.has_retry_policy,
        not_retried_errors=tuple(assignment.not_retried_errors),
        is_at_most_once=assignment.spec.mode == wire.EXECUTION_MODE_AT_MOST_ONCE,
    )


def _context_arguments(assignment: wire.Assignment) -> dict[str, Any]:
    arguments: dict[str, Any] = {
        "job_id": assignment.job_id,
        "attempt": assignment.attempt,
        "fencing_token": assignment.fencing_token,
        "failures": assignment.failed_attempts,
    }
    if assignment.spec.limit_key:
        arguments["limit_key"] = assignment.spec.limit_key
    if assignment.gpus:
        arguments["gpus"] = tuple(assignment.gpus)
    if assignment.HasField("part"):
        part = assignment.part
        arguments["parent_id"] = part.parent
        arguments["result_texts"] = dict(part.results)
        if part.masked_results:
            arguments["masked_steps"] = tuple(part.masked_results)
        if part.outermost:
            arguments["outermost_id"] = part.outermost
        if part.size:
            arguments["array_index"] = part.index
            arguments["array_size"] = part.size
        if part.HasField("item"):
            arguments["item"] = part.item
    if assignment.HasField("inputs"):
        inputs = assignment.inputs
        arguments["params"] = {parameter.name: _typed_value(parameter) for parameter in inputs.params}
        arguments["param_texts"] = {parameter.name: parameter.value for parameter in inputs.params}
        arguments["date"] = inputs.date or None
        if inputs.schedule_id:
            arguments["schedule_id"] = inputs.schedule_id
            arguments["nominal_ms"] = inputs.nominal_ms
        if inputs.HasField("webhook"):
            arguments["webhook"] = {
                "body": inputs.webhook.body,
                "delivery_id": inputs.webhook.delivery_id,
                "event": inputs.webhook.event,
                "content_type": inputs.webhook.content_type,
            }
    return arguments


def _typed_value(parameter: wire.ParameterValue) -> str | int | float | bool:
    try:
        match parameter.type:
            case wire.PARAMETER_TYPE_BOOLEAN:
                return parameter.value == "true"
            case wire.PARAMETER_TYPE_INTEGER:
                return int(parameter.value)
            case wire.PARAMETER_TYPE_NUMBER:
                return parse_number(parameter.value)
    except ValueError:
        # Python refuses to parse an integer with thousands of digits, so such a value stays text.
        pass
    return parameter.value
