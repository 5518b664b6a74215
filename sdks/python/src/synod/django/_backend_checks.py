"""System checks of an entry in the setting TASKS, and of the tasks that use it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING, Any

from django.core import checks

from synod.django import _discovery
from synod.django._names import HANDLER_NAME, QUEUE_NAME
from synod.django._tasks_api import Task

if TYPE_CHECKING:
    from synod.django.backend import SynodBackend

_KEYS = ("BACKEND", "QUEUES", "OPTIONS")


def check_entry(alias: str, entry: Mapping[str, Any]) -> Iterator[checks.CheckMessage]:
    setting = f"TASKS[{alias!r}]"
    if entry.get("OPTIONS"):
        message = f"{setting} has OPTIONS, but SynodBackend takes none."
        yield checks.Error(message, "The setting SYNOD says how to reach the cluster.", id="synod.E003")
    for key in entry:
        if key not in _KEYS:
            message = f"{setting}[{key!r}] has no effect."
            yield checks.Error(message, "SynodBackend reads only BACKEND and QUEUES.", id="synod.E009")
    queues = entry.get("QUEUES", ())
    if isinstance(queues, str) and queues:
        message = f"{setting}['QUEUES'] must be a list of names, not a string."
        yield checks.Error(message, f"Write [{queues!r}].", id="synod.E004")
        return
    for queue in queues:
        if not QUEUE_NAME.accepts(queue):
            message = f"{setting}['QUEUES'] has {queue!r}, which Synod refuses as the name of a queue."
            yield checks.Error(message, QUEUE_NAME.hint, id="synod.E005")


def check_tasks(backend: SynodBackend) -> Iterator[checks.CheckMessage]:
    """Most management commands run the checks, so all tasks are imported only if the setting lists no queues."""
    try:
        if backend.queues:
            _discovery.import_urls()
        else:
            _discovery.import_tasks()
    except Exception as error:
        yield checks.Warning(f"Some tasks can't be checked, because an import fails: {error!r}", id="synod.W006")
    for task in _discovery.loaded(Task):
        if task.backend == backend.alias and not backend.queues and not QUEUE_NAME.accepts(task.queue_name):
            message = f"The task {task.module_path} has the queue {task.queue_name!r}, whose name Synod refuses."
            yield checks.Error(message, QUEUE_NAME.hint, id="synod.E005")
        queues = sorted(filter(QUEUE_NAME.accepts, backend.queues or [task.queue_name]))
        names = [backend.handler_name(task, queue) for queue in queues]
        if refused := [name for name in names if not HANDLER_NAME.accepts(name)]:
            message = f"The task {task.module_path} needs the handler {refused[0]!r}, whose name Synod refuses."
            yield checks.Error(message, HANDLER_NAME.hint, id="synod.E006")
