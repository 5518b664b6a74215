"""The kombu transport. It only publishes tasks: a consumer would see acknowledgements, and never how they end."""

from collections import defaultdict, deque
from collections.abc import Callable
from contextvars import ContextVar
from functools import cached_property
from queue import Empty
from typing import Any
from weakref import WeakSet

from celery._state import get_current_worker_task
from celery.exceptions import ImproperlyConfigured
from kombu import serialization
from kombu.transport import virtual
from kombu.transport.base import to_rabbitmq_queue_arguments

import synod
from synod.celery._batches import batch_groups, batches_by_connection
from synod.celery._broker_settings import broker_settings, check_queue_arguments
from synod.celery._cluster import join_cluster
from synod.celery._control import run_command
from synod.celery._errors import ClusterUnavailable, as_broker_errors
from synod.celery._event_channel import EventChannel, drop_published_event, is_event_exchange, is_event_queue
from synod.celery._limit_keys import KeyFunction, inheritance_option, key_properties, load_key_function
from synod.celery._messages import SENT_EVENT_PROPERTY, TaskMessage, queue_name, task_labels
from synod.celery._migrate import refuse_migration
from synod.celery._result_backend import check_result_backend
from synod.celery._revocations import UNSTARTED, purge
from synod.celery._routing import CONTROL_SUFFIX, applications
from synod.celery._submission import submit_jobs
from synod.client._request import PATIENT_TRY_SECONDS, Request

publisher: ContextVar[Callable[[TaskMessage], object]] = ContextVar("synod_publisher", default=TaskMessage.submit)
"""The worker replaces the publisher while a task runs, to keep the task's retry in the same job."""

_PRIORITY_SIGNS = {"redis": -1, "rabbitmq": 1}
_RECONNECTION = Request(
    "GET", "/v1/jobs:count", query={"states": ["assigned"]}, is_one_round=True, min_try_seconds=PATIENT_TRY_SECONDS
)
_ONLY_TASKS = (
    "Synod carries only Celery's tasks, in protocol 2. Start `celery synod-worker` in place of "
    "`celery worker`, and use another result backend than rpc://. `celery multi` starts only `celery worker`: "
    "let a service manager, such as systemd, start each `celery synod-worker` instead."
)

# Celery sends a remote command on one connection, and reads the replies from another.
_replies: defaultdict[str, deque[dict[str, Any]]] = defaultdict(deque)

_failed_connections: WeakSet[object] = WeakSet()
"""The connections on which a call has waited for the cluster in vain, and which haven't reached it since."""

batch_groups()


class Channel(EventChannel):
    _is_publishing = False
    """A producer prepares a message, declares its queue and publishes it. It has no use for the queue's length."""

    def prepare_message(self, *args: Any, **kwargs: Any) -> Any:
        self._is_publishing = True
        return super().prepare_message(*args, **kwargs)

    def prepare_queue_arguments(self, arguments: dict[str, Any], **options: object) -> Any:
        return to_rabbitmq_queue_arguments(arguments, **options)

    def queue_declare(self, queue: str = "", passive: bool = False, **options: Any) -> Any:
        """Only a task's queue is checked, because the queues for events and replies have a TTL that does no harm."""
        if self._is_publishing:
            try:
                check_queue_arguments(queue, options.get("arguments") or {})
            except ImproperlyConfigured:
                self._is_publishing = False
                raise
        return super().queue_declare(queue, passive, **options)

    def basic_publish(self, message: dict[str, Any], exchange: str, routing_key: str, **_: object) -> None:
        if self.closed:
            raise ClusterUnavailable("the channel is closed: connect again")
        try:
            if "task" in message["headers"]:
                self._send(self._copies_for_queues(message, exchange, routing_key))
            elif exchange.endswith(CONTROL_SUFFIX):
                self._run_command(message)
            elif is_event_exchange(exchange):
                drop_published_event(routing_key)
            else:
                raise NotImplementedError(_ONLY_TASKS)
        except ClusterUnavailable:
            _failed_connections.add(self.connection.client)
            raise
        finally:
            self._is_publishing = False

    def basic_consume(self, queue: str, *args: Any, **kwargs: Any) -> None:
        if not queue.endswith(CONTROL_SUFFIX) and queue not in self.event_patterns:
            raise NotImplementedError(_ONLY_TASKS)
        super().basic_consume(queue, *args, **kwargs)

    def after_reply_message_received(self, queue: str) -> None:
        _replies.pop(queue, None)

    @as_broker_errors(is_repeatable=True)
    def _size(self, queue: str) -> int:
        if self._is_publishing or queue.endswith(CONTROL_SUFFIX) or is_event_queue(queue):
            return 0
        return synod.default_client().count(queue=queue_name(queue), labels=task_labels(), states=UNSTARTED).total

    @as_broker_errors(is_repeatable=True)
    def _purge(self, queue: str) -> int:
        return purge(queue)

    def _get(self, queue: str, timeout: float | None = None) -> dict[str, Any]:
        if queue in self._listeners:
            return self.next_event(queue)
        if not queue.endswith(CONTROL_SUFFIX):
            raise NotImplementedError(_ONLY_TASKS)
        if not _replies[queue]:
            raise Empty
        return _replies[queue].popleft()

    def _copies_for_queues(self, message: dict[str, Any], exchange: str, routing_key: str) -> list[TaskMessage]:
        priority = self.connection.priority_sign * int(message["properties"].get("priority") or 0)
        if any(app.conf.task_send_sent_event for app in applications()):
            message["properties"][SENT_EVENT_PROPERTY] = True
        connection = self.connection
        message["properties"] |= key_properties(message, connection.key_function, connection.inherit_limit_key)
        if not exchange:
            return [TaskMessage.of_published(message, routing_key, priority)]
        route = {"exchange": exchange, "routing_key": routing_key}
        own_queue = _queue_of_retry(message["headers"], route)
        copies = []
        for queue in [own_queue] if own_queue else self.route(exchange, routing_key):
            properties = message["properties"] | {"delivery_info": route | {"queue": queue}}
            copies.append(TaskMessage.of_published(message | {"properties": properties}, queue, priority))
        return copies

    def _send(self, copies: list[TaskMessage]) -> None:
        batch = batches_by_connection.get(self.connection.client)
        with as_broker_errors(is_repeatable=True):
            if batch and batch.has_sent_first:
                for copy in copies:
                    batch.add(copy)
            elif len(copies) == 1:
                publisher.get()(copies[0])
            else:
                submit_jobs([copy.job_spec() for copy in copies])
        if batch:
            batch.has_sent_first = True

    @as_broker_errors(is_repeatable=False)
    def _run_command(self, message: dict[str, Any]) -> None:
        content_type, encoding = message["content-type"], message["content-encoding"]
        command = serialization.loads(message["body"], content_type, encoding, accept=[content_type])
        for reply in run_command(command):
            *_, body = serialization.dumps(reply, serialization.registry.type_to_name[content_type])
            properties = {"delivery_tag": command["ticket"]}
            queue = "{routing_key}.{exchange}".format_map(command["reply_to"])
            _replies[queue].append(self.prepare_message(body, None, content_type, encoding, None, properties))


def _queue_of_retry(headers: dict[str, Any], route: dict[str, str]) -> str | None:
    """A retry with an unchanged route stays in its queue, because the worker may not know the sender's bindings."""
    task = get_current_worker_task()
    if task is None or headers["id"] != task.request.id or headers["retries"] <= task.request.retries:
        return None
    delivery = (task.request.properties or {}).get("delivery_info", {})
    return delivery.get("queue") if route.items() <= delivery.items() else None


class Transport(virtual.Transport):
    """Submits each task as a job, through `synod.default_client()`."""

    Channel = Channel
    driver_type = driver_name = "synod"
    can_parse_url = True
    connection_errors = (*virtual.Transport.connection_errors, ClusterUnavailable)

    def __init__(self, client: Any, **kwargs: Any) -> None:
        super().__init__(client, **kwargs)
        refuse_migration()
        self.settings = broker_settings(client)
        # A list with one URL would make kombu parse that URL by its own rules at each retry.
        client.cycle = None
        order = self.settings.options.get("priority_order", "redis")
        if order not in _PRIORITY_SIGNS:
            raise ImproperlyConfigured(f'The transport option priority_order is "redis" or "rabbitmq", not {order!r}')
        self.priority_sign = _PRIORITY_SIGNS[order]
        self.inherit_limit_key = inheritance_option(self.settings.options)

    def as_uri(self, uri: str, include_password: bool = False, mask: str = "**") -> str:
        """kombu's own method fails on a list of hosts. A valid URL has no password to hide."""
        return uri

    @cached_property
    def key_function(self) -> KeyFunction | None:
        """Imported at its first use, because its module may need Django to be set up."""
        return load_key_function(self.settings.options.get("limit_key"))

    @as_broker_errors(is_repeatable=True)
    def establish_connection(self) -> Any:
        """Makes a call, because health checks take a connection as proof that the broker is up."""
        for app in applications():
            check_result_backend(app)
        join_cluster(self.settings)
        client = synod.default_client()
        if self.client in _failed_connections:
            # The client's deadline has passed once. From here on, kombu's retry policy decides how long to wait.
            client._calls.send(_RECONNECTION, self.client.connect_timeout or None)
        else:
            _failed_connections.add(self.client)
            client.count(states=["assigned"])
        _failed_connections.discard(self.client)
        return super().establish_connection()
