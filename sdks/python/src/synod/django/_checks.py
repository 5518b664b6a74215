"""System checks, which `manage.py check`, `runserver`, `test` and `synod_worker` run."""

from typing import Any

from django.conf import settings
from django.core import checks

import synod
from synod.django import _settings


def check_settings(**_: Any) -> list[checks.CheckMessage]:
    if problems := list(_settings.problems()):
        return [checks.Error(problem, id="synod.E001") for problem in problems]
    given = _settings.read()
    messages: list[checks.CheckMessage] = []
    for key in _settings.RULES:
        if hasattr(settings, f"SYNOD_{key}") and key not in getattr(settings, "SYNOD", {}):
            hint = f'Write SYNOD = {{"{key}": ...}}.'
            messages.append(checks.Warning(f"The setting SYNOD_{key} has no effect.", hint, id="synod.W001"))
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


def check_deployment(**_: Any) -> list[checks.CheckMessage]:
    if any(_settings.problems()) or not _settings.read().get("EAGER"):
        return []
    message = 'SYNOD["EAGER"] is True, so tasks run inside the code that submits them.'
    return [checks.Warning(message, "Use it only in tests and in development.", id="synod.W004")]
