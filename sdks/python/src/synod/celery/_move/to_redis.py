"""Moves waiting tasks from Synod to Redis: it pushes a batch with its receipts, and then cancels the jobs."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from typing import TYPE_CHECKING, Any

import synod
from synod.celery._messages import handler_name, queue_name, task_labels
from synod.celery._move.batches import MAX_BYTES, MAX_TASKS
from synod.celery._move.cluster_revocations import START_A_WORKER, ClusterRevocations
from synod.celery._move.errors import ID_IS_TAKEN, UNKNOWN_TASK, MoveError, Stays
from synod.celery._move.later_tasks import options_of_later_tasks
from synod.celery._move.outgoing import as_revoked, next_message
from synod.celery._move.pauses import Pauses
from synod.celery._move.redis_broker import LOWEST_PRIORITY, RedisBroker
from synod.celery._move.redis_list import RedisList
from synod.celery._move.redis_messages import parse, serialize, task_id_of
from synod.celery._move.redis_publisher import Copy, RedisPublisher
from synod.celery._move.report import Report
from synod.celery._move.task_jobs import UNFINISHED, list_tasks
from synod.celery._nodes import online_nodes, queues_of
from synod.celery._revocations import PURGED, UNSTARTED

if TYPE_CHECKING:
    from synod.models import Job, JobFilter


@dataclass(frozen=True, kw_only=True)
class Options:
    app: Any
    priority_sign: int
    revocations: ClusterRevocations
    include_paused: bool
    only_known_tasks: bool
    is_dry_run: bool


def refuse_if_workers_run(queues: list[str]) -> None:
    active = [name for name, worker in online_nodes().items() if not set(queues_of(worker)).isdisjoint(queues)]
    if active:
        raise MoveError(
            f"These workers consume the queues on Synod: {', '.join(sorted(active))}. Stop them with SIGTERM, and run "
            "the command again. A worker that was killed counts until the cluster takes it for lost."
        )


class QueueToRedis:
    """The move of one queue."""

    def __init__(self, broker: RedisBroker, queue: str, options: Options, report: Report) -> None:
        self._broker = broker
        self._queue = queue
        self._options = options
        self._report = report
        self._client = synod.default_client()
        self._publisher = RedisPublisher(broker, queue)
        self._handlers = {handler_name(name) for name in options.app.tasks}
        self._unfinished: JobFilter = {
            "queue": queue_name(queue),
            "states": UNFINISHED,
            "child_jobs": True,
        }
        self._taken_ids: set[str | None] = set()
        self._never_left_redis: set[str] = set()
        self._left_tasks = 0

    def run(self) -> None:
        """Looks at no more jobs than the queue had at first, so that senders can't keep the move going."""
        counts = self._client.count(**self._unfinished)
        if counts.total or counts.partial:
            # A token that may only read must be refused now, before a batch is on both brokers.
            self._client.cancel_many(queue=queue_name(self._queue), states=UNSTARTED, dry_run=True)
            self._undo_interrupted_move_in()
            self._taken_ids = self._ids_on_redis()
            pauses = None if self._options.include_paused else Pauses(queue_name(self._queue))
            jobs = self._client.list(oldest_first=True, page_size=MAX_TASKS, **self._unfinished)
            done = 0
            for batch in _batches(islice(jobs, None if counts.partial else counts.total)):
                self._move(batch, pauses)
                done += len(batch)
                self._report.progress(self._queue, done, max(done, counts.total))
        if not self._options.is_dry_run:
            # A count may stop early, and would then hide the tasks that are left.
            left = list_tasks(queue_name(self._queue), UNFINISHED)
            self._report.arrived(self._queue, sum(1 for _job in left) - self._left_tasks)

    def _undo_interrupted_move_in(self) -> None:
        """Finds the jobs of a batch that `--from` has not removed from Redis. Their tasks wait there, or have run."""
        for name in self._broker.lists_of(self._queue):
            source = RedisList(self._broker, name)
            if claim := source.unfinished_claim():
                task_ids = claim.task_ids
                jobs = list_tasks(queue_name(self._queue), UNSTARTED)
                job_ids = {job.job_id for job in jobs if job.spec.get("unique_key") in task_ids}
                # The claim must end before the jobs are cancelled, or the next `--from` would take them for moved.
                if job_ids and (self._options.is_dry_run or source.release(claim)):
                    self._never_left_redis |= job_ids

    def _ids_on_redis(self) -> set[str | None]:
        ids = {task_id_of(parse(stored)) for stored in self._broker.messages(self._queue)}
        return ids | {task_id_of(message) for queue, message in self._broker.unacknowledged() if queue == self._queue}

    def _move(self, jobs: list[Job], pauses: Pauses | None) -> None:
        published = self._publisher.published_among(jobs) | self._never_left_redis
        copies = {}
        for job in jobs:
            # The queue may also have jobs that have nothing to do with the application.
            if job.job_id not in published and (_is_sent_by_celery(job) or _handler_of(job) in self._handlers):
                try:
                    copies[job.job_id] = self._copy_of(job, pauses)
                except Stays as stays:
                    self._report.stays(self._queue, _describe(job), str(stays))
                    self._left_tasks += _is_sent_by_celery(job)
        moved = [job for job in jobs if job.job_id in published or job.job_id in copies]
        if moved and not self._options.is_dry_run:
            self._publisher.publish(list(copies.values()))
            moved = self._cancel(moved, copies)
        revoked = sum(job.spec.get("unique_key") in self._options.revocations.task_ids for job in moved)
        self._report.moved(len(moved), revoked=revoked)
        self._report.raise_if_doubled()

    def _copy_of(self, job: Job, pauses: Pauses | None) -> Copy:
        """Raises Stays if the job can't move."""
        app, revocations = self._options.app, self._options.revocations
        if job.schedule_id or job.parent or job.called_by:
            raise Stays("a schedule, a workflow or another job has started it, and follows its outcome")
        if not _is_sent_by_celery(job):
            raise Stays("Celery has not sent it, so it has no message")
        if job.state not in UNSTARTED:
            raise Stays("a worker has it. Run the command again when the cluster takes that worker for lost")
        if pauses and (paused := pauses.holding(job)):
            raise Stays(f"{paused} is paused, and it would run on Redis at once. To move it, give --include-paused")
        message = next_message(job, app, self._options.priority_sign)
        if message.queue != self._queue:
            raise Stays(f"it was sent to the queue {message.queue}. Change its job's queue back to move it")
        if self._options.only_known_tasks and message.headers["task"] not in app.tasks:
            raise Stays(UNKNOWN_TASK)
        if message.task_id in self._taken_ids:
            raise Stays(ID_IS_TAKEN)
        if message.task_id in revocations.task_ids:
            message = as_revoked(message)
        elif revocations.untold_ids:
            later_ids = {str(options.get("task_id")) for options in options_of_later_tasks(message, app)}
            if not later_ids.isdisjoint(revocations.untold_ids):
                raise Stays(f"it would send a revoked task, which only a running worker can refuse. {START_A_WORKER}")
        self._taken_ids.add(message.task_id)
        list_name = self._broker.list_for(self._queue, self._rank_on_redis(message.job_priority))
        return Copy(job=job, list_name=list_name, stored=serialize(message))

    def _rank_on_redis(self, job_priority: int) -> int:
        """With RabbitMQ's order, the message keeps its number, but goes to the list that keeps its turn."""
        return -job_priority if self._options.priority_sign < 0 else LOWEST_PRIORITY - job_priority

    def _cancel(self, jobs: list[Job], copies: dict[str, Copy]) -> list[Job]:
        """Returns the jobs that have moved. With any other reason, a worker would report the tasks as revoked."""
        result = self._client.cancel_many([job.job_id for job in jobs], states=UNSTARTED, reason=PURGED)
        cancelled = set(result.job_ids)
        for job in jobs:
            if job.job_id not in cancelled:
                self._settle_changed(job, copies.get(job.job_id))
        return [job for job in jobs if job.job_id in cancelled]

    def _settle_changed(self, listed: Job, copy: Copy | None) -> None:
        """Handles a job that has stopped waiting since it was listed. Usually, another mover has cancelled it."""
        try:
            job = self._client.get(listed.job_id)
        except synod.NotFoundError:
            return
        if job.cancel_reason == PURGED:
            return
        # The task may just have been revoked. The copy of an unfinished job must stay, because it has a receipt.
        if not (job.finished_at and copy and self._publisher.withdraw(copy)):
            self._report.doubled(self._queue, _describe(job))


def _batches(jobs: Iterator[Job]) -> Iterator[list[Job]]:
    batch, size = [], 0
    for job in jobs:
        batch.append(job)
        size += _payload_bytes(job)
        if len(batch) >= MAX_TASKS or size >= MAX_BYTES:
            yield batch
            batch, size = [], 0
    if batch:
        yield batch


def _payload_bytes(job: Job) -> int:
    if (handler := job.spec.get("handler")) is None:
        return 0
    return handler["payload_ref"]["size_bytes"] if "payload_ref" in handler else len(handler.get("payload", b""))


def _is_sent_by_celery(job: Job) -> bool:
    return task_labels().items() <= job.spec.get("labels", {}).items()


def _handler_of(job: Job) -> str | None:
    return job.spec["handler"]["handler"] if "handler" in job.spec else None


def _describe(job: Job) -> str:
    return f"{job.spec.get('unique_key', '-')}  {_handler_of(job)}  (job {job.job_id})"
