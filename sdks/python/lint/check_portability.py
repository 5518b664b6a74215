"""Refuses calls and files that only Linux has, outside the modules that are meant for Linux.

Ruff refuses `ctypes`, and with it the calls that the standard library doesn't wrap, such as prctl.

Usage: python -m lint.check_portability [PACKAGE_FOLDER]
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path

from lint import linux_only

_LINUX_MODULES = ("worker/core/system/linux.py", "worker/core/system/cgroups.py", "_process_identity.py")


def problems_in(package: Path) -> list[str]:
    return [
        f"{path}:{line}: only Linux has {name}, so it belongs in {_LINUX_MODULES[0]}"
        for path in sorted(package.rglob("*.py"))
        if path.relative_to(package).as_posix() not in _LINUX_MODULES
        for line, name in _linux_only_uses(ast.parse(path.read_text()))
    ]


def _linux_only_uses(tree: ast.Module) -> Iterator[tuple[int, str]]:
    for node in ast.walk(tree):
        match node:
            case ast.Constant(value=str(text)) if linux_only.PATH.match(text):
                yield node.lineno, text
            case ast.Attribute(value=ast.Name(id=module), attr=name) if _is_linux_only(module, name):
                yield node.lineno, f"{module}.{name}"
            case ast.ImportFrom(module=str(module), names=aliases):
                yield from ((node.lineno, f"{module}.{it.name}") for it in aliases if _is_linux_only(module, it.name))


def _is_linux_only(module: str, name: str) -> bool:
    pattern = linux_only.ATTRIBUTES.get(module)
    return pattern is not None and pattern.fullmatch(name) is not None


if __name__ == "__main__":
    problems = problems_in(Path(sys.argv[1] if len(sys.argv) > 1 else "src/synod"))
    sys.exit("\n".join(problems) or None)
