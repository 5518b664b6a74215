"""Interprets a response that no coordinator has written. It comes from a proxy, or from another program."""

import math
from datetime import datetime, timedelta, timezone
from email.utils import parsedate_to_datetime

from synod import errors
from synod.client._http import Response

_REASON = "UNEXPECTED_RESPONSE"
_MAX_RETRY_AFTER_SECONDS = 86_400
_NOT_SUPPORTED = (501, 505)
"""The server errors that no retry can cure."""
_REFUSAL_TYPES: dict[int, type[errors.SynodError]] = {
    400: errors.InvalidArgumentError,
    401: errors.UnauthenticatedError,
    403: errors.PermissionDeniedError,
    409: errors.ConflictError,
    410: errors.OutOfRangeError,
}
"""404 is missing, because a proxy's 404 must not be taken for a job that doesn't exist."""


def error_of_foreign_response(response: Response, url: str) -> errors.SynodError:
    error_type, explanation = _meaning_of(response.status)
    message = f"{url} answered {response.status} {response.reason}".rstrip() + explanation
    retry_after = _retry_after(response)
    if retry_after:
        message += f" (it asked to wait {math.ceil(retry_after.total_seconds())} s before the next try)"
    return error_type(message, reason=_REASON, retry_after=retry_after)


def is_foreign(error: errors.SynodError) -> bool:
    return error.reason == _REASON


def is_temporary_proxy_error(error: Exception) -> bool:
    """Whether a proxy has limited the rate of calls, or got no answer from a coordinator."""
    return isinstance(error, errors.ResourceExhaustedError | errors.UnavailableError) and is_foreign(error)


def _meaning_of(status: int) -> tuple[type[errors.SynodError], str]:
    if status == 429:
        return errors.ResourceExhaustedError, (
            ": a proxy in front of the cluster limited the rate of calls for longer than this call could wait. "
            "Make fewer calls, or raise the proxy's limit or the client's deadline"
        )
    if status == 408:
        return errors.UnavailableError, (
            ": a proxy in front of the cluster gave up waiting for the request. "
            "Check the network and the proxy's timeouts"
        )
    if status >= 500 and status not in _NOT_SUPPORTED:
        return errors.UnavailableError, (
            ": a proxy in front of the cluster is unavailable, or got no answer from a coordinator. "
            "See the proxy's log and `synod cluster status`"
        )
    if status in (413, 431):
        return errors.InvalidArgumentError, (
            ": the request is too large for a proxy in front of the cluster. Raise the proxy's limit"
        )
    error_type = _REFUSAL_TYPES.get(status, errors.SynodError)
    return error_type, ", but not as a coordinator does: check the address, and the rules of any proxy there"


def _retry_after(response: Response) -> timedelta | None:
    """Read the header `Retry-After`, which holds seconds or a date. Return None if it is missing or malformed."""
    text = response.header("Retry-After").strip()
    if text.isascii() and text.isdigit():
        seconds = float(text)
    elif retry_at := _parse_date(text):
        # The proxy's clock may differ from this host's.
        now = _parse_date(response.header("Date")) or datetime.now(timezone.utc)
        seconds = max(0, (retry_at - now).total_seconds())
    else:
        return None
    return timedelta(seconds=min(seconds, _MAX_RETRY_AFTER_SECONDS))


def _parse_date(text: str) -> datetime | None:
    try:
        moment = parsedate_to_datetime(text)
    except (ValueError, OverflowError):
        return None
    # One of HTTP's formats names no zone, but all of them are in UTC.
    return moment if moment.tzinfo else moment.replace(tzinfo=timezone.utc)
