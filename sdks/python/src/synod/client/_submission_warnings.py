"""The warning in the response to a submission."""

from collections.abc import Mapping
from typing import Any

from synod._warnings import warn_once


def warn_of_submission(answer: Mapping[str, Any]) -> None:
    if warning := answer.get("warning"):
        warn_once(warning, warning)
