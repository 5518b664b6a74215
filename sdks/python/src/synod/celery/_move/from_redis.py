"""Moves waiting tasks from Redis to Synod: it claims a batch, submits it, and removes it from Redis."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

import synod
from synod.celery._messages import queue_name
from synod.celery._move.batches import MAX_BYTES, MAX_TASKS
from synod.celery._move.errors import ID_IS_TAKEN, MoveError, Stays
from synod.celery._move.incoming import Converter, IncomingTask
from synod.celery._move.redis_broker import RedisBroker
from synod.celery._move.redis_list import CLAIM_LIFETIME, Claim, Entry, RedisList
from synod.celery._move.redis_messages import describe, parse
from synod.celery._move.redis_publisher import RedisPublisher
from synod.celery._move.report import Report
from synod.celery._move.revocation_jobs import RevocationJobs
from synod.celery._move.task_jobs import UNFINISHED, list_tasks
from synod.celery._revocations import PURGED, REVOKED, UNSTARTED

if TYPE_CHECKING:
    from synod.models import Job

_REFUSALS = (synod.InvalidArgumentError, synod.ConflictError, synod.ResourceExhaustedError)


class _Refused(Exception):
    """The cluster has refused a batch, and has none of its jobs."""


class QueueFromRedis:
    """The move of one queue."""

    def __init__(
        self,
        broker: RedisBroker,
        queue: str,
        converter: Converter,
        revocations: RevocationJobs,
        report: Report,
        *,
        is_dry_run: bool,
    ) -> None:
        self._broker = broker
        self._queue = queue
        self._converter = converter
        self._revocations = revocations
        self._report = report
        self._is_dry_run = is_dry_run
        self._client = synod.default_client()
        self._taken_ids: set[str] = set()
        self._moved = 0
        self._stayed = 0
        self._total = 0

    def run(self) -> None:
        lengths = {name: self._broker.length(name) for name in self._broker.lists_of(self._queue)}
        self._total = sum(lengths.values())
        if self._total:
            jobs = list(list_tasks(queue_name(self._queue), UNFINISHED))
            moved_out = self._finish_interrupted_move_out(jobs)
            self._taken_ids = {job.spec.get("unique_key", "") for job in jobs if job.job_id not in moved_out}
        for name, length in lengths.items():
            if length:
                self._move_list(RedisList(self._broker, name), length)
        if not self._is_dry_run:
            self._report.arrived(self._queue, self._broker.count(self._queue) - self._stayed)

    def _finish_interrupted_move_out(self, jobs: list[Job]) -> set[str]:
        """Cancels the jobs that `--to` has published and not cancelled, and returns their ids."""
        waiting = [job for job in jobs if job.state in UNSTARTED]
        published = RedisPublisher(self._broker, self._queue).published_among(waiting)
        if self._is_dry_run or not published:
            return published
        return set(self._client.cancel_many(list(published), states=UNSTARTED, reason=PURGED).job_ids)

    def _move_list(self, source: RedisList, length: int) -> None:
        """Looks at no more messages than the list had at first, so that senders can't keep the move going."""
        end = self._moved + self._stayed + length
        skipped = 0
        batch_size = MAX_TASKS
        claimed_before = self._claimed_positions(source) if self._is_dry_run else set()
        while (left := end - self._moved - self._stayed) > 0:
            if not self._is_dry_run and (claim := source.unfinished_claim()):
                self._resume(source, claim)
                continue
            if not (entries := source.read(skip=skipped, max_count=min(batch_size, left), max_bytes=MAX_BYTES)):
                break
            tasks, reasons = self._convert(entries, claimed_before)
            try:
                if tasks and not self._move(source, tasks):
                    continue
                batch_size = min(batch_size * 2, MAX_TASKS)
            except _Refused as refusal:
                if len(tasks) > 1:
                    # Smaller batches lead to the task that the cluster refuses.
                    batch_size = len(entries) // 2
                    continue
                reasons |= dict.fromkeys(tasks, f"the cluster has refused it: {refusal}")
            for entry, reason in reasons.items():
                self._report.stays(self._queue, describe(parse(entry.stored)), reason)
            self._stayed += len(reasons)
            skipped += len(entries) if self._is_dry_run else len(reasons)
            self._show_progress()

    def _claimed_positions(self, source: RedisList) -> set[int]:
        """A dry run doesn't finish a killed mover's batch, and must not take its tasks for duplicates."""
        claim = source.unfinished_claim()
        return {entry.position for entry in claim.entries} if claim else set()

    def _convert(self, entries: list[Entry], claimed: set[int]) -> tuple[dict[Entry, IncomingTask], dict[Entry, str]]:
        """Returns the tasks that can move, and why the others stay."""
        tasks, reasons = {}, {}
        batch_ids = set()
        for entry in entries:
            try:
                task = self._converter.convert(parse(entry.stored), self._queue)
                task_id = task.message.task_id
                if (task_id in self._taken_ids or task_id in batch_ids) and entry.position not in claimed:
                    raise Stays(ID_IS_TAKEN)
                batch_ids.add(task_id)
                tasks[entry] = task
            except Stays as stays:
                reasons[entry] = str(stays)
        return tasks, reasons

    def _move(self, source: RedisList, tasks: dict[Entry, IncomingTask]) -> bool:
        """Returns False if another mover has claimed the tasks."""
        if self._is_dry_run:
            self._plan(list(tasks.values()))
            self._count_as_moved(list(tasks.values()))
            return True
        if claim := source.claim(list(tasks)):
            self._finish(source, claim, list(tasks.values()))
        return claim is not None

    def _resume(self, source: RedisList, claim: Claim) -> None:
        try:
            tasks = [self._converter.convert(parse(entry.stored), self._queue) for entry in claim.entries]
        except Stays as stays:
            raise MoveError(
                f"An earlier run has begun to move a task of {self._queue} that can't move now, because {stays}. "
                "Run the command with the options and settings of that run."
            ) from None
        # After a refusal, the messages are read again like any others.
        with suppress(_Refused):
            self._finish(source, claim, tasks)
            self._show_progress()

    def _finish(self, source: RedisList, claim: Claim, tasks: list[IncomingTask]) -> None:
        self._record_revocations(tasks)
        try:
            job_ids = self._submit(tasks, claim.idempotency_key)
        except _Refused:
            source.release(claim)
            raise
        self._cancel_revoked(tasks, job_ids)
        if (gone := source.remove(claim)) is not None:
            self._count_as_moved(tasks)
            for entry in gone:
                self._report.doubled(self._queue, describe(parse(entry.stored)))
            self._report.raise_if_doubled()

    def _submit(self, tasks: list[IncomingTask], key: str) -> list[str] | None:
        """Returns None if the batch was submitted before in another form, such as with other limit keys."""
        specs = [task.spec for task in tasks]
        try:
            return list(self._client.submit_many(specs, idempotency_key=key, idempotency_key_lifetime=CLAIM_LIFETIME))
        except _REFUSALS as error:
            if error.reason == "IDEMPOTENCY_KEY_REUSED":
                return None
            if error.may_have_taken_effect or error.reason in ("OVERLOADED", "IDEMPOTENCY_KEYS_FULL"):
                raise
            raise _Refused(str(error)) from error

    def _plan(self, tasks: list[IncomingTask]) -> None:
        """Raises _Refused if a submission would."""
        try:
            planned = self._client.plan(task.spec for task in tasks)
        except _REFUSALS as error:
            raise _Refused(str(error)) from error
        if refused := next((job for job in planned if job.outcome == "refused"), None):
            raise _Refused(refused.message)

    def _record_revocations(self, tasks: list[IncomingTask]) -> None:
        """A later task's revocation must outlast the countdown of the task that sends it."""
        self._revocations.record({task.message.task_id for task in tasks if task.is_revoked})
        senders = [task for task in tasks if task.revoked_later_ids]
        latest = max((task.message.eta for task in senders if task.message.eta), default=None)
        self._revocations.record({task_id for task in senders for task_id in task.revoked_later_ids}, since=latest)

    def _cancel_revoked(self, tasks: list[IncomingTask], job_ids: list[str] | None) -> None:
        """A revoked task becomes a cancelled job, so that a worker tells the result backend and the task's chord."""
        if job_ids is None:
            queue = queue_name(self._queue)
            for task in tasks:
                if task.is_revoked:
                    self._client.cancel_many(
                        queue=queue, unique_key=task.message.task_id, states=UNSTARTED, reason=REVOKED
                    )
        elif revoked := [job_id for task, job_id in zip(tasks, job_ids, strict=True) if task.is_revoked]:
            self._client.cancel_many(revoked, states=UNSTARTED, reason=REVOKED)

    def _count_as_moved(self, tasks: list[IncomingTask]) -> None:
        self._moved += len(tasks)
        self._taken_ids.update(task.message.task_id for task in tasks)
        self._report.moved(len(tasks), revoked=sum(task.is_revoked for task in tasks))

    def _show_progress(self) -> None:
        self._report.progress(self._queue, self._moved + self._stayed, self._total)
