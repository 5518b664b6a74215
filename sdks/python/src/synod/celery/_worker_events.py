"""Makes Celery's events about workers from the cluster's list of workers."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING

import synod
from synod.celery._event_record import Event
from synod.celery._nodes import node_name, online_nodes

if TYPE_CHECKING:
    from synod.models import Worker

HEARTBEAT_SECONDS = 2.0


class WorkerEvents:
    """One thread may poll while another asks for names."""

    def __init__(self) -> None:
        self._online: dict[str, Worker] | None = None
        self._names_by_id: dict[str, str] = {}

    def poll(self) -> list[Event]:
        """Returns a heartbeat for each worker, and an event for each that has come or gone since the last call."""
        online = online_nodes()
        known = self._online or {}
        events = [_event("worker-offline", name, known[name]) for name in known.keys() - online.keys()]
        for name, worker in online.items():
            if self._online is not None and name not in known:
                events.append(_event("worker-online", name, worker))
            events.append(_event("worker-heartbeat", name, worker))
        self._online = online
        self._names_by_id = {worker.worker_id: name for name, worker in online.items()}
        return events

    def name_of(self, worker_id: str) -> str:
        """Returns the worker's node name, or its id if the cluster doesn't show the worker."""
        names = self._names_by_id
        if worker_id not in names:
            try:
                names[worker_id] = node_name(synod.default_client().worker(worker_id))
            except (synod.NotFoundError, synod.PermissionDeniedError):
                names[worker_id] = worker_id
        return names[worker_id]


def _event(type: str, name: str, worker: Worker) -> Event:
    return {
        "type": type,
        "hostname": name,
        "timestamp": time.time(),
        "freq": HEARTBEAT_SECONDS,
        # Attempts beyond the capacity are prefetched.
        "active": 0 if type == "worker-offline" else min(worker.active_attempts, worker.capacity),
        "sw_ident": "synod",
        "sw_ver": worker.version,
    }
