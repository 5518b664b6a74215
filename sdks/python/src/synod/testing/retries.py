"""Manual retries of the jobs of a test client."""

from __future__ import annotations

from dataclasses import replace

from synod.client._encode import encode
from synod.errors import ConflictError, InvalidArgumentError
from synod.models import (
    CalledBy,
    CalledJob,
    Job,
    JournalEntry,
    JournalRetry,
    RetryOptions,
    RetryResult,
)
from synod.testing.jobs import needs_cluster
from synod.testing.journal_record import JournalRecord, new_scope, now
from synod.testing.journals import is_handler_job
from synod.testing.waits import TIMERS, InMemoryWaits

_PAYLOAD_NOTICE = (
    "The job keeps the payload of the last restart. To start from the submitted payload, submit the job again."
)


class InMemoryRetries(InMemoryWaits):
    def retry(self, job_id: str, options: RetryOptions) -> RetryResult:
        encode("RetryOptions", options)
        if options.get("from_entry") and options.get("fresh"):
            raise InvalidArgumentError("give either from_entry or fresh, not both")
        with self._lock:
            job = self.get(job_id)
            if not is_handler_job(job) or job.parent is not None or "spec" in options:
                raise needs_cluster("retrying anything but a job of a handler")
            record = self._records.setdefault(job_id, JournalRecord())
            if job.finished_at is None:
                return self._retry_unfinished(job, options)
            self._check_key_for_retry(job, record)
            plan = _plan_of(job, record, options)
            if not options.get("from_entry") and not _starts_afresh(job, options):
                self._refuse_if_undone(job)
            elif _keeps_undone_work(record, plan):
                raise _undone_error(job)
            result = RetryResult(
                revision=job.revision,
                journal=plan if record.entries or plan.payload_notice else None,
                abandoned_by=self._abandoned_call(job),
            )
            if options.get("dry_run"):
                return result
            self._revive(job, record, plan, options)
            return replace(result, revision=job.revision + 1)

    def _revive(self, job: Job, record: JournalRecord, plan: JournalRetry, options: RetryOptions) -> None:
        self._reserved_keys.renew(job)
        self._update(
            job.job_id,
            state="ready",
            revision=job.revision + 1,
            finished_at=None,
            retried_at=now(),
            failed_attempts=0,
            cancel_requested=False,
            cancel_reason="",
            clean_up=None,
            overtaken_by=None,
        )
        self._share_key(job)
        record.passed_on_to = record.passed_on_count = None
        if _starts_afresh(job, options):
            record.kept_signals.clear()
        if options.get("from_entry") or _starts_afresh(job, options):
            record.scope = new_scope()
            messages = [message for name in plan.removed for message in record.entries.pop(name).messages]
            if plan.returned_messages:
                record.mailbox = sorted([*messages, *record.mailbox], key=lambda message: message.sent_at)
        else:
            for name in plan.removed:
                self._reopen(record, record.entries[name])
        record.room_factor = 1
        if plan.resumes_clean_up and job.clean_up is not None:
            self._begin_clean_up(job.job_id, job.cancel_reason, job.clean_up.failure)
        self._publish(job.job_id)

    def _retry_unfinished(self, job: Job, options: RetryOptions) -> RetryResult:
        """A plain retry ends a sleep or a step's back-off early."""
        if job.wait_reason not in TIMERS or options.get("from_entry") or options.get("fresh"):
            message = f"job {job.job_id} is {job.state}, so it can't be retried yet: wait for it, or cancel it"
            raise ConflictError(message, reason="JOB_STATE_UNFIT")
        if not options.get("dry_run"):
            self._end_wait(job)
        return RetryResult(revision=job.revision)

    def _reopen(self, record: JournalRecord, entry: JournalEntry) -> None:
        """The children of a call that didn't succeed run again. Any other entry is recorded again."""
        if not entry.children:
            del record.entries[entry.name]
            return
        children = [
            it
            if it.state == "succeeded" and it.error is None
            else CalledJob(job_id=it.job_id if it.job_id in self._jobs else "", fingerprint=it.fingerprint)
            for it in entry.children
        ]
        record.entries[entry.name] = replace(
            entry, state="waiting", error=None, cancelled=None, finished_at=None, children=children
        )
        # The jobs of a cancelled call may all have succeeded nevertheless.
        if all(child.state == "succeeded" for child in children):
            record.end_wait(record.entries[entry.name])
        for child in children:
            job = self._jobs.get(child.job_id)
            if child.state == "unknown" and job is not None and job.finished_at is not None:
                self.retry(job.job_id, {})

    def _refuse_if_undone(self, job: Job) -> None:
        """A plain retry must not resume work that the job, or a called job that would run again, has undone."""
        record = self._records.get(job.job_id, JournalRecord())
        plan = _plan_of(job, record, {})
        if plan.resumes_clean_up and job.clean_up is not None and job.clean_up.state == "finished":
            raise _undone_error(job)
        for name in plan.removed:
            for child in record.entries[name].children:
                if child.state != "succeeded" and child.job_id in self._jobs:
                    self._refuse_if_undone(self._jobs[child.job_id])

    def _abandoned_call(self, job: Job) -> CalledBy | None:
        """The call whose handler has gone on without the job. A caller that has only failed has not gone on."""
        if (call := job.called_by) is None:
            return None
        entries = self._records[call.job_id].entries
        entry = entries.get(call.name)
        if entry is None or all(it.job_id != job.job_id for it in entry.children):
            return call
        caller = self._jobs.get(call.job_id)
        if caller is None or caller.finished_at is None:
            return None if entry.state == "waiting" else call
        is_resumed = caller.state != "succeeded" and call.name in _names_to_reopen(list(entries.values()))
        return self._abandoned_call(caller) if is_resumed and job.state != "succeeded" else call


def _undone_error(job: Job) -> ConflictError:
    return ConflictError(
        f"job {job.job_id} has cleaned up, so this retry would continue work that was undone: retry with fresh=True",
        reason="JOB_STATE_UNFIT",
    )


def _keeps_undone_work(record: JournalRecord, plan: JournalRetry) -> bool:
    """Whether a cut removes a clean-up's undos, but keeps steps or calls from before it."""
    if plan.resumes_clean_up or not any(entry.cancelled and entry.caught for entry in record.entries.values()):
        return False
    return any(record.entries[name].kind in ("step", "call", "callAll") for name in plan.kept)


def _plan_of(job: Job, record: JournalRecord, options: RetryOptions) -> JournalRetry:
    if from_entry := options.get("from_entry"):
        removed = record.names_from(from_entry)
    elif _starts_afresh(job, options):
        removed = list(record.entries)
    else:
        removed = _names_to_reopen(list(record.entries.values()))
    kept = [entry for entry in record.entries.values() if entry.state != "interrupted" and entry.name not in removed]
    received = sum(len(record.entries[name].messages) for name in removed)
    has_later_payload = record.restarts > 0 and record.submitted_payload != job.spec["handler"].get("payload")
    return JournalRetry(
        kept=[entry.name for entry in kept],
        removed=removed,
        kept_failures=[entry.name for entry in kept if entry.state == "failed" and not entry.cancelled],
        returned_messages=received if received and (from_entry or options.get("fresh")) else None,
        resumes_clean_up=any(entry.cancelled for entry in kept) or None,
        payload_notice=_PAYLOAD_NOTICE if has_later_payload else None,
    )


def _names_to_reopen(entries: list[JournalEntry]) -> list[str]:
    """Names the failures after which the handler has not gone on, and a wait that the job's end has cut short."""
    has_begun_clean_up = any(entry.cancelled and entry.caught for entry in entries)

    def is_reopened(entry: JournalEntry) -> bool:
        if entry.cancelled:
            return not has_begun_clean_up
        if entry.caught or entry.state == "succeeded":
            return False
        if entry.kind == "step":
            return entry.state == "failed" and entry.tries is not None
        return entry.kind != "sleep" and entry is entries[-1]

    return [entry.name for entry in entries if is_reopened(entry)]


def _starts_afresh(job: Job, options: RetryOptions) -> bool:
    return bool(options.get("fresh")) or (job.state == "succeeded" and not options.get("from_entry"))
