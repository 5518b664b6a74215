"""Translates the client's errors into those that kombu and applications expect of a broker."""

from collections.abc import Iterator
from contextlib import contextmanager

from kombu.exceptions import OperationalError

import synod


class ClusterUnavailable(OperationalError):
    """The transport's connection error. kombu reconnects after it, and repeats the call as its retry policy says."""


@contextmanager
def as_broker_errors(*, is_repeatable: bool) -> Iterator[None]:
    """A submission that may have taken effect is never repeatable, because its task could run twice."""
    try:
        yield
    except synod.UnavailableError as error:
        if error.idempotency_key is not None:
            raise OperationalError(f"the cluster may have got the message, but didn't confirm it: {error}") from error
        raise (ClusterUnavailable if is_repeatable else OperationalError)(str(error)) from error
    except (synod.ResourceExhaustedError, synod.UnauthenticatedError, synod.PermissionDeniedError) as error:
        raise OperationalError(str(error)) from error
