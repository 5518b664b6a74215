"""Refuses the settings of another broker that Synod would ignore at the cost of a task. Senders check these too."""

from collections.abc import Mapping
from typing import Any

from celery.exceptions import ImproperlyConfigured

_URL = "synod://"

OBEYED_OPTIONS = {
    "callback",
    "connect_retries_timeout",
    "deadletter_queue",
    "errback",
    "inherit_limit_key",
    "interval_max",
    "interval_start",
    "interval_step",
    "limit_key",
    "max_retries",
    "polling_interval",
    "priority_order",
}

# These options of Redis, RabbitMQ and SQS don't decide whether a task runs, or which application runs it.
_HARMLESS_OPTIONS = {
    "ack_emulation",
    "body_encoding",
    "channel_max",
    "client-config",
    "client_name",
    "client_properties",
    "confirm_publish",
    "confirm_timeout",
    "fanout_patterns",
    "fanout_prefix",
    "fetch_message_attributes",
    "frame_max",
    "health_check_interval",
    "is_secure",
    "max_connections",
    "min_other_sentinels",
    "port",
    "priority_steps",
    "queue_order_strategy",
    "queue_tags",
    "read_timeout",
    "reauth_check_interval",
    "region",
    "result_chord_ordered",
    "retry_on_timeout",
    "retry_policy",
    "sentinel_fanout_compat",
    "sentinel_kwargs",
    "sep",
    "socket_connect_timeout",
    "socket_keepalive",
    "socket_keepalive_options",
    "socket_settings",
    "socket_timeout",
    "sts_role_arn",
    "sts_token_buffer_time",
    "sts_token_timeout",
    "supports_fanout",
    "unacked_index_key",
    "unacked_key",
    "unacked_mutex_expire",
    "unacked_mutex_key",
    "unacked_restore_interval",
    "unacked_restore_limit",
    "unacked_restore_throttle",
    "visibility_timeout",
    "wait_time_seconds",
    "write_timeout",
}
_SEPARATING_OPTIONS = {"global_keyprefix", "master_name", "predefined_queues", "queue_name_prefix"}
# On Redis, the virtual host is the number of the database.
_DEFAULT_VIRTUAL_HOSTS = {"/", "0", "/0"}

_HARMLESS_QUEUE_ARGUMENTS = {"x-expires", "x-ha-policy", "x-max-priority", "x-queue-mode", "x-queue-type"}

_HOW_TO_SEPARATE = (
    "Applications on one cluster share each queue of the same name, so one could run another's tasks. Give this "
    "application a cluster of its own, or queue names of its own in task_default_queue, task_queues, task_routes and "
    "-Q. Tasks that already wait on Synod stay in their queue, so keep a worker for it until it is empty."
)


def check_connection(connection: Any) -> None:
    """Raises ImproperlyConfigured unless Synod can do what kombu's connection asks for."""
    # kombu turns to the alternative URLs during an outage, and would leave tasks on a broker that nobody reads.
    if any(url != _URL for url in (connection.hostname, *connection.alt)):
        raise ImproperlyConfigured(
            f'Set broker_url, and any broker_read_url or broker_write_url, to "{_URL}" alone. Give the '
            f"cluster's address in SYNOD_ADDRESS. The URL can't name a database or a virtual host. {_HOW_TO_SEPARATE}"
        )
    if str(connection.virtual_host) not in _DEFAULT_VIRTUAL_HOSTS:
        raise ImproperlyConfigured(f"Synod has no virtual hosts. {_HOW_TO_SEPARATE} Then remove broker_vhost.")
    for name, value in connection.transport_options.items():
        if name in _SEPARATING_OPTIONS:
            if value:
                raise ImproperlyConfigured(
                    f"Synod can't keep applications apart by {name}. {_HOW_TO_SEPARATE} "
                    f"Then remove {name} from broker_transport_options."
                )
        elif name not in OBEYED_OPTIONS and name not in _HARMLESS_OPTIONS:
            raise ImproperlyConfigured(
                f"Synod has no transport option {name!r}: remove it from broker_transport_options. "
                "Synod's own options are limit_key, inherit_limit_key and priority_order."
            )


def check_queue_arguments(queue: str, arguments: Mapping[str, object]) -> None:
    """With arguments such as x-message-ttl and x-dead-letter-exchange, RabbitMQ expires tasks or passes them on."""
    if refused := sorted(arguments.keys() - _HARMLESS_QUEUE_ARGUMENTS):
        raise ImproperlyConfigured(
            f"Synod can't obey {', '.join(refused)} of the queue {queue}: remove that from task_queues. Use a task's "
            "expires, countdown or link_error instead, or the limits of `synod queue set`."
        )
