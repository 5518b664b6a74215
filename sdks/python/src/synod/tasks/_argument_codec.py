"""Converts one argument of a task to and from JSON."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import Any

from synod.serialization import Difference, JsonCodec, encode_json, refuse_losses


class ArgumentCodec:
    """Its methods raise ValueError for a value of another type.

    If the annotation can't be resolved or JSON can't represent it, the argument is limited to plain JSON values.
    """

    def __init__(self, resolve: Callable[[], Any], *, allows_none: bool = False) -> None:
        """`allows_none` is for a parameter such as `limit: int = None`."""
        self._allows_none = allows_none
        self._problem: str | None = None
        self.annotation: Any = Any
        try:
            self.annotation = resolve()
            self._codec: JsonCodec[Any] = JsonCodec(self.annotation, is_only_reader=True)
        except Exception as error:
            # An annotation is arbitrary code, so it can raise anything.
            self._problem = str(error)
            self._codec = JsonCodec(Any)

    @property
    def is_typed(self) -> bool:
        return self.annotation is not Any and self._problem is None

    def refusal(self) -> TypeError | None:
        return None if self._allows_none else self._codec.refusal()

    def encode(self, value: object, name: str, warn: Callable[[list[Difference]], None]) -> bytes:
        def report(differences: list[Difference]) -> None:
            if self._problem is not None:
                raise ValueError(f"only plain JSON values fit, because its annotation can't be used: {self._problem}")
            refuse_losses(differences, name)
            warn(differences)

        if value is None and self._allows_none:
            return b"null"
        return self._codec.encode(value, report) or b"null"

    def decode(self, data: bytes) -> Any:
        return None if data == b"null" and self._allows_none else self._codec.decode(data)

    def decode_item(self, text: str) -> Any:
        """Converts the item of a `for_each` step, which is a string without JSON's quotes, or else JSON."""
        with suppress(ValueError):
            return self.decode(encode_json(text))
        return self.decode(text.encode())
