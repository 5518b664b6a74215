"""The kombu transport. It only publishes: a consumer would see acknowledgements, and never how a task has ended."""

from collections import defaultdict, deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from queue import Empty
from typing import Any

from celery import current_app
from celery.exceptions import ImproperlyConfigured
from kombu import serialization
from kombu.exceptions import OperationalError
from kombu.transport import virtual

import synod
from synod.celery._control import run_command
from synod.celery._messages import TASK_LABELS, TaskMessage, queue_name
from synod.celery._revocations import UNSTARTED, purge

publisher: ContextVar[Callable[[TaskMessage], object]] = ContextVar("synod_publisher", default=TaskMessage.submit)
"""The worker replaces the publisher while a task runs, to keep the task's retry in the same job."""

_CONTROL_SUFFIX = ".pidbox"
_PRIORITY_SIGNS = {"redis": -1, "rabbitmq": 1}
_ONLY_TASKS = (
    "Synod carries only Celery's tasks, in protocol 2. Start `python -m synod worker --celery` in place of "
    "`celery worker`, use another result backend than rpc://, and the console in place of Flower."
)

# Celery sends a remote command on one connection, and reads the replies from another.
_replies: defaultdict[str, deque[dict[str, Any]]] = defaultdict(deque)


@contextmanager
def _as_broker_errors() -> Iterator[None]:
    """Applications catch OperationalError. kombu doesn't publish again after it, which could run a task twice."""
    try:
        yield
    except (synod.UnavailableError, synod.ResourceExhaustedError) as error:
        raise OperationalError(str(error)) from error


class Channel(virtual.Channel):
    @_as_broker_errors()
    def basic_publish(self, message: dict[str, Any], exchange: str, routing_key: str, **_: object) -> None:
        if "task" in message["headers"]:
            priority = self.connection.priority_sign * int(message["properties"].get("priority") or 0)
            for queue in self._route(exchange, routing_key):
                publisher.get()(TaskMessage.of_published(message, queue, priority))
        elif exchange.endswith(_CONTROL_SUFFIX):
            self._run_command(message)
        elif exchange != current_app.conf.event_exchange:
            raise NotImplementedError(_ONLY_TASKS)

    def basic_consume(self, queue: str, *args: Any, **kwargs: Any) -> None:
        if not queue.endswith(_CONTROL_SUFFIX):
            raise NotImplementedError(_ONLY_TASKS)
        super().basic_consume(queue, *args, **kwargs)

    @_as_broker_errors()
    def queue_declare(self, queue: str, passive: bool = False, **kwargs: Any) -> Any:
        """A passive declaration is how applications ask for the length of a queue."""
        declared = super().queue_declare(queue, **kwargs)
        if not passive:
            return declared
        counts = synod.default_client().count(queue=queue_name(queue), labels=TASK_LABELS, states=UNSTARTED)
        return declared._replace(message_count=counts.total)

    def after_reply_message_received(self, queue: str) -> None:
        _replies.pop(queue, None)

    @_as_broker_errors()
    def _purge(self, queue: str) -> int:
        return purge(queue)

    def _get(self, queue: str, timeout: float | None = None) -> dict[str, Any]:
        if not queue.endswith(_CONTROL_SUFFIX):
            raise NotImplementedError(_ONLY_TASKS)
        if not _replies[queue]:
            raise Empty
        return _replies[queue].popleft()

    def _route(self, exchange: str, routing_key: str) -> list[str]:
        if not exchange:
            return [routing_key]
        if self.typeof(exchange).type == "fanout":
            raise NotImplementedError(f"Synod can't send a task to the fanout exchange {exchange!r}: name one queue")
        # The cluster keeps no bindings, so they come from the sender's own configuration.
        for queue in list(current_app.amqp.queues.values()):
            queue.declare(channel=self)
        table = self.get_table(exchange) if exchange in self.get_exchanges() else []
        if queues := self.typeof(exchange).lookup(table, exchange, routing_key, None):
            return sorted(queues)
        raise ImproperlyConfigured(f"No queue is bound to {exchange!r} with {routing_key!r}: add one to task_queues")

    def _run_command(self, message: dict[str, Any]) -> None:
        content_type, encoding = message["content-type"], message["content-encoding"]
        command = serialization.loads(message["body"], content_type, encoding, accept=[content_type])
        for reply in run_command(command):
            *_, body = serialization.dumps(reply, serialization.registry.type_to_name[content_type])
            properties = {"delivery_tag": command["ticket"]}
            queue = "{routing_key}.{exchange}".format_map(command["reply_to"])
            _replies[queue].append(self.prepare_message(body, None, content_type, encoding, None, properties))


class Transport(virtual.Transport):
    """Submits each task as a job, through `synod.default_client()`."""

    Channel = Channel
    driver_type = driver_name = "synod"
    can_parse_url = True

    def __init__(self, client: Any, **kwargs: Any) -> None:
        super().__init__(client, **kwargs)
        if client.hostname != "synod://":
            raise ImproperlyConfigured('Set broker_url to "synod://", and give the cluster\'s address in SYNOD_ADDRESS')
        order = client.transport_options.get("priority_order", "redis")
        if order not in _PRIORITY_SIGNS:
            raise ImproperlyConfigured(f'The transport option priority_order is "redis" or "rabbitmq", not {order!r}')
        self.priority_sign = _PRIORITY_SIGNS[order]

    @_as_broker_errors()
    def establish_connection(self) -> Any:
        # Health checks take a connection as proof that the broker is up.
        synod.default_client().count(states=["assigned"])
        return super().establish_connection()
