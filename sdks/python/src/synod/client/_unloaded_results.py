"""Records whose result is in the value store and has not been loaded. Reading such a result raises an error."""

import copy
from typing import Any, NoReturn

from synod import models
from synod.errors import ConflictError, NotFoundError, SynodError


def _raise_error(record: "_Unloaded") -> NoReturn:
    # Raising the same object again and again would lengthen its traceback.
    raise copy.copy(record._error)


class _Unloaded:
    """Replaces the methods of a dataclass that would read the result."""

    _error: SynodError

    def _fields(self) -> dict[str, Any]:
        return {name: value for name, value in vars(self).items() if name != "_error"}

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _Unloaded) and self._fields() == other._fields()

    def __repr__(self) -> str:
        return f"{type(self).__name__}({', '.join(f'{name}={value!r}' for name, value in self._fields().items())})"


class UnloadedAttempt(_Unloaded, models.Attempt):
    result = property(_raise_error)


class UnloadedCalledJob(_Unloaded, models.CalledJob):
    result = property(_raise_error)


class UnloadedJournalEntry(_Unloaded, models.JournalEntry):
    value = property(_raise_error)


STORED_FIELDS: dict[type, tuple[str, type[_Unloaded]]] = {
    models.Attempt: ("result", UnloadedAttempt),
    models.CalledJob: ("result", UnloadedCalledJob),
    models.JournalEntry: ("value", UnloadedJournalEntry),
}
"""For each model whose result may be stored, the result's field and the model's subclass."""


def guard_stored_result(record: Any) -> Any:
    """Return a record as it is, unless its result is in the value store."""
    name, unloaded_class = STORED_FIELDS[type(record)]
    ref = getattr(record, f"{name}_ref")
    if ref is None:
        return record
    if ref.get("expired"):
        return _unloaded(unloaded_class, record, name, expired_error(ref))
    error = ConflictError(
        f"this result is in the value store, and was not loaded: `get` and `wait` load the result of a job's last "
        f"attempt, and `download_value` reads any `{name}_ref`",
        reason="VALUE_NOT_LOADED",
    )
    return _unloaded(unloaded_class, record, name, error)


def expired_error(ref: models.ValueRef) -> NotFoundError:
    message = (
        f"the value {ref.get('sha256')} has expired: the cluster keeps values for --keep-values-for after their jobs"
    )
    return NotFoundError(message, reason="VALUE_EXPIRED")


def with_result(attempt: UnloadedAttempt, outcome: bytes | SynodError) -> models.Attempt:
    """Return the attempt with its downloaded result, or with the reason why that can't be had."""
    if isinstance(outcome, bytes):
        return models.Attempt(**attempt._fields(), result=outcome)
    failed: models.Attempt = _unloaded(UnloadedAttempt, attempt, "result", outcome)
    return failed


def _unloaded(unloaded_class: type[_Unloaded], record: object, name: str, error: SynodError) -> Any:
    unloaded = object.__new__(unloaded_class)
    vars(unloaded).update(vars(record), _error=error)
    vars(unloaded).pop(name, None)
    return unloaded
