"""The clock for deadlines and timeouts, which keeps running while a user's test has frozen time."""

import time


def monotonic_seconds() -> float:
    """Like `time.monotonic`, which freezegun replaces. Neither freezegun nor time-machine changes this clock."""
    if hasattr(time, "clock_gettime"):
        return time.clock_gettime(time.CLOCK_MONOTONIC)
    # Windows has no `clock_gettime`.
    return time.monotonic()
