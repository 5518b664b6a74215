"""Masks a secret payload in a stream of output, whose chunks may end in the middle of a secret."""

import json
import re
from contextlib import suppress
from functools import partial

from synod._progress_values import MAX_VALUE_BYTES, VALUE_MARKER
from synod._secret_mask import MASK, SecretMask

# A line is held back until it ends, or until it has this size.
_MAX_HELD_BYTES = 64 * 1024
# More than one piece of a secret takes, with all of its bytes escaped.
_OVERLAP_BYTES = 256

_PROGRESS_LINE = re.compile(rb"^(\[progress [\d.]+%\])(.*)", re.MULTILINE)


class MaskedStream:
    """Each line of a secret is masked by itself, so a line that has ended can be passed on."""

    def __init__(self, mask: SecretMask, *, masks_progress: bool = True) -> None:
        self._mask = mask
        self._mask_lines = partial(mask_lines, mask=mask, masks_progress=masks_progress)
        self._held = bytearray()
        self._passed_bytes = 0
        """How much of `_held` was already passed on. The rest of a long line needs these bytes for its search."""

    def push(self, data: bytes) -> bytes:
        """Returns the masked output that is safe to pass on."""
        after_last_line = max(data.rfind(b"\n"), data.rfind(b"\r")) + 1
        self._held += data[:after_last_line]
        output = self.flush() if after_last_line else b""
        self._held += data[after_last_line:]
        if len(self._held) >= _MAX_HELD_BYTES:
            output += self._mask.apply_to_bytes(bytes(self._held), self._passed_bytes, -_OVERLAP_BYTES)
            del self._held[: -2 * _OVERLAP_BYTES]
            self._passed_bytes = _OVERLAP_BYTES
        return output

    def flush(self) -> bytes:
        """Returns the masked output that was held back. Call it at the end of the stream."""
        held, start = bytes(self._held), self._passed_bytes
        self._held.clear()
        self._passed_bytes = 0
        if start:
            # The search of the long line's rest ends with that line.
            line, line_break, held = held.partition(b"\n")
            return self._mask.apply_to_bytes(line, start) + line_break + self._mask_lines(held)
        return self._mask_lines(held)


def mask_lines(output: bytes, mask: SecretMask, *, masks_progress: bool = True) -> bytes:
    """Masks whole lines. A progress line keeps its percentage, and its value stays JSON."""
    ordinary, *rest = _PROGRESS_LINE.split(output)
    parts = [mask.apply_to_bytes(ordinary)]
    for percentage, update, following in zip(rest[::3], rest[1::3], rest[2::3], strict=True):
        parts += [percentage, _mask_update(update, mask) if masks_progress else update, mask.apply_to_bytes(following)]
    return b"".join(parts)


def _mask_update(update: bytes, mask: SecretMask) -> bytes:
    text, marker, value = update.rpartition(VALUE_MARKER.encode())
    if marker:
        with suppress(ValueError, RecursionError):
            return mask.apply_to_bytes(text) + marker + _mask_value(value, mask)
    return mask.apply_to_bytes(update)


def _mask_value(value: bytes, mask: SecretMask) -> bytes:
    masked = mask.apply_to_json(json.loads(value))
    text = json.dumps(masked, ensure_ascii=False, separators=(",", ":")).encode()
    # A mask may be longer than the secret that it replaces.
    return text if len(text) <= MAX_VALUE_BYTES else json.dumps(MASK).encode()
