"""Encodes and decodes the values of one annotated type."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import cached_property, partial
from importlib.util import find_spec
from typing import Any, Generic, TypeVar

import msgspec

from synod.serialization._annotations import parts_of, unions_in, without_aliases
from synod.serialization._differences import Comparison, Difference, with_masked_secret
from synod.serialization._other_types import decode_other, encode_other, refusals_in
from synod.serialization._pydantic import PydanticCodec, needs_pydantic

Value = TypeVar("Value")


class JsonCodec(Generic[Value]):
    """Encodes and decodes the values of one type. Both methods raise ValueError for a value of another type."""

    def __init__(self, annotation: Any, *, is_only_reader: bool = False) -> None:
        """Raises TypeError if JSON can't represent the type.

        `is_only_reader` says that no other language reads the JSON, so that its form may be chosen freely.
        """
        self._annotation = without_aliases(annotation)
        self._is_only_reader = is_only_reader
        self._decode: Callable[[bytes], Value]
        self._pydantic: PydanticCodec | None = None
        if not any(map(needs_pydantic, parts_of(annotation, with_fields=False))):
            try:
                self._decode = _msgspec_decoder(self._annotation)
                return
            except TypeError as error:
                # Only pydantic reads a union whose members look alike in JSON, such as two dataclasses.
                if "union" in str(error).lower():
                    if find_spec("pydantic") is None:
                        raise TypeError(f"{error}. Install pydantic, which can read such a union") from None
                elif not any(map(needs_pydantic, parts_of(annotation, with_fields=True))):
                    raise
        self._pydantic = PydanticCodec(annotation)
        self._decode = self._pydantic.decode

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


def _msgspec_decoder(annotation: Any) -> Callable[[bytes], Any]:
    try:
        return msgspec.json.Decoder(annotation, dec_hook=decode_other).decode
    except RecursionError:
        raise TypeError("a field has a `type` alias that contains itself: annotate that field with Any") from None
