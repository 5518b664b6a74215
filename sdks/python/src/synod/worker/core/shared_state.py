"""Memory that the supervisor shares with a child and its watchdog."""

import mmap
import time

SIZE_BYTES = 72


class SharedState:
    """Aligned words and flags, which need no lock. Using them costs no system call and wakes no process."""

    def __init__(self, fd: int) -> None:
        self.attach(fd)

    def attach(self, fd: int) -> None:
        memory = memoryview(mmap.mmap(fd, SIZE_BYTES))
        self._times = memory[:32].cast("d")
        self._started_key = memory[32:40].cast("Q")
        self._flags = memory[40:48]
        self._stop_counts = memory[48:64].cast("Q")
        self._watchdog_pid = memory[64:].cast("Q")

    @property
    def watchdog_pid(self) -> int:
        """The leader of the child's session, which is the child itself if its watchdog is a thread. At first 0."""
        return self._watchdog_pid[0]

    @watchdog_pid.setter
    def watchdog_pid(self, value: int) -> None:
        self._watchdog_pid[0] = value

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

    def set_contact(self, last_at: float, longest_gap: float) -> None:
        """Publishes the fields of the lease's `Contact`. Called by the supervisor."""
        # The child reads in the opposite order, so it can't see a renewal without the gap that the renewal has ended.
        self._times[2] = longest_gap
        self._times[3] = last_at

    def longest_silence(self) -> float:
        """The most seconds that the cluster may have gone without hearing from the worker, since its last Welcome."""
        last_at = self._times[3]
        return max(self._times[2], time.monotonic() - last_at)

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

    @property
    def needs_new_session(self) -> bool:
        """Whether a durable call waits to learn if its job has moved. Set by the child, cleared by the supervisor."""
        return bool(self._flags[2])

    @needs_new_session.setter
    def needs_new_session(self, value: bool) -> None:
        self._flags[2] = value

    @property
    def is_session_current(self) -> bool:
        """Whether the session is open, and has caught up with the cancellations. Written by the supervisor."""
        return bool(self._flags[3])

    @is_session_current.setter
    def is_session_current(self, value: bool) -> None:
        self._flags[3] = value

    @property
    def is_worker_stopping(self) -> bool:
        """Whether a Celery worker has begun to shut down. Written by the supervisor."""
        return bool(self._flags[6])

    @is_worker_stopping.setter
    def is_worker_stopping(self, value: bool) -> None:
        self._flags[6] = value

    @property
    def is_terminated(self) -> bool:
        """Whether the supervisor itself has signalled the running task. The child clears it after the task."""
        return bool(self._flags[7])

    @is_terminated.setter
    def is_terminated(self, value: bool) -> None:
        self._flags[7] = value

    @property
    def has_pending_stop(self) -> bool:
        """Whether the supervisor has sent a `Stop` that the child has not handled yet."""
        return self._stop_counts[0] != self._stop_counts[1]

    def count_sent_stop(self) -> None:
        self._stop_counts[0] += 1

    def count_handled_stop(self) -> None:
        self._stop_counts[1] += 1
