"""`select` and `cancel_call`, which wait for started calls and for what races against them."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from datetime import timedelta
from functools import partial
from typing import Any

from synod._journal import limits
from synod._journal.calls import outcome_of_child
from synod._journal.entries import CancelCallWrite, Entry, SelectWrite
from synod._journal.journal import Journal, Thrown
from synod._journal.runtimes import Runtime
from synod._journal.waits import checked_topics, message_of, send, wait
from synod.durable.errors import CallFailed, SignalRejected
from synod.durable.selection import (
    CancelledCall,
    Selected,
    SelectedCall,
    SelectedMessage,
    SelectedSignal,
    SelectedTimeout,
    StartedCall,
)
from synod.serialization import parse_result


async def select(
    name: str,
    given_calls: object,
    topics: object,
    signals: object,
    timeout: timedelta | None,
    journal: Journal,
    runtime: Runtime,
) -> Selected[Any] | Thrown:
    name, stored = journal.claim(name, "select")
    if timeout is not None and (problem := limits.duration_problem(timeout, f"the timeout of {name!r}")):
        raise journal.fail(problem)
    calls = _listed(name, "calls", given_calls, journal)
    _mark_named(name, calls, journal)
    write = SelectWrite(
        name,
        calls=[call.name for call in calls],
        topics=checked_topics(name, _listed(name, "topics", topics, journal) or None, journal),
        signals=_checked_signals(name, _listed(name, "signals", signals, journal), journal),
        timeout_ms=None if timeout is None else max(0, limits.milliseconds(timeout)),
    )
    if not (write.calls or write.topics or write.signals) and timeout is None:
        raise journal.fail(f"{name!r} would wait for ever: give it calls, topics, signals or a timeout")
    entry = await wait(name, "select", stored, partial(send, write, journal, runtime), journal, runtime)
    return entry if isinstance(entry, Thrown) else _selected(entry, calls, journal)


async def cancel_call(
    name: str, call: StartedCall[Any], journal: Journal, runtime: Runtime
) -> CancelledCall[Any] | Thrown:
    name, stored = journal.claim(name, "cancelCall")
    _mark_named(name, [call], journal)
    write = CancelCallWrite(name, call.name)
    entry = await wait(name, "cancelCall", stored, partial(send, write, journal, runtime), journal, runtime)
    if isinstance(entry, Thrown):
        return entry
    assert entry.call is not None, "only its call ends a cancel_call"
    _, read_result = _take_outcome(name, entry.call, [call], journal)
    return CancelledCall(entry.call.children[0].state, read_result)


def _selected(entry: Entry, calls: Sequence[StartedCall[Any]], journal: Journal) -> Selected[Any] | Thrown:
    assert entry.winner is not None, "a select that is over has a winner"
    if entry.call is not None:
        if entry.error is not None:
            journal.hand_over_failure(entry)
        return SelectedCall(*_take_outcome(entry.name, entry.call, calls, journal))
    if entry.error is not None:
        return journal.throw(entry, SignalRejected(entry.error.message, entry.reason))
    if entry.winner.kind == "signal":
        return SelectedSignal(entry.winner.name, parse_result(entry.value) if entry.value else None)
    if entry.winner.kind == "message":
        return SelectedMessage(message_of(entry.messages[0]))
    assert entry.winner.kind == "timeout", "a call that has won comes with its entry"
    return SelectedTimeout()


def _take_outcome(
    name: str, start: Entry, calls: Sequence[StartedCall[Any]], journal: Journal
) -> tuple[StartedCall[Any], Callable[[], Any]]:
    """Returns the call that has ended the wait `name`, and a function that gives that call's result."""
    call = next((it for it in calls if it.name == start.name), None)
    progress = journal.started_calls.find(call)
    if call is None or progress is None:
        raise journal.fail(
            f"{name!r} was ended by the call {start.name!r}, which it no longer lists: "
            "list the same calls in every replay, or use another name"
        )
    progress.has_outcome = True
    return call, partial(_result_of, start, progress.job)


def _result_of(start: Entry, job: Any) -> Any:
    [child] = start.children
    outcome = outcome_of_child(child, job)
    if child.error is None:
        return outcome.result
    if start.error is not None and not start.is_cancelled:
        raise CallFailed(start.error.message, [outcome])
    # The entry's error is the caller's own cancellation. The child's error may be secret, so only `outcomes` has it.
    raise CallFailed(f'the call "{start.name}" failed: job {child.job_id} has ended as {child.state}', [outcome])


def _listed(name: str, option: str, given: object, journal: Journal) -> list[Any]:
    if not isinstance(given, Iterable) or isinstance(given, str):
        raise journal.fail(f"the {option} of {name!r} must be a list, not {type(given).__name__}")
    return list(given)


def _mark_named(name: str, calls: Sequence[object], journal: Journal) -> None:
    for call in calls:
        progress = journal.started_calls.find(call)
        if progress is None:
            raise journal.fail(
                f"{name!r} takes only calls that start() has returned in this attempt, and in an `async def`, "
                f"start() must be awaited. It got another {type(call).__name__}"
            )
        progress.is_named = True


def _checked_signals(name: str, signals: Sequence[Any], journal: Journal) -> list[str]:
    if len(signals) > limits.MAX_SELECT_SIGNALS:
        raise journal.fail(f"{name!r} can name at most {limits.MAX_SELECT_SIGNALS} signals, not {len(signals)}")
    for signal in signals:
        if not isinstance(signal, str):
            raise journal.fail(f"the signals of {name!r} must be names, not {type(signal).__name__}")
        if problem := limits.name_problem(signal, "signal"):
            raise journal.fail(f"{name!r} has an invalid signal: {problem}")
    return [str.__str__(signal) for signal in signals]
