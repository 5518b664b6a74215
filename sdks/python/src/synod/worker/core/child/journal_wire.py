"""Converts a journal's entries, writes and answers to and from the cluster's messages."""

from typing import Any, Literal

from synod._journal.entries import (
    Answer,
    CancelCallWrite,
    CancelledWrite,
    CaughtWrite,
    Child,
    Entry,
    PatchWrite,
    PublishWrite,
    ReceiveWrite,
    SelectWrite,
    SignalWrite,
    SleepWrite,
    StepWrite,
    StoredError,
    StoredMessage,
    ValueRef,
    Winner,
    WithdrawnWrite,
    Write,
)
from synod.worker.core.session.enum_words import enum_number, enum_word
from synod.worker.generated import wire

_OUTCOMES: dict[int, Literal["accepted", "stale", "refused", "no_room"]] = {
    wire.JOURNAL_OUTCOME_ACCEPTED: "accepted",
    wire.JOURNAL_OUTCOME_STALE: "stale",
    wire.JOURNAL_OUTCOME_REFUSED: "refused",
    wire.JOURNAL_OUTCOME_NO_ROOM: "no_room",
}


def encode_write(write: Write) -> bytes:
    """Takes any write but a call, for which there is `OutgoingCall`.

    The supervisor adds the sequence number and the attempt.
    """
    message = wire.JournalWrite(name=str.__str__(write.name), open_wait=getattr(write, "open_wait", ""))
    match write:
        case StepWrite():
            error = write.error and wire.JournalError(**write.error._asdict())
            message.step.CopyFrom(
                wire.StepOutcome(
                    duration_ms=write.duration_ms,
                    value=write.value,
                    value_ref=write.value_ref and wire.ValueRef(**write.value_ref._asdict()),
                    error=error,
                    is_caught=write.is_caught,
                    tries=write.tries,
                    retry_in_ms=write.retry_in_ms,
                )
            )
            message.step.SetInParent()
        case SleepWrite():
            message.sleep_ms = write.duration_ms
        case SignalWrite():
            message.signal.CopyFrom(wire.SignalWait(timeout_ms=write.timeout_ms, prompt=write.prompt))
            message.signal.SetInParent()
        case ReceiveWrite():
            message.receive.CopyFrom(wire.Receive(topics=write.topics, max=write.max, timeout_ms=write.timeout_ms))
        case SelectWrite():
            message.select.CopyFrom(
                wire.Select(calls=write.calls, topics=write.topics, signals=write.signals, timeout_ms=write.timeout_ms)
            )
        case CancelCallWrite():
            message.cancel_call = write.call
        case PublishWrite():
            message.publish.CopyFrom(wire.Publish(value=write.value, position=write.position))
        case PatchWrite():
            message.patch = write.is_patched
        case WithdrawnWrite():
            message.withdrawn = True
        case CaughtWrite():
            message.caught = True
        case CancelledWrite():
            message.cancelled = enum_number(message.DESCRIPTOR.fields_by_name["cancelled"].enum_type, write.kind)
    return message.SerializeToString()


def decode_entry(data: bytes, assigned_at_ms: int) -> Entry:
    entry = wire.JournalEntry.FromString(data)
    return _entry_of(entry)._replace(due_in_ms=max(0, entry.until_ms - assigned_at_ms))


def decode_answer(data: bytes) -> Answer:
    answer = wire.JournalAnswer.FromString(data)
    return Answer(
        _OUTCOMES.get(answer.outcome, "refused"),
        answer.message,
        _entry_of(answer.entry) if answer.HasField("entry") else None,
        (answer.failed_attempts, answer.tries_left) if answer.tries_left else None,
        answer.reason,
        _entry_of(answer.call) if answer.HasField("call") else None,
    )


def _entry_of(entry: wire.JournalEntry) -> Entry:
    children = [
        Child(it.job_id, _word_of(it, "state"), it.result, _error_of(it), it.fingerprint, _ref_of(it, "result_ref"))
        for it in entry.children
    ]
    return Entry(
        name=entry.name,
        kind=_word_of(entry, "kind"),
        state=_word_of(entry, "state"),
        value=entry.value,
        error=_error_of(entry),
        reason=entry.signal.reason,
        children=children,
        messages=[StoredMessage(it.topic, it.data, _ref_of(it, "data_ref")) for it in entry.messages],
        tries=entry.tries,
        is_caught=entry.caught,
        is_cancelled=entry.cancelled,
        value_ref=_ref_of(entry, "value_ref"),
        winner=Winner(_word_of(entry.winner, "kind"), entry.winner.name) if entry.HasField("winner") else None,
    )


def _ref_of(holder: wire.JournalEntry | wire.CalledJob | wire.MailboxMessage, field: str) -> ValueRef | None:
    if not holder.HasField(field):
        return None
    ref = getattr(holder, field)
    return ValueRef(ref.sha256, ref.size_bytes)


def _error_of(holder: wire.JournalEntry | wire.CalledJob) -> StoredError | None:
    error = holder.error
    return StoredError(error.type, error.message, error.details) if holder.HasField("error") else None


def _word_of(message: Any, field: str) -> str:
    return enum_word(message.DESCRIPTOR.fields_by_name[field].enum_type, getattr(message, field))
