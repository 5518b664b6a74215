"""Keeps the journals of this process's attempts in the cluster, through the supervisor."""

from __future__ import annotations

import itertools
import threading
from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import Future
from functools import partial
from typing import TYPE_CHECKING

from synod._journal.entries import (
    Answer,
    CallWrite,
    Entry,
    OpenTry,
    PublishWrite,
    StepWrite,
    ValueRef,
    Write,
    with_winning_calls,
)
from synod._journal.limits import AT_MOST_ONCE
from synod._journal.stored_results import StoredResults
from synod.worker.core.child.journal_size import JournalSize
from synod.worker.core.child.link import Link
from synod.worker.core.child.value_link import ValueLink, hash_of, in_background
from synod.worker.core.messages import JournalAnswer, JournalWrite, Run, TryAnnounced
from synod.worker.core.shared_state import SharedState

if TYPE_CHECKING:
    from synod.worker.core.child.outgoing_call import OutgoingCall


class JournalWrites:
    """Matches the supervisor's answers with the writes of all attempts."""

    def __init__(self, link: Link) -> None:
        self.link = link
        self._numbers = itertools.count(1)
        self._unanswered: dict[int, Future[Answer]] = {}
        self._starts: dict[int, Future[bool]] = {}

    def send(self, key: int, writes: Sequence[tuple[bytes, Future[Answer]]]) -> None:
        """One thread completes all answers in the cluster's order, which a replay must be able to repeat."""
        batch = []
        for data, answer in writes:
            number = next(self._numbers)
            self._unanswered[number] = answer
            batch.append(JournalWrite(key, number, data))
        self.link.send_together(batch)

    def receive(self, message: JournalAnswer) -> None:
        from synod.worker.core.child.journal_wire import decode_answer

        self._unanswered.pop(message.number).set_result(decode_answer(message.answer))

    def start_answer(self, key: int) -> Future[bool]:
        """Is called once for `Run` and once for `StartAnswered`, which may arrive in either order."""
        created: Future[bool] = Future()
        answer = self._starts.setdefault(key, created)
        if answer is not created:
            del self._starts[key]
        return answer


class ClusterStore:
    """The `Store` of one attempt."""

    def __init__(
        self, run: Run, writes: JournalWrites, values: ValueLink, shared: SharedState, *, is_at_most_once: bool
    ) -> None:
        self.scope = run.journal_scope
        self.is_secret = run.secret_payload
        self.version = run.journal_version
        self.patches: Mapping[str, bool] = dict(run.patches)
        self.pending_patches: Collection[str] = run.pending_patches
        self.may_have_unrecorded_step = run.may_have_unrecorded_step
        self.published_position = run.published_position
        self.has_clean_up = run.has_clean_up
        self.cleans_up = run.cleans_up
        self.key_is_free = run.key_is_free
        self.was_only_deferred = run.was_only_deferred
        self.start_answer = writes.start_answer(run.key) if run.is_start_written else None
        """If the supervisor is recording the start of a Celery task, whether the cluster has accepted that."""
        self.skipped_back_off_ms = 0.0
        self.entries: Sequence[Entry] = ()
        self._key = run.key
        self._writes = writes
        self._values = values
        self._shared = shared
        self._nominal_lease_seconds = run.nominal_lease_seconds
        self._is_at_most_once = is_at_most_once
        self._joined: list[tuple[bytes, Future[Answer]]] = []
        """The published values that leave with the next write."""
        self._send_lock = threading.RLock()
        if run.journal:
            from synod.worker.core.child.journal_wire import decode_entry

            self.entries = [decode_entry(data, run.assigned_at_ms) for data in run.journal]
        self.stored_results: StoredResults | None = StoredResults(
            with_winning_calls(self.entries), partial(values.download, run.key)
        )
        self._size = JournalSize(self.entries) if run.inline_result_max_bytes else None
        """None if the cluster has no value store."""

    @property
    def is_in_fork(self) -> bool:
        return self._writes.link.is_inherited

    def refusal(self) -> str | None:
        if self._is_at_most_once:
            return AT_MOST_ONCE
        if self.is_in_fork:
            return "a forked process can't make durable calls: start the process inside a step"
        return None

    def confirm_ownership(self) -> bool:
        """After a long time without contact, asks for a new session, whose Welcome lists the outdated attempts."""
        if self._shared.longest_silence() < self._nominal_lease_seconds:
            return self._shared.is_session_current and not self._shared.has_pending_stop
        self._shared.needs_new_session = True
        return False

    def announce_try(self, name: str, started: OpenTry | None) -> None:
        fields = None if started is None else tuple(started)
        self._writes.link.send(TryAnnounced(self._key, str.__str__(name), fields))

    def write(self, write: Write) -> Future[Answer]:
        answer: Future[Answer] = Future()
        if self._size is not None:
            if not isinstance(write, StepWrite):
                answer.add_done_callback(partial(_count_answer, self._size))
            elif self._size.count_step(write):
                in_background(partial(self._store_result_and_send, write, answer))
                return answer
        self._send(write, answer)
        return answer

    def _send(self, write: Write, answer: Future[Answer]) -> None:
        # Most processes never need protobuf, which is slow to import.
        from synod.worker.core.child.journal_wire import encode_write

        try:
            if isinstance(write, CallWrite):
                # This imports the client, which steps and sleeps don't need.
                from synod.worker.core.child.outgoing_call import OutgoingCall

                self._send_call(OutgoingCall(write, has_store=self._size is not None), answer)
            elif isinstance(write, PublishWrite) and write.is_joined:
                with self._send_lock:
                    self._joined.append((encode_write(write), answer))
            else:
                self._send_encoded(encode_write(write), answer)
        except ValueError as error:
            answer.set_result(Answer("refused", str(error)))

    def _send_encoded(self, data: bytes, answer: Future[Answer]) -> None:
        with self._send_lock:
            joined, self._joined = self._joined, []
            self._writes.send(self._key, [*joined, (data, answer)])

    def _send_call(self, call: OutgoingCall, answer: Future[Answer]) -> None:
        def on_reply(reply: Future[Answer]) -> None:
            if call.shrink_after(reply.result()):
                in_background(partial(self._send_call, call, answer))
            else:
                answer.set_result(reply.result())

        try:
            data, payloads = call.encode()
        except ValueError as error:
            answer.set_result(Answer("refused", str(error)))
            return
        reply: Future[Answer] = Future()
        reply.add_done_callback(on_reply)
        if payloads:
            in_background(partial(self._store_payloads_and_send, call.name, payloads, data, reply))
        else:
            self._send_encoded(data, reply)

    def _store_result_and_send(self, write: StepWrite, answer: Future[Answer]) -> None:
        data = write.value.encode()
        ref = ValueRef(hash_of(data), len(data))
        if problem := self._values.upload(self._key, data, ref.sha256, keeps_trying=True):
            message = problem.of_storing(f"the result of step {write.name!r}").message
            answer.set_result(Answer("store_unavailable", message))
        else:
            self._send(write._replace(value="", value_ref=ref), answer)

    def _store_payloads_and_send(
        self, name: str, payloads: Mapping[bytes, str], data: bytes, answer: Future[Answer]
    ) -> None:
        """A call needn't hold its worker while the store is down, because a replay creates the same payloads."""
        # A worker's processes import the client only if they use it.
        from synod.client._value_batches import batches_of

        for batch in batches_of(payloads):
            whole = b"".join(batch)
            sizes = tuple(map(len, batch)) if len(batch) > 1 else ()
            sha256 = hash_of(whole) if sizes else payloads[whole]
            if problem := self._values.upload(self._key, whole, sha256, keeps_trying=False, value_sizes=sizes):
                answer.set_result(Answer("store_unavailable", problem.of_storing(f"a payload of {name!r}").message))
                return
        self._send_encoded(data, answer)


def _count_answer(size: JournalSize, answer: Future[Answer]) -> None:
    for entry in (answer.result().entry, answer.result().call):
        if entry is not None:
            size.count_entry(entry)
