"""Says why a call got no answer. The cause may be in this process, while the cluster is healthy."""

import errno
import os

from synod.errors import UnavailableError

_MIN_STALL_SECONDS = 0.25
"""A timeout that fires this much too late shows that the event loop was blocked or saturated."""


def no_answer_error(urls: str, failure: Exception, *, stall_seconds: float, was_connected: bool) -> UnavailableError:
    """`failure` ended the last try. `was_connected` says whether a try has timed out on an open connection."""
    if not was_connected and _is_out_of_descriptors(failure):
        return UnavailableError(
            f"this process is out of file descriptors, and could not connect to {urls}: "
            "close files or connections, or raise its limit (ulimit -n)",
            reason="OUT_OF_DESCRIPTORS",
        )
    if stall_seconds >= _MIN_STALL_SECONDS:
        return UnavailableError(
            f"the call to {urls} timed out while this process was overloaded: its event loop ran "
            f"{stall_seconds:.1f} s late. Make fewer calls at a time, move blocking work to a thread, "
            "or give the process more CPU.",
            reason="UNREACHABLE",
        )
    if was_connected:
        return UnavailableError(
            f"a coordinator was connected, but did not answer in time (tried {urls}): the cluster, the network or "
            "this process is overloaded. See `synod cluster status`, or make fewer calls.",
            reason="UNREACHABLE",
        )
    return UnavailableError(
        f"no coordinator could be reached at {urls} ({failure}): "
        "start the cluster, or check the address and the TLS settings. An address of the form host:port names "
        "the gRPC port of --listen (not --token-listen), with HTTP 100 above it. For any other HTTP port, give a URL.",
        reason="UNREACHABLE",
    )


def _is_out_of_descriptors(failure: Exception) -> bool:
    """Also tries to open a file, because anyio and name lookups hide the cause of their errors."""
    if _is_shortage(failure.__cause__):
        return True
    try:
        os.close(os.open(os.devnull, os.O_RDONLY))
    except OSError as error:
        return _is_shortage(error)
    return False


def _is_shortage(error: BaseException | None) -> bool:
    return isinstance(error, OSError) and error.errno in (errno.EMFILE, errno.ENFILE)


def busy_error() -> UnavailableError:
    """Return the error of a call that was never sent, because its turn has not come in time."""
    message = "the deadline passed while the call waited for this client's earlier calls"
    return UnavailableError(message, reason="CLIENT_BUSY")
