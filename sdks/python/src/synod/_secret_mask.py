"""Hides the values of a secret payload in a job's log and error messages.

The rule is that of the TypeScript library's `SecretMask`. A value of at least 4 bytes is masked, and so are any 10
consecutive bytes of a longer one, because libraries shorten the values that they quote. A text is searched as it is,
and again without its escapes. The time of a search depends only on the length of the text.
"""

import base64
import json
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property

MASK = "[synod:secret]"

# Masking shorter values would garble most lines.
_MIN_BYTES = 4
# Node's `JSON.parse` quotes this many characters of an invalid text.
_PIECE_BYTES = 10

_BASE64 = re.compile(rb"(?:[\w+/-]{4})+(?:[\w+/-]{2,3}={0,2})?")

# Each level of quoting adds backslashes, so a run of them counts as one.
_ESCAPE = re.compile(
    rb"""
      \\+u (?P<unit>[0-9a-fA-F]{4}) (?: \\+u (?P<low_surrogate>[dD][c-fC-F][0-9a-fA-F]{2}) )?
    | (?: \\+x | % ) (?P<byte>[0-9a-fA-F]{2})
    | \\+ (?P<character>.?)
    | \+
    """,
    re.VERBOSE,
)


class SecretMask:
    """Masks the strings and numbers of one payload. A payload that is not JSON counts as one string."""

    def __init__(self, payload: bytes) -> None:
        self._payload = payload

    def apply(self, text: str) -> str:
        return self.apply_to_bytes(_encode(text)).decode(errors="replace")

    def apply_to_bytes(self, data: bytes, start: int = 0, end: int | None = None) -> bytes:
        """Returns `data[start:end]` with masks. The bytes around that range show the secrets that reach into it."""
        is_secret = self._flag_secrets(data)[start:end]
        data = data[start:end]
        kept = []
        position = 0
        for secret in re.finditer(b"\x01+", is_secret):
            kept.append(data[position : secret.start()])
            position = secret.end()
        return MASK.encode().join([*kept, data[position:]])

    def apply_to_json(self, value: object) -> object:
        """Masks inside a parsed value, because a mask in place of a number would make the JSON text invalid."""
        if isinstance(value, dict):
            return {self.apply(key): self.apply_to_json(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.apply_to_json(item) for item in value]
        if value is None or isinstance(value, bool):
            return value
        masked = self.apply(str(value))
        return masked if MASK in masked else value

    @cached_property
    def _pieces(self) -> set[bytes]:
        # The mask counts as a secret, so that a masked text stays the same when it is masked again.
        text = self._payload.decode(errors="replace")
        values = [_encode(value) for value in (MASK, *_values_of(text))]
        # A handler whose payload is typed as `bytes` gets what a base64 string stands for.
        values += [_decode_base64(value) for value in values if _BASE64.fullmatch(value)]
        if _encode(text) != self._payload:
            # The payload is binary, and its `repr` shows the bytes that decoding has replaced.
            values.append(self._payload)
        lines = {line.strip() for value in values for line in value.splitlines()}
        forms = {form for line in lines for form in (line, _ESCAPE.sub(_unescape, line)) if len(form) >= _MIN_BYTES}
        return {form[at : at + _PIECE_BYTES] for form in forms for at in range(max(len(form) - _PIECE_BYTES, 0) + 1)}

    @cached_property
    def _short_starts(self) -> set[bytes]:
        """The first bytes of each piece that is shorter than the usual size."""
        return {piece[:_MIN_BYTES] for piece in self._pieces if len(piece) < _PIECE_BYTES}

    def _flag_secrets(self, data: bytes) -> bytearray:
        """Returns a 1 for each byte that is part of a secret, and a 0 for each other byte."""
        spans = list(self._find_pieces(data))
        if _ESCAPE.search(data):
            unescaped, positions = _without_escapes(data)
            spans += [(positions[start], positions[end]) for start, end in self._find_pieces(unescaped)]
        flags = bytearray(len(data))
        for start, end in spans:
            # A piece may start or end inside a character.
            while start > 0 and _continues_character(data[start]) and not flags[start]:
                start -= 1
            while end < len(data) and _continues_character(data[end]) and not flags[end]:
                end += 1
            flags[start:end] = b"\x01" * (end - start)
        return flags

    def _find_pieces(self, data: bytes) -> Iterator[tuple[int, int]]:
        """Yields the start and the end of spans that together cover all pieces in `data`."""
        pieces, short_starts = self._pieces, self._short_starts
        next_start = 0
        for start in range(len(data)):
            if start < next_start:
                continue
            if (
                data[start : start + _PIECE_BYTES] not in pieces
                and data[start : start + _MIN_BYTES] not in short_starts
            ):
                continue
            ends = range(min(start + _PIECE_BYTES, len(data)), start + _MIN_BYTES - 1, -1)
            if end := next((end for end in ends if data[start:end] in pieces), None):
                # A long secret is followed a whole piece at a time, which keeps the supervisor responsive.
                while data[end : end + _PIECE_BYTES] in pieces:
                    end = min(end + _PIECE_BYTES, len(data))
                yield start, end
                next_start = end - _PIECE_BYTES + 1


class _CombinedMask(SecretMask):
    """One mask after another would not do, because the first could cut the secret of the second into short parts."""

    def __init__(self, masks: Sequence[SecretMask]) -> None:
        self._masks = masks

    def _find_pieces(self, data: bytes) -> Iterator[tuple[int, int]]:
        for mask in self._masks:
            yield from mask._find_pieces(data)


def combine_masks(masks: Iterable[SecretMask | None]) -> SecretMask | None:
    """Returns a mask for the secrets of all `masks`, or None if there are none."""
    present = [mask for mask in masks if mask is not None]
    return _CombinedMask(present) if present else None


def _values_of(payload: str) -> Iterator[str]:
    """Yields the strings and numbers, also those of a string that holds JSON, such as the body of Celery's message."""
    try:
        values = [_parse(payload)]
    except (ValueError, RecursionError):
        values = [payload]
    while values:
        value = values.pop()
        if isinstance(value, dict | list):
            values.extend(value.values() if isinstance(value, dict) else value)
        elif isinstance(value, str):
            yield value
            if value.startswith(("{", "[")):
                with suppress(ValueError, RecursionError):
                    values.append(_parse(value))


def _parse(text: str) -> object:
    """Keeps each number as it is written."""
    return json.loads(text, parse_int=str, parse_float=str)


def _without_escapes(data: bytes) -> tuple[bytes, list[int]]:
    """Returns the unescaped bytes, and the position in `data` of each of them and of their end."""
    unescaped = bytearray()
    positions: list[int] = []
    position = 0
    for escape in _ESCAPE.finditer(data):
        replacement = _unescape(escape)
        unescaped += data[position : escape.start()] + replacement
        positions += range(position, escape.start())
        positions += [escape.start()] * len(replacement)
        position = escape.end()
    positions += range(position, len(data) + 1)
    return bytes(unescaped + data[position:]), positions


def _unescape(escape: re.Match[bytes]) -> bytes:
    if escape["unit"]:
        units = bytes.fromhex((escape["unit"] + (escape["low_surrogate"] or b"")).decode())
        return units.decode("utf-16-be", errors="replace").encode()
    if escape["byte"]:
        return bytes.fromhex(escape["byte"].decode())
    if escape["character"] is not None:
        return b"\t" if escape["character"] == b"t" else escape["character"]
    # A URL's query has a plus for each space.
    return b" "


def _decode_base64(value: bytes) -> bytes:
    """Accepts the standard alphabet and the one for URLs, with or without padding."""
    return base64.b64decode(value.replace(b"-", b"+").replace(b"_", b"/") + b"==")


def _encode(text: str) -> bytes:
    return text.encode(errors="backslashreplace")


def _continues_character(byte: int) -> bool:
    return byte & 0xC0 == 0x80
