"""Converts what a program gives as a limit key to text."""

import math
import re
from decimal import Decimal
from numbers import Integral
from uuid import UUID

# The cluster has the same rules. Its refusal would come too late for a fallback, and would fail a whole batch.
_MAX_KEY_CHARACTERS = 256
_UNPRINTABLE = re.compile(r"[\x00-\x1f\x7f\ud800-\udfff]")


def key_text(value: object) -> str:
    """Raises TypeError or ValueError if the value is no valid key. The empty string stands for no key."""
    key = _as_text(value)
    if _UNPRINTABLE.search(key):
        raise ValueError("a key can't have control characters or unpaired surrogates")
    # The cluster counts UTF-16 code units.
    length = len(key.encode("utf-16-le")) // 2
    if length > _MAX_KEY_CHARACTERS:
        raise ValueError(f"the key has {length} characters: shorten it to {_MAX_KEY_CHARACTERS}")
    return key


def _as_text(value: object) -> str:
    if isinstance(value, str):
        # A member of a string enum becomes its value.
        return str.__str__(value)
    if isinstance(value, UUID):
        return str(value)
    if isinstance(value, Integral) and not isinstance(value, bool):
        return str(int(value))
    if isinstance(value, float | Decimal):
        if not math.isfinite(value):
            raise ValueError(f"a key can't be {value}")
        return str(int(value) if value == int(value) else value)
    raise TypeError(f"a key is a string, a number, a UUID or None, not a {type(value).__name__}")
