"""The warnings in the response to a submission."""

from collections.abc import Mapping
from typing import Any

from synod._warnings import warn_once
from synod.errors import ConflictError

# What a cluster reports in place of a handler for a command, a workflow, an alias, or a job that has ended.
_UNNAMED_HANDLERS = {"", "(unknown)"}


def warn_of_submission(answer: Mapping[str, Any]) -> None:
    """Raises `ConflictError` if the submission's only job was dropped for a job of another handler."""
    if conflict := answer.get("handlerConflict"):
        _report_handler_conflict(conflict, is_batch=len(answer.get("jobIds", ())) > 1)
    if warning := answer.get("warning"):
        warn_once(warning, warning)


def _report_handler_conflict(conflict: Mapping[str, Any], *, is_batch: bool) -> None:
    """A replacement is what its policy asks for, and so only gets a warning.

    Below feature level 19, a cluster also drops a job instead of refusing it. An error must mean that nothing was
    submitted, so a batch gets a warning then too. So does an unnamed handler, because a job may share its alias with a
    workflow.
    """
    handlers = (conflict["handler"], conflict["pendingHandler"])
    message = (
        f"a job will not run, because a job of another handler has its unique key {conflict['uniqueKey']!r}: "
        "give each handler its own keys, for example by starting them with its name"
    )
    if not conflict["replaced"] and not is_batch and _UNNAMED_HANDLERS.isdisjoint(handlers):
        raise ConflictError(message, reason="HANDLER_CONFLICT")
    warn_once(("handlers merged", *handlers), message)
