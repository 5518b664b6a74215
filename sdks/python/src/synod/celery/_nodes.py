"""The Celery workers with this process's queue prefix, under the node names by which Celery's tools know them."""

from __future__ import annotations

import re
from collections import Counter
from typing import TYPE_CHECKING

import synod
from synod.celery._cluster import queue_prefix
from synod.celery._messages import QUEUE_LABEL_PREFIX
from synod.worker.core.node_names import NODE_NAME_LABEL, PREFIX_LABEL

if TYPE_CHECKING:
    from synod.models import Worker


def online_nodes() -> dict[str, Worker]:
    """Among workers with the same node name, the newest has it, and any other is named after its id."""
    nodes: dict[str, Worker] = {}
    for worker in sorted(synod.default_client().workers(), key=lambda worker: -worker.incarnation):
        if worker.state == "online" and queues_of(worker) and worker.labels.get(PREFIX_LABEL, "") == queue_prefix():
            name = node_name(worker)
            nodes[f"{worker.worker_id}@{worker.host}" if name in nodes else name] = worker
    return nodes


def node_name(worker: Worker) -> str:
    """A worker without the label has Celery's default name."""
    return worker.labels.get(NODE_NAME_LABEL, f"celery@{worker.host}")


def sole_workers(nodes: dict[str, Worker]) -> dict[str, Worker]:
    """A host's only worker answers to celery@HOST, even if it got a number because its predecessor still ran."""
    counts = Counter(worker.host for worker in nodes.values())
    return {
        f"celery@{worker.host}": worker
        for name, worker in nodes.items()
        if counts[worker.host] == 1 and re.fullmatch(rf"celery\d+@{re.escape(worker.host)}", name)
    }


def queues_of(worker: Worker) -> list[str]:
    """Returns the queues that the worker consumes, under their names in Celery."""
    return [queue for label, queue in worker.labels.items() if label.startswith(QUEUE_LABEL_PREFIX)]
