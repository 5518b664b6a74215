"""Answers Celery's remote commands from what the cluster knows, so a busy worker answers as quickly as an idle one."""

from __future__ import annotations

import signal
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timezone
from functools import cached_property
from typing import TYPE_CHECKING, Any

from billiard.common import TERM_SIGNAME
from celery import platforms
from celery.utils.functional import maybe_list

from synod.celery._inspection import active_tasks, find_tasks, reserved_tasks, revoked_ids, scheduled_tasks
from synod.celery._nodes import online_nodes, queues_of, sole_workers
from synod.celery._revocations import revoke

if TYPE_CHECKING:
    from synod.models import Worker


@dataclass
class _Command:
    """A command's arguments, and what the replies of all its workers share."""

    arguments: dict[str, Any]
    nodes: dict[str, Worker]

    @cached_property
    def revoked(self) -> list[str]:
        return revoked_ids()


_REPLIES: dict[str, Callable[[Worker, _Command], object]] = {
    "ping": lambda *_: {"ok": "pong"},
    "revoke": lambda *_: {"ok": "tasks flagged as revoked"},
    "terminate": lambda *_: {"ok": "tasks flagged as revoked"},
    # Listeners make the events themselves, so events are always on, and heartbeats need no request.
    "enable_events": lambda *_: {"ok": "task events already enabled"},
    "heartbeat": lambda *_: None,
    "active": lambda worker, command: active_tasks(worker, safe=bool(command.arguments.get("safe"))),
    "reserved": lambda worker, _: reserved_tasks(worker),
    "scheduled": lambda worker, command: scheduled_tasks(worker, command.nodes),
    "query_task": lambda worker, command: find_tasks(worker, command.nodes, _task_ids(command.arguments["ids"])),
    "revoked": lambda _, command: command.revoked,
    "active_queues": lambda worker, _: [_queue_info(queue) for queue in queues_of(worker)],
    "registered": lambda worker, _: [name for name in worker.handlers if not name.startswith("celery.")],
    "stats": lambda worker, _: _stats(worker),
}

_RESIZE = "start the worker again with another -c, or limit its queue with `synod queue set QUEUE --max-running N`"
_COUNTERPARTS = {
    "add_consumer": "start the worker again with another -Q. After a cordon, use `synod worker undrain WORKER`",
    "cancel_consumer": "use `synod worker cordon WORKER`, or `synod queue pause QUEUE` for all workers",
    "shutdown": "send the worker SIGTERM. `synod worker drain WORKER` empties it, and leaves it running",
    "pool_restart": "send the worker SIGHUP",
    "pool_grow": _RESIZE,
    "pool_shrink": _RESIZE,
    "autoscale": _RESIZE,
    "rate_limit": "use `synod queue set QUEUE --rate 10/1m`, which counts across all workers",
    "time_limit": "pass time_limit to apply_async, or start the worker again with --time-limit",
    "revoke_by_stamped_headers": "revoke the tasks by their ids",
    "disable_events": "workers send no events, so there is nothing to turn off",
    "conf": "`celery -A proj report` prints the application's settings",
    "report": "`celery -A proj report` prints the application's settings",
}


def run_command(command: dict[str, Any]) -> list[dict[str, object]]:
    """Returns each worker's reply under its node name, if the command asks for replies."""
    method, arguments = command["method"], command["arguments"]
    if method not in _REPLIES:
        advice = _COUNTERPARTS.get(method, "`synod worker show WORKER` has what the cluster knows of a worker")
        raise NotImplementedError(f"Synod has no remote command {method}: {advice}")
    if method in ("revoke", "terminate"):
        terminates = method == "terminate" or arguments.get("terminate")
        terminate_with = _signal_number(arguments.get("signal") or TERM_SIGNAME) if terminates else None
        revoke(_task_ids(arguments["task_id"]), terminate_with=terminate_with)
    nodes = online_nodes() if "reply_to" in command else {}
    reachable = sole_workers(nodes) | nodes
    reply, shared = _REPLIES[method], _Command(arguments, nodes)
    return [{name: reply(reachable[name], shared)} for name in command["destination"] or nodes if name in reachable]


def _queue_info(name: str) -> dict[str, object]:
    """Flower's page of a worker fails without these fields. The cluster knows no bindings."""
    unknown = dict.fromkeys(["exchange", "routing_key", "alias", "queue_arguments", "binding_arguments"])
    return {"name": name, "durable": True, "exclusive": False, "auto_delete": False, "no_ack": False} | unknown


def _stats(worker: Worker) -> dict[str, object]:
    """Status pages fail without these fields. The cluster keeps no totals for a worker."""
    uptime = datetime.now(timezone.utc) - worker.registered_at
    return {
        "broker": {"transport": "synod"},
        "pool": {"max-concurrency": worker.capacity},
        "total": {},
        "uptime": max(0, round(uptime.total_seconds())),
    }


def _task_ids(argument: object) -> list[str]:
    """An empty id is left out, because it would select the jobs of all tasks."""
    return [str(task_id) for task_id in maybe_list(argument) or [] if task_id]


def _signal_number(name: str | int) -> int:
    if name in (9, "KILL", "SIGKILL"):
        # A sender on Windows doesn't know this signal.
        return 9
    with suppress(AttributeError, TypeError):
        if (number := platforms.signals.signum(name)) in signal.valid_signals():
            return number
    raise ValueError(f"There is no signal {name!r}: give a number, or a name such as SIGTERM")
