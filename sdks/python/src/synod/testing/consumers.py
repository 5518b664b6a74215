"""Decides what becomes of the unread messages of a test client's job with a unique key when its handler returns."""

from __future__ import annotations

from dataclasses import replace

from synod.context import Context
from synod.models import Job, MailboxMessage
from synod.testing.journal_record import JournalRecord
from synod.testing.journals import is_handler_job
from synod.testing.other_handlers import handler_of
from synod.testing.reserved_keys import exclusive_key
from synod.testing.shared_keys import InMemorySharedKeys


class InMemoryConsumers(InMemorySharedKeys):
    def _conclude(self, job: Job, context: Context, *, is_retried: bool) -> None:
        if job.attempts[-1].state == "succeeded" and exclusive_key(job.spec) and not job.cancel_requested:
            if self._reopen_last_receive(job):
                return
            self._pass_messages_on(job)
        super()._conclude(job, context, is_retried=is_retried)

    def _reopen_last_receive(self, job: Job) -> bool:
        """Reopens the last entry if it is a wait that found nothing and now has a message. Returns True if so."""
        record = self._records[job.job_id]
        last = next(reversed(record.entries.values()), None)
        if last is None or last.state != "succeeded" or (last.winner and last.winner.kind != "timeout"):
            return False
        if last.messages or not record.unread_for(last):
            return False
        record.entries[last.name] = replace(last, state="waiting", finished_at=None, winner=None)
        record.settle_path()
        attempts = [*job.attempts[:-1], replace(job.attempts[-1], state="snoozed", result=b"")]
        self._update(job.job_id, attempts=attempts, snoozed_attempts=(job.snoozed_attempts or 0) + 1)
        self._publish(job.job_id)
        return True

    def _pass_messages_on(self, job: Job) -> None:
        record = self._records[job.job_id]
        passed = _messages_to_pass_on(job, record)
        if not passed:
            return
        others = [it for it in self._with_key_of(job.spec) if it.job_id != job.job_id and not it.cancel_requested]
        if not others and self._reserved_keys.holder_of(job.spec) is not None:
            return
        successor = next(filter(self._has_started, others), others[0]) if others else self._add_successor(job)
        if not _can_take_over(successor, job):
            return
        record.mailbox = [message for message in record.mailbox if id(message) not in record.sent_by_key]
        record.passed_on_to = successor.job_id
        record.passed_on_count = len(passed)
        target = self._records.setdefault(successor.job_id, JournalRecord())
        target.mailbox = passed + target.mailbox if self._is_older(job, successor) else target.mailbox + passed
        target.sent_by_key.update({id(message): message for message in passed})
        passed_ids = set(map(id, passed))
        target.passed_by_consumer |= passed_ids if job.spec.get("consumer") else passed_ids & record.passed_by_consumer
        self._publish(successor.job_id)

    def _add_successor(self, job: Job) -> Job:
        spec = job.spec.copy()
        spec.pop("run_at", None)
        spec.pop("expires_at", None)
        if (payload := self._records[job.job_id].submitted_payload) is not None:
            spec["handler"] = {**spec["handler"], "payload": payload}
        return self._jobs[self._add(spec)]


def _messages_to_pass_on(job: Job, record: JournalRecord) -> list[MailboxMessage]:
    for_key = [message for message in record.mailbox if id(message) in record.sent_by_key]
    if job.spec.get("consumer"):
        # Jobs would follow each other for ever if they kept passing on messages that none of them takes.
        is_stuck = not record.has_received and record.passed_by_consumer.issuperset(map(id, for_key))
        return [] if is_stuck else for_key
    if not record.has_received or record.first_receive is None:
        return []
    is_wanted = any(id(message) in record.sent_by_key for message in record.unread_for(record.first_receive))
    return for_key if is_wanted else []


def _can_take_over(successor: Job, job: Job) -> bool:
    if not is_handler_job(successor) or successor.spec.get("mode") == "atMostOnce":
        return False
    reveals_secrets = job.spec["handler"].get("secret_payload") and not successor.spec["handler"].get("secret_payload")
    return handler_of(successor.spec) == handler_of(job.spec) and not reveals_secrets
