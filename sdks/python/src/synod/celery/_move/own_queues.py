"""Finds the queues that belong to an application."""

from contextlib import suppress
from typing import Any


def own_queues(app: Any) -> list[str]:
    """Returns the default queue, `task_queues`, and the queues to which the application sends its own tasks.

    A route for a task that the application doesn't have leads to another application's queue, which is left out.
    """
    # Iterating gives kombu's queues, or their names if the setting is a dict.
    queues = [app.conf.task_default_queue, *(app.conf.task_queues or [])]
    for name, task in app.tasks.items():
        queues.append(getattr(task, "queue", None))
        # A router that needs the task's arguments can't be asked.
        with suppress(Exception):
            queues.append(app.amqp.router.route({}, name, task_type=task).get("queue"))
    for entry in app.conf.beat_schedule.values():
        if entry.get("task") in app.tasks:
            queues.append(entry.get("options", {}).get("queue"))
    return sorted({_name_of(queue) for queue in queues if queue})


def _name_of(queue: Any) -> str:
    """Takes a kombu queue, a name, or a member of a string enum."""
    return str.__str__(queue if isinstance(queue, str) else queue.name)
