"""Lets Celery's `Receiver` consume events, as if workers had published them to the event exchange."""

import json
import re
from typing import Any

from celery.utils.time import utcoffset
from kombu.transport.virtual.exchange import TopicExchange

from synod._warnings import warn_once
from synod.celery._errors import as_broker_errors
from synod.celery._listener import Listener
from synod.celery._routing import RoutingChannel, applications

# kombu sleeps this long when no event waits. Its own default is a second.
_POLLING_SECONDS = 0.1


def is_event_exchange(exchange: str) -> bool:
    return any(exchange == app.conf.event_exchange for app in applications())


def is_event_queue(queue: str) -> bool:
    return any(queue.startswith(f"{app.conf.event_queue_prefix}.") for app in applications())


def drop_published_event(routing_key: str) -> None:
    """Listeners make `task-sent` themselves."""
    if routing_key != "task.sent":
        warn_once(
            "celery.send_event",
            f"Nobody receives the event {routing_key.replace('.', '-')}, or any other that the application sends: "
            "Synod carries only Celery's own events. Log the data, or store it with update_state.",
        )


class EventChannel(RoutingChannel):
    """Each queue that is bound to the event exchange has a listener while it is consumed."""

    def __init__(self, connection: Any, **kwargs: Any) -> None:
        super().__init__(connection, **kwargs)
        self.event_patterns: dict[str, set[str]] = {}
        """For each such queue, its routing keys as regular expressions."""
        self._listeners: dict[str, Listener] = {}
        self._queues_by_tag: dict[str, str] = {}

    def queue_bind(self, queue: str, exchange: str = "", routing_key: str = "", *_: object, **__: object) -> None:
        if is_event_exchange(exchange):
            self.event_patterns.setdefault(queue, set()).add(TopicExchange(self).key_to_pattern(routing_key))
        else:
            super().queue_bind(queue, exchange, routing_key)

    def basic_consume(self, queue: str, no_ack: bool, callback: Any, consumer_tag: str, **kwargs: Any) -> None:
        if queue in self.event_patterns and queue not in self._listeners:
            with as_broker_errors(is_repeatable=True):
                self._listeners[queue] = Listener()
            self._queues_by_tag[consumer_tag] = queue
            self.connection.polling_interval = min(self.connection.polling_interval, _POLLING_SECONDS)
        super().basic_consume(queue, no_ack, callback, consumer_tag, **kwargs)

    def basic_cancel(self, consumer_tag: str) -> None:
        """Closing the channel cancels its consumers too."""
        if queue := self._queues_by_tag.pop(consumer_tag, None):
            self._listeners.pop(queue).close()
        super().basic_cancel(consumer_tag)

    def next_event(self, queue: str) -> dict[str, Any]:
        """Returns a message, or raises `Empty`."""
        while True:
            event = self._listeners[queue].get()
            routing_key = event["type"].replace("-", ".")
            if any(re.match(pattern, routing_key) for pattern in self.event_patterns[queue]):
                # The cluster knows no process ids. With the listener's own offset, Celery leaves the time as it is.
                body = json.dumps(event | {"pid": None, "utcoffset": utcoffset()})
                return {
                    "body": body,
                    "content-type": "application/json",
                    "content-encoding": "utf-8",
                    "properties": {"delivery_tag": "", "delivery_info": {"routing_key": routing_key}},
                }
