"""The child's share of `--reload`: it knows where the application's code is."""

import os
import sys
from contextlib import suppress

_STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep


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
