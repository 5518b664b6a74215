"""System checks, which `manage.py check`, `runserver`, `test` and `synod_worker` run."""

import os
import sys
from collections.abc import Callable
from typing import Any, cast

from django.conf import settings
from django.core import checks

import synod
from synod.django import _discovery, _settings
from synod.django._names import HANDLER_NAME, QUEUE_NAME

_BACKEND = "synod.django.backend.SynodBackend"


def register() -> None:
    checks.register(check_settings, "synod")
    checks.register(check_handlers, "synod")
    checks.register(check_deployment, "synod", deploy=True)
    entries = getattr(settings, "TASKS", None) if settings.is_overridden("TASKS") else None
    if isinstance(entries, dict) and any(isinstance(entry, dict) and "BACKEND" in entry for entry in entries.values()):
        checks.register(_tasks_api_check(), "synod")


def _tasks_api_check() -> Callable[..., Any]:
    """Django checks its task backends only if something has imported the Tasks API before the checks start."""
    try:
        from synod.django._tasks_api import check_tasks
    except ImportError as error:
        # Another backend may work with an older django-tasks.
        is_ours = any(entry.get("BACKEND") == _BACKEND for entry in settings.TASKS.values())
        messages = [checks.Error(f"{error}.", id="synod.E007")] if is_ours else []
        return lambda **_: messages
    return cast("Callable[..., Any]", check_tasks)


def check_settings(**_: Any) -> list[checks.CheckMessage]:
    if problems := list(_settings.problems()):
        return [checks.Error(problem, id="synod.E001") for problem in problems]
    given = _settings.read()
    messages: list[checks.CheckMessage] = []
    for key in _settings.RULES:
        name = f"SYNOD_{key}"
        value = getattr(settings, name, None)
        # The environment variable of the same name does have an effect, and a setting may only be its copy.
        is_copy = key in _settings.CONNECTION_KEYS and str(value) == os.environ.get(name)
        if value and not is_copy and key not in getattr(settings, "SYNOD", {}):
            hint = f'Write SYNOD = {{"{key}": ...}}.'
            messages.append(checks.Error(f"The setting {name} has no effect.", hint, id="synod.E008"))
    if "EAGER" not in given and getattr(settings, "CELERY_TASK_ALWAYS_EAGER", False):
        message = "CELERY_TASK_ALWAYS_EAGER doesn't apply to Synod's tasks, which are sent to the cluster."
        messages.append(checks.Warning(message, 'Set SYNOD["EAGER"] to True or False.', id="synod.W002"))
    if not given.get("EAGER"):
        try:
            # Creating a client checks the addresses and reads the TLS files. It doesn't connect.
            synod.Client(**_settings.client_arguments()).close()
        except synod.SynodError as error:
            messages.append(checks.Warning(f"Jobs can't be submitted: {error}", id="synod.W003"))
    return messages


def check_handlers(**_: Any) -> list[checks.CheckMessage]:
    """Only `manage.py check` imports all tasks. Other commands check those that the apps and the URLconf import."""
    messages: list[checks.CheckMessage] = []
    try:
        _discovery.import_urls()
        if sys.argv[1:2] == ["check"]:
            _discovery.import_tasks()
        for handler in _discovery.loaded(synod.Handler):
            handler.check_types()
            messages += [checks.Warning(problem, id="synod.W007") for problem in handler._impossible_annotations()]
    except Exception as error:
        messages.append(checks.Warning(f"Some tasks can't be checked: {error!r}", id="synod.W006"))
    for handler in _discovery.loaded(synod.Handler):
        queue = handler.options.get("queue")
        if queue and not QUEUE_NAME.accepts(queue):
            message = f"The task {handler.name} has the queue {queue!r}, whose name Synod refuses."
            messages.append(checks.Error(message, QUEUE_NAME.hint, id="synod.E005"))
        if not HANDLER_NAME.accepts(handler.name):
            message = f"The task {handler.name} has a name that Synod refuses."
            messages.append(checks.Error(message, HANDLER_NAME.hint, id="synod.E006"))
    return messages


def check_deployment(**_: Any) -> list[checks.CheckMessage]:
    if not _settings.is_eager():
        return []
    message = 'SYNOD["EAGER"] is True, so tasks run inside the code that submits them.'
    return [checks.Warning(message, "Use it only in tests and in development.", id="synod.W004")]
