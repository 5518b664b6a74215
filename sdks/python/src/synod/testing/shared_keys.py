"""The retry of a consumer makes the jobs of its unique key take turns, as in a cluster."""

from __future__ import annotations

from synod.errors import ConflictError
from synod.models import Job, JobSpec
from synod.testing.journal_record import JournalRecord
from synod.testing.mailboxes import InMemoryMailboxes


class InMemorySharedKeys(InMemoryMailboxes):
    def _check_key_for_retry(self, job: Job, record: JournalRecord) -> None:
        self._reserved_keys.check_retry(job)
        others = self._with_key_of(job.spec)
        holds_messages = record.mailbox or record.has_received
        is_order = job.spec.get("unique_for") or self._reserved_keys.holder_of(job.spec)
        if others and (job.state == "succeeded" or not holds_messages or is_order):
            message = f"job {others[0].job_id} has the same unique key and has not finished: wait for it, or cancel it"
            raise ConflictError(message, reason="UNIQUE_KEY_TAKEN")

    def _share_key(self, retried: Job) -> None:
        others = [job for job in self._with_key_of(retried.spec) if job.job_id != retried.job_id]
        self._records[retried.job_id].shares_key = bool(others)
        for job in others:
            if not self._has_started(job):
                self._wait_for_key(job)
            record = self._records.setdefault(job.job_id, JournalRecord())
            record.shares_key = self._has_started(job) or bool(record.mailbox)

    def _publish(self, job_id: str) -> None:
        super()._publish(job_id)
        job = self._jobs[job_id]
        if not self._shares_key(job):
            return
        if job.state == "ready" and len(self._active_sharers(job.spec)) > 1:
            self._wait_for_key(job)
        self._release_key(job.spec)

    def _release_key(self, spec: JobSpec) -> None:
        if not any(map(self._shares_key, self._with_key_of(spec))):
            super()._release_key(spec)
        elif not self._active_sharers(spec) and (queued := self._first_queued(spec)):
            self._update(queued.job_id, state="ready", wait_reason=None)

    def _restart(self, job: Job, payload: bytes) -> None:
        has_received = self._records[job.job_id].has_received_in_round
        super()._restart(job, payload)
        queued = self._first_queued(job.spec)
        if queued is not None and (self._is_older(queued, job) or not has_received):
            self._wait_for_key(job)
            self._update(queued.job_id, state="ready", wait_reason=None)

    def _has_started(self, job: Job) -> bool:
        return self._shares_key(job) or super()._has_started(job)

    def _is_consumer(self, job: Job) -> bool:
        if self._shares_key(job) or super()._is_consumer(job):
            return True
        record = self._records.get(job.job_id)
        if record is None or job.cancel_requested or not self._has_started(job):
            return False
        return any(id(message) in record.sent_by_key for message in record.mailbox)

    def _shares_key(self, job: Job) -> bool:
        return job.job_id in self._records and self._records[job.job_id].shares_key

    def _active_sharers(self, spec: JobSpec) -> list[Job]:
        sharers = filter(self._shares_key, self._with_key_of(spec))
        return [job for job in sharers if job.wait_reason not in ("message", "uniqueKey")]

    def _first_queued(self, spec: JobSpec) -> Job | None:
        sharers = filter(self._shares_key, self._with_key_of(spec))
        return next((job for job in sharers if job.wait_reason == "uniqueKey"), None)

    def _wait_for_key(self, job: Job) -> None:
        self._update(job.job_id, state="waiting", wait_reason="uniqueKey")

    def _is_older(self, job: Job, other: Job) -> bool:
        job_ids = list(self._jobs)
        return job_ids.index(job.job_id) < job_ids.index(other.job_id)
