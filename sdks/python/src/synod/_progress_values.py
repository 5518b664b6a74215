"""How the JSON value of a progress update appears in an attempt's output."""

import re

MAX_VALUE_BYTES = 4 * 1024

VALUE_MARKER = " \t[value] "
"""A value follows the text. Compact JSON has no tab, and a reader that knows no values takes all of it for text."""

_VALUE = re.compile(re.escape(VALUE_MARKER.encode()) + rb"([^\t\n]+)\n")


def last_progress_value(output: bytes | bytearray, start: int = 0) -> str | None:
    """Returns the JSON text of the last value. Lines that end before `start` need not be searched."""
    values: list[bytes] = _VALUE.findall(output, max(0, start - MAX_VALUE_BYTES - len(VALUE_MARKER)))
    return values[-1].decode(errors="replace") if values else None
