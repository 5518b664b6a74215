"""The journal of one job of a test client."""

from __future__ import annotations

import os
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta, timezone

from synod import models
from synod._journal import limits
from synod._journal.entries import Child, Entry, StepWrite, StoredError, StoredMessage, Winner
from synod.errors import InvalidArgumentError
from synod.models import (
    CalledJob,
    Journal,
    JournalEntry,
    JournalEntryState,
    JournalError,
    MailboxMessage,
    Published,
    Signal,
    WinnerKind,
)

RECEIVED_MESSAGE_OVERHEAD_BYTES = 32
"""What a message takes of a journal besides its topic and its data."""
MAX_PATCHES = 100
"""How many answers of `patched` a cluster stores for one job."""


class Refused(Exception):
    """A cluster would refuse the write."""


def new_scope() -> str:
    return os.urandom(8).hex()


@dataclass
class JournalRecord:
    scope: str = field(default_factory=new_scope)
    entries: dict[str, JournalEntry] = field(default_factory=dict)
    kept_signals: dict[str, Signal] = field(default_factory=dict)
    """The signals that no `wait_for_signal` has taken. They came early, or only selects have got them."""
    waits_for: str | None = None
    raced_names: set[str] = field(default_factory=set)
    """The waits that were open beside steps. Those steps may follow them, although the handler has not gone on."""
    mailbox: list[MailboxMessage] = field(default_factory=list)
    has_secret_messages: bool = False
    """Whether a cluster would keep the data of all messages out of its value store."""
    first_receive: JournalEntry | None = None
    has_received: bool = False
    """Whether any `receive` has taken a message. Like `first_receive`, it outlasts a restart."""
    sent_by_key: dict[int, MailboxMessage] = field(default_factory=dict)
    """The messages that were sent to the job's unique key, by `id()`, because different messages can be equal."""
    passed_by_consumer: set[int] = field(default_factory=set)
    """The keys in `sent_by_key` of the messages that a declared consumer has passed on."""
    shares_key: bool = False
    """Whether a retry has made the job take turns with other jobs of its unique key."""
    passed_on_to: str | None = None
    passed_on_count: int | None = None
    restarts: int = 0
    submitted_payload: bytes | None = None
    """The payload that the job had before its first restart."""
    used_signals: dict[str, tuple[bool, str]] = field(default_factory=dict)
    """Whether each signal of an earlier round rejected, and its data, until the handler waits for its name again."""
    signal_keys: set[tuple[str, str, bool, str]] = field(default_factory=set)
    """The idempotency key, name, decision and data of each accepted signal that had a key."""
    clean_up_time_left: timedelta = timedelta(0)
    room_factor: int = 1
    """Multiplies the journal's limits. It is more than 1 during a clean-up."""
    published: Published | None = None
    published_position: int = 0
    """The position of the published value. It is 0 after a restart or a manual retry."""
    patches: dict[str, bool] = field(default_factory=dict)
    """The answers that `patched` has given since the last restart."""
    pending_patches: set[str] = field(default_factory=set)
    """The names for which `patched` answered true, if no journal entry has followed that answer."""
    may_have_unrecorded_step: bool = False
    """Whether an attempt may have run a step after the last entry."""
    abandoned_job_ids: set[str] = field(default_factory=set)
    """The started jobs that `cancel_call` or the handler's return has cancelled. A retry doesn't resume them."""
    skipped_time: timedelta = timedelta(0)
    """How much time the waits of other jobs in its race have skipped since the job was suspended."""

    @property
    def max_bytes(self) -> int:
        return limits.MAX_JOURNAL_BYTES * self.room_factor

    @property
    def awaited(self) -> JournalEntry | None:
        return None if self.waits_for is None else self.entries[self.waits_for]

    @property
    def has_received_in_round(self) -> bool:
        return any(entry.messages for entry in self.entries.values())

    @property
    def has_open_start(self) -> bool:
        return any(is_start(entry) and entry.state == "waiting" for entry in self.entries.values())

    def view(self, *, is_secret: bool) -> Journal | None:
        kept = [
            JournalEntry(name=name, kind="signal", state="kept", started_at=it.at, value=it.data, signal=it)
            for name, it in self.kept_signals.items()
        ]
        entries = [*self.entries.values(), *kept]
        if not (entries or self.mailbox or self.restarts or self.published or self.patches):
            return None
        return Journal(
            entries=entries,
            waits_for=self.waits_for,
            unread_messages=list(self.mailbox),
            passed_on_to=self.passed_on_to,
            passed_on_count=self.passed_on_count,
            unread_count=len(self.mailbox) or None,
            restarts=self.restarts or None,
            published=replace(self.published, value="") if self.published and is_secret else self.published,
            patches=dict(self.patches),
        )

    def publish(self, value: str, position: int) -> None:
        if self.published is None or self.published.value != value:
            self.published = Published(value=value, at=now())
        self.published_position = position

    def add_patch(self, name: str, *, is_patched: bool) -> None:
        """Stores an answer of `patched`, unless the name has one. Raises Refused."""
        if name in self.patches:
            return
        if len(self.patches) >= MAX_PATCHES:
            raise Refused(
                f"patched({name!r}) would give the job more than {MAX_PATCHES} patches: "
                "use one fixed name for each change of the code"
            )
        self.patches[name] = is_patched
        if is_patched:
            self.pending_patches.add(name)

    def settle_path(self) -> None:
        """Call it when the entries show all steps that count: a step was recorded, or the job waits or starts over."""
        self.pending_patches.clear()
        self.may_have_unrecorded_step = False

    def has_room_for(self, entry: JournalEntry) -> bool:
        return self.room_beside(entry) >= 0

    def room_beside(self, entry: JournalEntry) -> int:
        """How many bytes are free once the entry is stored."""
        used_bytes = 0
        entries = {**self.entries, entry.name: entry}.values()
        for each in entries:
            used_bytes += _size_without_results(each)
            for size_bytes in _result_sizes(each):
                if not limits.is_stored_by_reference(size_bytes, used_bytes):
                    used_bytes += size_bytes
        if self.has_secret_messages:
            # As much data as one mailbox holds is exempt from the journal's limit.
            data_bytes = sum(limits.utf8_size(message.data) for each in entries for message in each.messages)
            used_bytes += max(0, data_bytes - limits.MAX_MAILBOX_BYTES)
        # As in a cluster, the limit grows by what started calls take besides their outcomes.
        name_bytes = sum(limits.utf8_size(each.name) for each in entries if each.kind == "start")
        error_bytes = sum(_size_of_error(each) for each in entries if each.kind == "start")
        return self.max_bytes + 3 * name_bytes + 2 * error_bytes - used_bytes

    def end_wait(self, entry: JournalEntry, error: JournalError | None = None) -> None:
        state: JournalEntryState = "succeeded" if error is None else "failed"
        self.entries[entry.name] = replace(entry, state=state, error=error, finished_at=now())
        if self.waits_for == entry.name:
            self.waits_for = None

    def time_out(self, entry: JournalEntry) -> None:
        """Ends a wait as the end of its time does."""
        if entry.kind == "signal":
            message = f"the signal {entry.name} didn't come in time"
            self.end_wait(entry, JournalError(type="SignalTimedOut", message=message))
        elif entry.kind == "select":
            self.end_wait(replace(entry, winner=models.Winner(kind="timeout")))
        else:
            self.end_wait(entry)

    def keep_last(self, wait: JournalEntry) -> None:
        """Keeps a wait that is open beside steps behind the outcomes that the handler gets first."""
        self.put_last(wait)
        self.raced_names.add(wait.name)

    def withdraw(self, name: str) -> None:
        """Removes a wait whose outcome the handler will never get, and leaves its signal or messages for later."""
        wait = self.entries.get(name)
        if wait is None or not (wait.signal or wait.messages):
            return
        if wait.kind == "signal" and (signal := self.signal_of(name)):
            self.kept_signals[name] = signal
        self.mailbox[:0] = wait.messages
        del self.entries[name]

    def deliver(self, entry: JournalEntry, signal: Signal) -> None:
        error = None
        if signal.rejected:
            reason = f": {signal.reason}" if signal.reason else ""
            message = f"the signal {signal_name_of(entry)} was rejected{reason}"
            error = JournalError(type="SignalRejected", message=message)
        self.end_wait(replace(entry, value=signal.data, signal=replace(signal, data="")), error)

    def signal_of(self, name: str) -> Signal | None:
        entry = self.entries.get(name)
        if entry is not None and entry.kind == "signal" and entry.signal is not None:
            return replace(entry.signal, data=entry.value)
        return self.kept_signals.get(name)

    def names_from(self, name: str) -> list[str]:
        names = list(self.entries)
        if name not in names:
            raise InvalidArgumentError(f"the journal has no entry {name!r}: it has {', '.join(names) or 'none'}")
        return names[names.index(name) :]

    def put_last(self, entry: JournalEntry) -> None:
        self.entries.pop(entry.name, None)
        self.entries[entry.name] = entry

    def cancel_entry(self, entry: JournalEntry) -> None:
        self.end_wait(
            replace(entry, cancelled=True), JournalError(type="JobCancelled", message="the job was cancelled")
        )

    def unread_for(self, entry: JournalEntry) -> list[MailboxMessage]:
        """The unread messages of the topics that a `receive` or `select` names. Other entries have none."""
        takes_all = entry.kind == "receive" and not entry.topics
        return [message for message in self.mailbox if takes_all or message.topic in entry.topics]

    def winning_call(self, entry: JournalEntry) -> JournalEntry | None:
        """The `start` entry of the call that has ended a select."""
        return self.entries[entry.winner.name] if entry.winner and entry.winner.kind == "call" else None


def is_start(entry: JournalEntry) -> bool:
    """Whether the entry is a `start` that has created its job."""
    return entry.kind == "start" and bool(entry.children)


def is_open_select(entry: JournalEntry) -> bool:
    """A `cancel_call` is a select of one call."""
    return entry.state == "waiting" and entry.kind in ("select", "cancelCall")


def winners_of(entries: Iterable[JournalEntry], kind: WinnerKind) -> set[str]:
    """The names of the signals or calls that have ended one of these entries."""
    return {entry.winner.name for entry in entries if entry.winner and entry.winner.kind == kind}


def signal_name_of(entry: JournalEntry) -> str:
    """The name of the signal that has ended a `wait_for_signal` or a `select`."""
    return entry.winner.name if entry.winner else entry.name


def failure_of_call(entry: JournalEntry) -> JournalError | None:
    errors = [(child.job_id, child.error) for child in entry.children if child.error is not None]
    if not errors:
        return None
    job_id, first = errors[0]
    message = f"{len(errors)} of {len(entry.children)} called jobs didn't succeed, such as {job_id}: {first.message}"
    return JournalError(type="CallFailed", message=message)


def entry_of_step(write: StepWrite, attempt: int) -> JournalEntry:
    entry = JournalEntry(
        name=write.name,
        kind="step",
        state="succeeded" if write.error is None else "failed" if write.is_caught or write.tries else "interrupted",
        attempt=attempt,
        started_at=now() - timedelta(milliseconds=write.duration_ms),
        finished_at=now(),
        value=write.value,
        error=None if write.error is None else JournalError(**write.error._asdict()),
        tries=write.tries or None,
    )
    if write.retry_in_ms is None:
        return entry
    return replace(entry, state="waiting", finished_at=None, until=now() + timedelta(milliseconds=write.retry_in_ms))


def for_handler(entry: JournalEntry) -> Entry:
    due_in_ms = limits.milliseconds(entry.until - now()) if entry.until else 0
    return Entry(
        name=entry.name,
        kind=entry.kind or "",
        state=entry.state,
        value=entry.value,
        error=_stored_error(entry),
        reason=entry.signal.reason if entry.signal else "",
        children=[
            Child(it.job_id, it.state, it.result, _stored_error(it), it.fingerprint or "") for it in entry.children
        ],
        messages=[StoredMessage(it.topic, it.data) for it in entry.messages],
        tries=entry.tries or 0,
        due_in_ms=due_in_ms if due_in_ms > limits.MAX_BACK_OFF_IN_PLACE_MS else 0,
        is_caught=bool(entry.caught),
        is_cancelled=bool(entry.cancelled),
        winner=Winner(entry.winner.kind or "", entry.winner.name) if entry.winner else None,
    )


def now() -> datetime:
    return datetime.now(timezone.utc)


def _stored_error(holder: JournalEntry | CalledJob) -> StoredError | None:
    error = holder.error
    return None if error is None else StoredError(error.type, error.message, error.details)


def _size_of_error(entry: JournalEntry) -> int:
    return 0 if entry.error is None else limits.utf8_size(entry.error.type + entry.error.message)


def _result_sizes(entry: JournalEntry) -> list[int]:
    """The sizes of the results that a cluster can keep in its value store."""
    if entry.kind == "step":
        return [limits.utf8_size(entry.value)]
    return [len(child.result) for child in entry.children]


def _size_without_results(entry: JournalEntry) -> int:
    errors = [it for it in (entry.error, *(child.error for child in entry.children)) if it is not None]
    reason = "" if entry.signal is None else entry.signal.reason
    data = "" if entry.kind == "step" else entry.value
    texts = [entry.name, data, entry.prompt, reason, *(it.type + it.message + it.details for it in errors)]
    texts += [*entry.topics, *entry.calls, *entry.signals, *(message.topic for message in entry.messages)]
    overhead = len(entry.messages) * RECEIVED_MESSAGE_OVERHEAD_BYTES
    return overhead + sum(len(text.encode()) for text in texts)
