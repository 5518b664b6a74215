"""Keeps the journals of this process's attempts in the cluster, through the supervisor."""

from __future__ import annotations

import itertools
from collections.abc import Sequence
from concurrent.futures import Future

from synod._retries import NEEDS_UPGRADE
from synod.worker.core.child.link import Link
from synod.worker.core.messages import JournalAnswer, JournalWrite, Run
from synod.worker.core.shared_state import SharedState
from synod.worker.durable.entries import Answer, Entry, Write, answered
from synod.worker.durable.limits import AT_MOST_ONCE


class JournalWrites:
    """Matches the supervisor's answers with the writes of all attempts."""

    def __init__(self, link: Link) -> None:
        self.link = link
        self._numbers = itertools.count(1)
        self._unanswered: dict[int, Future[Answer]] = {}

    def send(self, key: int, write: Write) -> Future[Answer]:
        # Most processes never need protobuf, which is slow to import.
        from synod.worker.core.child.journal_wire import encode_write

        try:
            data = encode_write(write)
        except ValueError as error:
            return answered(Answer("refused", str(error)))
        number = next(self._numbers)
        answer = self._unanswered[number] = Future()
        self.link.send(JournalWrite(key, number, data))
        return answer

    def receive(self, message: JournalAnswer) -> None:
        from synod.worker.core.child.journal_wire import decode_answer

        self._unanswered.pop(message.number).set_result(decode_answer(message.answer))


class ClusterStore:
    """The `Store` of one attempt."""

    def __init__(self, run: Run, writes: JournalWrites, shared: SharedState, *, is_at_most_once: bool) -> None:
        self.scope = run.journal_scope
        self.is_secret = run.secret_payload
        self.version = run.journal_version
        self.has_clean_up = run.has_clean_up
        self.cleans_up = run.cleans_up
        self.skipped_back_off_ms = 0.0
        self.entries: Sequence[Entry] = ()
        self._key = run.key
        self._writes = writes
        self._shared = shared
        self._nominal_lease_seconds = run.nominal_lease_seconds
        self._is_at_most_once = is_at_most_once
        if run.journal:
            from synod.worker.core.child.journal_wire import decode_entry

            self.entries = [decode_entry(data, run.assigned_at_ms) for data in run.journal]

    def refusal(self) -> str | None:
        if self._is_at_most_once:
            return AT_MOST_ONCE
        if not self.scope:
            return f"the handler made a durable call, but {NEEDS_UPGRADE}"
        if self._writes.link.is_inherited:
            return "a forked process can't make durable calls: start the process inside a step"
        return None

    def confirm_ownership(self) -> bool:
        """After a long time without contact, asks for a new session, whose Welcome lists the outdated attempts."""
        if self._shared.longest_silence() < self._nominal_lease_seconds:
            return self._shared.is_session_current and not self._shared.has_pending_stop
        self._shared.needs_new_session = True
        return False

    def write(self, write: Write) -> Future[Answer]:
        return self._writes.send(self._key, write)
