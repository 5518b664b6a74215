"""The child's share of `--reload`: it knows where the application's code is, and never runs an outdated copy."""

import os
import sys
from contextlib import suppress
from importlib.machinery import SourceFileLoader
from importlib.util import cache_from_source
from typing import Any

from synod.worker.core.child.hooks import Function, wrap

_STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep
_DOUBTFUL_SECONDS = 2


def distrust_fresh_bytecode() -> None:
    """Python compares a file's size and its time in whole seconds, so it can miss the second of two quick saves."""

    def path_stats(original: Function, loader: SourceFileLoader, path: str) -> Any:
        if not _is_installed(path):
            with suppress(OSError, NotImplementedError):
                bytecode = cache_from_source(path)
                if os.stat(bytecode).st_mtime < os.stat(path).st_ctime + _DOUBTFUL_SECONDS:
                    os.unlink(bytecode)
        return original(loader, path)

    wrap(SourceFileLoader, "path_stats", path_stats)


def source_roots() -> list[str]:
    """The directories from which code is imported, except those of Python itself and of installed packages."""
    roots = [path for path in sys.path if isinstance(path, str)]
    # An editable installation may find its package without an entry in `sys.path`.
    for name, module in list(sys.modules.items()):
        if "." not in name:
            # A lazy module would load itself for `getattr`.
            with suppress(Exception):
                roots.extend(object.__getattribute__(module, "__path__"))
    directories = {os.path.abspath(root) + os.sep for root in roots if isinstance(root, str) and os.path.isdir(root)}
    own = [directory for directory in directories if not _is_installed(directory)]
    return [directory for directory in own if not any(directory.startswith(it) for it in own if it != directory)]


def _is_installed(path: str) -> bool:
    return path.startswith(_STANDARD_LIBRARY) or "/site-packages/" in path or "/dist-packages/" in path
