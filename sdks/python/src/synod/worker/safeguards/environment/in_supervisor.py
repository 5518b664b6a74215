"""Warns once about each variable. A child can't do that, because each change ends its process."""

import logging

from synod.worker.core.attempt import Attempt
from synod.worker.core.safeguard import SupervisorSafeguard
from synod.worker.safeguards.environment import NAME

_logger = logging.getLogger("synod.worker")

# After this many variables, the worker gives no more warnings.
_MAX_REMEMBERED_NAMES = 1_000
_MAX_LISTED_NAMES = 5


class EnvironmentWarnings(SupervisorSafeguard):
    name = NAME

    def __init__(self) -> None:
        self._reported: set[str] = set()

    def note_received(self, attempt: Attempt, note: list[str]) -> None:
        names = [name for name in note if name not in self._reported]
        if not names or len(self._reported) >= _MAX_REMEMBERED_NAMES:
            return
        self._reported.update(names)
        listed = ", ".join(f"os.environ[{name!r}]" for name in names[:_MAX_LISTED_NAMES])
        if len(names) > _MAX_LISTED_NAMES:
            listed += f" and {len(names) - _MAX_LISTED_NAMES} more"
        message = (
            f"Job {attempt.assignment.job_id} changed {listed}. The safeguard {NAME} replaces the process after each "
            "such job, which is slow. Set the variable when your module is imported, or start the worker with "
            f"--disable-safeguards {NAME}, so that changes stay."
        )
        attempt.open_log().append(f"SynodWarning: {message}\n".encode(errors="backslashreplace"), is_stderr=True)
        _logger.warning("%s", message)
