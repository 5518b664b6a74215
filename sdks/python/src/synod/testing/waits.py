"""Ends the waits of a test client's suspended jobs: by skipping time, by a signal, or by a retry."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from synod.client._encode import encode, json_text
from synod.errors import ConflictError, InvalidArgumentError, WaitTimeoutError
from synod.models import (
    CalledJob,
    Job,
    JournalEntry,
    JournalError,
    JournalRetry,
    RetryOptions,
    RetryResult,
    Signal,
    SignalOptions,
    SignalResult,
)
from synod.testing.jobs import needs_cluster
from synod.testing.journal_record import JournalRecord, new_scope, now
from synod.testing.journals import InMemoryJournals
from synod.worker.durable import limits


class InMemoryWaits(InMemoryJournals):
    def to_finish(self, job_id: str, *, until_signal: bool = False) -> Iterator[str]:
        """Yields the id of the job that gets the next attempt, until the job `job_id` has finished.

        When only waits for signals are left, the iteration ends if `until_signal` is true. Otherwise the wait with the
        earliest deadline times out.
        """
        while True:
            with self._lock:
                ready = next((job for job in self._needed_by(job_id) if self._can_start(job)), None)
                if ready is None and not self._skip_time(job_id, until_signal=until_signal):
                    return
            if ready is not None:
                yield ready.job_id

    def signal(self, target: str, data: object, options: SignalOptions) -> SignalResult:
        encode("SignalOptions", options)
        job_id, _, name = str(target).rpartition(".")
        signal = Signal(
            rejected=bool(options.get("reject")),
            data="" if data is None else json_text(data, "data", f"the signal for step {name!r}"),
            reason=options.get("reason") or "",
            sender=options.get("sender") or "",
            at=now(),
        )
        if not job_id:
            raise InvalidArgumentError(f"name the signal too, as in {target}.approve")
        if problem := limits.name_problem(name, "signal"):
            raise InvalidArgumentError(problem)
        if len(signal.data.encode()) > limits.MAX_VALUE_BYTES:
            raise InvalidArgumentError.for_field("data", f"has more than {limits.MAX_VALUE_BYTES} bytes")
        with self._lock:
            if not _is_handler_job(self.get(job_id)):
                raise needs_cluster("a signal for a step of a workflow")
            result = self._give_signal(job_id, name, signal)
            self._publish(job_id)
            return result

    def retry(self, job_id: str, options: RetryOptions) -> RetryResult:
        encode("RetryOptions", options)
        if options.get("from_entry") and options.get("fresh"):
            raise InvalidArgumentError("give either from_entry or fresh, not both")
        with self._lock:
            job = self.get(job_id)
            if not _is_handler_job(job) or job.parent is not None or "spec" in options:
                raise needs_cluster("retrying anything but a job of a handler")
            record = self._records.setdefault(job_id, JournalRecord())
            if job.finished_at is None:
                return self._retry_unfinished(job, options)
            if from_entry := options.get("from_entry"):
                removed = record.names_from(from_entry)
            else:
                removed = list(record.entries) if options.get("fresh") or job.state == "succeeded" else []
            reopened = None if removed else record.wait_to_reopen()
            outcomes = [it.name for it in record.entries.values() if it.state != "interrupted" and it is not reopened]
            plan = JournalRetry(
                kept=[name for name in outcomes if name not in removed],
                removed=[reopened.name] if reopened else removed,
            )
            result = RetryResult(revision=job.revision, journal=plan if record.entries else None)
            if options.get("dry_run"):
                return result

            if from_entry or options.get("fresh") or job.state == "succeeded":
                record.scope = new_scope()
            if options.get("fresh") or (job.state == "succeeded" and not from_entry):
                record.kept_signals.clear()
            for name in removed:
                del record.entries[name]
            if reopened:
                self._reopen(record, reopened)
            self._update(
                job_id,
                state="ready",
                revision=job.revision + 1,
                finished_at=None,
                retried_at=now(),
                failed_attempts=0,
                cancel_requested=False,
                cancel_reason="",
            )
            self._publish(job_id)
            return replace(result, revision=job.revision + 1)

    def _is_drained(self, job: Job) -> bool:
        """A called job runs with its caller, which decides what its failure means."""
        if job.called_by and (caller := self._jobs.get(job.called_by.job_id)) and caller.finished_at is None:
            return False
        is_suspended = job.parent is None and job.wait_reason in ("sleep", "call")
        if not is_suspended and not super()._is_drained(job):
            return False
        return any(self._can_start(it) or it.wait_reason == "sleep" for it in self._needed_by(job.job_id))

    def _needed_by(self, job_id: str) -> Iterator[Job]:
        """Yields the jobs that must go on for this job to finish. A caller is replaced by its unfinished children."""
        for job in self._unfinished_handler_jobs(job_id):
            if job.wait_reason != "call":
                yield job
                continue
            for child in self._awaited_by(job).children:
                if child.state == "unknown":
                    yield from self._needed_by(child.job_id)

    def _can_start(self, job: Job) -> bool:
        return job.job_id not in self._running and job.wait_reason not in ("sleep", "signal")

    def _awaited_by(self, job: Job) -> JournalEntry:
        entry = self._records[job.job_id].awaited
        assert entry is not None, "a suspended job has an entry that it waits for"
        return entry

    def _skip_time(self, job_id: str, *, until_signal: bool) -> bool:
        """Ends one wait that keeps the job from finishing. Returns False if there is none to end."""
        needed = list(self._needed_by(job_id))
        timed = sorted((job for job in needed if job.waits_until), key=lambda job: job.waits_until or now())
        if sleeper := next((job for job in timed if job.wait_reason == "sleep"), None):
            self._end_wait(sleeper)
            return True
        if any(job.job_id in self._running for job in needed):
            raise needs_cluster("waiting for one job in two places at once")
        if not needed or until_signal:
            return False
        if not timed:
            target = f"{needed[0].job_id}.{self._awaited_by(needed[0]).name}"
            message = f"job {job_id} can't finish without a signal: call signal({target!r}) before waiting for it"
            raise WaitTimeoutError(message, job_id=job_id)
        message = f"the signal {self._awaited_by(timed[0]).name} didn't come in time"
        self._end_wait(timed[0], JournalError(type="SignalTimedOut", message=message))
        return True

    def _end_wait(self, job: Job, error: JournalError | None = None) -> None:
        self._records[job.job_id].end_wait(self._awaited_by(job), error)
        self._publish(job.job_id)

    def _give_signal(self, job_id: str, name: str, signal: Signal) -> SignalResult:
        record = self._records.setdefault(job_id, JournalRecord())
        if earlier := record.signal_of(name):
            if (earlier.rejected, earlier.data) != (signal.rejected, signal.data):
                raise ConflictError(f"{job_id}.{name} already has a different signal", reason="SIGNAL_CONFLICT")
            return SignalResult(outcome="repeated", name=name)
        entry = record.entries.get(name)
        is_awaited = entry is not None and entry.kind == "signal"
        if self._jobs[job_id].finished_at is not None or (entry and is_awaited and entry.state != "waiting"):
            raise ConflictError(f"{job_id}.{name} has ended without a signal", reason="SIGNAL_TOO_LATE")
        if entry and is_awaited:
            record.deliver(entry, signal)
            return SignalResult(outcome="delivered", name=name)
        record.kept_signals[name] = signal
        waits_for = record.waits_for if self._jobs[job_id].wait_reason == "signal" else None
        return SignalResult(outcome="kept", name=name, waits_for=waits_for)

    def _retry_unfinished(self, job: Job, options: RetryOptions) -> RetryResult:
        """A plain retry ends a sleep early."""
        if job.wait_reason != "sleep" or options.get("from_entry") or options.get("fresh"):
            message = f"job {job.job_id} is {job.state}, so it can't be retried yet: wait for it, or cancel it"
            raise ConflictError(message, reason="JOB_STATE_UNFIT")
        if not options.get("dry_run"):
            self._end_wait(job)
        return RetryResult(revision=job.revision)

    def _reopen(self, record: JournalRecord, entry: JournalEntry) -> None:
        """A signal is awaited again, and the children of a call that didn't succeed run again."""
        if entry.kind == "signal":
            del record.entries[entry.name]
            return
        children = list(entry.children)
        for index, child in enumerate(children):
            if child.error is not None:
                job = self._jobs.get(child.job_id)
                children[index] = CalledJob(job_id=job.job_id if job else "")
                if job and job.finished_at is not None:
                    self.retry(job.job_id, {})
        record.entries[entry.name] = replace(entry, state="waiting", error=None, finished_at=None, children=children)


def _is_handler_job(job: Job) -> bool:
    return "handler" in job.spec and "array" not in job.spec and job.parts is None
