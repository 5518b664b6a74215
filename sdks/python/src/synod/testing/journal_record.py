"""The journal of one job of a test client."""

from __future__ import annotations

import os
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta, timezone

from synod.errors import InvalidArgumentError
from synod.models import CalledJob, Journal, JournalEntry, JournalEntryState, JournalError, Signal
from synod.worker.durable import limits
from synod.worker.durable.entries import Child, Entry, StepWrite, StoredError


def new_scope() -> str:
    return os.urandom(8).hex()


@dataclass
class JournalRecord:
    scope: str = field(default_factory=new_scope)
    entries: dict[str, JournalEntry] = field(default_factory=dict)
    kept_signals: dict[str, Signal] = field(default_factory=dict)
    """The signals that came before the handler waited for them."""
    waits_for: str | None = None

    @property
    def awaited(self) -> JournalEntry | None:
        return None if self.waits_for is None else self.entries[self.waits_for]

    def view(self) -> Journal | None:
        kept = [
            JournalEntry(name=name, kind="signal", state="kept", started_at=it.at, value=it.data, signal=it)
            for name, it in self.kept_signals.items()
        ]
        entries = [*self.entries.values(), *kept]
        return Journal(entries=entries, waits_for=self.waits_for) if entries else None

    def has_room_for(self, entry: JournalEntry) -> bool:
        others = sum(_size_of(other) for other in self.entries.values() if other.name != entry.name)
        return others + _size_of(entry) <= limits.MAX_JOURNAL_BYTES

    def end_wait(self, entry: JournalEntry, error: JournalError | None = None) -> None:
        state: JournalEntryState = "succeeded" if error is None else "failed"
        self.entries[entry.name] = replace(entry, state=state, error=error, finished_at=now())
        if self.waits_for == entry.name:
            self.waits_for = None

    def deliver(self, entry: JournalEntry, signal: Signal) -> None:
        error = None
        if signal.rejected:
            reason = f": {signal.reason}" if signal.reason else ""
            error = JournalError(type="SignalRejected", message=f"the signal {entry.name} was rejected{reason}")
        self.end_wait(replace(entry, value=signal.data, signal=replace(signal, data="")), error)

    def signal_of(self, name: str) -> Signal | None:
        entry = self.entries.get(name)
        if entry is not None and entry.signal is not None:
            return replace(entry.signal, data=entry.value)
        return self.kept_signals.get(name)

    def names_from(self, name: str) -> list[str]:
        names = list(self.entries)
        if name not in names:
            raise InvalidArgumentError(f"the journal has no entry {name!r}: it has {', '.join(names) or 'none'}")
        return names[names.index(name) :]

    def wait_to_reopen(self) -> JournalEntry | None:
        """The last entry, if it is a wait that failed or was cancelled."""
        last = next(reversed(self.entries.values()), None)
        return last if last and last.kind in ("signal", "call", "callAll") and last.state != "succeeded" else None


def entry_of_step(write: StepWrite, attempt: int) -> JournalEntry:
    return JournalEntry(
        name=write.name,
        kind="step",
        state="succeeded" if write.error is None else "failed" if write.is_caught else "interrupted",
        attempt=attempt,
        started_at=now() - timedelta(milliseconds=write.duration_ms),
        finished_at=now(),
        value=write.value,
        error=None if write.error is None else JournalError(**write.error._asdict()),
    )


def for_handler(entry: JournalEntry) -> Entry:
    return Entry(
        name=entry.name,
        kind=entry.kind or "",
        state=entry.state,
        value=entry.value,
        error=_stored_error(entry),
        reason=entry.signal.reason if entry.signal else "",
        children=[Child(it.job_id, it.state, it.result, _stored_error(it)) for it in entry.children],
    )


def now() -> datetime:
    return datetime.now(timezone.utc)


def _stored_error(holder: JournalEntry | CalledJob) -> StoredError | None:
    error = holder.error
    return None if error is None else StoredError(error.type, error.message, error.details)


def _size_of(entry: JournalEntry) -> int:
    errors = [it for it in (entry.error, *(child.error for child in entry.children)) if it is not None]
    reason = "" if entry.signal is None else entry.signal.reason
    texts = [entry.name, entry.value, entry.prompt, reason, *(it.type + it.message + it.details for it in errors)]
    return sum(len(text.encode()) for text in texts) + sum(len(child.result) for child in entry.children)
