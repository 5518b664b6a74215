"""Describes a handler's exception for the job's record and its log. No exception, however odd, makes this fail."""

import traceback
from collections.abc import Iterator
from contextlib import suppress
from itertools import islice
from types import TracebackType

from synod._retries import is_group as is_group
from synod._secret_mask import SecretMask

_INTERNAL_PACKAGES = ("synod", "asyncio", "importlib")
_MAX_MESSAGE_CHARACTERS = 2_000
_MAX_TYPE_CHARACTERS = 128
_MAX_RELATED_ERRORS = 8
# A longer message would push the frames out of the log. Its excerpt leaves room for them in the job's record too.
_MAX_LOGGED_CHARACTERS = 16_384
_EXCERPT_CHARACTERS = 500


def type_of(error: BaseException) -> str:
    """The name that a retry policy can list in `not_retried_errors`."""
    return _shorten(type(error).__name__, _MAX_TYPE_CHARACTERS)


def message_of(error: BaseException, mask: SecretMask | None = None) -> str:
    """The error's type and text, followed by those of its causes and inner errors."""
    parts = [_summary_of(error, mask)]
    with suppress(BaseException):
        for relation, related in islice(_related_to(error, {id(error)}), _MAX_RELATED_ERRORS):
            parts.append(f"; {relation} {_summary_of(related, mask)}")
    # Short parts are kept whole, and the long ones share the remaining room.
    room = _MAX_MESSAGE_CHARACTERS
    for done, index in enumerate(sorted(range(len(parts)), key=lambda index: len(parts[index]))):
        parts[index] = _shorten(parts[index], room // (len(parts) - done))
        room -= len(parts[index].encode("utf-16-le")) // 2
    return "".join(parts)


def traceback_of(error: BaseException, mask: SecretMask | None = None) -> str:
    """The traceback, from the first frame of the user's code."""
    frames = None
    try:
        frames = _user_frames(error.__traceback__)
        chunks = traceback.format_exception(type(error), error, frames)
    except BaseException:
        chunks = [message_of(error, mask)]
        with suppress(BaseException):
            chunks = ["Traceback (most recent call last):\n", *traceback.format_tb(frames), *chunks]
    return "".join(_excerpt_of(_masked(chunk, mask)) for chunk in chunks).rstrip("\n")


def _summary_of(error: BaseException, mask: SecretMask | None) -> str:
    """Includes the type, because the text of a KeyError says little without it."""
    with suppress(BaseException):
        if text := _masked(str(error), mask)[:_MAX_MESSAGE_CHARACTERS]:
            return f"{type_of(error)}: {text}"
    return type_of(error)


def _masked(text: str, mask: SecretMask | None) -> str:
    """Call it before a text is shortened, which could leave too little of a secret to recognise."""
    return text if mask is None else mask.apply(text)


def _related_to(error: BaseException, seen: set[int]) -> Iterator[tuple[str, BaseException]]:
    """Yields each error once, even if the causes form a cycle."""
    related = [("including", inner) for inner in getattr(error, "exceptions", ())] if is_group(error) else []
    if error.__cause__ is not None:
        related.append(("caused by", error.__cause__))
    elif error.__context__ is not None and not error.__suppress_context__:
        related.append(("while handling", error.__context__))
    for relation, other in related:
        if id(other) not in seen:
            seen.add(id(other))
            yield relation, other
            yield from _related_to(other, seen)


def _user_frames(frames: TracebackType | None) -> TracebackType | None:
    while frames and str(frames.tb_frame.f_globals.get("__package__")).partition(".")[0] in _INTERNAL_PACKAGES:
        frames = frames.tb_next
    # The calls between one middleware and the next would fill the end of the log, which the job's record keeps.
    kept = []
    while frames:
        if frames.tb_frame.f_globals.get("__package__") != "synod.hooks":
            kept.append(frames)
        frames = frames.tb_next
    for entry in reversed(kept):
        frames = TracebackType(frames, entry.tb_frame, entry.tb_lasti, entry.tb_lineno or 0)
    return frames


def _excerpt_of(text: str) -> str:
    if len(text) <= _MAX_LOGGED_CHARACTERS:
        return text
    omitted = len(text) - 2 * _EXCERPT_CHARACTERS
    return f"{text[:_EXCERPT_CHARACTERS]} [{omitted} characters omitted] {text[-_EXCERPT_CHARACTERS:]}"


def _shorten(text: str, max_characters: int) -> str:
    """The cluster counts UTF-16 code units, and protobuf refuses unpaired surrogates."""
    units = text[:max_characters].encode("utf-16-le", "replace")
    return units[: 2 * max_characters].decode("utf-16-le", "ignore")
