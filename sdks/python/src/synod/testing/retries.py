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
from synod.testing.journal_record import JournalRecord, is_open_select, is_start, new_scope, now, winners_of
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
            elif _keeps_undone_work(job, record, plan, options):
                raise _undone_error(job)
            self._refuse_if_stopping(
                job, [record.entries[name] for name in _reopened_names(job, record, plan, options)]
            )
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
        record.published_position = 0
        if _starts_afresh(job, options):
            record.kept_signals.clear()
            record.patches.clear()
            record.published = None
        used_signals = winners_of(record.entries.values(), "signal")
        reopened = _reopened_names(job, record, plan, options)
        if options.get("from_entry") or _starts_afresh(job, options):
            record.scope = new_scope()
            record.settle_path()
            cut = _cut_names(job, record, options)
            messages = [message for name in cut for message in record.entries.pop(name).messages]
            if plan.returned_messages:
                record.mailbox = sorted([*messages, *record.mailbox], key=lambda message: message.sent_at)
            # The cut may remove the entries for which `patched` was false, so the handler asks again.
            record.patches = {name: True for name, is_patched in record.patches.items() if is_patched}
        _keep_starts(job, record, plan)
        for name in reopened:
            self._reopen(record, record.entries[name])
        # A rejection goes with the selects that it has failed, so that it can be corrected.
        for name in used_signals - winners_of(record.entries.values(), "signal"):
            if name in record.kept_signals and record.kept_signals[name].rejected:
                del record.kept_signals[name]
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
        if not is_start(entry) and all(child.state == "succeeded" for child in children):
            record.end_wait(record.entries[entry.name])
        for child in children:
            job = self._jobs.get(child.job_id)
            if child.state == "unknown" and job is not None and job.finished_at is not None:
                self._resume_called_job(job)

    def _resume_called_job(self, job: Job) -> None:
        if job.state == "succeeded" and job.called_by is not None:
            self._child_ended(job, job.called_by)
        else:
            self.retry(job.job_id, {})

    def _refuse_if_stopping(self, job: Job, reopened: list[JournalEntry]) -> None:
        for child in (child for entry in reopened for child in entry.children):
            called = self._jobs.get(child.job_id)
            if called is not None and called.cancel_requested and called.finished_at is None:
                raise ConflictError(
                    f"job {job.job_id} can't be retried while its called job {called.job_id} is being cancelled: "
                    "wait for that job",
                    reason="JOB_STATE_UNFIT",
                )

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
        if job.job_id in self._records[call.job_id].abandoned_job_ids:
            return call
        caller = self._jobs.get(call.job_id)
        if caller is None or caller.finished_at is None:
            return None if entry.state == "waiting" else call
        is_resumed = (
            caller.state != "succeeded" and call.name in _plan_of(caller, self._records[call.job_id], {}).removed
        )
        return self._abandoned_call(caller) if is_resumed and job.state != "succeeded" else call


def _undone_error(job: Job) -> ConflictError:
    return ConflictError(
        f"job {job.job_id} has cleaned up, so this retry would continue work that was undone: retry with fresh=True",
        reason="JOB_STATE_UNFIT",
    )


def _keeps_undone_work(job: Job, record: JournalRecord, plan: JournalRetry, options: RetryOptions) -> bool:
    """Whether a cut removes a clean-up's undos, but keeps steps or calls from before it."""
    if plan.resumes_clean_up or not any(entry.cancelled and entry.caught for entry in record.entries.values()):
        return False
    remaining = [*plan.kept, *_reopened_names(job, record, plan, options)]
    return any(record.entries[name].kind in ("step", "call", "callAll", "start") for name in remaining)


def _plan_of(job: Job, record: JournalRecord, options: RetryOptions) -> JournalRetry:
    dropped = _cut_names(job, record, options) or _names_to_reopen(record)
    remaining = [entry for entry in record.entries.values() if entry.name not in dropped]
    resumes_clean_up = any(entry.cancelled and not is_start(entry) for entry in remaining)
    starts = [entry for entry in remaining if is_start(entry) and not (entry.cancelled and resumes_clean_up)]
    selected = winners_of(remaining, "call")
    resumed = {entry.name for entry in starts if _is_resumed(job, record, entry, selected)}
    removed = [name for name in record.entries if name in dropped or name in resumed]
    kept = [entry for entry in remaining if entry.state != "interrupted" and entry.name not in resumed]
    received = sum(len(record.entries[name].messages) for name in removed)
    has_later_payload = record.restarts > 0 and record.submitted_payload != job.spec["handler"].get("payload")
    return JournalRetry(
        kept=[entry.name for entry in kept],
        removed=removed,
        kept_failures=[entry.name for entry in kept if entry.state == "failed" and not entry.cancelled],
        returned_messages=received if received and (options.get("from_entry") or options.get("fresh")) else None,
        resumes_clean_up=resumes_clean_up or None,
        payload_notice=_PAYLOAD_NOTICE if has_later_payload else None,
    )


def _cut_names(job: Job, record: JournalRecord, options: RetryOptions) -> list[str]:
    """Names the entries that a retry removes whatever their outcomes are."""
    if from_entry := options.get("from_entry"):
        return record.names_from(from_entry)
    return list(record.entries) if _starts_afresh(job, options) else []


def _reopened_names(job: Job, record: JournalRecord, plan: JournalRetry, options: RetryOptions) -> list[str]:
    cut = set(_cut_names(job, record, options))
    return [name for name in plan.removed if name not in cut]


def _is_resumed(job: Job, record: JournalRecord, start: JournalEntry, selected: set[str]) -> bool:
    """Whether a started job runs again. `selected` names the calls whose outcomes the handler still gets."""
    [child] = start.children
    if child.job_id in record.abandoned_job_ids or (child.state == "succeeded" and child.error is None):
        return False
    if start.state == "waiting":
        return job.state != "succeeded"
    return bool(start.cancelled) or start.name not in selected


def _keep_starts(job: Job, record: JournalRecord, plan: JournalRetry) -> None:
    """Prepares the started calls whose jobs don't run again, so that a select can get the outcomes that they have."""
    for start in filter(is_start, [record.entries[name] for name in plan.kept]):
        if start.state == "waiting" and job.state == "succeeded":
            record.abandoned_job_ids.add(start.children[0].job_id)
        if start.cancelled and not plan.resumes_clean_up:
            record.entries[start.name] = replace(start, state="waiting", error=None, cancelled=None, finished_at=None)


def _names_to_reopen(record: JournalRecord) -> list[str]:
    """Names the failures after which the handler has not gone on, and a wait that the job's end has cut short."""
    entries = list(record.entries.values())
    has_begun_clean_up = any(entry.cancelled and entry.caught for entry in entries)

    def is_reopened(entry: JournalEntry) -> bool:
        if is_start(entry):
            return False
        if is_open_select(entry):
            return True
        if entry.cancelled:
            return not has_begun_clean_up
        if entry.caught or entry.state == "succeeded":
            return False
        if entry.kind == "step":
            return entry.state == "failed" and entry.tries is not None
        return entry.kind != "sleep" and (entry is entries[-1] or entry.name in record.raced_names)

    return [entry.name for entry in entries if is_reopened(entry)]


def _starts_afresh(job: Job, options: RetryOptions) -> bool:
    return bool(options.get("fresh")) or (job.state == "succeeded" and not options.get("from_entry"))
