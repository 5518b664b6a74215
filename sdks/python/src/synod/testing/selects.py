"""Chooses the winners of `select` and `cancel_call` in the journal of a test client's job."""

from __future__ import annotations

from dataclasses import replace

from synod.models import JournalEntry, Winner
from synod.testing.journal_record import JournalRecord, Refused, failure_of_call, is_open_select


def begin_select(record: JournalRecord, select: JournalEntry) -> None:
    """Stores a new select, which ends at once if one of its signals or calls is there already. Raises Refused."""
    for name in select.signals:
        wait = record.entries.get(name)
        if wait is not None and wait.kind == "signal" and wait.state == "failed" and wait.signal is None:
            raise Refused(
                f"{select.name!r} names the signal {name!r}, whose own wait has ended without it: "
                "use a new name, or only selects for that signal"
            )
    for earlier in list(record.entries.values()):
        if earlier.calls and earlier.winner and earlier.winner.kind != "call":
            record.entries[earlier.name] = replace(earlier, calls=[])
    record.put_last(select)
    for name in select.signals:
        record.used_signals.pop(name, None)
    if select.topics:
        record.first_receive = record.first_receive or select
    _end_by_signal_or_call(record, select)


def settle_selects(record: JournalRecord) -> None:
    """Lets a signal or an outcome that has just arrived end a select, unless a message came first."""
    for select in list(filter(is_open_select, record.entries.values())):
        if not record.unread_for(select):
            _end_by_signal_or_call(record, select)


def _end_by_signal_or_call(record: JournalRecord, select: JournalEntry) -> None:
    for name in select.signals:
        if signal := record.signal_of(name):
            record.deliver(replace(select, winner=Winner(kind="signal", name=name)), signal)
            return
    calls = (record.entries[name] for name in select.calls)
    call = next((it for it in calls if it.children[0].state != "unknown"), None)
    if call is None:
        return
    failure = failure_of_call(call)
    if call.state == "waiting":
        record.end_wait(call, failure)
    won = replace(select, calls=[call.name], winner=Winner(kind="call", name=call.name))
    record.end_wait(won, failure if select.kind == "select" else None)
