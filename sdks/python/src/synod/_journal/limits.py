"""The cluster's rules for durable calls, as far as a worker can check them before anything runs."""

import math
import re
from datetime import timedelta

MAX_NAME_CHARACTERS = 128
MAX_VALUE_BYTES = 64 * 1024
MAX_ERROR_MESSAGE_CHARACTERS = 2_000
MAX_ERROR_DETAILS_BYTES = 4 * 1024
MAX_ENTRIES = 1_000
MAX_JOURNAL_BYTES = 256 * 1024
REFERENCE_BYTES = 64
"""About the size of a reference to a stored result. A result of this size therefore always stays in its journal."""
MAX_CALLED_JOBS = 1_000
CLEAN_UP_ROOM_FACTOR = 3
"""A clean-up multiplies the limits on a journal's entries, bytes and called jobs by this factor."""
MAX_CALL_DEPTH = 8
MAX_PROMPT_CHARACTERS = 1_000
MAX_WAIT = timedelta(days=366)
MAX_TOPIC_CHARACTERS = 128
MAX_RECEIVE_TOPICS = 16
MAX_SELECT_SIGNALS = 16
MAX_PUBLISHED_BYTES = 16 * 1024
MAX_MAILBOX_MESSAGES = 1_000
MAX_MAILBOX_BYTES = 256 * 1024
MAX_BACK_OFF_IN_PLACE_MS = 1_000
"""A step's back-off that is longer than this suspends the job."""

AT_MOST_ONCE = "a job in the mode atMostOnce can't make durable calls, because its handler may never run again"

_CONTROL_OR_SURROGATE = re.compile(r"[\x00-\x1f\x7f\ud800-\udfff]")
_SIGNAL_NAME = re.compile(r"[A-Za-z0-9_-]{1,64}")


def name_problem(name: object, kind: str) -> str | None:
    if not isinstance(name, str):
        return f"the first argument of a durable call is its name, which must be a str, not {type(name).__name__}"
    shown = repr(name[:MAX_NAME_CHARACTERS])
    if kind == "signal" and not _SIGNAL_NAME.fullmatch(name):
        return f'{shown} can\'t name a signal: use 1 to 64 ASCII letters, digits, "_" and "-"'
    if not 0 < characters_in(name) <= MAX_NAME_CHARACTERS or _CONTROL_OR_SURROGATE.search(name):
        return (
            f"{shown} can't name a durable call: use 1 to {MAX_NAME_CHARACTERS} characters, without control characters"
        )
    return None


def topic_problem(topic: object) -> str | None:
    if not isinstance(topic, str):
        return f"a topic must be a str, not {type(topic).__name__}"
    if not 0 < characters_in(topic) <= MAX_TOPIC_CHARACTERS or _CONTROL_OR_SURROGATE.search(topic):
        return f"a topic must have 1 to {MAX_TOPIC_CHARACTERS} characters, without control characters"
    return None


def is_stored_by_reference(result_bytes: int, journal_bytes: int) -> bool:
    """Whether a step's result goes to the value store. Half of a journal is kept for references, names and messages."""
    is_half_full = journal_bytes + result_bytes > MAX_JOURNAL_BYTES // 2
    return result_bytes > (REFERENCE_BYTES if is_half_full else MAX_VALUE_BYTES)


def utf8_size(text: str) -> int:
    return len(text) if text.isascii() else len(text.encode(errors="replace"))


def milliseconds(duration: timedelta) -> int:
    return math.ceil(duration / timedelta(milliseconds=1))


def duration_problem(duration: object, role: str) -> str | None:
    if not isinstance(duration, timedelta):
        return f"{role} must be a timedelta, such as timedelta(seconds=5), not {type(duration).__name__}"
    if duration > MAX_WAIT:
        return f"{role} can be at most {MAX_WAIT.days} days, not {duration}"
    return None


def characters_in(text: str) -> int:
    """The cluster counts UTF-16 code units."""
    return len(text.encode("utf-16-le", "replace")) // 2


def shortened(text: str, max_characters: int) -> str:
    """Also replaces unpaired surrogates, which protobuf refuses."""
    units = text[:max_characters].encode("utf-16-le", "replace")
    return units[: 2 * max_characters].decode("utf-16-le", "ignore")
