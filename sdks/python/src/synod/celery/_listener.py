"""Makes Celery's events in the process that listens for them, so that workers and the cluster send none."""

from __future__ import annotations

import logging
import queue
import threading
import time
from collections.abc import Iterable
from contextlib import closing, suppress

import synod
from synod.celery._continuations import Continuations
from synod.celery._event_record import Event
from synod.celery._task_events import JOB_EVENT_TYPES, PLACEHOLDER, TaskEvents
from synod.celery._worker_events import HEARTBEAT_SECONDS, WorkerEvents
from synod.client._decode import decode
from synod.client._sync.stream import Stream
from synod.models import JobEvent

_logger = logging.getLogger("synod.celery")

# When this many events wait for the consumer, the listener stops reading, and the cluster keeps the rest.
_MAX_WAITING_EVENTS = 2_000
_RETRY_SECONDS = 5
_WARNING_INTERVAL_SECONDS = 60


class Listener:
    """Misses no change after its creation without logging that. Its two threads end soon after `close`."""

    def __init__(self) -> None:
        self._events: queue.Queue[Event] = queue.Queue(_MAX_WAITING_EVENTS)
        self._closed = threading.Event()
        self._tasks = TaskEvents()
        self._workers = WorkerEvents()
        self._continuations = Continuations()
        self._cursor = ""
        self._next_warning_at = 0.0
        stream = self._open_stream()
        threading.Thread(target=self._follow_jobs, args=(stream,), name="synod-task-events", daemon=True).start()
        threading.Thread(target=self._poll_workers, name="synod-worker-events", daemon=True).start()

    def get(self) -> Event:
        """Raises `queue.Empty` if no event waits."""
        return self._events.get_nowait()

    def close(self) -> None:
        self._closed.set()

    def _open_stream(self) -> Stream[JobEvent]:
        stream = synod.default_client().events(types=JOB_EVENT_TYPES, with_jobs=True, cursor=self._cursor).__enter__()
        self._cursor = stream.cursor
        return stream

    def _follow_jobs(self, stream: Stream[JobEvent] | None) -> None:
        while not self._closed.is_set():
            try:
                with closing(stream or self._open_stream()) as stream:
                    self._read(stream)
            except synod.OutOfRangeError as error:
                _logger.error("Some of Celery's events are lost, so tasks may show an old state: %s", error)
                self._cursor, self._tasks = "", TaskEvents()
            except Exception as error:
                if not self._closed.is_set():
                    _logger.error("Can't read the events of tasks, and will resume at the same place: %s", error)
                self._closed.wait(_RETRY_SECONDS)
            stream = None

    def _read(self, stream: Stream[JobEvent]) -> None:
        # Iterating would hide the stream's keep-alives, and so keep this thread for as long as the cluster is idle.
        while not self._closed.is_set() and (item := stream._next_event()):
            if item.data is not None:
                if item.type == "attemptFinished":
                    # Decoding jobs is most of a listener's work, and the next event has this one again.
                    item.data.pop("job", None)
                self._translate(decode(JobEvent, item.data))
            self._cursor = item.id or self._cursor
            self._put(self._continuations.overdue())

    def _translate(self, event: JobEvent) -> None:
        if event.job is None and event.type != "attemptFinished":
            self._warn_of_missing(event.job_id)
            self._tasks.forget(event.job_id)
            return
        node = self._workers.name_of(event.worker_id) if event.worker_id else PLACEHOLDER
        try:
            events = self._tasks.translate(event, node)
        except Exception:
            _logger.exception("The event %s of job %s is lost, because it can't be read.", event.type, event.job_id)
        else:
            self._put(self._continuations.in_order(event, events))

    def _warn_of_missing(self, job_id: str) -> None:
        """Jobs are often deleted in bulk, and the event doesn't say whether its job was a task."""
        if time.monotonic() >= self._next_warning_at:
            self._next_warning_at = time.monotonic() + _WARNING_INTERVAL_SECONDS
            _logger.warning("Job %s is no longer kept, like perhaps others. The events of such tasks are lost.", job_id)

    def _poll_workers(self) -> None:
        while not self._closed.is_set():
            try:
                self._put(self._workers.poll())
            except Exception as error:
                if not self._closed.is_set():
                    _logger.warning("Can't list the workers, so they will seem to be offline: %s", error)
                self._closed.wait(_RETRY_SECONDS)
            self._closed.wait(HEARTBEAT_SECONDS)

    def _put(self, events: Iterable[Event]) -> None:
        for event in events:
            while not self._closed.is_set():
                with suppress(queue.Full):
                    self._events.put(event, timeout=1)
                    break
