"""Undoes what a handler has changed in its process, so that the next job finds the process as the imports left it."""

import asyncio
import importlib
import operator
import os
import resource
import signal
import socket
import sys
from collections.abc import Callable, Sequence, Set
from contextlib import suppress
from functools import partial
from types import CodeType
from typing import Any

from synod._warnings import warn_once
from synod.worker.core.child.environment import Environment

_STREAM_NAMES = ("stdin", "stdout", "stderr", "__stdin__", "__stdout__", "__stderr__")
_TIMERS = (signal.ITIMER_REAL, signal.ITIMER_VIRTUAL, signal.ITIMER_PROF)
_LIMITS = (
    resource.RLIMIT_AS,
    resource.RLIMIT_CPU,
    resource.RLIMIT_DATA,
    resource.RLIMIT_FSIZE,
    resource.RLIMIT_NOFILE,
    resource.RLIMIT_NPROC,
    resource.RLIMIT_STACK,
)
# The module `signal` converts each value to an enum, which would take longer than the rest of a short job.
_raw_signal = importlib.import_module("_signal")


_Probe = Callable[[], Any]
"""Reads one value of the process."""


class _Setting:
    def __init__(
        self,
        name: str,
        probes: Sequence[_Probe],
        write: Callable[[list[Any]], object] | None = None,
        is_acceptable: Callable[[Any, Any], bool] = operator.eq,
    ) -> None:
        """`write` gets the initial values of all probes. `is_acceptable` gets a probe's current and initial value."""
        self.name = name
        self.probes = probes
        self.initial = _read(probes)
        self._write = write
        self._is_acceptable = is_acceptable

    def is_intact(self) -> bool:
        try:
            return all(map(self._is_acceptable, _read(self.probes), self.initial))
        except Exception:
            return False

    def restore(self) -> bool:
        """Returns whether the setting is intact again."""
        if self._write is None:
            return False
        with suppress(Exception):
            self._write(self.initial)
        return self.is_intact()


class ProcessState:
    """Create it in the main thread, after importing the user's modules."""

    def __init__(self, loop: asyncio.AbstractEventLoop, handler_codes: Set[CodeType]) -> None:
        self._environment = Environment(handler_codes)
        # Limits and alarms come first, because they could interrupt the restoring of the other settings.
        # Streams come before descriptors, because a stream that is dropped may close its descriptor.
        self._settings = [
            _recursion_limit(),
            _resource_limits(),
            _alarms(),
            _signal_handlers(),
            _signal_mask(),
            _streams(),
            _descriptors(),
            _directory(),
            _umask(),
            _environment(self._environment),
            _value("the default timeout of sockets", socket.getdefaulttimeout, socket.setdefaulttimeout),
            _Setting("the user or group", [os.geteuid, os.getegid]),
            _value("the event loop", partial(_is_usable, loop)),
        ]
        self._probes = [probe for setting in self._settings for probe in setting.probes]
        self._initial = [value for setting in self._settings for value in setting.initial]

    def restore(self, *, is_in_use: bool) -> str | None:
        """Returns the name of a setting that stays changed, if there is one.

        With `is_in_use`, nothing is restored, because an attempt that is still running may have made the change.
        """
        if not is_in_use:
            self._environment.keep_set_up()
        if self._is_untouched():
            return None
        changed = None
        for setting in self._settings:
            if not setting.is_intact() and (is_in_use or not setting.restore()):
                changed = changed or setting.name
        return changed

    def _is_untouched(self) -> bool:
        """Most attempts change nothing. One comparison shows that much faster than a check of each setting."""
        try:
            return _read(self._probes) == self._initial
        except Exception:
            return False


def _read(probes: Sequence[_Probe]) -> list[Any]:
    return [probe() for probe in probes]


def _value(name: str, read: _Probe, write: Callable[[Any], object] | None = None) -> _Setting:
    return _Setting(name, [read], None if write is None else lambda initial: write(initial[0]))


def _recursion_limit() -> _Setting:
    """A higher limit fails no job, so it stays. The same goes for the limits of resources."""
    return _Setting(
        "the recursion limit", [sys.getrecursionlimit], lambda initial: sys.setrecursionlimit(initial[0]), operator.ge
    )


def _resource_limits() -> _Setting:
    def is_no_lower(limits: tuple[int, int], initial_limits: tuple[int, int]) -> bool:
        return all(
            now == resource.RLIM_INFINITY or (before != resource.RLIM_INFINITY and now >= before)
            for now, before in zip(limits, initial_limits, strict=True)
        )

    def write(initial: list[tuple[int, int]]) -> None:
        for kind, limits in zip(_LIMITS, initial, strict=True):
            if not is_no_lower(resource.getrlimit(kind), limits):
                resource.setrlimit(kind, limits)

    return _Setting("a resource limit", [partial(resource.getrlimit, kind) for kind in _LIMITS], write, is_no_lower)


def _alarms() -> _Setting:
    # A profiler may have set a timer when it was imported.
    unused = [timer for timer in _TIMERS if not signal.getitimer(timer)[0]]

    def write(_: object) -> None:
        for timer in unused:
            signal.setitimer(timer, 0)

    probes = [partial(signal.getitimer, timer) for timer in unused]
    return _Setting("an alarm", probes, write, lambda times, _: not times[0])


def _signal_handlers() -> _Setting:
    numbers = sorted(map(int, signal.valid_signals()))

    def write(handlers: list[Any]) -> None:
        for number, handler in zip(numbers, handlers, strict=True):
            if _raw_signal.getsignal(number) != handler:
                signal.signal(number, handler)

    return _value("a signal handler", lambda: list(map(_raw_signal.getsignal, numbers)), write)


def _signal_mask() -> _Setting:
    return _value(
        "the signal mask",
        partial(_raw_signal.pthread_sigmask, signal.SIG_BLOCK, ()),
        lambda mask: signal.pthread_sigmask(signal.SIG_SETMASK, mask),
    )


def _streams() -> _Setting:
    streams = {name: getattr(sys, name, None) for name in _STREAM_NAMES}

    def write(_: object) -> None:
        for name, stream in streams.items():
            with suppress(Exception):
                getattr(sys, name).flush()
            setattr(sys, name, stream)

    probes: list[_Probe] = [partial(getattr, sys, name, None) for name in streams]
    probes += [partial(getattr, stream, "closed", False) for stream in streams.values()]
    return _Setting("a standard stream", probes, write)


def _descriptors() -> _Setting:
    copies = {}
    for fd in (0, 1, 2):
        with suppress(OSError):
            copies[fd] = os.dup(fd)
    is_blocking = {fd: os.get_blocking(fd) for fd in copies}

    def write(_: object) -> None:
        for fd, copy in copies.items():
            os.dup2(copy, fd)
            os.set_blocking(fd, is_blocking[fd])

    probes: list[_Probe] = [partial(_identity, fd) for fd in copies]
    probes += [partial(os.get_blocking, fd) for fd in copies]
    return _Setting("a standard descriptor", probes, write)


def _directory() -> _Setting:
    # A deployment may rename or remove the directory, which no handler is to blame for.
    path = "."
    with suppress(OSError):
        path = os.getcwd()

    def write(_: object) -> None:
        os.chdir(path)
        _warn("the working directory")

    return _value("the working directory", partial(_identity, "."), write)


def _umask() -> _Setting:
    initial = os.umask(0o077)
    os.umask(initial)

    def read() -> int:
        # The mask can only be read by setting it.
        current = os.umask(initial)
        if current != initial:
            os.umask(current)
        return current

    return _value("the umask", read, os.umask)


def _environment(environment: Environment) -> _Setting:
    def write(_: object) -> None:
        if names := environment.restore():
            _warn(f"os.environ[{min(names)!r}]")

    return _value("os.environ", environment.is_intact, write)


def _is_usable(loop: asyncio.AbstractEventLoop) -> bool:
    """asyncio has no public way to ask about a pending stop, or about the pool behind `to_thread`."""
    pool = getattr(loop, "_default_executor", None)
    is_shut_down = getattr(loop, "_executor_shutdown_called", False) or getattr(pool, "_shutdown", False)
    will_stop = getattr(loop, "_stopping", False) and not loop.is_running()
    return not (loop.is_closed() or is_shut_down or will_stop)


def _identity(file: int | str) -> tuple[int, int]:
    status = os.stat(file)
    return status.st_dev, status.st_ino


def _warn(setting: str) -> None:
    warn_once(
        ("restored", setting),
        f"a handler changed {setting}, and the worker has restored it for the next job: "
        "make a lasting change at the top of a module, or undo the change before the handler returns",
    )
