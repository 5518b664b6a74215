"""Finds the modules that declare tasks. It runs none, because an app may also have scripts and unused receivers."""

import ast
import functools
import re
import sys
import warnings
from collections import defaultdict
from collections.abc import Iterable, Iterator
from contextlib import suppress
from importlib.util import find_spec, resolve_name
from pathlib import Path

_DECORATOR = re.compile(r"(synod|django[._]tasks)(\.\w+)?\.(task|handler)")
_NOT_FOLLOWED = {"django", "synod", *sys.stdlib_module_names}


def declares_task(module: str) -> bool:
    """Whether one of the module's decorators leads to Synod's or Django's, through imports and definitions."""
    pending = {(module, name) for name in outline_of(module).decorators}
    reached: set[tuple[str, str]] = set()
    while pending:
        reached |= pending
        pending = {origin for place, name in pending for origin in _origins_of(place, name)} - reached
    return any(_DECORATOR.fullmatch(f"{place}.{name}") for place, name in reached)


def _origins_of(module: str, name: str) -> Iterator[tuple[str, str]]:
    """Yields each module and dotted name from which a dotted name in `module` may get its value."""
    outline = outline_of(module)
    first, dot, rest = name.partition(".")
    yield from ((module, used) for used in _names_in(outline.definitions[first]))
    yield from ((source, name) for source, _ in outline.imports["*"])
    yield from ((source, member + dot + rest if member else rest) for source, member in outline.imports[first])
    if rest:
        yield f"{module}.{first}", rest


class _Outline:
    """The names in a module's source. It is empty if the source can't be read."""

    def __init__(self, module: str) -> None:
        self.decorators: set[str] = set()
        self.definitions: dict[str, list[ast.stmt]] = defaultdict(list)
        """For each function, class and variable, the statements that define it."""
        self.imports: dict[str, set[tuple[str, str | None]]] = defaultdict(set)
        """For each imported name, its module and its name there. None stands for the module itself."""
        self._functions: set[str] = set()
        with suppress(ImportError, OSError, SyntaxError, ValueError, RecursionError), warnings.catch_warnings():
            warnings.simplefilter("ignore")
            if path := _path_of(module):
                package = module if path.stem == "__init__" else module.rpartition(".")[0]
                source = path.read_bytes()
                for node in ast.walk(ast.parse(source, path)):
                    self._add(node, package)
                if "site-packages" in path.parts and not re.search(rb"synod|django[._]tasks", source):
                    # Following the code of unrelated libraries would take seconds.
                    self.definitions.clear()

    def _add(self, node: ast.AST, package: str) -> None:
        match node:
            case ast.Import():
                for alias in node.names:
                    source = alias.name if alias.asname else alias.name.partition(".")[0]
                    self.imports[alias.asname or source].add((source, None))
            case ast.ImportFrom():
                source = resolve_name("." * node.level + (node.module or ""), package)
                for alias in node.names:
                    self.imports[alias.asname or alias.name].add((source, alias.name))
            case ast.FunctionDef() | ast.AsyncFunctionDef() | ast.ClassDef():
                self._functions.add(node.name)
                self.decorators |= _names_in(node.decorator_list)
                self.definitions[node.name] += node.body
            case ast.Assign(targets=[ast.Name(id=name), *_]) | ast.AnnAssign(target=ast.Name(id=name)):
                self.definitions[name].append(node)
            case ast.Call(args=[ast.Name(id=name)]) if name in self._functions:
                # This is a decorator without `@`, as in `task(send)`.
                self.decorators |= _names_in([node.func])


outline_of = functools.cache(_Outline)


def _path_of(module: str) -> Path | None:
    """Looks up only the top-level package, because `find_spec` imports the parents of any other module."""
    top, *inner = module.split(".")
    if top in _NOT_FOLLOWED or (spec := find_spec(top)) is None:
        return None
    places = [Path(root, *inner) for root in spec.submodule_search_locations or [spec.origin or top]]
    paths = [path for place in places for path in (place / "__init__.py", place.with_suffix(".py"))]
    return next(filter(Path.is_file, paths), None)


def _names_in(trees: Iterable[ast.AST]) -> set[str]:
    nodes = (node for tree in trees for node in ast.walk(tree))
    return {ast.unparse(node) for node in nodes if isinstance(node, ast.Name | ast.Attribute)}
