"""Django's Tasks API, from Django 6 or from its backport, the package django-tasks.

Django's `Task` and `TaskResult` are generic only in type stubs. A module that writes `Task[...]` in an annotation
therefore needs `from __future__ import annotations`.
"""

from __future__ import annotations

import sys
from typing import TYPE_CHECKING, Any

import django
from django.conf import settings

if TYPE_CHECKING or django.VERSION < (6,) or "django_tasks" in settings.INSTALLED_APPS:
    try:
        from django_tasks import signals, task_backends
        from django_tasks.backends.base import BaseTaskBackend
        from django_tasks.base import Task, TaskContext, TaskError, TaskResult, TaskResultStatus
        from django_tasks.checks import check_tasks
        from django_tasks.exceptions import TaskResultDoesNotExist
        from django_tasks.utils import normalize_json
    except ImportError as error:
        raise ImportError("Synod's backend needs Django 6, or the package django-tasks from 0.12 on") from error
else:
    from django.tasks import signals, task_backends
    from django.tasks.backends.base import BaseTaskBackend
    from django.tasks.base import Task, TaskContext, TaskError, TaskResult, TaskResultStatus
    from django.tasks.checks import check_tasks
    from django.tasks.exceptions import TaskResultDoesNotExist
    from django.utils.json import normalize_json

__all__ = [
    "BaseTaskBackend",
    "Task",
    "TaskContext",
    "TaskError",
    "TaskResult",
    "TaskResultDoesNotExist",
    "TaskResultStatus",
    "check_tasks",
    "missing_result",
    "normalize_json",
    "send_signal",
    "signals",
    "task_backends",
]


def send_signal(name: str, sender: type, result: TaskResult[Any], *, robust: bool = False) -> None:
    for signal in _from_each_package("signals", name):
        (signal.send_robust if robust else signal.send)(sender, task_result=result)


def missing_result(result_id: str) -> Exception:
    """Returns an error that can be caught as the `TaskResultDoesNotExist` of either package."""
    classes = tuple(_from_each_package("exceptions", "TaskResultDoesNotExist"))
    error_class = classes[0] if len(classes) == 1 else type("TaskResultDoesNotExist", classes, {})
    error: Exception = error_class(result_id)
    return error


def _from_each_package(module: str, name: str) -> list[Any]:
    """A project on Django 6 may use `django.tasks`, while one of its libraries still uses `django_tasks`."""
    paths = (f"django.tasks.{module}", f"django_tasks.{module}")
    return [getattr(sys.modules[path], name) for path in paths if path in sys.modules]
