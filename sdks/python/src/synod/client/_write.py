"""The tries of one write, which the cluster lets take effect at most once (ADR 0103). This module does no I/O."""

import os

from synod.client._foreign_response import is_foreign
from synod.client._http import ConnectError
from synod.client._problems import error_of_tls
from synod.client._request import Request
from synod.client._stamps import Stamps
from synod.errors import (
    ConflictError,
    InvalidArgumentError,
    NotFoundError,
    ResourceExhaustedError,
    SynodError,
    UnavailableError,
)

_REFUSED_REASONS = frozenset(
    {
        "NO_LEADER",
        "STARTING",
        "SHUTTING_DOWN",
        "DISK_FULL",
        "CHECKPOINT_FAILING",
        "CATCHING_UP",
        "RECALL_UNANSWERED",
        "VALUE_STORE_UNAVAILABLE",
        "PROVIDER_UNREACHABLE",
        "SESSION_ENDED",
        "WRITE_EXPIRED",
    }
)
"""The reasons with which an unavailable coordinator says that it did nothing."""

_DEFINITE_ERRORS = (InvalidArgumentError, NotFoundError, ConflictError, ResourceExhaustedError)
"""A coordinator answers a retry with one of these errors only once no earlier try can take effect."""

_INDEFINITE_REASONS = ("OVERLOADED", "WRITE_ID_REUSED")
"""The exceptions among those errors."""


class Write:
    """Gives each try its identity, and knows whether the write's outcome is unknown."""

    def __init__(self, request: Request, stamps: Stamps) -> None:
        self.stamp = ""
        """Set before the first try."""
        self.may_have_taken_effect = False
        self.may_be_resent = True
        self._request = request
        self._stamps = stamps
        self._id = os.urandom(16).hex()
        self._try_number = 1

    @property
    def takes_new_stamp(self) -> bool:
        """The stamp must stay the same after a try whose outcome was unknown."""
        return self._try_number == 1

    @property
    def headers(self) -> dict[str, str]:
        """The identity of the next try."""
        return {"Synod-Write-Id": self._id, "Synod-Write-Stamp": self.stamp, "Synod-Write-Try": str(self._try_number)}

    def try_failed(self, failure: Exception) -> None:
        """Record the failure of a try of the write itself. A failed sign-in or request for a stamp is no such try."""
        reason = failure.reason if isinstance(failure, SynodError) else ""
        if _has_unknown_outcome(failure):
            self._try_number += 1
            self.may_have_taken_effect = True
            self.may_be_resent = reason != "WRITE_ANSWER_UNKNOWN"
        elif reason == "WRITE_EXPIRED":
            self._stamps.forget()
            self.may_be_resent = self.takes_new_stamp
        elif _is_definite(failure):
            self.may_have_taken_effect = False

    def unknown_outcome_error(self, error: SynodError) -> SynodError:
        """Return the error for a write that has ended with `error`, and may have taken effect."""
        key = self._request.idempotency_key
        if key is None:
            message = f"the call failed, but may have taken effect: check before you repeat it ({error})"
        else:
            message = f"{error} (the call may have taken effect: repeat it with the idempotency key {key})"
        if self._request.is_repeatable:
            error.args = (message,)
        else:
            error = UnavailableError(message, reason="OUTCOME_UNKNOWN")
        error.may_have_taken_effect = True
        error.idempotency_key = key
        return error


def _has_unknown_outcome(failure: Exception) -> bool:
    if isinstance(failure, UnavailableError):
        return failure.reason not in _REFUSED_REASONS
    if isinstance(failure, SynodError):
        return failure.reason == "SESSION_EVICTED"
    return not isinstance(failure, ConnectError) and error_of_tls(failure, url="") is None


def _is_definite(failure: Exception) -> bool:
    return (
        isinstance(failure, _DEFINITE_ERRORS) and failure.reason not in _INDEFINITE_REASONS and not is_foreign(failure)
    )
