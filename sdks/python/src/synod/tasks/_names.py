"""The default name of a task, which must be the same in the program that submits it and in the worker."""

import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

#: multiprocessing gives the main module the second name in the processes that it spawns.
_MAIN_MODULES = ("__main__", "__mp_main__")


def default_name(function: Callable[..., Any]) -> str:
    """Returns `module.qualname`, without `<locals>`, which the cluster refuses.

    Raises TypeError if the function has no name.
    """
    name = getattr(function, "__qualname__", "<lambda>")
    if name.endswith("<lambda>"):
        raise TypeError(f'{function!r} has no name: give the task one, as in synod.task(name="resize")')
    name = name.replace(".<locals>.", ".")
    module = function.__module__
    return f"{_importable_name(module) if module in _MAIN_MODULES else module}.{name}"


def is_interactive(name: str) -> bool:
    """Whether this is the default name of a task that is in no file, such as one in a notebook."""
    return name.partition(".")[0] in _MAIN_MODULES


def _importable_name(main: str) -> str:
    """Returns the name under which a worker imports the module that runs as this program."""
    module = sys.modules.get(main)
    if spec := getattr(module, "__spec__", None):
        return str(spec.name)
    path = Path(getattr(module, "__file__", "")).absolute()
    if not path.is_file():
        return main
    names = [path.stem]
    for folder in path.parents:
        if not (folder / "__init__.py").is_file():
            break
        names.insert(0, folder.name)
    return ".".join(names)
