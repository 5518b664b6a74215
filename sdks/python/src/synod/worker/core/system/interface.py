"""What the worker needs from an operating system, beyond the calls that all Unix systems share."""

import os
from collections.abc import Collection


class Process:
    def __init__(self, pid: int, earliest_tick: int, latest_tick: int, *, is_zombie: bool = False) -> None:
        """The process has started in one of the ticks from `earliest_tick` to `latest_tick`."""
        self.pid = pid
        self.earliest_tick = earliest_tick
        self.latest_tick = latest_tick
        self.is_zombie = is_zombie


class System:
    weaker_guarantees: tuple[str, ...] = ()
    """What the worker can't promise here, although it does on Linux. Each item is a sentence."""

    spare_signal: int
    """A signal that the user's code is unlikely to handle."""

    def problem(self) -> str | None:
        """Returns why no worker can run here, or None if one can."""
        return None

    def usable_processors(self) -> int:
        return os.cpu_count() or 1

    def open_exit_fd(self, pid: int) -> int | None:
        """Returns a descriptor that becomes readable when the process exits, or None if the caller has to poll."""
        return None

    def anonymous_file(self) -> int:
        """Returns the descriptor of a new file that has no name."""
        # The watchdog would be slower to start with this import.
        import tempfile

        with tempfile.TemporaryFile() as file:
            return os.dup(file.fileno())

    def lock_name(self, name: str) -> int | None:
        """Takes a lock that spans the host, until the returned descriptor is closed or this process ends.

        Returns None if another process has it. `name` must be usable in a file's name. Raises OSError.
        """
        import fcntl
        import tempfile

        fd = os.open(
            os.path.join(tempfile.gettempdir(), f"{name}.lock"), os.O_RDONLY | os.O_CREAT | os.O_NOFOLLOW, 0o644
        )
        try:
            fcntl.flock(fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            os.close(fd)
            return None
        return fd

    def resident_bytes(self, pid: int) -> int:
        """Returns 0 if the process has ended or can't be measured."""
        raise NotImplementedError

    def adopt_orphans(self) -> None:
        """Keeps descendants below this process when their parents end. The process must lead its session."""
        raise NotImplementedError

    def die_with_parent(self) -> None:
        raise NotImplementedError

    def children_by_parent(self) -> dict[int, list[Process]]:
        """Lists all processes, by the id of their parent or of the process that has adopted them."""
        raise NotImplementedError

    def current_tick(self) -> int:
        """The time, in the unit in which the system reports the start of a process."""
        raise NotImplementedError

    def taken_pids(self) -> Collection[int]:
        """Tells apart the programs that have just started from those that start next, which ticks are too coarse for.

        The result has the ids of the former, if they are children of this process or of the one that adopts orphans.
        So it changes when such a program starts. It is empty if the system doesn't tell.
        """
        raise NotImplementedError
