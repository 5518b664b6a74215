"""Decides where and when a failed call is tried again. This module does no I/O."""

import math
import random
from collections.abc import Sequence

from synod._clock import monotonic_seconds
from synod.client._foreign_response import is_temporary_proxy_error
from synod.client._http import ConnectError, Endpoint, TransportError, TransportTimeout
from synod.client._no_answer import no_answer_error
from synod.client._problems import error_of_tls
from synod.client._request import PATIENT_TRY_SECONDS, Request
from synod.client._write import Write
from synod.errors import ResourceExhaustedError, SynodError, UnavailableError

# A first try is short, so that a call soon leaves a coordinator that hangs. Later tries get longer, so that a slow
# cluster isn't flooded with retries.
_FIRST_TRY_SECONDS = 1.0
_LONGEST_TRY_SECONDS = 10.0
_SHORTEST_TRY_SECONDS = 0.05

_FIRST_PAUSE_SECONDS = 0.025
_LONGEST_PAUSE_SECONDS = 1.0


class Coordinators:
    """What the calls of one client know about the cluster.

    Threads share this object without a lock, which a fork could leave locked. A race only costs an extra try.
    """

    def __init__(self, endpoints: Sequence[Endpoint], connect_deadline_seconds: float) -> None:
        self.endpoints = endpoints
        self.connect_deadline_seconds = connect_deadline_seconds
        self.preferred = 0
        self.has_answered = False
        self.last_success_at = -math.inf
        self.first_try_seconds = _FIRST_TRY_SECONDS


class Failover:
    """The retry state of one call. It tries the coordinators in turn, and pauses after each round."""

    def __init__(
        self, coordinators: Coordinators, request: Request, deadline_seconds: float, write: Write | None = None
    ) -> None:
        self._coordinators = coordinators
        self._request = request
        self._write = write
        self._deadline_seconds = deadline_seconds
        self._index = coordinators.preferred
        self._transfer_seconds_left = request.transfer_seconds
        self.restart()

    def restart(self) -> None:
        """Forget the failures and renew the deadline, as when a stream has made progress."""
        self._started_at = monotonic_seconds()
        self._try_started_at = self._started_at
        self._try_seconds = max(self._coordinators.first_try_seconds, self._request.min_try_seconds)
        self._pause_seconds = _FIRST_PAUSE_SECONDS
        self._failed_tries = 0
        self._tls_failures = 0
        self._last_refusal: SynodError | None = None
        self._first_failure: Exception | None = None
        self._was_slow = False
        self._stall_seconds = 0.0
        self._retry_at_by_index: dict[int, float] = {}
        """When each address may be tried again, if a proxy there has sent `Retry-After`."""

    @property
    def endpoint(self) -> Endpoint:
        """The coordinator for the next try."""
        return self._coordinators.endpoints[self._index]

    @property
    def try_seconds(self) -> float:
        """The time limit of the next try."""
        return max(_SHORTEST_TRY_SECONDS, min(self._try_seconds, self._seconds_left()))

    def succeeded(self) -> None:
        """Record a successful try. After a slow answer, later calls start with a longer try."""
        coordinators = self._coordinators
        coordinators.has_answered = True
        coordinators.last_success_at = monotonic_seconds()
        if not self._request.hold_seconds and not self._request.min_try_seconds:
            answer_seconds = coordinators.last_success_at - self._try_started_at
            enough_seconds = max(_FIRST_TRY_SECONDS, 4 * answer_seconds, 0.9 * coordinators.first_try_seconds)
            coordinators.first_try_seconds = min(enough_seconds, PATIENT_TRY_SECONDS)

    def failed(self, failure: Exception) -> float:
        """Record a failed try, and return the seconds to pause before the next.

        Raises the call's error if another try can't help, is not safe, or would be too late.
        """
        self._check_spent(failure)
        self._record(failure)
        if isinstance(failure, UnavailableError) and failure.reason == "RECALL_UNANSWERED":
            return self._wait_for_recall(failure)
        self._allow_for_transfer(failure)
        self._move_on()
        if self._write is not None and not self._write.may_be_resent:
            raise failure if isinstance(failure, SynodError) else UnavailableError(str(failure))
        retry_after_seconds = self._retry_after_seconds(self._index)
        was_last_try = self._request.is_one_round and self._failed_tries >= len(self._coordinators.endpoints)
        if was_last_try or self._seconds_left() <= retry_after_seconds or self._is_cluster_absent():
            raise self._last_refusal or self._unreachable(failure) from None

        now = monotonic_seconds()
        if now - self._try_started_at > self._try_seconds / 2:
            self._try_seconds = max(self._try_seconds, min(2 * self._try_seconds, _LONGEST_TRY_SECONDS))
        pause_seconds = max(retry_after_seconds, min(self._next_pause(failure), self._seconds_left()))
        self._try_started_at = now + pause_seconds
        return pause_seconds

    def _wait_for_recall(self, failure: SynodError) -> float:
        """Ask the same coordinator again at once. During a pause, the prefetched job could come back and start."""
        if self._seconds_left() < _FIRST_TRY_SECONDS:
            raise failure from None
        self._try_seconds = max(self._try_seconds, PATIENT_TRY_SECONDS)
        self._try_started_at = monotonic_seconds()
        return 0

    def _check_spent(self, failure: Exception) -> None:
        """Raise the first failure in place of a refusal that only the repetition has caused."""
        is_spent = isinstance(failure, SynodError) and failure.reason == self._request.spent_reason
        if is_spent and self._first_failure is not None:
            message = f"the sign-in was interrupted ({self._first_failure}): sign in again"
            raise UnavailableError(message, reason="SIGN_IN_INTERRUPTED") from None
        if self._first_failure is None and not isinstance(failure, ConnectError):
            self._first_failure = failure

    def _record(self, failure: Exception) -> None:
        self._failed_tries += 1
        # A stall explains only timeouts, so any other failure clears it.
        late_seconds = failure.late_seconds if isinstance(failure, TransportError) else None
        self._stall_seconds = 0.0 if late_seconds is None else max(self._stall_seconds, late_seconds)
        if isinstance(failure, SynodError):
            self._coordinators.has_answered = True
            if not _is_retryable(failure):
                raise failure
            self._last_refusal = failure
            if is_temporary_proxy_error(failure) and failure.retry_after:
                self._retry_at_by_index[self._index] = monotonic_seconds() + failure.retry_after.total_seconds()
        elif tls_error := error_of_tls(failure, self.endpoint.url):
            # One coordinator's certificate may have expired, so give up only if TLS fails with all of them.
            self._tls_failures += 1
            self._last_refusal = self._last_refusal or tls_error
            if self._tls_failures == self._failed_tries == len(self._coordinators.endpoints):
                raise tls_error from None
        elif not isinstance(failure, ConnectError):
            self._was_slow |= isinstance(failure, TransportTimeout)

    def _allow_for_transfer(self, failure: Exception) -> None:
        """A long upload that breaks off must not have used up the time for trying another coordinator."""
        if isinstance(failure, TransportError) and not isinstance(failure, ConnectError):
            seconds = min(self._transfer_seconds_left, monotonic_seconds() - self._try_started_at)
            self._transfer_seconds_left -= seconds
            self._deadline_seconds += seconds

    def _move_on(self) -> None:
        """Choose the next address in turn, but pass over those whose proxies have asked for a longer wait."""
        count = len(self._coordinators.endpoints)
        in_turn = [(self._index + step) % count for step in range(1, count + 1)]
        following = min(in_turn, key=self._retry_after_seconds)
        if self._coordinators.preferred == self._index:
            self._coordinators.preferred = following
        self._index = following

    def _next_pause(self, failure: Exception) -> float:
        pause_seconds = 0.0
        if self._failed_tries % len(self._coordinators.endpoints) == 0:
            pause_seconds = self._pause_seconds * random.uniform(0.5, 1)
            self._pause_seconds = min(2 * self._pause_seconds, _LONGEST_PAUSE_SECONDS)
        # A coordinator's request to wait applies to the whole cluster.
        is_from_coordinator = not is_temporary_proxy_error(failure)
        if is_from_coordinator and isinstance(failure, ResourceExhaustedError) and failure.retry_after:
            return max(pause_seconds, failure.retry_after.total_seconds())
        return pause_seconds

    def _retry_after_seconds(self, index: int) -> float:
        return max(0, self._retry_at_by_index.get(index, -math.inf) - monotonic_seconds())

    def _seconds_left(self) -> float:
        return self._started_at + self._deadline_seconds - monotonic_seconds()

    def _is_cluster_absent(self) -> bool:
        """Whether the addresses seem wrong, because nothing there has ever answered this client."""
        return (
            not self._coordinators.has_answered
            and not self._was_slow
            and self._failed_tries >= len(self._coordinators.endpoints)
            and monotonic_seconds() - self._started_at >= self._coordinators.connect_deadline_seconds
        )

    def _unreachable(self, failure: Exception) -> SynodError:
        urls = ", ".join(endpoint.url for endpoint in self._coordinators.endpoints)
        return no_answer_error(urls, failure, stall_seconds=self._stall_seconds, was_connected=self._was_slow)


def _is_retryable(error: SynodError) -> bool:
    if is_temporary_proxy_error(error):
        return True
    if isinstance(error, ResourceExhaustedError):
        # A queue or a mailbox can stay at its cap for hours, so the caller decides whether to wait.
        return error.retry_after is not None and error.reason not in ("QUEUE_CAP_REACHED", "MAILBOX_FULL")
    return isinstance(error, UnavailableError)
