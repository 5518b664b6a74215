"""Imports a project's tasks."""

import importlib
import logging
import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import TypeVar

from django.apps import AppConfig, apps
from django.conf import settings
from django.utils.module_loading import module_has_submodule

from synod.django import _settings
from synod.django._declarations import declares_task, outline_of

Value = TypeVar("Value")

_TASK_DECORATOR = re.compile(rb"^@(\w+\.)?(task|handler)\b", re.MULTILINE)
_TASK_IMPORT = re.compile(rb"^(from|import) (synod|django[._]tasks|django import tasks)\b", re.MULTILINE)
_NOT_APPLICATION_CODE = re.compile(r"tests?|test_.*|.*_tests?|conftest|migrations|node_modules|__main__")


def import_tasks() -> None:
    """Imports each app's `tasks`, its other modules that declare a task, and SYNOD["IMPORTS"]."""
    for app in apps.get_app_configs():
        if module_has_submodule(app.module, "tasks"):
            importlib.import_module(f"{app.name}.tasks")
    for name in _settings.read().get("IMPORTS", ()):
        importlib.import_module(name)
    import_urls()
    for app in apps.get_app_configs():
        if not app.name.startswith(("django.", "synod.")):
            _import_other_modules(app)
    outline_of.cache_clear()


def import_urls() -> None:
    """The views may import further tasks, and connect signal receivers that a task relies on."""
    if urls := getattr(settings, "ROOT_URLCONF", None):
        importlib.import_module(urls)


def loaded(kind: type[Value]) -> list[Value]:
    """Returns each object of this class that is a global variable of an imported module."""
    found: dict[int, Value] = {}
    for module in sys.modules.copy().values():
        # Plain attribute access would load lazy modules, and isinstance would evaluate lazy objects.
        try:
            variables = object.__getattribute__(module, "__dict__")
        except AttributeError:
            continue
        found.update((id(value), value) for value in list(variables.values()) if issubclass(type(value), kind))
    return list(found.values())


def _import_other_modules(app: AppConfig) -> None:
    for name, path in _modules_of(app):
        if name in sys.modules:
            continue
        if name.startswith(f"{app.name}.tasks."):
            importlib.import_module(name)
            continue
        try:
            source = path.read_bytes()
            # The usual spelling counts even if the decorator can't be traced, or the module has a syntax error.
            if (_TASK_DECORATOR.search(source) and _TASK_IMPORT.search(source)) or declares_task(name):
                importlib.import_module(name)
        except (Exception, SystemExit):
            # Nothing has asked for this module. It may be an optional part of somebody else's app.
            logging.getLogger("synod.django").exception("The tasks in %s can't run, because its import fails.", name)


def _modules_of(app: AppConfig) -> Iterator[tuple[str, Path]]:
    """Yields names and files. It leaves out tests, and the apps in subfolders, which may not be installed."""
    for folder, subfolders, files in os.walk(app.path):
        subfolders[:] = sorted(
            name for name in subfolders if _is_application_code(name) and not Path(folder, name, "apps.py").exists()
        )
        package = [app.name, *Path(folder).relative_to(app.path).parts]
        for path in sorted(Path(folder, file) for file in files if file.endswith(".py")):
            if _is_application_code(path.stem):
                yield ".".join([*package, path.stem]).removesuffix(".__init__"), path


def _is_application_code(name: str) -> bool:
    return name.isidentifier() and not _NOT_APPLICATION_CODE.fullmatch(name)
