"""Converts the types that pydantic defines. pydantic is optional, and is imported only for types that need it."""

from __future__ import annotations

import re
import sys
import warnings
from collections.abc import Callable, Mapping
from functools import cached_property, lru_cache
from importlib.util import find_spec
from typing import Any

#: The entries of a core schema that hold the user's values or settings instead of further schemas.
_NOT_SCHEMAS = frozenset({"config", "default", "expected", "members", "metadata", "serialization"})


class PydanticCodec:
    """Encodes and decodes one type. Raises TypeError if pydantic doesn't support the type."""

    def __init__(self, annotation: Any) -> None:
        import pydantic

        self._annotation = annotation
        try:
            self._adapter: pydantic.TypeAdapter[Any] = pydantic.TypeAdapter(annotation)
        except pydantic.PydanticUserError as error:
            raise TypeError(str(error)) from None

    def encode(self, value: object) -> bytes:
        return self._adapter.dump_json(value, by_alias=True, round_trip=True, warnings=False)

    def decode(self, data: bytes) -> Any:
        return self._validate_json(data)

    @cached_property
    def _validate_json(self) -> Callable[[bytes], Any]:
        """A validator that also reads each field from the key under which the field is written.

        With an alias for one direction only, pydantic doesn't read its own JSON. The reader is corrected instead of
        the writer, because programs in other languages rely on the keys that are written.
        """
        from pydantic_core import SchemaValidator

        schema = dict(self._adapter.core_schema)
        corrected = _reading_written_keys(schema)
        if corrected == schema:
            return self._adapter.validate_json
        hides_input = getattr(self._annotation, "model_config", {}).get("hide_input_in_errors", False)
        try:
            # By default, pydantic would use the validator that each model already has, and ignore the schema.
            validator = SchemaValidator(corrected, {"hide_input_in_errors": hides_input}, _use_prebuilt=False)
        except TypeError:
            # Older versions lack that argument. If such a version ignores the schema, the sender gets a warning.
            validator = SchemaValidator(corrected, {"hide_input_in_errors": hides_input})
        return validator.validate_json


@lru_cache(maxsize=1000)
def pydantic_codec_of(cls: type) -> PydanticCodec:
    return PydanticCodec(cls)


def typed_dict_codec(annotation: Any, feature: str, *, oldest_version: str) -> PydanticCodec:
    """Returns a codec for a feature of typed dicts that msgspec lacks. Raises TypeError if pydantic lacks it too."""
    if not has_pydantic(oldest_version):
        raise TypeError(f"a TypedDict with {feature} needs pydantic: install pydantic {oldest_version} or later")
    with warnings.catch_warnings():
        # pydantic warns that it doesn't enforce ReadOnly, which nobody has asked of it here.
        warnings.filterwarnings("ignore", ".*`ReadOnly` qualifier")
        return PydanticCodec(annotation)


def has_pydantic(oldest_version: str) -> bool:
    """Whether that version of pydantic, or a later one, is installed."""
    if find_spec("pydantic") is None:
        return False
    import pydantic

    return _numbers_in(pydantic.VERSION) >= _numbers_in(oldest_version)


def _numbers_in(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


def is_model(cls: Any) -> bool:
    pydantic = sys.modules.get("pydantic")
    return pydantic is not None and pydantic.BaseModel in getattr(cls, "__mro__", ())


def has_pydantic_schema(cls: Any) -> bool:
    """Whether a class tells pydantic how to convert it, as models and `HttpUrl` do."""
    return "pydantic" in sys.modules and hasattr(cls, "__get_pydantic_core_schema__")


def needs_pydantic(annotation: Any) -> bool:
    """Whether an annotation is a model, or one of pydantic's own types or constraints."""
    module = getattr(annotation, "__module__", None)
    return hasattr(annotation, "__pydantic_validator__") or str(module).startswith("pydantic.")


def _reading_written_keys(node: Any) -> Any:
    """Returns a copy of a core schema, or of a part of one, with further validation aliases where they are needed."""
    if type(node) in (list, tuple):
        return type(node)(map(_reading_written_keys, node))
    if type(node) is not dict:
        return node
    kind = node.get("type")
    is_schema = isinstance(kind, str)
    copy = {
        key: item if is_schema and key in _NOT_SCHEMAS else _reading_written_keys(item) for key, item in node.items()
    }
    if kind in ("model-fields", "typed-dict"):
        _add_written_keys(copy["fields"], is_in_model=kind == "model-fields")
    elif kind == "dataclass-args":
        _add_written_keys({field["name"]: field for field in copy["fields"]}, is_in_model=False)
    return copy


def _add_written_keys(fields: Mapping[str, dict[str, Any]], *, is_in_model: bool) -> None:
    paths_by_name = {name: _paths_of(field.get("validation_alias") or name) for name, field in fields.items()}
    read_keys = {path[0] for paths in paths_by_name.values() for path in paths if len(path) == 1}
    for name, field in fields.items():
        written_keys = {field.get("serialization_alias") or name}
        if not is_in_model:
            # msgspec writes dataclasses and typed dicts, and knows no aliases.
            written_keys.add(name)
        if unread_keys := sorted(written_keys - read_keys):
            field["validation_alias"] = [*paths_by_name[name], *([key] for key in unread_keys)]


def _paths_of(alias: Any) -> list[list[str | int]]:
    """A validation alias is a key, a path of keys, or a list of alternative paths."""
    if isinstance(alias, str):
        return [[alias]]
    return list(alias) if isinstance(alias[0], list) else [alias]
