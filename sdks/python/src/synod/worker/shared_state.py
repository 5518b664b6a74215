"""Memory that the supervisor shares with a child and its watchdog."""

import mmap

SIZE_BYTES = 16


class SharedState:
    """Two aligned words, each with one writer. Using them costs no system call and wakes no process."""

    def __init__(self, fd: int) -> None:
        memory = memoryview(mmap.mmap(fd, SIZE_BYTES))
        self._deadline = memory[:8].cast("d")
        self._started_key = memory[8:].cast("Q")

    @property
    def deadline(self) -> float:
        """The `time.monotonic` at which the watchdog kills the child. Written by the supervisor."""
        return self._deadline[0]

    @deadline.setter
    def deadline(self, value: float) -> None:
        self._deadline[0] = value

    @property
    def started_key(self) -> int:
        """The key of the last attempt whose handler may have started. Written by the child."""
        return self._started_key[0]

    @started_key.setter
    def started_key(self, value: int) -> None:
        self._started_key[0] = value
