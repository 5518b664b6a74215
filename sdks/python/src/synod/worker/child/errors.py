"""Describes a handler's exception for the job's record and its log."""

import traceback

_INTERNAL_PACKAGES = ("synod", "asyncio", "importlib")
_MAX_MESSAGE_CHARACTERS = 2_000
_MAX_TYPE_CHARACTERS = 128


def type_of(error: BaseException) -> str:
    """The name that a retry policy can list in `not_retried_errors`."""
    return _shorten(type(error).__name__, _MAX_TYPE_CHARACTERS)


def message_of(error: BaseException) -> str:
    """Includes the type, because the text of a KeyError says little without it."""
    try:
        text = str(error)
    except Exception:
        text = ""
    return _shorten(f"{type_of(error)}: {text}" if text else type_of(error), _MAX_MESSAGE_CHARACTERS)


def traceback_of(error: BaseException) -> str:
    """The traceback, from the first frame of the user's code."""
    frames = error.__traceback__
    while frames and str(frames.tb_frame.f_globals.get("__package__")).partition(".")[0] in _INTERNAL_PACKAGES:
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames)).rstrip("\n")


def _shorten(text: str, max_characters: int) -> str:
    """The cluster counts UTF-16 code units, and protobuf refuses unpaired surrogates."""
    units = text[:max_characters].encode("utf-16-le", "replace")
    return units[: 2 * max_characters].decode("utf-16-le", "ignore")
