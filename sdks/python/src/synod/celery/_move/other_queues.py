"""Counts the waiting tasks of queues that don't move. An application may name a queue only where it sends a task."""

from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import redis

import synod
from synod.celery._messages import handler_name, queue_name, task_labels, without_prefix
from synod.celery._move.redis_broker import RedisBroker
from synod.celery._move.redis_messages import parse, task_name_of
from synod.celery._move.task_jobs import list_tasks
from synod.celery._revocations import UNSTARTED


@dataclass(frozen=True, kw_only=True)
class OtherQueues:
    """Numbers of tasks by queue."""

    own_tasks: Counter[str]
    unknown_tasks: Counter[str]


def other_queues_on_redis(broker: RedisBroker, queues: list[str], app: Any) -> OtherQueues:
    own_names = _own_task_names(app)
    found = OtherQueues(own_tasks=Counter(), unknown_tasks=Counter())
    for queue, message in _other_messages(broker, queues):
        counts = found.own_tasks if task_name_of(message) in own_names else found.unknown_tasks
        counts[queue] += 1
    return found


def other_queues_on_synod(queues: list[str], app: Any) -> OtherQueues:
    own_handlers = set(map(handler_name, _own_task_names(app)))
    moving = set(map(queue_name, queues))
    found = OtherQueues(own_tasks=Counter(), unknown_tasks=Counter())
    for queue in synod.default_client().count(labels=task_labels(), states=UNSTARTED, group_by="queue").groups:
        if queue.key not in moving:
            for job in list_tasks(queue.key, UNSTARTED):
                counts = found.own_tasks if job.spec["handler"]["handler"] in own_handlers else found.unknown_tasks
                counts[without_prefix(queue.key)] += 1
    return found


def _own_task_names(app: Any) -> set[str]:
    """Every application has Celery's built-in tasks."""
    return {name for name in app.tasks if not name.startswith("celery.")}


def _other_messages(broker: RedisBroker, queues: list[str]) -> Iterator[tuple[str, Any]]:
    """Includes the messages that workers hold, as they do with any that has a countdown."""
    for queue in _queues_with_tasks(broker).difference(queues):
        yield from ((queue, parse(stored)) for stored in broker.messages(queue))
    yield from ((queue, message) for queue, message in broker.unacknowledged() if queue not in queues)


def _queues_with_tasks(broker: RedisBroker) -> set[str]:
    prefix = broker.key("")
    queues = set()
    # Before version 6, Redis can't scan by type. A user's rights may not allow a scan either.
    with suppress(redis.ResponseError):
        for key in broker.client.scan_iter(count=10_000, _type="list"):
            name = key.decode(errors="replace")
            if name.startswith(prefix) and task_name_of(parse(broker.client.lindex(key, -1))):
                queues.add(broker.queue_of(name.removeprefix(prefix)))
    return queues
