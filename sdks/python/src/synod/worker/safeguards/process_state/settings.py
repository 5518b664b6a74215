"""The settings of a process that a handler can change, each with a way to restore it."""

import operator
import os
import resource
import signal
import socket
import sys
from collections.abc import Callable, Sequence
from contextlib import suppress
from functools import partial
from typing import Any

WORKING_DIRECTORY = "the working directory"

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

_Probe = Callable[[], Any]
"""Reads one value of the process."""


class Setting:
    def __init__(
        self,
        name: str,
        probes: Sequence[_Probe],
        write: Callable[[list[Any]], object] | None = None,
        is_acceptable: Callable[[Any, Any], bool] = operator.eq,
    ) -> None:
        """`write` gets the initial values of all probes. `is_acceptable` gets a probe's current and initial value."""
        self.name = name
        self._probes = probes
        self._initial = _read(probes)
        self._write = write
        self._is_acceptable = is_acceptable

    def read(self) -> list[Any] | None:
        """Returns the current values of all probes, or None if a handler has broken one of them."""
        try:
            return _read(self._probes)
        except Exception:
            return None

    def is_intact(self) -> bool:
        return self.accepts(self.read())

    def accepts(self, values: list[Any] | None) -> bool:
        return values is not None and all(map(self._is_acceptable, values, self._initial))

    def has_changed_since(self, earlier: list[Any] | None) -> bool:
        """Whether a change that `restore` would undo has happened since `read` returned `earlier`."""
        values = self.read()
        if values is None or earlier is None:
            return False
        return any(
            now != before and not self._is_acceptable(now, initial)
            for now, before, initial in zip(values, earlier, self._initial, strict=True)
        )

    def restore(self) -> bool:
        """Returns whether the setting is intact again."""
        if self._write is None:
            return False
        with suppress(Exception):
            self._write(self._initial)
        return self.is_intact()


def setting_factories(is_loop_broken: Callable[[], bool]) -> list[Callable[[], Setting]]:
    """Each function creates a setting whose initial value is the current one. The order is that of restoring them."""
    # Limits and alarms come first, because they could interrupt the restoring of the other settings.
    # Streams come before descriptors, because a stream that is dropped may close its descriptor.
    return [
        _recursion_limit,
        _resource_limits,
        _alarms,
        _signal_handlers,
        _signal_mask,
        _streams,
        _descriptors,
        _directory,
        _umask,
        partial(_value, "the default timeout of sockets", socket.getdefaulttimeout, socket.setdefaulttimeout),
        partial(Setting, "the user or group", [os.geteuid, os.getegid]),
        partial(_value, "the event loop", is_loop_broken),
    ]


def _read(probes: Sequence[_Probe]) -> list[Any]:
    return [probe() for probe in probes]


def _value(name: str, read: _Probe, write: Callable[[Any], object] | None = None) -> Setting:
    return Setting(name, [read], None if write is None else lambda initial: write(initial[0]))


def _recursion_limit() -> Setting:
    """A higher limit fails no job, so it stays. The same goes for the limits of resources."""
    return Setting(
        "the recursion limit", [sys.getrecursionlimit], lambda initial: sys.setrecursionlimit(initial[0]), operator.ge
    )


def _resource_limits() -> Setting:
    def is_no_lower(limits: tuple[int, int], initial_limits: tuple[int, int]) -> bool:
        return all(
            now == resource.RLIM_INFINITY or (before != resource.RLIM_INFINITY and now >= before)
            for now, before in zip(limits, initial_limits, strict=True)
        )

    def write(initial: list[tuple[int, int]]) -> None:
        for kind, limits in zip(_LIMITS, initial, strict=True):
            if not is_no_lower(resource.getrlimit(kind), limits):
                resource.setrlimit(kind, limits)

    return Setting("a resource limit", [partial(resource.getrlimit, kind) for kind in _LIMITS], write, is_no_lower)


def _alarms() -> Setting:
    # A profiler may have set a timer when it was imported.
    unused = [timer for timer in _TIMERS if not signal.getitimer(timer)[0]]

    def write(_: object) -> None:
        for timer in unused:
            signal.setitimer(timer, 0)

    def is_set(timer: int) -> bool:
        return signal.getitimer(timer)[0] > 0

    return Setting("an alarm", [partial(is_set, timer) for timer in unused], write)


def _signal_handlers() -> Setting:
    numbers = sorted(map(int, signal.valid_signals()))

    def write(handlers: list[Any]) -> None:
        for number, handler in zip(numbers, handlers, strict=True):
            if signal.getsignal(number) != handler:
                signal.signal(number, handler)

    return _value("a signal handler", lambda: list(map(signal.getsignal, numbers)), write)


def _signal_mask() -> Setting:
    return _value(
        "the signal mask",
        partial(signal.pthread_sigmask, signal.SIG_BLOCK, ()),
        lambda mask: signal.pthread_sigmask(signal.SIG_SETMASK, mask),
    )


def _streams() -> Setting:
    streams = {name: getattr(sys, name, None) for name in _STREAM_NAMES}

    def write(_: object) -> None:
        for name, stream in streams.items():
            with suppress(Exception):
                getattr(sys, name).flush()
            setattr(sys, name, stream)

    probes: list[_Probe] = [partial(getattr, sys, name, None) for name in streams]
    probes += [partial(getattr, stream, "closed", False) for stream in streams.values()]
    return Setting("a standard stream", probes, write)


def _descriptors() -> Setting:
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
    return Setting("a standard descriptor", probes, write)


def _directory() -> Setting:
    # A deployment may rename or remove the directory, which no handler is to blame for.
    path = "."
    with suppress(OSError):
        path = os.getcwd()
    return _value(WORKING_DIRECTORY, partial(_identity, "."), lambda _: os.chdir(path))


def _umask() -> Setting:
    initial = os.umask(0o077)
    os.umask(initial)

    def read() -> int:
        # The mask can only be read by setting it.
        current = os.umask(initial)
        if current != initial:
            os.umask(current)
        return current

    return _value("the umask", read, os.umask)


def _identity(file: int | str) -> tuple[int, int]:
    status = os.stat(file)
    return status.st_dev, status.st_ino
