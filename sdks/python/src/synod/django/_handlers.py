"""Collects the handlers that a Django project has."""

from typing import Any

from django.conf import settings
from django.utils.module_loading import import_string

from synod.django import _discovery
from synod.handlers import Handler


def project_handlers() -> list[Handler[Any, Any]]:
    """Imports the project's tasks, and returns them with a handler for each task of Django's Tasks API."""
    _discovery.import_tasks()
    handlers: list[Handler[Any, Any]] = _discovery.loaded(Handler)
    if _uses_tasks_backend():
        from synod.django.backend import declared_handlers

        handlers += declared_handlers()
    return handlers


def _uses_tasks_backend() -> bool:
    """Doesn't import the backend unless the settings name it, because the Tasks API may not be installed."""
    entries = getattr(settings, "TASKS", None)
    if not isinstance(entries, dict):
        return False
    classes = [import_string(entry["BACKEND"]) for entry in entries.values() if "BACKEND" in entry]
    return any(base.__module__ == "synod.django.backend" for cls in classes for base in cls.__mro__)
