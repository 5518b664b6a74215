"""The worker on Linux, with /proc and prctl."""

import ctypes  # noqa: TID251 (only to call prctl)
import errno
import math
import mmap
import os
import signal
import time
from collections import defaultdict
from contextlib import suppress
from functools import cached_property

from .interface import Process, System

_PR_SET_PDEATHSIG = 1
_PR_SET_CHILD_SUBREAPER = 36
_MAX_PIDS_PER_TICK = 1_000
_TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")


class Linux(System):
    spare_signal = signal.SIGRTMIN + 7

    def usable_processors(self) -> int:
        """A container usually sees all processors of its host, and is limited by a quota."""
        # The watchdog would be slower to start with this import.
        from . import cgroups

        return math.ceil(min(len(os.sched_getaffinity(0)), cgroups.cpu_quota()))

    def open_exit_fd(self, pid: int) -> int | None:
        # An old kernel, or a Python that was built for one, lacks the call.
        with suppress(AttributeError, OSError):
            return os.pidfd_open(pid)
        return None

    def anonymous_file(self) -> int:
        # A container may have no writable directory. A Python that was built for an old C library lacks the call.
        return os.memfd_create("synod") if hasattr(os, "memfd_create") else super().anonymous_file()

    def lock_name(self, name: str) -> int | None:
        """An abstract socket needs no writable directory, and services with a private /tmp share its name too."""
        # The watchdog would be slower to start with this import.
        import socket

        with socket.socket(socket.AF_UNIX) as holder:
            try:
                holder.bind(f"\0{name}")
            except OSError as error:
                if error.errno == errno.EADDRINUSE:
                    return None
                raise
            return holder.detach()

    def resident_bytes(self, pid: int) -> int:
        try:
            with open(f"/proc/{pid}/statm", "rb") as statm:
                return int(statm.read().split()[1]) * mmap.PAGESIZE
        except (OSError, IndexError):
            return 0

    def adopt_orphans(self) -> None:
        """This includes a daemon that forks twice and starts a session of its own."""
        _prctl(_PR_SET_CHILD_SUBREAPER, 1)

    def die_with_parent(self) -> None:
        _prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)

    def children_by_parent(self) -> dict[int, list[Process]]:
        children = defaultdict(list)
        for pid in filter(str.isdigit, os.listdir("/proc")):
            # A process may end at any point in between.
            with suppress(OSError, IndexError), open(f"/proc/{pid}/stat", "rb") as stat:
                fields = stat.read().rpartition(b")")[2].split()
                parent = int(fields[1])
                start_tick = int(fields[19])
                # A process whose main thread has ended shows as a zombie while its other threads run.
                is_zombie = fields[0] == b"Z" and int(fields[17]) <= 1
                children[parent].append(Process(int(pid), start_tick, start_tick, is_zombie=is_zombie))
        return children

    def current_tick(self) -> int:
        """The time since boot. A tick is usually 10 ms."""
        return time.clock_gettime_ns(time.CLOCK_BOOTTIME) * _TICKS_PER_SECOND // 1_000_000_000

    def taken_pids(self) -> range:
        """Process ids wrap around, so only those just below the newest count as taken."""
        try:
            newest = int(os.pread(self._load_fd, 128, 0).split()[4])
        except (OSError, IndexError, ValueError):
            newest = 0
        return range(newest, newest - _MAX_PIDS_PER_TICK, -1) if newest else range(0)

    @cached_property
    def _load_fd(self) -> int:
        try:
            return os.open("/proc/loadavg", os.O_RDONLY)
        except OSError:
            return -1


def _prctl(option: int, value: int) -> None:
    if ctypes.CDLL(None, use_errno=True).prctl(option, ctypes.c_ulong(value), 0, 0, 0):
        raise OSError(ctypes.get_errno(), "prctl failed")
