"""Tells Celery of cancelled jobs. No attempt runs for them, so `get()` and chords would otherwise wait for ever.

The main process of each worker watches the cluster. For each cancellation, all watchers submit a report job with
the same idempotency key, so Celery is told once.
"""

from __future__ import annotations

import logging
import time
from contextlib import suppress
from datetime import datetime, timedelta, timezone
from typing import TYPE_CHECKING, Any

import synod
from synod.celery._delivery import Delivery
from synod.celery._limit_keys import sending_for
from synod.celery._messages import TaskMessage, task_labels
from synod.celery._revocations import PURGED, revocations_queue
from synod.celery._worker_state import WorkerState
from synod.worker.core.termination import signal_in

if TYPE_CHECKING:
    from synod.models import Job

_logger = logging.getLogger("synod.celery")

# A new worker looks this far back. The cluster remembers the reports' idempotency keys for a day.
_CATCH_UP = timedelta(hours=23)
_RETRY_SECONDS = 10


class Cancellations:
    def __init__(self, worker: Any, state: WorkerState, labels: dict[str, str]) -> None:
        self._worker = worker
        self._state = state
        self._labels = labels
        self.handler = synod.handler("celery.report_cancellation", priority=1_000, retry={"max_attempts": 12})(
            self._report
        )

    def watch(self) -> None:
        """Never returns."""
        while True:
            try:
                self._follow_events()
            except synod.OutOfRangeError:
                self._save_cursor("")
            except synod.SynodError as error:
                _logger.warning("Can't watch for cancelled tasks, which needs a submitter's rights: %s", error)
                time.sleep(_RETRY_SECONDS)

    def _follow_events(self) -> None:
        client = synod.default_client()
        with self._state.locked() as values:
            cursor = values.get("cursor", "")
        # Without jobs in the events, each cancellation in any queue would cost each worker a request.
        with client.events(types=["cancelRequested"], cursor=cursor, with_jobs=True) as events:
            if not cursor:
                for job in client.list(labels=task_labels(), states=["assigned", "running", "cancelled"]):
                    self._submit_report(job)
                self._save_cursor(events.cursor)
            for event in events:
                with suppress(synod.NotFoundError):
                    self._submit_report(event.job or client.get(event.job_id))
                self._save_cursor(events.cursor)

    def _save_cursor(self, cursor: str) -> None:
        with self._state.locked() as values:
            values["cursor"] = cursor

    def _submit_report(self, job: Job) -> None:
        required = job.spec.get("worker_labels", {})
        is_task = task_labels().items() <= job.spec.get("labels", {}).items()
        is_ours = is_task and required.items() <= self._labels.items()
        is_recent = job.finished_at is None or datetime.now(timezone.utc) - job.finished_at < _CATCH_UP
        # Celery leaves purged tasks pending too.
        if is_ours and is_recent and job.cancel_requested and job.cancel_reason != PURGED:
            report = self.handler.job(job.job_id, queue=revocations_queue(), worker_labels=required)
            key = f"celery:{job.job_id}:{(job.retried_at or job.submitted_at).timestamp()}"
            synod.default_client().submit(report, idempotency_key=key)

    def _report(self, job_id: str, context: synod.Context) -> None:
        job = synod.default_client().get(job_id)
        signal_number = signal_in(job.cancel_reason)
        # Celery reports a termination when it sends the signal, whatever the task then does.
        was_signalled = signal_number is not None and job.state in ("running", "succeeded")
        if job.cancel_requested and job.finished_at is None and not was_signalled:
            context.snooze(timedelta(milliseconds=500))
        if job.state != "cancelled" and not was_signalled:
            return
        message = TaskMessage.of_job(job)
        # The task may have been cancelled because no worker knows it.
        task = self._worker.app.tasks.get(message.headers["task"]) or self._worker.app.Task()
        delivery = Delivery(self._worker, task, message)
        was_stopped = job.attempts and job.attempts[-1].state == "cancelled" and job.attempts[-1].started_at
        with sending_for(task, message):
            if was_signalled or was_stopped:
                delivery.report_termination(signal_number)
            else:
                delivery.report_revocation(
                    is_first_report=context.attempt == 1 and not (job.attempts or job.retried_at)
                )
