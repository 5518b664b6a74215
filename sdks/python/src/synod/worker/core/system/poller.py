"""Waits for data on descriptors. Some builds of Python for macOS have no `select.poll`."""

import select
from collections.abc import Callable, Sequence

Poll = Callable[[float], Sequence[tuple[int, int]]]
"""Waits for at most that many milliseconds. Returns a pair of descriptor and events for each readable descriptor."""


def poller(*fds: int) -> Poll:
    # `select` fails for descriptors above 1023, so it is the second choice.
    if not hasattr(select, "poll"):
        return lambda timeout_ms: [(fd, 1) for fd in select.select(fds, [], [], timeout_ms / 1000)[0]]
    poll = select.poll()
    for fd in fds:
        poll.register(fd, select.POLLIN)
    return poll.poll
