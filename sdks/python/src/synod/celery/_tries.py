"""Runs the tries of a Celery task as the attempts of one job.

The job's journal takes the place of the broker's acknowledgements. A try records its start before the task runs, and
its end only if another try follows. So an attempt that finds a start without an end knows that the try was cut off,
and lets Celery decide whether the task runs again. The first try of a task with `acks_late` may run twice anyway, so it
records no start.

A lost worker fails a task that has a recorded start, even if it has not begun. So whatever may take long comes before
that record. If nothing has to, the supervisor writes it while this process decodes the task. ADR 0094 has the reasons.
"""

import time
import uuid
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from functools import partial
from typing import Any

from celery import signals
from celery.exceptions import Retry, TaskRevokedError
from kombu.utils import json

import synod
from synod._journal.entries import StepWrite
from synod.celery._delivery import Delivery
from synod.celery._event_record import EventRecord
from synod.celery._limit_keys import sending_for
from synod.celery._limits import has_rate_limit, wait_for_rate_limit
from synod.celery._messages import (
    LIMIT_KEY_PROPERTY,
    TASK_LABEL,
    TaskMessage,
    handler_name,
    is_task_message,
    queue_name,
)
from synod.celery._revocations import is_revoked, revocations_queue
from synod.celery._transport import publisher
from synod.celery._try_entries import (
    START_PREFIX,
    changes_between,
    crash_entry,
    has_to_run_again,
    start_entry,
    try_entry,
    with_changes,
)
from synod.celery._worker_state import WorkerState
from synod.worker.core.child.journal_store import ClusterStore
from synod.worker.core.messages import Needs

# These bounds keep the journal small. A retry beyond any of them becomes a new job.
MAX_TRIES_PER_JOB = 50
_MAX_CHANGE_CHARACTERS = 4_096
_MAX_DELAY = timedelta(days=365)
RETRIES_THAT_KEEP_THEIR_PLACE = 3
"""Celery's default `max_retries`. A later retry lets the tasks that wait go first."""
# How often a crash is reported to Celery if the report itself fails, as it does while the result backend is down.
_MAX_CRASH_REPORTS = 5


def needs_of(app: Any) -> Needs:
    """Returns what the supervisor has to do for the tries of the application's tasks."""
    tasks = app.tasks.values()
    direct = [task for task in tasks if not (task.acks_late or has_rate_limit(task) or signals.task_received.receivers)]
    return Needs(
        may_prefetch=app.conf.worker_prefetch_multiplier != 1 and not app.conf.get("worker_disable_prefetch"),
        watched_queue=revocations_queue(),
        journaled_handlers=frozenset(handler_name(task.name) for task in tasks),
        start_prefix=START_PREFIX,
        direct_start_handlers=frozenset(handler_name(task.name) for task in direct),
        message_label=TASK_LABEL,
    )


class OutcomeUnknown(Exception):
    """Fails the job of a schedule or a workflow whose task has continued as another job, and may still fail there."""


class _JobEnded(BaseException):
    """Leaves a step without a journal write, because the attempt's own report records the end."""

    def __init__(self, error: BaseException | None) -> None:
        self.error = error


class Tries:
    """One attempt's way through the journal."""

    def __init__(self, worker: Any, state: WorkerState, task: Any, payload: Any, context: synod.Context) -> None:
        self._worker = worker
        self._state = state
        self._task = task
        self._context = context
        store = context._open_journal().store
        assert isinstance(store, ClusterStore), "only a worker runs Celery's tasks"
        self._store = store
        self._recorded = {entry.name for entry in store.entries}
        self._may_have_run = context.attempt > 1 and not store.was_only_deferred
        self._is_cleared = store.key_is_free
        """Whether the cluster has just shown that the attempt is current, and that the task is not revoked."""
        self._events = EventRecord()
        self._is_sent_by_celery = is_task_message(payload)
        self._message = self._first_message(payload)
        self._number = 1
        self._is_revoked = False
        self._delivery: Delivery | None = None
        self._next_message: TaskMessage | None = None
        self._next_job_id: str | None = None
        """The job with which the task continues, if its retry has not fitted into this one."""
        self._error: BaseException | None = None
        self._began_at: float | None = None
        """When this attempt began to run the task, by `time.monotonic`."""

    def run(self) -> None:
        publisher.set(self._publish)
        try:
            while self._error is None:
                changes = self._run_or_replay_try()
                self._message = with_changes(self._message, changes)
                self._number += 1
                self._delivery = None
        except _JobEnded as ended:
            error = ended.error
        else:
            self._context.retry(_delay_of(self._message), self._error)
        finally:
            self._context._last_progress_value = self._events.encode(self._context._secret_mask)
        if error is not None:
            raise error

    def _first_message(self, payload: Any) -> TaskMessage:
        if self._is_sent_by_celery:
            return TaskMessage(**payload)
        if not (isinstance(payload, dict) and payload.keys() <= {"args", "kwargs"}):
            raise synod.InvalidPayload('the payload of a Celery task looks like {"args": [1], "kwargs": {"to": "ann"}}')
        # The job comes from a schedule, or from another of Synod's own interfaces.
        amqp, name = self._worker.app.amqp, self._task.name
        task_id = self._context.step("task id", lambda: str(uuid.uuid4()))
        self._events.name_task(task_id, is_new="task id" not in self._recorded)
        # Nobody can have revoked a new id. The job's unique key says nothing about an older one.
        self._is_cleared = "task id" not in self._recorded
        sent = amqp.as_task_v2(task_id, name, ignore_result=self._task.ignore_result, **payload)
        route = amqp.router.route({"queue": getattr(self._task, "queue", None)}, name, **payload)
        if limit_key := self._context.limit_key:
            sent.properties[LIMIT_KEY_PROPERTY] = limit_key
        body = json.dumps(sent.body)
        return TaskMessage(headers=sent.headers, properties=sent.properties, queue=route["queue"].name, body=body)

    def _run_or_replay_try(self) -> str:
        """Returns how the next try's message differs from this try's, or raises `_JobEnded`."""
        context, name = self._context, try_entry(self._number)
        if not self._await_supervisors_start():
            is_new = self._begin(name)
        elif has_rate_limit(self._task):
            # The limit was set after the worker's start. Only a try without a recorded start may wait for its turn.
            return context.step(name, lambda: self._changes_to(self._message))
        else:
            is_new = True
        action = self._run_task if is_new else partial(self._recover, name, None)
        try:
            # With a retry policy, a crash fails the step instead of the job, and the next attempt gets StepFailed.
            return context.step(name, lambda: self._settle(action), retry={"max_attempts": 1})
        except synod.StepFailed as failure:
            action = partial(self._recover, name, f"{failure.error_name}: {failure.message}")
        return context.step(
            crash_entry(self._number), lambda: self._settle(action), retry={"max_attempts": _MAX_CRASH_REPORTS}
        )

    def _await_supervisors_start(self) -> bool:
        """Returns whether the supervisor has recorded this try's start."""
        if self._store.start_answer is None or self._number > 1:
            return False
        delivery = self._decode()
        if not self._message.has_expired:
            delivery.receive()
        return self._store.start_answer.result()

    def _begin(self, name: str) -> bool:
        """Returns False if the journal shows that the try has started in an earlier attempt."""
        context, start = self._context, start_entry(self._number)
        if name in self._recorded:
            # A first try with acks_late gets its start only now, so that the journal is the same for every task.
            context.step(start, lambda: context.attempt)
            return False
        if self._number > 1 and start not in self._recorded:
            self._await_countdown()
        if self._number == 1 and self._task.acks_late and start not in self._recorded:
            if self._may_have_run:
                self._message = replace(self._message, is_redelivered=True)
            if self._is_cleared:
                self._start()
                return True
        return context.step(start, self._start_in_step) == context.attempt

    def _await_countdown(self) -> None:
        """An attempt that was lost after it recorded a retry has not told the cluster of the retry's countdown."""
        delay = _delay_of(self._message)
        if delay > timedelta(0):
            attempts = synod.default_client().get(self._context.job_id).attempts
            # After any other end, somebody has asked for the job to run early.
            if any(it.attempt == self._context.attempt - 1 and it.state == "lost" for it in attempts):
                self._context.snooze(delay)

    def _start_in_step(self) -> int:
        """A snooze would record the step as interrupted, and a task that only waits must leave no start."""
        try:
            return self._start()
        except synod.Snoozed as snoozed:
            raise _JobEnded(snoozed) from None

    def _start(self) -> int:
        try:
            self._is_revoked = not self._is_cleared and is_revoked(self._message.task_id)
        except synod.SynodError as error:
            self._context.log(f"warning: the task waits, because this worker can't read Celery's revocations: {error}")
            self._context.snooze(timedelta(seconds=10))
        if not self._is_revoked and not self._message.has_expired:
            wait_for_rate_limit(self._task, self._state)
            if signals.task_received.receivers:
                self._decode().receive()
        return self._context.attempt

    def _decode(self) -> Delivery:
        """Decodes the current try's message once."""
        if self._delivery is None:
            try:
                self._delivery = Delivery(self._worker, self._task, self._message, self._events)
            except Exception as undecodable:
                raise _JobEnded(undecodable) from None
        return self._delivery

    def _settle(self, action: Callable[[Delivery], BaseException | None]) -> str:
        self._next_message = None
        # The task may be revoked before it is redelivered within this attempt.
        self._is_cleared = False
        delivery = self._decode()
        with sending_for(self._task, self._message):
            error = action(delivery)
        was_retried = isinstance(error, Retry) and error.sig is not None
        if self._next_message is None:
            if self._next_job_id and not self._is_sent_by_celery:
                raise _JobEnded(
                    OutcomeUnknown(f"the task has no outcome yet, and continues as job {self._next_job_id}")
                )
            raise _JobEnded(None if was_retried else error)
        if error is None and not self._next_message.is_redelivered:
            # The task has returned after `retry(throw=False)`.
            error = Retry()
        headers = self._next_message.headers
        self._events.add("task-received", retries=headers["retries"], eta=headers.get("eta"))
        self._error = (error.exc or error) if isinstance(error, Retry) else error
        return self._changes_to(self._next_message)

    def _run_task(self, delivery: Delivery) -> BaseException | None:
        if not self._is_revoked:
            self._began_at = time.monotonic()
            error = delivery.run()
            if delivery.has_raised_expected_error:
                self._context._expected_error = error
            return error
        delivery.report_revocation(is_first_report=not self._may_have_run)
        # Somebody has asked for this outcome, so it needs no alert, and a redrive must not undo it.
        self._context._expected_error = TaskRevokedError("revoked")
        return self._context._expected_error

    def _recover(self, name: str, crash: str | None, delivery: Delivery) -> BaseException | None:
        """Handles a try that has started earlier: it crashed, it lost its worker, or somebody has retried the job."""
        job = synod.default_client().get(self._context.job_id)
        assert job.journal is not None, "the try's start is recorded"
        entries = {entry.name: entry for entry in job.journal.entries}
        start = entries[start_entry(self._number)]
        redelivered = replace(self._message, is_redelivered=True)
        if has_to_run_again(job, start):
            # If this attempt is outdated, `_publish` would submit a new job, and the task would run twice.
            self._next_message = redelivered
            return None
        if crash is None and self._task.acks_late:
            self._publish(redelivered)
            return None
        if crash is None:
            return delivery.report_crash("the task's worker was lost, and only a task with acks_late runs again", 0)
        step = entries[name]
        return delivery.report_crash(crash, ((step.finished_at or step.started_at) - step.started_at).total_seconds())

    def _publish(self, message: TaskMessage) -> None:
        if message.task_id != self._message.task_id:
            message.submit()
        elif not self._can_be_next_try(message):
            self._continue_as_new_job(message)
        elif not self._give_way(message):
            self._next_message = message
            self._record_end_of_try(message)

    def _continue_as_new_job(self, message: TaskMessage) -> None:
        job_id = message.submit_after(self._context.job_id)
        self._context.log(f"The task continues as job {job_id}.")
        if self._is_another_try(message):
            self._next_job_id = job_id

    def _is_another_try(self, message: TaskMessage) -> bool:
        """Whether the message is a retry or a redelivery. The id can't tell, because `Task.replace` reuses the id."""
        current = self._message
        is_repeated = message.is_redelivered or message.headers["retries"] > current.headers["retries"]
        return bool(is_repeated and message.headers["task"] == current.headers["task"])

    def _record_end_of_try(self, next_message: TaskMessage) -> None:
        """A retry is durable when `retry` returns, as on a broker. The step's own write then only repeats this one."""
        if self._began_at is not None:
            name, duration_ms = try_entry(self._number), round((time.monotonic() - self._began_at) * 1000)
            value = json.dumps(self._changes_to(next_message))
            self._store.write(StepWrite(name, duration_ms, value, tries=1)).result()
            # A crash no longer fails this try.
            self._store.announce_try(name, None)

    def _can_be_next_try(self, message: TaskMessage) -> bool:
        current, context = self._message, self._context
        matches_spec = (message.body, message.job_priority) == (current.body, current.job_priority)
        return (
            self._next_message is None
            and self._is_another_try(message)
            and (message.queue, message.limit_key) == (current.queue, current.limit_key)
            # A schedule or a workflow needs the task's outcome in this job, even if its spec then shows old arguments.
            and (matches_spec or not self._is_sent_by_celery)
            and self._number < MAX_TRIES_PER_JOB
            and len(self._changes_to(message)) <= _MAX_CHANGE_CHARACTERS
            and _delay_of(message) <= _MAX_DELAY
            # A task runs on after its job has given it up as lost, but it can't retry within that job any more.
            and (context.cancelled or synod.default_client().check_fence(context.job_id, context.fencing_token).current)
        )

    def _give_way(self, message: TaskMessage) -> bool:
        """Continues the task as a new job if it keeps retrying while other tasks wait. Returns whether it has done so.

        A job keeps its place in its queue, so tasks that poll could keep the tasks that they wait for from running. A
        new job joins the back of the queue, as any retry does on Redis.
        """
        if message.is_redelivered or message.headers["retries"] <= RETRIES_THAT_KEEP_THEIR_PLACE:
            return False
        # A new job would escape a cancellation. A schedule or a workflow needs the task's outcome in this job.
        if self._context.cancelled or not self._is_sent_by_celery:
            return False
        try:
            ready = synod.default_client().list(queue=queue_name(message.queue), states=["ready"], page_size=2)
            # The cluster may still show this job as ready, if the job was prefetched.
            if all(job.job_id == self._context.job_id for job in ready):
                return False
            self._continue_as_new_job(message)
        except synod.SynodError as error:
            if error.may_have_taken_effect:
                raise
            # For example, the queue is at its cap, or the worker's token doesn't cover it.
            return False
        return True

    def _changes_to(self, message: TaskMessage) -> str:
        return changes_between(self._message, message)


def _delay_of(message: TaskMessage) -> timedelta:
    return message.eta - datetime.now(timezone.utc) if message.eta else timedelta(0)
