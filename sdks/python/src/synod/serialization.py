"""Converts payloads and results to and from JSON, and checks them against their type annotations."""

from __future__ import annotations

import sys
from collections.abc import Callable
from typing import Any, Generic, TypeVar, get_args

import msgspec

Value = TypeVar("Value")


# The two names match the error types that TypeScript workers report, so one retry policy covers both languages.
class InvalidPayload(ValueError):
    """A job's payload is not JSON, or does not have the type that its handler takes."""


class InvalidResult(ValueError):
    """A handler's result can't be written as JSON, or does not have the type that the handler declares."""


class JsonCodec(Generic[Value]):
    """Encodes and decodes the values of one type. Both methods raise ValueError for a value of another type."""

    def __init__(self, annotation: Any) -> None:
        """Raises TypeError if JSON can't represent the type."""
        self._annotation = annotation
        self._decode: Callable[[bytes], Value]
        if _uses_pydantic(annotation):
            from pydantic import TypeAdapter

            self._decode = TypeAdapter(annotation).validate_json
        else:
            self._decode = msgspec.json.Decoder(annotation, dec_hook=_decode_model).decode

    def encode(self, value: Value) -> bytes:
        """Returns the value as JSON. None is empty, like TypeScript's undefined, unless the type is `X | None`."""
        if value is None and self._annotation in (Any, None, type(None)):
            return b""
        data = encode_json(value)
        if self._annotation is not Any:
            # Decoding applies exactly the check that the receiver will apply.
            self.decode(data)
        return data

    def decode(self, data: bytes) -> Value:
        """Parses JSON into the type. Empty data counts as null."""
        try:
            return self._decode(data or b"null")
        except (msgspec.DecodeError, RecursionError) as error:
            raise ValueError(str(error)) from None


def encode_json(value: object) -> bytes:
    """Returns any supported value as JSON. Raises ValueError for other values."""
    try:
        return msgspec.json.encode(value, enc_hook=_encode_model)
    except (TypeError, msgspec.EncodeError, RecursionError) as error:
        raise ValueError(str(error)) from None


def parse_result(text: str) -> Any:
    """Parses the result of any kind of job. Text that is not JSON stays text, and an empty result is None."""
    if not text:
        return None
    try:
        return msgspec.json.decode(text)
    except msgspec.DecodeError:
        return text


def _uses_pydantic(annotation: Any) -> bool:
    if hasattr(annotation, "__pydantic_validator__") or type(annotation).__module__.startswith("pydantic."):
        return True
    return any(_uses_pydantic(argument) for argument in get_args(annotation))


def _is_model(cls: Any) -> bool:
    # A program that has models has imported pydantic. Other programs must not pay for that import.
    pydantic = sys.modules.get("pydantic")
    return pydantic is not None and pydantic.BaseModel in getattr(cls, "__mro__", ())


def _encode_model(value: Any) -> msgspec.Raw:
    if _is_model(type(value)):
        return msgspec.Raw(value.model_dump_json(by_alias=True, round_trip=True))
    raise _unsupported(type(value))


def _decode_model(cls: Any, value: object) -> object:
    """Decodes a type that msgspec doesn't know, such as a pydantic model inside a dataclass."""
    if cls is object:
        return value
    if _is_model(cls):
        return cls.model_validate_json(msgspec.json.encode(value))
    raise _unsupported(cls)


def _unsupported(cls: type) -> TypeError:
    return TypeError(f"{cls.__name__} has no JSON form: use plain values, a dataclass, a TypedDict or a pydantic model")
