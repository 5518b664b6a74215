"""Lets the cancelled jobs of a test client clean up."""

from __future__ import annotations

from dataclasses import replace

from synod.context import Context
from synod.models import (
    CancelResult,
    CleanUp,
    CleanUpState,
    Job,
)
from synod.testing.consumers import InMemoryConsumers
from synod.testing.journal_record import now


class InMemoryCleanUps(InMemoryConsumers):
    """Only the waits that a test client skips count towards `clean_up_timeout`, so a slow test has the same outcome."""

    def cancel(self, job_id: str, reason: str, *, force: bool = False) -> CancelResult:
        with self._lock:
            result = self._cancel_with_clean_up(self.get(job_id), reason)
            if force:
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

    def _begin_clean_up(self, job_id: str, reason: str) -> None:
        timeout = self._jobs[job_id].spec["clean_up_timeout"]
        self._records[job_id].clean_up_time_left = timeout
        clean_up = CleanUp(state="running", deadline=now() + timeout)
        self._update(job_id, cancel_requested=True, cancel_reason=reason, clean_up=clean_up, failed_attempts=0)

    def _cancel_waits(self, job_id: str) -> None:
        record = self._records[job_id]
        for entry in list(record.entries.values()):
            if entry.state == "waiting":
                record.cancel_entry(entry)
        self._cancel_called_jobs(job_id, f"its caller {job_id} was cancelled")
        self._publish(job_id)

    def _conclude(self, job: Job, context: Context, *, is_retried: bool) -> None:
        if not is_cleaning_up(job):
            super()._conclude(job, context, is_retried=is_retried)
            return
        record, outcome = self._records[job.job_id], job.attempts[-1].state
        if outcome == "succeeded" and any(entry.cancelled for entry in record.entries.values()):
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
        self._update(job_id, clean_up=replace(clean_up, state=state))
        if job_id in self._running:
            self._running[job_id].request_cancel()
        else:
            self._finish(job_id, "cancelled")

    def _belongs_to(self, job_id: str | None, outer_id: str) -> bool:
        """Whether the job is the outer job, or one of its child jobs or called jobs at any depth."""
        while job_id is not None and job_id != outer_id and job_id in self._jobs:
            job = self._jobs[job_id]
            job_id = job.called_by.job_id if job.called_by else job.parent
        return job_id == outer_id


def is_cleaning_up(job: Job) -> bool:
    return job.clean_up is not None and job.clean_up.state == "running"
