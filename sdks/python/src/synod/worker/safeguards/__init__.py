"""Rules that keep a mistake in one handler from harming other jobs. docs/reference/safeguards.md lists them.

Each folder is one safeguard, with its part in each child, its part in the supervisor, or both. Modules whose names
start with an underscore serve several safeguards. Only this package may use Python's internals or patch its modules.
"""

import pkgutil


def safeguard_names() -> list[str]:
    folders = (module.name for module in pkgutil.iter_modules(__path__))
    return sorted(folder.replace("_", "-") for folder in folders if not folder.startswith("_"))
