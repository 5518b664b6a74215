"""Imports what a module imports only under `if TYPE_CHECKING`.

Linters move every import there that only annotations use, but a task converts its arguments by those annotations.
"""

import ast
import copy
import linecache
from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import Any


def import_hidden(name: str, module_globals: Mapping[str, Any]) -> Any:
    """Runs the hidden imports that define `name`, and returns its value. The module itself doesn't change.

    Raises NameError if there is no such import, and otherwise whatever the import raises.
    """
    path = module_globals.get("__file__") or ""
    namespace = {key: module_globals.get(key) for key in ("__name__", "__package__", "__spec__")}
    for statement in _hidden_imports(path):
        for alias in statement.names:
            if (alias.asname or alias.name.partition(".")[0]) == name:
                single = copy.copy(statement)
                single.names = [alias]
                exec(compile(ast.Module([single], type_ignores=[]), path, "exec"), namespace)
    if name not in namespace:
        raise NameError(f"name {name!r} is not defined at the top level of the module")
    return namespace[name]


@lru_cache(maxsize=100)
def _hidden_imports(path: str) -> list[ast.Import | ast.ImportFrom]:
    return list(_imports_in(ast.parse("".join(linecache.getlines(path)))))


def _imports_in(module: ast.Module) -> Iterator[ast.Import | ast.ImportFrom]:
    for block in module.body:
        if isinstance(block, ast.If) and ast.unparse(block.test).rpartition(".")[2] == "TYPE_CHECKING":
            yield from (statement for statement in block.body if isinstance(statement, ast.Import | ast.ImportFrom))
