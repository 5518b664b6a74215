"""Sleeps, signals and messages, and how any wait is replayed or suspends its job."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterable
from datetime import timedelta
from functools import partial
from typing import Any

from synod._journal import limits
from synod._journal.entries import (
    Entry,
    Kind,
    ReceiveWrite,
    SignalWrite,
    SleepWrite,
    StoredMessage,
    Write,
)
from synod._journal.journal import Journal, Thrown
from synod._journal.open_wait import OpenWait
from synod._journal.runtimes import Runtime
from synod._journal.wait_gate import WaitGate
from synod.durable.errors import SignalRejected, SignalTimedOut
from synod.durable.message import Message
from synod.serialization import parse_result


async def sleep(name: str, duration: timedelta, journal: Journal, runtime: Runtime) -> Thrown | None:
    name, entry = journal.claim(name, "sleep")
    if problem := limits.duration_problem(duration, f"the duration of the sleep {name!r}"):
        raise journal.fail(problem)
    write = SleepWrite(name, max(0, limits.milliseconds(duration)))
    ended = await wait(name, "sleep", entry, partial(send, write, journal, runtime), journal, runtime)
    return ended if isinstance(ended, Thrown) else None


async def wait_for_signal(name: str, timeout: timedelta | None, prompt: str, journal: Journal, runtime: Runtime) -> Any:
    name, stored = journal.claim(name, "signal")
    if timeout is not None and (problem := limits.duration_problem(timeout, f"the timeout of {name!r}")):
        raise journal.fail(problem)
    if not isinstance(prompt, str) or limits.characters_in(prompt) > limits.MAX_PROMPT_CHARACTERS:
        raise journal.fail(f"the prompt of {name!r} must be a str of at most {limits.MAX_PROMPT_CHARACTERS} characters")
    # For the cluster, 0 means no limit. A deadline that has passed must time out instead.
    timeout_ms = 0 if timeout is None else max(1, limits.milliseconds(timeout))
    write = SignalWrite(name, timeout_ms, limits.shortened(prompt, limits.MAX_PROMPT_CHARACTERS))
    entry = await wait(name, "signal", stored, partial(send, write, journal, runtime), journal, runtime)
    if isinstance(entry, Thrown):
        return entry
    if entry.error is None:
        return parse_result(entry.value) if entry.value else None
    if entry.error.type == "SignalTimedOut":
        return journal.throw(entry, SignalTimedOut(entry.error.message))
    return journal.throw(entry, SignalRejected(entry.error.message, entry.reason))


async def receive(
    name: str, topics: object, max_count: int, timeout: timedelta | None, journal: Journal, runtime: Runtime
) -> list[Message] | Thrown:
    name, entry = journal.claim(name, "receive")
    if timeout is not None and (problem := limits.duration_problem(timeout, f"the timeout of {name!r}")):
        raise journal.fail(problem)
    if type(max_count) is not int or not 1 <= max_count <= limits.MAX_MAILBOX_MESSAGES:
        raise journal.fail(f"the option max of {name!r} must be an int from 1 to {limits.MAX_MAILBOX_MESSAGES}")
    timeout_ms = None if timeout is None else max(0, limits.milliseconds(timeout))
    write = ReceiveWrite(name, checked_topics(name, topics, journal), max_count, timeout_ms)
    ended = await wait(name, "receive", entry, partial(send, write, journal, runtime), journal, runtime)
    if isinstance(ended, Thrown):
        return ended
    return [message_of(it) for it in ended.messages]


def message_of(stored: StoredMessage) -> Message:
    return Message(stored.topic, parse_result(stored.data) if stored.data else None)


async def wait(
    name: str,
    kind: Kind,
    stored: Entry | None,
    begin: Callable[[], Awaitable[Entry]],
    journal: Journal,
    runtime: Runtime,
) -> Entry | Thrown:
    """Returns the entry of a wait that is over, or its cancellation. Suspends the job if the wait is not over."""
    entry = await journal.outcome_of(name, kind, stored, runtime)
    if entry is None:
        if journal.can_race:
            journal.beginning_waits.add(name, runtime)
        try:
            entry = await _open(name, stored is None, begin, journal, runtime)
        finally:
            journal.beginning_waits.discard(name)
    elif journal.can_race and stored is not None and not entry.is_cancelled and name == journal.store.entries[-1].name:
        await _await_repeated_step(name, journal, runtime)
    if entry.is_cancelled:
        return journal.throw(entry, journal.clean_up.begin())
    journal.last_result_name = name
    return entry


async def _open(
    name: str, is_new: bool, begin: Callable[[], Awaitable[Entry]], journal: Journal, runtime: Runtime
) -> Entry:
    """Keeps the wait as the journal's open wait until it is over."""
    if journal.open_wait is not None:
        # The handler may just have cancelled the task of a wait that has lost a race.
        await runtime.let_other_tasks_run()
    open_wait = journal.start_wait(name)
    try:
        entry = await _until_over(open_wait, is_new, begin, journal, runtime)
        journal.unused_wait_names.discard(open_wait.name)
        return entry
    except asyncio.CancelledError:
        journal.withdraw(open_wait.name)
        raise
    finally:
        journal.end_wait(open_wait)


async def _until_over(
    wait: OpenWait, is_new: bool, begin: Callable[[], Awaitable[Entry]], journal: Journal, runtime: Runtime
) -> Entry:
    """Sends the wait's write, and repeats it whenever steps have ended. Suspends the job once nothing else is left."""
    gate = WaitGate(wait, journal, runtime)
    while True:
        await gate.until_due()
        ended_count = wait.held_count
        if wait.has_begun and not ended_count:
            journal.suspend(wait.name)
            journal.raise_if_left()
        if is_new and not wait.has_begun:
            journal.warn_of_unused_entries()
        if journal.can_race and journal.steps.active():
            wait.is_raced = True
            journal.unused_wait_names.add(wait.name)
        entry = await begin()
        wait.has_begun = True
        journal.beginning_waits.discard(wait.name)
        if entry.state != "waiting":
            break
        wait.release(ended_count)
    entry = await journal.with_stored_results(entry, runtime)
    if wait.is_raced:
        await gate.until_turn()
    return entry


async def _await_repeated_step(name: str, journal: Journal, runtime: Runtime) -> None:
    """If a wait has ended after a worker was lost, the interrupted step runs again, and ends first as it would have."""
    # A parallel task gets one turn to come to its step.
    if runtime.loop is not None:
        await runtime.sleep(0)
    if journal.open_wait is not None or not journal.steps.has_step_at_work():
        return
    open_wait = journal.start_wait(name)
    open_wait.is_raced = True
    try:
        await WaitGate(open_wait, journal, runtime).until_turn()
    finally:
        journal.end_wait(open_wait)


async def send(write: Write, journal: Journal, runtime: Runtime) -> Entry:
    answer = await journal.accepted(journal.write(write), runtime)
    assert answer.entry is not None, "an accepted wait is answered with its entry"
    return answer.entry._replace(call=answer.call)


def checked_topics(name: str, given: object, journal: Journal) -> list[str]:
    if given is None:
        return []
    if not isinstance(given, Iterable) or isinstance(given, str):
        raise journal.fail(f'the topics of {name!r} must be a list, such as ["add"], not {type(given).__name__}')
    topics = list(given)
    if not 1 <= len(topics) <= limits.MAX_RECEIVE_TOPICS:
        raise journal.fail(f"{name!r} must name 1 to {limits.MAX_RECEIVE_TOPICS} topics, or leave the option out")
    for topic in topics:
        if problem := limits.topic_problem(topic):
            raise journal.fail(f"{name!r} has an invalid topic: {problem}")
    return [str.__str__(topic) for topic in topics]
