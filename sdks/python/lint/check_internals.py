"""Refuses two things outside the worker's safeguards that ruff can't tell from ordinary code.

They are patches of another package's modules or classes, and private attributes that this package doesn't define.
Ruff refuses the public internals, such as frames and bytecode: see `banned-api` in pyproject.toml.

Usage: python -m lint.check_internals [PACKAGE_FOLDER]
"""

import ast
import sys
from collections.abc import Iterator
from pathlib import Path

_EXEMPT_FOLDERS = ("worker/safeguards", "worker/generated")
#: Python documents these names, despite their underscore. `sys._getframe` is left to ruff.
_DOCUMENTED_NAMES = frozenset({"_asdict", "_exit", "_field_defaults", "_fields", "_getframe", "_make", "_replace"})
#: The first is a type that exists only in stubs, and the second is how Django marks the transaction of a test. A forked
#: child needs the others to let go of what it has inherited.
_ACCEPTED_NAMES = frozenset({"_Decompress", "_children", "_from_testcase", "_registry", "_run_after_forkers"})
#: The Celery integration needs these to log, and to number its processes, as Celery's worker does.
_CELERY_NAMES = frozenset({"_custom_logging", "_fmt", "_identity"})
#: Assigning to the first two is Python's way to redirect output. The Django app wraps the next three, because nothing
#: else marks the end of a test, the start of an `atomic` block, or the registration of a callback. Celery's transport
#: wraps the others, because nothing else marks a group.
_ASSIGNABLE = frozenset(
    {
        "sys.stdout",
        "sys.stderr",
        "unittest.TestCase.run",
        "Atomic.__enter__",
        "BaseDatabaseWrapper.on_commit",
        "Producer.__enter__",
        "Producer.__exit__",
    }
)
_ATTRIBUTE_FUNCTIONS = frozenset({"getattr", "hasattr", "setattr", "delattr"})


def problems_in(package: Path) -> list[str]:
    trees = {path: ast.parse(path.read_text()) for path in sorted(package.rglob("*.py"))}
    known_names = _DOCUMENTED_NAMES.union(_ACCEPTED_NAMES, _CELERY_NAMES, *map(_defined_names, trees.values()))
    return [
        f"{path}:{line}: {problem}, which only worker/safeguards may do"
        for path, tree in trees.items()
        if not path.relative_to(package).as_posix().startswith(_EXEMPT_FOLDERS)
        for line, problem in _problems_in_module(tree, known_names)
    ]


def _problems_in_module(tree: ast.Module, known_names: frozenset[str]) -> Iterator[tuple[int, str]]:
    foreign_names = set(_foreign_imports(tree))
    for holder, name, is_write in _attribute_uses(tree):
        path = f"{ast.unparse(holder)}.{name}"
        if is_write and path.partition(".")[0] in foreign_names and path not in _ASSIGNABLE:
            yield holder.lineno, f"this patches {path}"
        elif name.startswith("_") and not name.endswith("__") and name not in known_names:
            yield holder.lineno, f"this uses the private attribute {path}"


def _attribute_uses(tree: ast.Module) -> Iterator[tuple[ast.expr, str, bool]]:
    """Yields the object, the attribute's name, and whether the attribute is written."""
    for node in ast.walk(tree):
        match node:
            case ast.Attribute(value=holder, attr=name, ctx=context):
                yield holder, name, not isinstance(context, ast.Load)
            case ast.Call(func=ast.Name(id=function), args=[holder, attribute, *_]) if function in _ATTRIBUTE_FUNCTIONS:
                name = str(attribute.value) if isinstance(attribute, ast.Constant) else "*"
                yield holder, name, function in ("setattr", "delattr")


def _foreign_imports(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        match node:
            case ast.Import(names=aliases):
                yield from (alias.asname or alias.name.partition(".")[0] for alias in aliases)
            case ast.ImportFrom(module=str(module), names=aliases) if module.partition(".")[0] != "synod":
                yield from (alias.asname or alias.name for alias in aliases)


def _defined_names(tree: ast.Module) -> Iterator[str]:
    for node in ast.walk(tree):
        match node:
            case ast.FunctionDef(name=name) | ast.AsyncFunctionDef(name=name) | ast.ClassDef(name=name):
                yield name
            case ast.Name(id=name, ctx=ast.Store()) | ast.Attribute(ast.Name(id="self"), name, ast.Store()):
                yield name


if __name__ == "__main__":
    problems = problems_in(Path(sys.argv[1] if len(sys.argv) > 1 else "src/synod"))
    sys.exit("\n".join(problems) or None)
