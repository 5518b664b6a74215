"""Stores a step's exception as JSON, and restores it so that the same `except` clause catches it.

A journal is data from the cluster, so restoring imports no module and calls no constructor of the application.
"""

from __future__ import annotations

import json
import math
import re
import sys
from collections.abc import Callable
from contextlib import suppress
from types import MemberDescriptorType
from typing import Any, NamedTuple

from synod._journal.entries import StoredError
from synod._journal.limits import (
    MAX_ERROR_DETAILS_BYTES,
    MAX_ERROR_MESSAGE_CHARACTERS,
    MAX_NAME_CHARACTERS,
    shortened,
)
from synod._retries import is_group

_MAX_DEPTH = 8
_MAX_CAUSES = 3
# Built-in exceptions keep these attributes outside `__dict__` and `args`.
_BUILT_IN_ATTRIBUTES = ("filename", "filename2", "name", "path")
# If the details are too large, the values that are longer than each of these limits are left out in turn.
_VALUE_LIMITS = (MAX_ERROR_DETAILS_BYTES, 1_000, 200, 40, 0)
# Matches the names of attributes and keys that often hold credentials.
_SECRET_NAME = re.compile(
    r"auth|cookie|credential|password|secret|token|api[-_]?key|headers|config|options|request$", re.IGNORECASE
)


OnMissing = Callable[[str], None]
"""Is called when code reads an attribute that the first error had, but whose value is not stored."""
SearchClass = Callable[[str], type[Exception] | None]
"""Finds a class that its module doesn't hold, by the module's name and the class's qualified name."""


class _Callbacks(NamedTuple):
    on_missing: OnMissing
    search_class: SearchClass | None


class NotRestorable(Exception):
    """A stored error can't be created again. The message says why, and what to do about it."""


def store(error: BaseException, after: str = "") -> StoredError:
    """Converts a step's error to the form in which a journal stores it.

    `after` names the last entry whose result the handler got before this error.
    """
    for limit in _VALUE_LIMITS:
        details = json.dumps({**_describe(error, limit), "after": after}, separators=(",", ":"))
        if len(details) <= MAX_ERROR_DETAILS_BYTES:
            break
    else:
        details = ""
    return StoredError(shortened(type(error).__name__, MAX_NAME_CHARACTERS), _message_of(error), details)


def store_try(error: BaseException) -> StoredError:
    """Converts the error of a step with `retry` or `timeout`, of which the handler gets only what `StepFailed` has."""
    for limit in _VALUE_LIMITS:
        described = _describe(error, limit, causes=0)
        attributes = {**described.get("attributes", {}), **described.get("slots", {})}
        data = {name: value for name, value in attributes.items() if not name.startswith("_")}
        if isinstance(error, OSError) and type(error.errno) is int:
            data["errno"] = error.errno
        details = json.dumps({"data": data}, separators=(",", ":"))
        if len(details) <= MAX_ERROR_DETAILS_BYTES:
            break
    return StoredError(shortened(type(error).__name__, MAX_NAME_CHARACTERS), _message_of(error), details)


def data_of(stored: StoredError) -> dict[str, Any]:
    data = _details_of(stored).get("data")
    return data if isinstance(data, dict) else {}


def is_of_try(stored: StoredError) -> bool:
    """False if the error has interrupted the step's tries, and so has reached the handler as it was."""
    return not _details_of(stored).keys() & {"class", "cancelledMs"}


def store_cancellation(duration_ms: int) -> StoredError:
    """Describes a step whose task the handler itself has cancelled, as a task group or `asyncio.wait_for` does."""
    return StoredError("CancelledError", "the handler cancelled the step", json.dumps({"cancelledMs": duration_ms}))


def cancelled_after_ms(stored: StoredError) -> int | None:
    duration_ms = _details_of(stored).get("cancelledMs")
    return duration_ms if isinstance(duration_ms, int) else None


def previous_result_of(stored: StoredError) -> str | None:
    after = _details_of(stored).get("after")
    return after if isinstance(after, str) else None


def restore(
    stored: StoredError, on_missing: OnMissing = lambda _: None, search_class: SearchClass | None = None
) -> Exception:
    """Creates an exception like the stored one. Raises NotRestorable."""
    try:
        return _create(_details_of(stored), stored.message, _Callbacks(on_missing, search_class))
    except NotRestorable:
        raise
    except Exception:
        raise NotRestorable("it can't be created again: inside the step, raise a simpler exception instead") from None


def _details_of(stored: StoredError) -> dict[str, Any]:
    with suppress(ValueError):
        if isinstance(details := json.loads(stored.details), dict):
            return details
    return {}


def _message_of(error: BaseException) -> str:
    try:
        return shortened(str(error), MAX_ERROR_MESSAGE_CHARACTERS)
    except Exception:
        return ""


def _describe(error: BaseException, limit: int, causes: int = _MAX_CAUSES) -> dict[str, Any]:
    def fits(value: object) -> bool:
        # Python refuses to write an integer with thousands of digits.
        with suppress(ValueError):
            return _is_json(value) and len(json.dumps(value)) <= limit
        return False

    attributes = dict(vars(error))
    if isinstance(error, OSError | ImportError):
        attributes |= {name: value for name in _BUILT_IN_ATTRIBUTES if (value := getattr(error, name, None))}
    details: dict[str, Any] = {"module": type(error).__module__, "class": type(error).__qualname__}
    if kept := {name: value for name, value in attributes.items() if fits(value) and not _is_secret(name, value)}:
        details["attributes"] = kept
    slots = _slots_of(error)
    if kept_slots := {name: value for name, value in slots.items() if fits(value) and not _is_secret(name, value)}:
        details["slots"] = kept_slots
    missing = [name for name in (*attributes, *slots) if name not in kept | kept_slots and not name.startswith("__")]
    if error.__cause__ is not None and causes > 0 and limit > 0:
        cause = error.__cause__
        details["cause"] = {**_describe(cause, limit, causes - 1), "message": _message_of(cause)[:limit]}
    if is_group(error):
        group: Any = error
        details["args"] = [group.message[:limit]]
        details["errors"] = [{**_describe(it, limit), "message": _message_of(it)[:limit]} for it in group.exceptions]
    elif fits(list(error.args)):
        details["args"] = error.args
    elif error.args:
        missing.append("args")
    if missing:
        details["missing"] = missing
    return details


def _slots_of(error: BaseException) -> dict[str, Any]:
    """Returns the attributes outside `__dict__`, such as the error code of a database driver that is written in C."""
    return {
        name: getattr(error, name)
        for cls in type(error).__mro__
        if cls.__module__ != "builtins"
        for name, member in vars(cls).items()
        if isinstance(member, MemberDescriptorType) and hasattr(error, name)
    }


def _is_secret(name: str, value: object) -> bool:
    """Whether the value may be a credential, judging by its name. A number, a flag or None is not."""
    return value is not None and not isinstance(value, int | float) and _SECRET_NAME.search(name) is not None


def _is_json(value: Any, depth: int = 0) -> bool:
    """Whether JSON returns an equal value of the same class, and the value has no key for credentials."""
    if depth > _MAX_DEPTH:
        return False
    if type(value) is list:
        return all(_is_json(item, depth + 1) for item in value)
    if type(value) is dict:
        return all(
            type(key) is str and not _is_secret(key, item) and _is_json(item, depth + 1) for key, item in value.items()
        )
    return value is None or type(value) in (str, int, bool) or (type(value) is float and math.isfinite(value))


def _create(details: dict[str, Any], message: str, callbacks: _Callbacks) -> Exception:
    cls = _find_class(details["module"], details["class"], callbacks.search_class)
    error = _instantiate(cls, details, message, callbacks)
    missing = {name: _MissingAttribute(name, callbacks.on_missing) for name in details.get("missing", [])}
    attributes = {**details.get("slots", {}), **missing}
    if not attributes and (_message_of(error) == message or "errors" in details):
        return error
    # The error depends on something that JSON doesn't hold, which only a subclass can stand in for.
    namespace = {
        "__str__": lambda _: message,
        "__repr__": lambda _: f"{cls.__name__}({message!r})",
        "__module__": cls.__module__,
        "__qualname__": cls.__qualname__,
    }
    try:
        return _instantiate(type(cls.__name__, (cls,), namespace | attributes), details, message, callbacks)
    except Exception:
        if attributes:
            raise
        return error


class _MissingAttribute:
    def __init__(self, name: str, on_missing: OnMissing) -> None:
        self._name = name
        self._on_missing = on_missing

    def __get__(self, error: BaseException | None, cls: type[BaseException]) -> Any:
        if error is None:
            return self
        self._on_missing(self._name)
        # The handler has ended, and a hook or an error tracker is reading.
        return (str(error),) if self._name == "args" else None


def _create_cause(details: dict[str, Any], callbacks: _Callbacks) -> Exception:
    try:
        return _create(details, details["message"], callbacks)
    except Exception:
        # Few handlers look at a cause, so one that can't be restored doesn't fail the job.
        return Exception(f"{details['class']}: {details['message']}")


def _instantiate(cls: type[Exception], details: dict[str, Any], message: str, callbacks: _Callbacks) -> Exception:
    args = details.get("args", [message])
    if "errors" in details:
        args = [*args, [_create(inner, inner["message"], callbacks) for inner in details["errors"]]]
    # The application's constructor may take other arguments than those that end up in `args`.
    base: Any = next(base for base in cls.__mro__ if base.__module__ in ("builtins", "exceptiongroup"))
    error: Exception = base.__new__(cls, *args)
    try:
        base.__init__(error, *args)
    except TypeError:
        error.args = tuple(args)
    for name, value in details.get("attributes", {}).items():
        # Plain assignment would fail for a frozen dataclass.
        with suppress(AttributeError):
            object.__setattr__(error, name, value)
    if "cause" in details:
        object.__setattr__(error, "__cause__", _create_cause(details["cause"], callbacks))
    return error


def _find_class(module: str, qualified_name: str, search_class: SearchClass | None) -> type[Exception]:
    path = f"{module}.{qualified_name}"
    if "<locals>" in qualified_name:
        raise NotRestorable(f"the class {path} is defined inside a function: move it to the top level of its module")
    found: Any = sys.modules.get(module)
    for name in qualified_name.split("."):
        found = getattr(found, "__dict__", {}).get(name)
    if isinstance(found, type) and issubclass(found, Exception):
        return found
    if search_class is not None and (searched := search_class(path)) is not None:
        return searched
    raise NotRestorable(f"the class {path} is not loaded: keep it under that name, and import it before the step")
