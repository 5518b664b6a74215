"""Encodes and decodes the values of one annotated type."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import cached_property, partial
from importlib.util import find_spec
from typing import Any, Generic, TypeVar

import msgspec

from synod.serialization._annotations import (
    extra_items_of,
    inherits_extra_items,
    is_read_only,
    parts_of,
    unions_in,
    without_aliases,
)
from synod.serialization._differences import Comparison, Difference, with_masked_secret
from synod.serialization._other_types import decode_other, encode_other, refusals_in, refuse_sentinel
from synod.serialization._pydantic import PydanticCodec, needs_pydantic, typed_dict_codec

Value = TypeVar("Value")


class JsonCodec(Generic[Value]):
    """Encodes and decodes the values of one type. Both methods raise ValueError for a value of another type."""

    def __init__(self, annotation: Any, *, is_only_reader: bool = False) -> None:
        """Raises TypeError if JSON can't represent the type.

        `is_only_reader` says that no other language reads the JSON, so that its form may be chosen freely.
        """
        self._annotation = without_aliases(annotation)
        self._is_only_reader = is_only_reader
        decoder = _decoder_for(annotation)
        self._pydantic = decoder if isinstance(decoder, PydanticCodec) else None
        self._decode: Callable[[bytes], Value] = decoder.decode

    def encode(self, value: Value, report: Callable[[list[Difference]], None] | None = None) -> bytes:
        """Returns the value as JSON. None is empty, like TypeScript's undefined, unless the type is `X | None`.

        Calls `report` if the receiver would get something else than `value`.
        """
        if value is None and self._annotation in (Any, None, type(None)):
            return b""
        masked: list[object] = []
        try:
            data = encode_json(value, masked)
            # Decoding applies exactly the conversions and checks that the receiver will apply.
            differences = self._compare(value, self.decode(data))
        except ValueError:
            if exact := self._encode_with_pydantic(value):
                return exact
            raise
        if masked:
            differences = with_masked_secret(differences)
        # An annotation's serializer may reveal a secret on purpose, whoever reads the JSON.
        if differences and (self._is_only_reader or masked) and (exact := self._encode_with_pydantic(value)):
            return exact
        if differences and report:
            report(differences)
        return data

    def decode(self, data: bytes) -> Value:
        """Parses JSON into the type. Empty data counts as null."""
        try:
            return self._decode(data or b"null")
        except (msgspec.DecodeError, OverflowError, RecursionError) as error:
            raise ValueError(str(error)) from None

    def refusal(self) -> TypeError | None:
        """Returns why no value fits the type, if that is certain. Inspecting a type can raise anything."""
        with suppress(Exception):
            return None if self._pydantic else next(refusals_in(msgspec.inspect.type_info(self._annotation)), None)
        return None

    def _encode_with_pydantic(self, value: Value) -> bytes | None:
        """Returns pydantic's JSON, if the value arrives unchanged in that form.

        Outside a model, only pydantic's own writer applies an annotation's serializers, and its notation for bytes.
        """
        if self._pydantic is not None:
            with suppress(ValueError):
                data = self._pydantic.encode(value)
                if not self._compare(value, self.decode(data)):
                    return data
        return None

    def _compare(self, sent: Value, arrived: Value) -> list[Difference]:
        return Comparison(lambda: self._unions).run(sent, arrived)

    @cached_property
    def _unions(self) -> list[set[type]]:
        return unions_in(self._annotation)


def encode_json(value: object, masked: list[object] | None = None) -> bytes:
    """Returns any supported value as JSON. Raises ValueError for other values.

    A secret outside a model is supported only with `masked`, which collects those that are written as asterisks.
    """
    try:
        return msgspec.json.encode(value, enc_hook=partial(encode_other, masked=masked))
    except RecursionError:
        raise ValueError("it contains itself, or is nested beyond Python's recursion limit") from None
    except (TypeError, msgspec.EncodeError) as error:
        raise ValueError(str(error)) from None


def _decoder_for(annotation: Any) -> msgspec.json.Decoder[Any] | PydanticCodec:
    """Chooses msgspec, unless only pydantic can read the type. Raises TypeError if neither can."""
    parts = list(parts_of(annotation, with_fields=True))
    # msgspec accepts a typed dict with extra items, but drops those. So do older versions of pydantic.
    if any(map(inherits_extra_items, parts)):
        return typed_dict_codec(annotation, "inherited extra_items", oldest_version="2.14.4")
    if any(extra_items_of(part) is not None for part in parts):
        return typed_dict_codec(annotation, "extra_items", oldest_version="2.12")
    if not any(map(needs_pydantic, parts_of(annotation, with_fields=False))):
        try:
            return _msgspec_decoder(without_aliases(annotation))
        except TypeError as error:
            _check_fallback_to_pydantic(error, parts)
    if any(map(is_read_only, parts)):
        return typed_dict_codec(annotation, "ReadOnly", oldest_version="2.12")
    return PydanticCodec(annotation)


def _check_fallback_to_pydantic(error: TypeError, parts: list[Any]) -> None:
    """Raises TypeError unless pydantic may read a type that msgspec has refused with `error`."""
    # Only pydantic reads a union whose members look alike in JSON, such as two dataclasses.
    if "union" in str(error).lower():
        if find_spec("pydantic") is None:
            raise TypeError(f"{error}. Install pydantic, which can read such a union") from None
    elif not any(needs_pydantic(part) or is_read_only(part) for part in parts):
        for part in parts:
            refuse_sentinel(part)
        raise error


def _msgspec_decoder(annotation: Any) -> msgspec.json.Decoder[Any]:
    try:
        return msgspec.json.Decoder(annotation, dec_hook=decode_other)
    except RecursionError:
        raise TypeError("a field has a `type` alias that contains itself: annotate that field with Any") from None
