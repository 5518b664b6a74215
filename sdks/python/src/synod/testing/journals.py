"""Adds durable steps and waits to the jobs of a test client."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import Future
from dataclasses import dataclass, replace
from datetime import timedelta
from functools import partial
from typing import Any, cast

from synod._invocation.options import snapshot
from synod._journal import limits
from synod._journal.entries import (
    Answer,
    CallWrite,
    CancelCallWrite,
    CancelledWrite,
    CaughtWrite,
    Entry,
    OpenTry,
    PatchWrite,
    PublishWrite,
    ReceiveWrite,
    SelectWrite,
    SignalWrite,
    SleepWrite,
    StepWrite,
    WithdrawnWrite,
    Write,
    answered,
)
from synod._journal.stored_results import StoredResults
from synod.errors import InvalidArgumentError
from synod.handlers import Handler, HandlerJob
from synod.models import (
    Attempt,
    CalledBy,
    CalledJob,
    Job,
    JobSpec,
    JobState,
    JournalEntry,
    JournalError,
    WaitReason,
)
from synod.testing.jobs import RunningAttempt, _checked_spec, max_tries_of
from synod.testing.journal_record import JournalRecord, Refused, entry_of_step, failure_of_call, for_handler, now
from synod.testing.selects import begin_select, settle_selects
from synod.testing.workflows import InMemoryWorkflows
from synod.worker.guarded_journal import create_guarded_journal

_OPTIONS_REFUSED_IN_CALLS = ("on_failure", "array", "broadcast", "unique_key")
_WAIT_REASONS: Mapping[str | None, WaitReason] = {
    "step": "stepBackOff",
    "sleep": "sleep",
    "signal": "signal",
    "receive": "message",
    "call": "call",
    "callAll": "call",
    "select": "select",
    "cancelCall": "call",
}

_EntryWrite = StepWrite | SleepWrite | SignalWrite | CallWrite | ReceiveWrite | SelectWrite | CancelCallWrite


@dataclass
class _Store:
    """The `Store` of one attempt."""

    scope: str
    entries: Sequence[Entry]
    is_secret: bool
    is_at_most_once: bool
    answer: Callable[[Write], Answer]
    has_clean_up: bool
    cleans_up: bool
    patches: Mapping[str, bool]
    pending_patches: Collection[str]
    may_have_unrecorded_step: bool
    published_position: int
    version: int = 4
    skipped_back_off_ms: float = limits.MAX_BACK_OFF_IN_PLACE_MS
    stored_results: StoredResults | None = None
    is_in_fork: bool = False

    def refusal(self) -> str | None:
        return limits.AT_MOST_ONCE if self.is_at_most_once else None

    def confirm_ownership(self) -> bool:
        return True

    def announce_try(self, name: str, started: OpenTry | None) -> None:
        """Only a worker outlives the process of a try."""

    def write(self, write: Write) -> Future[Answer]:
        return answered(self.answer(write))


class InMemoryJournals(InMemoryWorkflows):
    """Stores what handlers write to their journals, suspends their jobs, and creates the jobs that they call."""

    def __init__(self, handlers: Mapping[str, Handler[Any, Any]], *, interrupt_steps: bool = False) -> None:
        super().__init__(handlers)
        self._interrupt_steps = interrupt_steps
        self._records: dict[str, JournalRecord] = {}

    def _start(self, job_id: str, write_log: Callable[[str], object]) -> RunningAttempt:
        with self._lock:
            running = super()._start(job_id, write_log)
            spec = self._jobs[job_id].spec
            record = self._records.setdefault(job_id, JournalRecord())
            store = _Store(
                scope=record.scope,
                entries=[for_handler(entry) for entry in record.entries.values() if entry.state != "interrupted"],
                is_secret=has_secret_payload(spec),
                is_at_most_once=spec.get("mode") == "atMostOnce",
                answer=partial(self._answer, job_id, running.context.attempt),
                has_clean_up=bool(spec.get("clean_up_timeout")),
                cleans_up=self._jobs[job_id].clean_up is not None,
                patches=dict(record.patches),
                pending_patches=set(record.pending_patches),
                may_have_unrecorded_step=record.may_have_unrecorded_step,
                published_position=record.published_position,
            )
            running.context._journal = create_guarded_journal(running.context, store)
            return running

    def _end(self, job_id: str, attempt: Attempt, *, is_retried: bool) -> Attempt:
        with self._lock:
            name = self._running[job_id].suspended_on
            record = self._records[job_id]
            if attempt.state in ("cancelled", "timedOut") or attempt.error_type == "DurableStepError":
                record.may_have_unrecorded_step = True
            elif name:
                record.settle_path()
            attempt = super()._end(job_id, attempt, is_retried=is_retried)
            if name and self._jobs[job_id].state == "ready" and record.entries[name].state == "waiting":
                record.waits_for = name
                record.skipped_time = timedelta(0)
                entry = record.entries[name]
                reason = _WAIT_REASONS[entry.kind]
                self._update(job_id, state="waiting", wait_reason=reason, waits_until=entry.until)
                self._publish(job_id)
            return attempt

    def _record_end(self, job_id: str, state: JobState) -> None:
        super()._record_end(job_id, state)
        if record := self._records.get(job_id):
            record.waits_for = None
            self._update(job_id, waits_until=None)
            self._publish(job_id)
            self._cancel_called_jobs(job_id, f"its caller {job_id} has ended")
        if (call := self._jobs[job_id].called_by) and call.job_id in self._jobs:
            self._child_ended(self._jobs[job_id], call)

    def _cancel_called_jobs(self, job_id: str, reason: str) -> None:
        for entry in list(self._records[job_id].entries.values()):
            for child in entry.children:
                if child.state == "unknown" and child.job_id in self._jobs:
                    self.cancel(child.job_id, reason)

    def _publish(self, job_id: str) -> None:
        """Shows the journal in the job's record, and makes the job ready if its wait is over."""
        record, job = self._records[job_id], self._jobs[job_id]
        if (awaited := record.awaited) and record.unread_for(awaited):
            record.waits_for = None
        self._update(job_id, journal=record.view(is_secret=has_secret_payload(job.spec)))
        if record.waits_for is None and job.wait_reason in _WAIT_REASONS.values():
            self._update(job_id, state="ready", wait_reason=None, waits_until=None)

    def _answer(self, job_id: str, attempt: int, write: Write) -> Answer:
        with self._lock:
            context = self._running.get(job_id)
            if context is None or context.attempt != attempt:
                return Answer("stale")
            try:
                self._apply_write(job_id, attempt, write)
            except Refused as refusal:
                return Answer("refused", str(refusal))
            record = self._records[job_id]
            if wait := record.entries.get(getattr(write, "open_wait", "")):
                record.keep_last(wait)
                if wait.name == write.name and wait.state == "waiting" and wait.until and wait.until <= now():
                    record.time_out(wait)
            self._publish(job_id)
            if isinstance(write, PublishWrite | PatchWrite | WithdrawnWrite):
                return Answer("accepted")
            entry = record.entries[write.name]
            call = record.winning_call(entry)
            job = self._jobs[job_id]
            tries = (job.failed_attempts, max(1, max_tries_of(job.spec) - job.failed_attempts))
            is_interrupted = self._interrupt_steps and isinstance(write, StepWrite)
            return Answer(
                "interrupted" if is_interrupted else "accepted",
                entry=for_handler(entry),
                tries=tries,
                call=None if call is None else for_handler(call),
            )

    def _apply_write(self, job_id: str, attempt: int, write: Write) -> None:
        """Raises Refused."""
        record = self._records[job_id]
        stored = record.entries.get(write.name)
        if isinstance(write, PublishWrite):
            record.publish(write.value, write.position)
        elif isinstance(write, PatchWrite):
            record.add_patch(write.name, is_patched=write.is_patched)
        elif isinstance(write, WithdrawnWrite):
            record.withdraw(write.name)
        elif isinstance(write, CaughtWrite):
            record.entries[write.name] = replace(record.entries[write.name], caught=True)
        elif stored is not None and stored.state in ("succeeded", "failed"):
            return
        elif isinstance(write, CancelledWrite):
            new = JournalEntry(name=write.name, kind=write.kind, attempt=attempt, started_at=now())
            record.put_last(stored or new)
            record.cancel_entry(stored or new)
        elif stored is None or stored.state == "interrupted" or isinstance(write, StepWrite):
            self._add_entry(job_id, attempt, write)
            if record.entries[write.name].state == "interrupted":
                record.may_have_unrecorded_step = True
            else:
                if isinstance(write, StepWrite):
                    record.settle_path()
                self._update(job_id, failed_attempts=0)
        elif isinstance(write, CallWrite):
            self._create_children(job_id, write)

    def _add_entry(self, job_id: str, attempt: int, write: _EntryWrite) -> None:
        record = self._records[job_id]
        entry = _entry_of(write, attempt)
        if not record.has_room_for(entry):
            raise Refused(f"the journal would pass {record.max_bytes} bytes: call restart() to empty it")
        if isinstance(write, CallWrite):
            self._check_call(job_id, write)
        if isinstance(write, SelectWrite | CancelCallWrite):
            begin_select(record, entry)
        else:
            record.put_last(entry)
        if isinstance(write, SignalWrite):
            record.used_signals.pop(write.name, None)
        if isinstance(write, CallWrite):
            self._create_children(job_id, write)
        elif isinstance(write, SignalWrite) and write.name in record.kept_signals:
            record.deliver(entry, record.kept_signals.pop(write.name))
        elif isinstance(write, SleepWrite) and write.duration_ms == 0:
            record.end_wait(entry)
        elif isinstance(write, CancelCallWrite):
            self._cancel_call(job_id, record.entries[write.call])

    def _cancel_call(self, job_id: str, call: JournalEntry) -> None:
        if call.cancelled:
            return
        [child] = call.children
        self._records[job_id].abandoned_job_ids.add(child.job_id)
        if child.state == "unknown":
            self.cancel(child.job_id, f"its caller {job_id} has cancelled the call")

    def _check_call(self, job_id: str, write: CallWrite) -> None:
        called = sum(len(entry.children) for entry in self._records[job_id].entries.values())
        limit = limits.MAX_CALLED_JOBS * self._records[job_id].room_factor
        if called + len(write.jobs) > limit:
            raise Refused(f"a job can call at most {limit} jobs: do more in each job")
        depth, call = 1, self._jobs[job_id].called_by
        while call is not None:
            depth, call = depth + 1, self._jobs[call.job_id].called_by if call.job_id in self._jobs else None
        if depth > limits.MAX_CALL_DEPTH:
            raise Refused(f"calls can be nested at most {limits.MAX_CALL_DEPTH} levels deep")
        try:
            specs = [_checked_spec(job) for job in write.jobs]
        except InvalidArgumentError as error:
            raise Refused(f"a job of the call {write.name!r} is invalid: {error}") from None
        for spec in specs:
            if option := next(filter(spec.get, _OPTIONS_REFUSED_IN_CALLS), None):
                raise Refused(f"a called job can't have the option {option}: submit such a job in a step")

    def _create_children(self, job_id: str, write: CallWrite) -> None:
        """Creates the jobs that the call's entry lacks."""
        record = self._records[job_id]
        children = list(record.entries[write.name].children)
        for index, job in enumerate(write.jobs):
            if children[index].job_id:
                continue
            if isinstance(job, HandlerJob) and isinstance(job.handler, Handler):
                self._handlers.setdefault(job.handler.name, job.handler)
            spec = dict(snapshot(getattr(job, "spec", job)))
            spec["queue"] = spec.get("queue") or self._jobs[job_id].spec["queue"]
            child_id = self._add(_checked_spec(cast(JobSpec, spec), write.default_limit_key))
            children[index] = replace(children[index], job_id=child_id)
            self._update(children[index].job_id, called_by=CalledBy(job_id=job_id, name=write.name, index=index))
        record.entries[write.name] = replace(record.entries[write.name], children=children)

    def _child_ended(self, child: Job, call: CalledBy) -> None:
        record = self._records[call.job_id]
        entry = record.entries.get(call.name)
        if entry is None or not (entry.state == "waiting" or entry.cancelled):
            return
        children = list(entry.children)
        if call.index >= len(children) or children[call.index].job_id != child.job_id:
            return
        children[call.index] = replace(_outcome_of(child), fingerprint=children[call.index].fingerprint)
        if not record.has_room_for(replace(entry, children=children)):
            message = f"its result doesn't fit into its caller's journal of {record.max_bytes} bytes"
            error = JournalError(type="ResultTooLarge", message=message)
            children[call.index] = replace(children[call.index], result=b"", error=error)
        entry = record.entries[call.name] = replace(entry, children=children)
        if entry.kind == "start":
            if self._jobs[call.job_id].finished_at is None:
                settle_selects(record)
        elif not entry.cancelled and all(it.state != "unknown" for it in children):
            record.end_wait(entry, failure_of_call(entry))
        self._publish(call.job_id)


def is_handler_job(job: Job) -> bool:
    return "handler" in job.spec and "array" not in job.spec and job.parts is None


def has_secret_payload(spec: JobSpec) -> bool:
    return "handler" in spec and bool(spec["handler"].get("secret_payload"))


def _entry_of(write: _EntryWrite, attempt: int) -> JournalEntry:
    if isinstance(write, StepWrite):
        return entry_of_step(write, attempt)
    entry = JournalEntry(name=write.name, state="waiting", attempt=attempt, started_at=now())
    if isinstance(write, SleepWrite):
        return replace(entry, kind="sleep", until=entry.started_at + timedelta(milliseconds=write.duration_ms))
    if isinstance(write, SignalWrite):
        until = entry.started_at + timedelta(milliseconds=write.timeout_ms) if write.timeout_ms else None
        return replace(entry, kind="signal", until=until, prompt=write.prompt)
    if isinstance(write, ReceiveWrite | SelectWrite):
        until = None if write.timeout_ms is None else entry.started_at + timedelta(milliseconds=write.timeout_ms)
        entry = replace(entry, until=until, topics=write.topics)
        if isinstance(write, ReceiveWrite):
            return replace(entry, kind="receive")
        return replace(entry, kind="select", calls=write.calls, signals=write.signals)
    if isinstance(write, CancelCallWrite):
        return replace(entry, kind="cancelCall", calls=[write.call])
    children = [CalledJob(fingerprint=fingerprint) for fingerprint in write.fingerprints]
    if write.is_start:
        return replace(entry, kind="start", children=children)
    return replace(entry, kind="callAll" if write.is_list else "call", children=children)


def _outcome_of(job: Job) -> CalledJob:
    if job.state == "succeeded":
        return CalledJob(job_id=job.job_id, state=job.state, result=job.attempts[-1].result)
    if job.clean_up and job.clean_up.failure:
        error = job.clean_up.failure
    elif job.state == "failed":
        error = JournalError(type=job.attempts[-1].error_type, message=job.attempts[-1].message)
    else:
        error = JournalError(type=job.state, message=job.cancel_reason)
    return CalledJob(job_id=job.job_id, state=job.state, error=error)
