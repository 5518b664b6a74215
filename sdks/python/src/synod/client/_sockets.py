"""What the blocking and the asyncio connections have in common."""

import select

from synod._clock import monotonic_seconds

READ_BYTES = 64 * 1024

_MAX_IDLE_SECONDS = 5
"""A firewall or a proxy may silently drop a connection that has been idle for longer."""


def is_reusable(fd: int, idle_since: float) -> bool:
    """Whether an idle connection can carry a request. One that is readable has been closed by its server."""
    return fd >= 0 and monotonic_seconds() - idle_since < _MAX_IDLE_SECONDS and not _is_readable(fd)


def describe(error: BaseException) -> str:
    """Return the text of a socket's error. anyio wraps some errors in others that have no text."""
    return str(error) or str(error.__cause__ or "") or type(error).__name__


def _is_readable(fd: int) -> bool:
    # `select` fails for descriptors above 1023, but Windows and eventlet have no `poll`.
    if not hasattr(select, "poll"):
        return bool(select.select([fd], [], [], 0)[0])
    poll = select.poll()
    poll.register(fd, select.POLLIN)
    return bool(poll.poll(0))
