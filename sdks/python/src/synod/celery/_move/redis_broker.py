"""Where kombu keeps an application's messages on Redis."""

import re
from bisect import bisect
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import redis
from kombu.utils import json

LOWEST_PRIORITY = 9
"""On Redis, 0 is the highest priority."""
_PAGE_SIZE = 200
# How the keys of kombu's bindings begin, and those of an earlier move.
_LASTING_KEYS = ("_kombu.binding.", "synod-move:")


class RedisBroker:
    """Each queue has one list for each step of priority. Senders push at a list's head, and workers pop at its tail."""

    def __init__(self, connection: Any) -> None:
        """Connects, and raises Redis's error at once if that fails."""
        self.connection = connection
        self.channel = connection.transport.create_channel(connection.transport)
        # kombu's own client adds the global prefix to only some commands, so `key` adds it for all.
        self.client: Any = redis.Redis(connection_pool=self.channel.pool)

    def key(self, name: str) -> str:
        return f"{self.channel.global_keyprefix or ''}{name}"

    def lists_of(self, queue: str) -> list[str]:
        """Returns the lists' names, highest priority first. They cover any steps that a sender may have used."""
        return [self._list_name(queue, step) for step in range(LOWEST_PRIORITY + 1)]

    def list_for(self, queue: str, priority: int) -> str:
        steps = list(self.channel.priority_steps)
        return self._list_name(queue, steps[max(bisect(steps, priority) - 1, 0)])

    def queue_of(self, list_name: str) -> str:
        return re.sub(rf"{re.escape(self.channel.sep)}\d$", "", list_name)

    def length(self, list_name: str) -> int:
        return int(self.client.llen(self.key(list_name)))

    def count(self, queue: str) -> int:
        return sum(map(self.length, self.lists_of(queue)))

    def messages(self, queue: str) -> Iterator[bytes]:
        """Reads from each list's head, so that no message is missed while workers take others."""
        for list_name in self.lists_of(queue):
            start = 0
            while True:
                page = self.client.lrange(self.key(list_name), start, start + _PAGE_SIZE - 1)
                yield from page
                if len(page) < _PAGE_SIZE:
                    break
                start += _PAGE_SIZE

    def unacknowledged(self) -> Iterator[tuple[str, Any]]:
        """Returns the messages that workers hold, or held when they died, each with its queue."""
        bindings: dict[str, list[tuple[str, ...]]] = {}
        for _tag, entry in self.client.hscan_iter(self.key(self.channel.unacked_key), count=_PAGE_SIZE):
            # An entry that kombu hasn't written belongs to no queue.
            with suppress(TypeError, ValueError):
                message, exchange, routing_key = json.loads(entry)
                if exchange and exchange not in bindings:
                    bindings[exchange] = self.channel.get_table(exchange)
                reached = _bound_queues(bindings[exchange], routing_key) if exchange else []
                for queue in set(reached or [routing_key]):
                    yield queue, message

    def count_unacknowledged(self, queues: list[str]) -> Counter[str]:
        return Counter(queue for queue, _message in self.unacknowledged() if queue in queues)

    def has_been_used(self) -> bool:
        """Whether Celery has used this database and key prefix. kombu keeps its bindings after the last message."""
        prefix = re.sub(r"[][*?\\]", r"\\\g<0>", self.key(""))
        try:
            scans = (self.client.scan_iter(f"{prefix}{start}*", count=10_000) for start in _LASTING_KEYS)
            return any(next(scan, None) for scan in scans)
        except redis.ResponseError:
            # A user's rights may not allow a scan.
            return True

    def _list_name(self, queue: str, step: int) -> str:
        return f"{queue}{self.channel.sep}{step}" if step else queue


def _bound_queues(bindings: list[tuple[str, ...]], routing_key: str) -> list[str]:
    """A binding has a routing key, a queue and, for a topic exchange, a pattern."""
    complete = (binding for binding in bindings if len(binding) == 3)
    return [
        queue for key, pattern, queue in complete if key == routing_key or (pattern and re.match(pattern, routing_key))
    ]
