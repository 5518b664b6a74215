"""Reads a connection's settings, and refuses those of another broker that Synod would ignore at the cost of a task."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from celery.exceptions import ImproperlyConfigured

from synod.celery._broker_url import OWN_OPTIONS, SCHEME, BrokerUrl, parse_broker_url

OBEYED_OPTIONS = {
    *OWN_OPTIONS,
    "callback",
    "connect_retries_timeout",
    "deadletter_queue",
    "errback",
    "interval_max",
    "interval_start",
    "interval_step",
    "max_retries",
    "polling_interval",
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

# A prefix has no dots, because the queue `b.c` of the prefix `a` would be the queue `c` of the prefix `a.b`.
_QUEUE_PREFIX = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]{0,31}")
# The revocations of applications without a prefix wait in the queue `celery.revoked`.
_RESERVED_PREFIX = "celery"


@dataclass(frozen=True)
class BrokerSettings:
    url: BrokerUrl
    options: Mapping[str, Any]
    """The transport options. A parameter of the URL replaces the option of the same name."""

    @property
    def queue_prefix(self) -> str | None:
        """The prefix is empty if the application has chosen to have none, and None if it has not chosen."""
        return self.options.get("queue_prefix")


def broker_settings(connection: Any) -> BrokerSettings:
    """Takes kombu's connection, and raises ImproperlyConfigured unless Synod can do what that asks for."""
    url = parse_broker_url(connection.hostname or "")
    # kombu turns to the alternative URLs during an outage, and would leave tasks on a broker that nobody reads.
    if any(alternative != connection.hostname for alternative in connection.alt):
        raise ImproperlyConfigured(
            "Give the broker one URL, without alternatives. The client fails over by itself if the URL lists the "
            f"coordinators with commas, as in {SCHEME}a:7401,b:7401."
        )
    settings = BrokerSettings(url, {**connection.transport_options, **url.options})
    _check_queue_prefix(settings.queue_prefix)
    if str(connection.virtual_host) not in _DEFAULT_VIRTUAL_HOSTS:
        require_choice_of_prefix(settings, "broker_vhost")
    for name, value in settings.options.items():
        if name in _SEPARATING_OPTIONS:
            if value:
                require_choice_of_prefix(settings, f"the transport option {name}")
        elif name not in OBEYED_OPTIONS and name not in _HARMLESS_OPTIONS:
            raise ImproperlyConfigured(
                f"Synod has no transport option {name!r}: remove it from broker_transport_options. "
                f"Synod's own options are {', '.join(OWN_OPTIONS)}."
            )
    return settings


def check_url_path(settings: BrokerSettings) -> None:
    """Runs only when a connection is opened, because `celery report` creates one without the transport options."""
    if settings.url.has_path:
        require_choice_of_prefix(settings, "a database or a virtual host in the broker's URL")


def require_choice_of_prefix(settings: BrokerSettings, separator: str) -> None:
    """`separator` names the setting that has kept the application apart from others on its old broker."""
    if settings.queue_prefix is None:
        raise ImproperlyConfigured(
            f"Synod doesn't keep applications apart by {separator}, so one could run another's tasks. Choose a prefix "
            f"for this application's queues in the broker's URL, as in {SCHEME}a:7401?queue_prefix=shop, or choose "
            "none with an empty queue_prefix= if no other application on the cluster has the same queue names. A new "
            "prefix strands the tasks that already wait on Synod, so keep a worker without it until they have run."
        )


def _check_queue_prefix(prefix: object) -> None:
    if prefix == _RESERVED_PREFIX:
        raise ImproperlyConfigured(f"The queue_prefix {prefix!r} is reserved: use your application's name.")
    if prefix not in (None, "") and not (isinstance(prefix, str) and _QUEUE_PREFIX.fullmatch(prefix)):
        raise ImproperlyConfigured(
            f"The queue_prefix {prefix!r} is invalid. Use up to 32 letters, digits, - and _, beginning with a letter "
            "or a digit, as in shop-staging. Synod puts a dot between the prefix and the queue's name."
        )


def check_queue_arguments(queue: str, arguments: Mapping[str, object]) -> None:
    """With arguments such as x-message-ttl and x-dead-letter-exchange, RabbitMQ expires tasks or passes them on."""
    if refused := sorted(arguments.keys() - _HARMLESS_QUEUE_ARGUMENTS):
        raise ImproperlyConfigured(
            f"Synod can't obey {', '.join(refused)} of the queue {queue}: remove that from task_queues. Use a task's "
            "expires, countdown or link_error instead, or the limits of `synod queue set`."
        )
