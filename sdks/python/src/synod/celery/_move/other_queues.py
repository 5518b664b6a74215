"""Counts the waiting tasks of queues that don't move. An application may name a queue only where it sends a task."""

from collections import Counter
from contextlib import suppress

import redis

import synod
from synod.celery._messages import queue_name, task_labels, without_prefix
from synod.celery._move.redis_broker import RedisBroker
from synod.celery._move.redis_messages import parse, task_id_of
from synod.celery._revocations import UNSTARTED


def other_queues_on_redis(broker: RedisBroker, queues: list[str]) -> Counter[str]:
    moving = {list_name for queue in queues for list_name in broker.lists_of(queue)}
    prefix = broker.key("")
    counts: Counter[str] = Counter()
    # Before version 6, Redis can't scan by type. A user's rights may not allow a scan either.
    with suppress(redis.ResponseError):
        for key in set(broker.client.scan_iter(count=10_000, _type="list")):
            name = key.decode(errors="replace")
            list_name = name.removeprefix(prefix)
            if name.startswith(prefix) and list_name not in moving and task_id_of(parse(broker.client.lindex(key, -1))):
                counts[broker.queue_of(list_name)] += broker.length(list_name)
    return counts


def other_queues_on_synod(queues: list[str]) -> Counter[str]:
    moving = set(map(queue_name, queues))
    groups = synod.default_client().count(labels=task_labels(), states=UNSTARTED, group_by="queue").groups
    return Counter({without_prefix(group.key): group.count for group in groups if group.key not in moving})
