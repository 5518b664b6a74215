"""The warnings in the response to a submission."""

from collections.abc import Mapping
from typing import Any

from synod._warnings import warn_once


def warn_of_submission(answer: Mapping[str, Any]) -> None:
    warn_of_handler_conflict(answer.get("handlerConflict"))
    if warning := answer.get("warning"):
        warn_once(warning, warning)


def warn_of_handler_conflict(conflict: Mapping[str, Any] | None) -> None:
    """Takes the field `handlerConflict` of the response to a submission."""
    if conflict is None:
        return
    kept, lost = conflict["pendingHandler"], conflict["handler"]
    if conflict["replaced"]:
        kept, lost = lost, kept
    warn_once(
        ("handlers merged", lost, kept),
        f"{_describe(lost)} will not run, because unique_key {conflict['uniqueKey']!r} merged it with "
        f"{_describe(kept)}. A unique key applies to its whole queue: put the handler's name into the key.",
    )


def _describe(handler: str) -> str:
    return f"a job of the handler {handler}" if handler else "a job without a handler"
