"""Reads the fields of records: dataclasses, pydantic models, msgspec structs and attrs classes."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

from synod.serialization._pydantic import is_model


def is_record(value: object) -> bool:
    cls: type = type(value)
    return _field_names(cls) is not None


def fields_of(record: Any) -> dict[str, Any]:
    """Returns a record's values by field name, including a model's extra fields and private attributes."""
    cls: type = type(record)
    names = _field_names(cls) or ()
    if not is_model(cls):
        return {name: getattr(record, name) for name in names if hasattr(record, name)}
    # Reading a model's field as an attribute would warn if the field is deprecated.
    values = {name: value for name, value in vars(record).items() if name in names}
    return {**values, **(record.__pydantic_extra__ or {}), **(record.__pydantic_private__ or {})}


@lru_cache(maxsize=1000)
def _field_names(cls: Any) -> tuple[str, ...] | None:
    if is_model(cls):
        return tuple(cls.model_fields)
    if hasattr(cls, "__dataclass_fields__"):
        return tuple(field.name for field in dataclasses.fields(cls))
    if hasattr(cls, "__attrs_attrs__"):
        return tuple(attribute.name for attribute in cls.__attrs_attrs__)
    return getattr(cls, "__struct_fields__", None)


def field_names_by_alias(cls: Any) -> dict[str, str]:
    """Returns the name of the field for each other key under which a record reads or writes a field."""
    if hasattr(cls, "__struct_fields__"):
        return dict(zip(cls.__struct_encode_fields__, cls.__struct_fields__, strict=True))
    names = {}
    for name, field in _pydantic_fields(cls).items():
        aliases = [field.serialization_alias, *getattr(field.validation_alias, "choices", [field.validation_alias])]
        names.update({alias: name for alias in aliases if isinstance(alias, str)})
    return names


def is_left_out(cls: Any, name: str) -> bool:
    """Whether a record's class says that it may leave a field out of its JSON."""
    if hasattr(cls, "__struct_config__"):
        return bool(cls.__struct_config__.omit_defaults)
    field = _pydantic_fields(cls).get(name)
    if field is None:
        return name.startswith("_")
    return bool(field.exclude or getattr(field, "exclude_if", None) or cls.__pydantic_decorators__.model_serializers)


def _pydantic_fields(cls: Any) -> Mapping[str, Any]:
    fields: Mapping[str, Any] = cls.model_fields if is_model(cls) else getattr(cls, "__pydantic_fields__", {})
    return fields


def unparameterized(cls: type) -> type:
    """Returns `Page` for the generic model `Page[int]`, which pydantic creates as a subclass."""
    return getattr(cls, "__pydantic_generic_metadata__", {}).get("origin") or cls
