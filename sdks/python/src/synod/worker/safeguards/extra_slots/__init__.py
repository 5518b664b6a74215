"""When handlers that wait for other jobs hold all slots, the worker adds a slot for those jobs. See ADR 0053."""

from typing import NamedTuple

NAME = "extra-slots"


class Wait(NamedTuple):
    """Sent to the supervisor every few seconds while a handler waits for another job."""

    seconds: float
    held_up_job_id: str | None
    """The awaited job, or one of its steps or tasks, that is due but has not started."""
    ready_handlers: list[str]
    """The handlers of such jobs that need a free slot."""
