"""Converts the ordinary types that msgspec doesn't know, such as models, paths and subclasses of str."""

from __future__ import annotations

import builtins
import ipaddress
import sys
from collections import Counter, OrderedDict, deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from pathlib import PurePath
from types import GenericAlias
from typing import Any, get_args, get_origin

import msgspec

from synod.serialization._pydantic import has_pydantic_schema, is_model, pydantic_codec_of

_TYPES_WRITTEN_AS_TEXT = (
    PurePath,
    ipaddress.IPv4Address,
    ipaddress.IPv4Network,
    ipaddress.IPv6Address,
    ipaddress.IPv6Network,
)

# These are the methods of the base classes, because a subclass may override its own. The first match is used.
_ENCODERS: Mapping[type, Callable[[Any], object]] = {
    str: str.__str__,
    int: int.__int__,
    float: float.__float__,
    bytes: memoryview,
    Decimal: Decimal,
    datetime: datetime.isoformat,
    date: date.isoformat,
    time: time.isoformat,
    timedelta: timedelta(0).__add__,
    deque: list,
    Mapping: dict,
    **dict.fromkeys(_TYPES_WRITTEN_AS_TEXT, str),
}

_PLAIN_TYPES_BY_NUMPY_KIND = {"b": bool, "i": int, "u": int, "f": float}

ASTERISKS = "**********"
"""What pydantic writes for a secret."""


def encode_other(value: Any, masked: list[object] | None = None) -> object:
    """Returns a value that msgspec can write in place of `value`. Raises TypeError if there is none.

    Given `masked`, a secret is added to that list and written as in a pydantic model. Otherwise it is refused.
    """
    cls: type = type(value)
    if is_model(cls):
        return msgspec.Raw(value.model_dump_json(by_alias=True, round_trip=True))
    for base, encode in _ENCODERS.items():
        if isinstance(value, base):
            return encode(value)
    if plain_type := plain_type_of_numpy(cls):
        return plain_type(value)
    if _is_django(value, "django.utils.functional", "Promise"):
        # A lazy translation is sent in the language that is active now.
        return str(value)
    if _is_django(value, "django.db.models", "Model"):
        raise TypeError(f"a {value.__class__.__name__} is a database row: pass its `pk`, and load it in the worker")
    if _is_django(value, "django.db.models", "QuerySet"):
        raise TypeError('a QuerySet has no JSON form: pass list(queryset.values_list("pk", flat=True))')
    if is_secret(value):
        return _mask(value, masked)
    if has_pydantic_schema(cls):
        return msgspec.Raw(pydantic_codec_of(cls).encode(value))
    refuse_sentinel(value)
    raise _unsupported(cls)


def decode_other(annotation: Any, value: object) -> object:
    """Converts a plain JSON value to the annotated type. Raises TypeError or ValueError if that is not possible."""
    cls, arguments = get_origin(annotation) or annotation, get_args(annotation)
    if cls is object:
        return value
    if cls is Iterable:
        items: Any = GenericAlias(list, arguments or Any)
        return msgspec.json.decode(msgspec.json.encode(value), type=items, dec_hook=decode_other)
    if has_pydantic_schema(cls):
        return pydantic_codec_of(cls).decode(msgspec.json.encode(value))
    if real_class := _real_date_class(cls):
        return msgspec.json.decode(msgspec.json.encode(value), type=real_class)
    plain_type = _plain_type_of(cls, arguments)
    if plain_type is None:
        raise _unsupported(cls)
    return cls(msgspec.json.decode(msgspec.json.encode(value), type=plain_type, dec_hook=decode_other))


def refusals_in(info: msgspec.inspect.Type, enclosing: tuple[int, ...] = ()) -> Iterator[TypeError]:
    """Yields the errors that `decode_other` raises for any value of a type, of its items or of its required fields."""
    if isinstance(info, msgspec.inspect.CustomType):
        cls: Any = get_origin(info.cls) or info.cls
        is_known = cls in (object, Iterable) or has_pydantic_schema(cls) or _real_date_class(cls)
        if isinstance(cls, type) and not is_known and _plain_type_of(cls, ()) is None:
            yield _unsupported(cls)
    parts = [field.type for field in getattr(info, "fields", ()) if field.required]
    parts += [getattr(info, name) for name in ("type", "item_type", "value_type") if hasattr(info, name)]
    for part in [*parts, *getattr(info, "item_types", ())]:
        if id(part) not in enclosing:
            yield from refusals_in(part, (*enclosing, id(part)))


def plain_type_of_numpy(cls: Any) -> type | None:
    """Returns bool, int or float for one of numpy's scalar types, and None for any other class."""
    numpy = sys.modules.get("numpy")
    if numpy is None or numpy.generic not in getattr(cls, "__mro__", ()):
        return None
    return _PLAIN_TYPES_BY_NUMPY_KIND.get(numpy.dtype(cls).kind)


def is_secret(value: object) -> bool:
    """Whether a value is a `SecretStr` or one of its kin."""
    return hasattr(type(value), "get_secret_value")


def _mask(secret: Any, masked: list[object] | None) -> str:
    if masked is None:
        name = type(secret).__name__
        raise TypeError(f"{name} would be written as asterisks: send a plain value, with secret_payload=True")
    if secret.get_secret_value() in ("", b""):
        return ""
    masked.append(secret)
    return ASTERISKS


def refuse_sentinel(value: object) -> None:
    """Raises TypeError for a sentinel of Python 3.15, whether it is a value or a part of an annotation."""
    if isinstance(value, getattr(builtins, "sentinel", ())):
        raise TypeError(f"the sentinel {value!r} has no JSON form: use None, or msgspec.UNSET for a field")


def _is_django(value: object, module: str, class_name: str) -> bool:
    """Whether a value is an instance of one of Django's classes. Django is not imported for that."""
    return isinstance(value, getattr(sys.modules.get(module), class_name, ()))


def _real_date_class(cls: Any) -> type | None:
    """An annotation that is resolved under freezegun names freezegun's subclass of `date` or `datetime`."""
    if getattr(cls, "__module__", None) != "freezegun.api":
        return None
    return next((base for base in cls.__mro__ if base.__module__ == "datetime"), None)


def _plain_type_of(cls: Any, arguments: tuple[Any, ...]) -> Any:
    """Returns the type of the value from which `cls` can be constructed, or None."""
    if cls is deque:
        return GenericAlias(list, arguments or Any)
    if cls is OrderedDict:
        return GenericAlias(dict, arguments or (str, Any))
    if cls is Counter:
        return GenericAlias(dict, (*(arguments or [str]), int))
    for base in getattr(cls, "__mro__", ()):
        if base in (str, int, float, bytes, Decimal):
            return base
        if base in _TYPES_WRITTEN_AS_TEXT:
            return str
    return plain_type_of_numpy(cls)


def _unsupported(cls: type) -> TypeError:
    return TypeError(f"{cls.__name__} has no JSON form: use plain values, a dataclass, a TypedDict or a pydantic model")
