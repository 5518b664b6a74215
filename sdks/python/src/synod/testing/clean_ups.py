"""Lets the cancelled and failed jobs of a test client clean up."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from synod._journal import limits
from synod.context import Context
from synod.models import (
    CalledBy,
    CancelResult,
    CleanUp,
    CleanUpState,
    Job,
    JournalError,
)
from synod.testing.consumers import InMemoryConsumers
from synod.testing.journal_record import now


class InMemoryCleanUps(InMemoryConsumers):
    """Only the waits that a test client skips count towards `clean_up_timeout`, so a slow test has the same outcome."""

    def is_match(self, job_id: str, options: Mapping[str, Any]) -> bool:
        if options.get("needs_attention") and not self._needs_attention(self._jobs[job_id]):
            return False
        return super().is_match(job_id, options)

    def _needs_attention(self, job: Job) -> bool:
        if job.clean_up is None:
            return self._has_stranded_messages(job)
        if job.clean_up.state == "running":
            return job.state == "ready" or job.wait_reason == "uniqueKey"
        return job.clean_up.state != "finished"

    def _has_stranded_messages(self, job: Job) -> bool:
        record = self._records.get(job.job_id)
        if record is None or job.state != "succeeded" or job.spec.get("unique_for"):
            return False
        return any(id(message) in record.sent_by_key for message in record.mailbox)

    def cancel(self, job_id: str, reason: str, *, force: bool = False) -> CancelResult:
        with self._lock:
            result = self._cancel_with_clean_up(self.get(job_id), reason)
            if force and not result.already_final:
                for other_id in list(self._jobs):
                    if is_cleaning_up(self._jobs[other_id]) and self._belongs_to(other_id, job_id):
                        self._end_clean_up(other_id, "aborted")
            return result

    def _cancel_with_clean_up(self, job: Job, reason: str) -> CancelResult:
        job_id = job.job_id
        has_started = bool(job.attempts) or job_id in self._running
        if job.finished_at is not None or not has_started or not job.spec.get("clean_up_timeout"):
            return super().cancel(job_id, reason)
        if job.clean_up is None:
            self._begin_clean_up(job_id, reason)
            if job_id in self._running:
                self._running[job_id].request_cancel()
            else:
                self._cancel_waits(job_id)
        return CancelResult()

    def _begin_clean_up(self, job_id: str, reason: str, failure: JournalError | None = None) -> None:
        timeout = self._jobs[job_id].spec["clean_up_timeout"]
        self._records[job_id].clean_up_time_left = timeout
        self._records[job_id].room_factor = limits.CLEAN_UP_ROOM_FACTOR
        clean_up = CleanUp(state="running", deadline=now() + timeout, failure=failure)
        self._update(job_id, cancel_requested=True, cancel_reason=reason, clean_up=clean_up, failed_attempts=0)

    def _cancel_waits(self, job_id: str) -> None:
        record = self._records[job_id]
        for entry in list(record.entries.values()):
            if entry.state == "waiting":
                record.cancel_entry(entry)
        self._cancel_called_jobs(job_id, f"its caller {job_id} no longer waits for it")
        self._await_called_jobs(job_id)

    def _await_called_jobs(self, job_id: str) -> None:
        """Suspends a job that is to clean up while its called jobs are being cancelled, and resumes it afterwards."""
        job, record = self._jobs[job_id], self._records[job_id]
        assert job.clean_up is not None, "only a clean-up awaits cancelled jobs"
        cancelled = (entry for entry in record.entries.values() if entry.cancelled)
        stopping = (call for call in cancelled if any(it.job_id and it.state == "unknown" for it in call.children))
        record.waits_for = next((call.name for call in stopping), None)
        if record.waits_for is None:
            self._begin_clean_up(job_id, job.cancel_reason, job.clean_up.failure)
        else:
            clean_up = replace(job.clean_up, awaits_called_jobs=True)
            self._update(job_id, state="waiting", wait_reason="call", waits_until=None, clean_up=clean_up)
        self._publish(job_id)

    def _child_ended(self, child: Job, call: CalledBy) -> None:
        super()._child_ended(child, call)
        if (clean_up := self._jobs[call.job_id].clean_up) and clean_up.awaits_called_jobs:
            self._await_called_jobs(call.job_id)

    def _failure_to_clean_up(self, job: Job) -> JournalError | None:
        """Without timeouts and crashes, a misuse is the only failure that a handler can't catch."""
        record, last = self._records[job.job_id], job.attempts[-1]
        if job.cancel_requested or not job.spec.get("clean_up_timeout") or last.error_type != "DurableStepError":
            return None
        return JournalError(type=last.error_type, message=last.message) if record.entries or record.restarts else None

    def _conclude(self, job: Job, context: Context, *, is_retried: bool) -> None:
        if job.clean_up is None and not is_retried and (failure := self._failure_to_clean_up(job)):
            self._begin_clean_up(job.job_id, failure.message, failure)
            self._cancel_waits(job.job_id)
        elif job.clean_up is None:
            super()._conclude(job, context, is_retried=is_retried)
        elif is_cleaning_up(job):
            self._conclude_during_clean_up(job, context, is_retried=is_retried)
        elif job.attempts[-1].state == "succeeded" and not self._is_interrupted(job):
            self._finish(job.job_id, "succeeded")
        else:
            self._finish_after_clean_up(job.job_id, job.clean_up)

    def _is_interrupted(self, job: Job) -> bool:
        """Whether the job has failed, or its cancellation has hit a step or a wait, so that it can't succeed."""
        has_failed = job.clean_up is not None and job.clean_up.failure is not None
        return has_failed or any(entry.cancelled for entry in self._records[job.job_id].entries.values())

    def _conclude_during_clean_up(self, job: Job, context: Context, *, is_retried: bool) -> None:
        record, outcome = self._records[job.job_id], job.attempts[-1].state
        if outcome == "succeeded" and self._is_interrupted(job):
            self._end_clean_up(job.job_id, "finished")
        elif outcome == "succeeded":
            # The cancellation came too late.
            self._update(job.job_id, clean_up=None)
            self._finish(job.job_id, "succeeded")
        elif context._open_journal().store.cleans_up:
            if outcome == "failed" and not is_retried:
                self._end_clean_up(job.job_id, "failed")
        elif record.entries or record.restarts:
            self._cancel_waits(job.job_id)
        else:
            self._end_clean_up(job.job_id, "finished")

    def _end_clean_up(self, job_id: str, state: CleanUpState) -> None:
        clean_up = self._jobs[job_id].clean_up
        assert clean_up is not None, "only a clean-up that has begun can end"
        self._update(job_id, clean_up=replace(clean_up, state=state, awaits_called_jobs=None))
        if job_id in self._running:
            self._running[job_id].request_cancel()
        else:
            self._finish_after_clean_up(job_id, clean_up)

    def _finish_after_clean_up(self, job_id: str, clean_up: CleanUp) -> None:
        if clean_up.failure is None:
            self._finish(job_id, "cancelled")
        else:
            self._update(job_id, cancel_requested=False)
            self._finish(job_id, "failed")
            self._submit_on_failure(self._jobs[job_id])

    def _belongs_to(self, job_id: str | None, outer_id: str) -> bool:
        """Whether the job is the outer job, or one of its child jobs or called jobs at any depth."""
        while job_id is not None and job_id != outer_id and job_id in self._jobs:
            job = self._jobs[job_id]
            job_id = job.called_by.job_id if job.called_by else job.parent
        return job_id == outer_id


def is_cleaning_up(job: Job) -> bool:
    return job.clean_up is not None and job.clean_up.state == "running"
