"""Adds messages and restarts to the jobs of a test client."""

from __future__ import annotations

from dataclasses import replace

from synod._invocation.options import snapshot
from synod._journal import limits
from synod._journal.entries import ReceiveWrite, SelectWrite, Write
from synod._limit_keys import default_key
from synod.client._job_id import JobId
from synod.client._request import check_secret_data, message_data
from synod.context import Context
from synod.errors import ConflictError, InvalidArgumentError, ResourceExhaustedError
from synod.models import (
    HasSpec,
    Job,
    JobSpec,
    MailboxMessage,
    SendResult,
    Winner,
)
from synod.testing.jobs import _checked_spec, _Submission
from synod.testing.journal_record import JournalRecord, Refused, new_scope, now, signal_name_of, winners_of
from synod.testing.journals import InMemoryJournals, has_secret_payload, is_handler_job
from synod.testing.other_handlers import handler_of


class InMemoryMailboxes(InMemoryJournals):
    def send(self, to: str | JobSpec | HasSpec, topic: str, data: object, key: str | None) -> SendResult:
        message = MailboxMessage(topic=topic, data=message_data(topic, data), sent_at=now())
        to = snapshot(to)
        target = to if isinstance(to, str) else _checked_spec(to, default_key(self.inherit_limit_key))
        if not isinstance(target, str) and has_secret_payload(target):
            check_secret_data(message.data)
        recipient = target if isinstance(target, str) else (target["queue"], target.get("unique_key"))
        content = (recipient, topic, message.data)
        with self._lock:
            self.learn_tasks(to)
            earlier = self._earlier_use_of(key, [], content)
            if earlier is not None:
                [job_id] = earlier.ids
            else:
                job_id = JobId(target, duplicate=True) if isinstance(target, str) else self._job_of_key(target)
                self._append(self.get(job_id), message)
                if not isinstance(target, str):
                    self._records[job_id].sent_by_key[id(message)] = message
                    self._reserved_keys.reserve(target, str(job_id))
            if key:
                self._submissions[key] = _Submission([], [job_id], content)
        return SendResult(job_id=str(job_id), created=not job_id.duplicate, replayed=earlier is not None)

    def _job_of_key(self, spec: JobSpec) -> JobId[object]:
        """Returns the job that gets the messages for the spec's unique key as a duplicate, or creates the job."""
        if not spec.get("unique_key") or "handler" not in spec or "array" in spec or spec.get("mode") == "atMostOnce":
            raise InvalidArgumentError(
                "send needs a job's id, or a handler job with a unique_key that is not atMostOnce"
            )
        if spec.get("on_duplicate") == "allow":
            raise InvalidArgumentError("on_duplicate allows several jobs with the key, but a message goes to one")
        holder = self._reserved_keys.holder_of(spec)
        candidates = [holder] if holder else [job for job in self._with_key_of(spec) if not job.cancel_requested]
        if not candidates:
            return self._add_or_merge(spec)
        job = next(filter(self._has_started, reversed(candidates)), candidates[0])
        if handler_of(job.spec) != handler_of(spec):
            raise _undeliverable(job, "has this unique key, but another handler")
        return JobId(job.job_id, duplicate=True)

    def _append(self, job: Job, message: MailboxMessage) -> None:
        if job.finished_at is not None:
            raise _undeliverable(job, "has finished")
        if not is_handler_job(job) or job.spec.get("mode") == "atMostOnce":
            raise _undeliverable(job, "has no handler that can make durable calls")
        if job.parent is not None and job.state == "waiting" and not job.attempts:
            raise _undeliverable(job, "is a step that has not had its turn")
        record = self._records.setdefault(job.job_id, JournalRecord())
        if has_secret_payload(job.spec):
            check_secret_data(message.data)
        mailbox = [*record.mailbox, message]
        lacks_room = has_secret_payload(job.spec) and sum(map(_size_of, mailbox)) > limits.MAX_MAILBOX_BYTES
        if len(mailbox) > limits.MAX_MAILBOX_MESSAGES or lacks_room:
            raise ResourceExhaustedError(
                f"the mailbox of job {job.job_id} is full: let the job receive its messages first",
                reason="MAILBOX_FULL",
            )
        record.mailbox = mailbox
        self._publish(job.job_id)

    def _apply_write(self, job_id: str, attempt: int, write: Write) -> None:
        super()._apply_write(job_id, attempt, write)
        record = self._records[job_id]
        if isinstance(write, ReceiveWrite | SelectWrite) and record.entries[write.name].state == "waiting":
            record.has_secret_messages = has_secret_payload(self.get(job_id).spec)
            _take_messages(record, write)

    def _conclude(self, job: Job, context: Context, *, is_retried: bool) -> None:
        outcome = job.attempts[-1].state
        payload = context._open_journal().restart_payload
        if outcome == "snoozed" and payload is not None:
            self._restart(job, payload)
        else:
            super()._conclude(job, context, is_retried=is_retried)

    def _restart(self, job: Job, payload: bytes) -> None:
        self._cancel_called_jobs(job.job_id, f"its caller {job.job_id} has restarted")
        record = self._records[job.job_id]
        if record.submitted_payload is None:
            record.submitted_payload = job.spec["handler"].get("payload", b"")
        record.used_signals |= {
            signal_name_of(it): (it.signal.rejected, it.value) for it in record.entries.values() if it.signal
        }
        for name in winners_of(record.entries.values(), "signal"):
            record.kept_signals.pop(name, None)
        record.patches.clear()
        record.settle_path()
        record.published_position = 0
        record.entries.clear()
        record.scope = new_scope()
        record.restarts += 1
        spec = {**job.spec, "handler": {**job.spec["handler"], "payload": payload}}
        self._update(job.job_id, spec=spec, failed_attempts=0)
        self._publish(job.job_id)


def _take_messages(record: JournalRecord, write: ReceiveWrite | SelectWrite) -> None:
    entry = record.entries[write.name]
    taken = record.unread_for(entry)[: write.max if isinstance(write, ReceiveWrite) else 1]
    if taken and not record.has_room_for(replace(entry, messages=taken)):
        raise Refused("the messages don't fit into the journal: lower max, or call restart() after each batch")
    for message in taken:
        record.mailbox.remove(message)
    if isinstance(write, ReceiveWrite):
        record.first_receive = record.first_receive or entry
    else:
        entry = replace(entry, winner=Winner(kind="message" if taken else "timeout"))
    record.has_received |= bool(taken)
    if taken or write.timeout_ms == 0:
        record.end_wait(replace(entry, messages=taken))


def _size_of(message: MailboxMessage) -> int:
    return len((message.topic + message.data).encode())


def _undeliverable(job: Job, cause: str) -> ConflictError:
    return ConflictError(f"job {job.job_id} {cause}, so it can't get the message", reason="MESSAGE_UNDELIVERABLE")
