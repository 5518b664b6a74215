"""Undoes what a handler has changed in its process, so that the next job finds the process as the imports left it."""

import asyncio
import importlib
import os
import resource
import signal
import socket
import sys
from collections.abc import Callable, Set
from contextlib import suppress
from dataclasses import dataclass
from types import CodeType
from typing import Any

from synod._warnings import warn_once
from synod.worker.child.environment import Environment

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


@dataclass(frozen=True)
class _Setting:
    name: str
    check: Callable[[], bool]
    restore: Callable[[], object] | None = None

    def is_intact(self) -> bool:
        try:
            return self.check()
        except Exception:
            return False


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
            _value("the user or group", lambda: (os.geteuid(), os.getegid())),
            _value("the event loop", lambda: _is_usable(loop)),
        ]

    def restore(self, *, is_in_use: bool) -> str | None:
        """Returns the name of a setting that stays changed, if there is one.

        With `is_in_use`, nothing is restored, because an attempt that is still running may have made the change.
        """
        if not is_in_use:
            self._environment.keep_set_up()
        changed = None
        for setting in self._settings:
            if setting.is_intact():
                continue
            if setting.restore is not None and not is_in_use:
                with suppress(Exception):
                    setting.restore()
                if setting.is_intact():
                    continue
            changed = changed or setting.name
        return changed


def _value(name: str, read: Callable[[], Any], write: Callable[[Any], object] | None = None) -> _Setting:
    initial = read()
    return _Setting(name, lambda: bool(read() == initial), None if write is None else lambda: write(initial))


def _recursion_limit() -> _Setting:
    """A higher limit fails no job, so it stays. The same goes for the limits of resources."""
    initial = sys.getrecursionlimit()
    return _Setting(
        "the recursion limit", lambda: sys.getrecursionlimit() >= initial, lambda: sys.setrecursionlimit(initial)
    )


def _resource_limits() -> _Setting:
    initial = {kind: resource.getrlimit(kind) for kind in _LIMITS}

    def is_lowered(kind: int) -> bool:
        limits = resource.getrlimit(kind)
        return limits != initial[kind] and any(
            now != resource.RLIM_INFINITY and (before == resource.RLIM_INFINITY or now < before)
            for now, before in zip(limits, initial[kind], strict=True)
        )

    def restore() -> None:
        for kind in filter(is_lowered, _LIMITS):
            resource.setrlimit(kind, initial[kind])

    return _Setting("a resource limit", lambda: not any(map(is_lowered, _LIMITS)), restore)


def _alarms() -> _Setting:
    # A profiler may have set a timer when it was imported.
    unused = [timer for timer in _TIMERS if not signal.getitimer(timer)[0]]

    def restore() -> None:
        for timer in unused:
            signal.setitimer(timer, 0)

    return _Setting("an alarm", lambda: not any(signal.getitimer(timer)[0] for timer in unused), restore)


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
        lambda: _raw_signal.pthread_sigmask(signal.SIG_BLOCK, ()),
        lambda mask: signal.pthread_sigmask(signal.SIG_SETMASK, mask),
    )


def _streams() -> _Setting:
    def read() -> list[tuple[Any, bool]]:
        streams = (getattr(sys, name, None) for name in _STREAM_NAMES)
        return [(stream, getattr(stream, "closed", False)) for stream in streams]

    def write(initial: list[tuple[Any, bool]]) -> None:
        for name, (stream, _) in zip(_STREAM_NAMES, initial, strict=True):
            with suppress(Exception):
                getattr(sys, name).flush()
            setattr(sys, name, stream)

    return _value("a standard stream", read, write)


def _descriptors() -> _Setting:
    copies = {}
    for fd in (0, 1, 2):
        with suppress(OSError):
            copies[fd] = os.dup(fd)

    def write(initial: list[tuple[object, bool]]) -> None:
        for (fd, copy), (_, is_blocking) in zip(copies.items(), initial, strict=True):
            os.dup2(copy, fd)
            os.set_blocking(fd, is_blocking)

    return _value("a standard descriptor", lambda: [(_identity(fd), os.get_blocking(fd)) for fd in copies], write)


def _directory() -> _Setting:
    # A deployment may rename or remove the directory, which no handler is to blame for.
    path = "."
    with suppress(OSError):
        path = os.getcwd()

    def write(_: object) -> None:
        os.chdir(path)
        _warn("the working directory")

    return _value("the working directory", lambda: _identity("."), write)


def _umask() -> _Setting:
    initial = os.umask(0o077)
    os.umask(initial)

    def check() -> bool:
        # The mask can only be read by setting it.
        current = os.umask(initial)
        if current != initial:
            os.umask(current)
        return current == initial

    return _Setting("the umask", check, lambda: os.umask(initial))


def _environment(environment: Environment) -> _Setting:
    def restore() -> None:
        if names := environment.restore():
            _warn(f"os.environ[{min(names)!r}]")

    return _Setting("os.environ", environment.is_intact, restore)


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
