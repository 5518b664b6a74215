"""Lets a safeguard observe imports, whose changes to the process stay because a module runs only once."""

import threading
import zipimport
from importlib.machinery import ExtensionFileLoader, SourceFileLoader, SourcelessFileLoader
from typing import Any

from synod.worker.safeguards._wrap import Function, wrap


class Imports(threading.local):
    is_running = False
    """Whether the thread is running the code of a module that is being imported."""


def observe_imports(imports: Imports, hook: Function = lambda run: run()) -> None:
    """Keeps `imports` up to date. `hook` gets a function that runs a module, unless another import has asked for it."""

    def exec_module(original: Function, /, *args: Any) -> Any:
        if imports.is_running:
            return original(*args)
        imports.is_running = True
        try:
            return hook(lambda: original(*args))
        finally:
            imports.is_running = False

    for loader in (SourceFileLoader, SourcelessFileLoader, ExtensionFileLoader, zipimport.zipimporter):
        wrap(loader, "exec_module", exec_module)
