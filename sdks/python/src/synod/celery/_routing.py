"""Exchanges and bindings. The cluster keeps none, so all threads and connections of a process share one set."""

from collections.abc import Iterator
from typing import Any

from celery._state import _get_active_apps
from celery.exceptions import ImproperlyConfigured
from kombu.transport import virtual

from synod.celery._broker_url import SCHEME

CONTROL_SUFFIX = ".pidbox"
"""Ends the names of the exchanges and queues for remote commands and their replies."""

_declared_types: dict[str, str] = {}
_declared_bindings: set[tuple[str, str, str]] = set()
"""Each binding is a queue, an exchange and a routing key."""


def applications() -> list[Any]:
    """The applications that send to Synod. `current_app` differs between threads, and needn't be the sender."""
    apps = list(_get_active_apps())
    return [app for app in apps if app.configured and SCHEME in str(app.conf.broker_write_url)]


def _configured_bindings() -> Iterator[tuple[str, Any, str]]:
    for app in applications():
        for queue in list(app.amqp.queues.values()):
            for binding in (queue, *queue.bindings):
                if binding.exchange and binding.exchange.name:
                    yield queue.name, binding.exchange, binding.routing_key


def _types_by_exchange() -> dict[str, str]:
    return _declared_types | {exchange.name: exchange.type for _, exchange, _ in _configured_bindings()}


class RoutingChannel(virtual.Channel):
    """Replaces the methods in which kombu keeps exchanges and bindings for one connection."""

    def route(self, exchange: str, routing_key: str) -> list[str]:
        """Returns the queues that a message reaches, or raises an error if there are none."""
        kind = _types_by_exchange().get(exchange, "direct")
        if kind not in self.connection.implements.exchange_type:
            raise NotImplementedError(f"Synod can't send a task to the {kind} exchange {exchange!r}: name one queue")
        if queues := self.typeof(exchange).lookup(self.get_table(exchange), exchange, routing_key, None):
            return sorted(queues)
        if self.deadletter_queue:
            return [self.deadletter_queue]
        raise ImproperlyConfigured(f"No queue is bound to {exchange!r} with {routing_key!r}: add one to task_queues")

    def exchange_declare(self, exchange: str = "", type: str = "direct", *args: Any, **kwargs: Any) -> None:
        if not kwargs.get("passive"):
            _declared_types[exchange] = type or "direct"
        elif exchange not in self.get_exchanges():
            super().exchange_declare(exchange, type, *args, **kwargs)

    def exchange_delete(self, exchange: str, *_: object, **__: object) -> None:
        _declared_types.pop(exchange, None)
        for routing_key, _pattern, queue in self.get_table(exchange):
            self.queue_unbind(queue, exchange, routing_key)

    def queue_bind(self, queue: str, exchange: str = "", routing_key: str = "", *_: object, **__: object) -> None:
        if not queue.endswith(CONTROL_SUFFIX):
            _declared_bindings.add((queue, exchange or "amq.direct", routing_key))

    def queue_unbind(self, queue: str, exchange: str = "", routing_key: str = "", *_: object, **__: object) -> None:
        _declared_bindings.discard((queue, exchange or "amq.direct", routing_key))

    def queue_delete(self, queue: str, if_unused: bool = False, if_empty: bool = False, **_: object) -> None:
        if not if_empty:
            self._purge(queue)
        elif self._size(queue):
            return
        for bound, exchange, routing_key in self.list_bindings():
            if bound == queue:
                self.queue_unbind(queue, exchange, routing_key)

    def list_bindings(self) -> set[tuple[str, str, str]]:
        return _declared_bindings | {(queue, exchange.name, key) for queue, exchange, key in _configured_bindings()}

    def get_exchanges(self) -> list[str]:
        return list(_types_by_exchange())

    def get_table(self, exchange: str) -> list[Any]:
        prepare = self.typeof(exchange).prepare_bind
        return [prepare(queue, name, key, None) for queue, name, key in self.list_bindings() if name == exchange]

    def typeof(self, exchange: str, default: str = "direct") -> Any:
        return self.exchange_types[_types_by_exchange().get(exchange, default)]
