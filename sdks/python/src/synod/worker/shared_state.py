"""Memory that the supervisor shares with a child and its watchdog."""

import mmap

SIZE_BYTES = 32


class SharedState:
    """Aligned words and flags, which need no lock. Using them costs no system call and wakes no process."""

    def __init__(self, fd: int) -> None:
        memory = memoryview(mmap.mmap(fd, SIZE_BYTES))
        self._times = memory[:16].cast("d")
        self._started_key = memory[16:24].cast("Q")
        self._flags = memory[24:]

    @property
    def deadline(self) -> float:
        """The `time.monotonic` at which the watchdog kills the child. Written by the supervisor."""
        return self._times[0]

    @deadline.setter
    def deadline(self, value: float) -> None:
        self._times[0] = value

    @property
    def loop_ran_at(self) -> float:
        """The `time.monotonic` at which the event loop was last seen running. Written by a shared child."""
        return self._times[1]

    @loop_ran_at.setter
    def loop_ran_at(self, value: float) -> None:
        self._times[1] = value

    @property
    def started_key(self) -> int:
        """The key of the last attempt whose handler may have started. Written by the child."""
        return self._started_key[0]

    @started_key.setter
    def started_key(self, value: int) -> None:
        self._started_key[0] = value

    @property
    def is_signalled(self) -> bool:
        """Whether SIGTERM or SIGINT has reached the child or the watchdog. Set by either, and never cleared."""
        return bool(self._flags[0])

    @is_signalled.setter
    def is_signalled(self, value: bool) -> None:
        self._flags[0] = value

    @property
    def has_background_work(self) -> bool:
        """Whether earlier attempts' threads or tasks ran when the idle child took an attempt. Written by the child."""
        return bool(self._flags[1])

    @has_background_work.setter
    def has_background_work(self, value: bool) -> None:
        self._flags[1] = value
