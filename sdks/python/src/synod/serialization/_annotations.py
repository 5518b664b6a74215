"""Looks inside type annotations."""

from __future__ import annotations

import functools
import operator
import typing
from collections import abc
from collections.abc import Iterator, Mapping
from types import UnionType
from typing import Annotated, Any, Literal, NoReturn, TypeVar, Union, get_args, get_origin, get_type_hints

import typing_extensions

from synod.serialization._pydantic import is_model

_DECODED_CLASSES: Mapping[object, type] = {
    abc.Mapping: dict,
    abc.MutableMapping: dict,
    abc.Sequence: list,
    abc.MutableSequence: list,
    abc.Set: set,
}

#: The values of a typed dict's `__extra_items__` that declare no further keys. Older versions use None.
_NO_EXTRA_ITEMS = (
    None,
    NoReturn,
    typing_extensions.Never,
    getattr(typing, "NoExtraItems", None),
    getattr(typing_extensions, "NoExtraItems", None),
)


def without_aliases(annotation: Any) -> Any:
    """Replaces each `type` alias with its value. Where an alias contains itself, the inner one becomes Any."""
    return _expand(annotation, enclosing=(), variables={})


def parts_of(annotation: Any, *, with_fields: bool) -> Iterator[Any]:
    """Yields an annotation and all annotations inside it, optionally including those of its classes' fields."""
    seen: dict[int, Any] = {}
    pending = [annotation]
    while pending:
        part = pending.pop()
        if id(part) in seen:
            continue
        seen[id(part)] = part
        yield part
        pending += get_args(part)
        if origin := get_origin(part):
            pending.append(origin)
        elif _is_alias(part):
            pending.append(part.__value__)
        elif hasattr(part, "__supertype__"):
            pending.append(part.__supertype__)
        elif with_fields and isinstance(part, type):
            pending += _field_annotations(part)
            if (extra_items := extra_items_of(part)) is not None:
                pending.append(extra_items)


def unions_in(annotation: Any) -> list[set[type]]:
    """Returns the classes of each union in an annotation, or in its classes' fields."""
    return [classes_of(part) for part in parts_of(annotation, with_fields=True) if _is_union(part)]


def classes_of(annotation: Any) -> set[type]:
    """Returns the classes that the values of an annotation have, such as list and str for `list[int] | str`."""
    annotation = without_aliases(annotation)
    origin, arguments = get_origin(annotation), get_args(annotation)
    if _is_union(annotation):
        return {cls for member in arguments for cls in classes_of(member)}
    if origin is Annotated:
        return classes_of(arguments[0])
    if origin is Literal:
        return set(map(type, arguments))
    if hasattr(annotation, "__supertype__"):
        return classes_of(annotation.__supertype__)
    cls = origin or annotation
    if not isinstance(cls, type):
        return set()
    is_typed_dict = hasattr(cls, "__required_keys__")
    return {dict if is_typed_dict else _DECODED_CLASSES.get(cls, cls)}


def extra_items_of(cls: Any) -> Any:
    """Returns the `extra_items` that a typed dict declares or inherits. Returns None for any other annotation."""
    if not typing_extensions.is_typeddict(cls):
        return None
    if (declared := getattr(cls, "__extra_items__", None)) not in _NO_EXTRA_ITEMS:
        return declared
    inherited = (extra_items_of(get_origin(base) or base) for base in getattr(cls, "__orig_bases__", ()))
    return next((each for each in inherited if each is not None), None)


def inherits_extra_items(cls: Any) -> bool:
    return extra_items_of(cls) is not None and getattr(cls, "__extra_items__", None) in _NO_EXTRA_ITEMS


def is_read_only(annotation: Any) -> bool:
    return get_origin(annotation) is typing_extensions.ReadOnly


def _expand(annotation: Any, enclosing: tuple[Any, ...], variables: Mapping[Any, Any]) -> Any:
    if isinstance(annotation, TypeVar):
        return variables.get(annotation, annotation)
    origin, arguments = get_origin(annotation), get_args(annotation)
    expanded = tuple(_expand(argument, enclosing, variables) for argument in arguments)
    if _is_alias(alias := origin or annotation):
        if alias in enclosing:
            return Any
        return _expand(alias.__value__, (*enclosing, alias), dict(zip(alias.__type_params__, expanded, strict=False)))
    if all(map(operator.is_, expanded, arguments)):
        return annotation
    return functools.reduce(operator.or_, expanded) if _is_union(annotation) else origin[expanded]


def _is_alias(annotation: Any) -> bool:
    # Both typing and typing_extensions have a class of this name.
    return type(annotation).__name__ == "TypeAliasType"


def _is_union(annotation: Any) -> bool:
    return get_origin(annotation) in (Union, UnionType)


def _field_annotations(cls: Any) -> list[Any]:
    if is_model(cls):
        return [field.annotation for field in cls.model_fields.values()]
    try:
        return list(get_type_hints(cls, include_extras=True).values())
    except Exception:
        # An annotation is arbitrary code. If the decoder needs this one, the decoder reports the error.
        return []
