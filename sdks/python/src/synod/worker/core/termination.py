"""The signal that terminates a Celery task travels in the reason of its job's cancellation."""

import signal

_REASON_PREFIX = "revoked with "


def reason_with(number: int) -> str:
    """Returns the reason of a cancellation that sends this signal to a task. Names are the same on all systems."""
    names = {member.value: member.name for member in signal.Signals}
    return f"{_REASON_PREFIX}{names.get(number, number)}"


def signal_in(reason: str) -> int | None:
    """The inverse of `reason_with`. Returns None for any other reason."""
    if not reason.startswith(_REASON_PREFIX):
        return None
    name = reason.removeprefix(_REASON_PREFIX)
    number = int(name) if name.isdecimal() else signal.Signals.__members__.get(name)
    return number if number in signal.valid_signals() else None
