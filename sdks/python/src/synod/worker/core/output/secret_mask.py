"""Keeps the values of a secret payload out of the worker's own output."""

import json
from collections.abc import Iterator
from functools import cached_property

MASK = "[synod:secret]"

# Masking shorter values would garble most lines.
_MIN_CHARACTERS = 4
# Searching for more texts would keep the supervisor from its heartbeats.
_MAX_TEXTS = 500


class SecretMask:
    """Finds the payload's strings and numbers, each of their lines, and the forms that JSON and `repr` give them."""

    def __init__(self, payload: bytes) -> None:
        self._payload = payload

    @cached_property
    def _texts(self) -> list[str]:
        text = self._payload.decode(errors="replace")
        try:
            values = set(_values_in(json.loads(text, parse_int=str, parse_float=str)))
        except (ValueError, RecursionError):
            values = {text}
        lines = {line.strip() for value in values for line in value.splitlines()}
        texts = {form for line in lines if len(line) >= _MIN_CHARACTERS for form in _forms_of(line)}
        return sorted(texts, key=len, reverse=True)

    def apply(self, text: str) -> str:
        """Masks the whole text if the payload has too many values to search for."""
        if len(self._texts) > _MAX_TEXTS:
            return MASK
        for secret in self._texts:
            text = text.replace(secret, MASK)
        return text

    def apply_to_json(self, value: object) -> object:
        """Masks inside a parsed value, because a mask in place of a number would make the JSON text invalid."""
        if isinstance(value, dict):
            return {self.apply(key): self.apply_to_json(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.apply_to_json(item) for item in value]
        masked = self.apply(str(value))
        return value if masked == str(value) else masked


def _values_in(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict | list):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _values_in(item)


def _forms_of(text: str) -> set[str]:
    return {text, repr(text)[1:-1], json.dumps(text)[1:-1], json.dumps(text, ensure_ascii=False)[1:-1]}
