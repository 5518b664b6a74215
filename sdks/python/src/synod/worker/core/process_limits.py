"""Decides when a child has run enough jobs or grown too large."""

import logging

from synod.worker.core.system import host

_logger = logging.getLogger("synod.worker")

_MIB = 1024 * 1024


class ProcessLimits:
    """The limits of `--max-jobs-per-process` and `--max-memory`. None stands for no limit."""

    def __init__(self, max_jobs: int | None, max_memory_bytes: int | None) -> None:
        self._max_jobs = max_jobs
        self._max_memory_bytes = max_memory_bytes
        # Only Celery's settings supply a limit that no flag has set.
        self._jobs_setting = "--max-jobs-per-process" if max_jobs else "worker_max_tasks_per_child"
        self._memory_setting = "--max-memory" if max_memory_bytes else "worker_max_memory_per_child"
        self._has_warned = False

    def set_defaults(self, max_jobs: int | None, max_memory_bytes: int | None) -> None:
        self._max_jobs = self._max_jobs or max_jobs
        self._max_memory_bytes = self._max_memory_bytes or max_memory_bytes

    def check_imports(self, pid: int) -> None:
        """Warns once if a child is over the limit before its first job."""
        if not self._has_warned and (excess := self.memory_excess(pid)):
            self._has_warned = True
            _logger.warning(
                "After its imports alone, %s. Each process will be replaced after one job, which is slow: "
                "raise the limit.",
                excess,
            )

    def job_excess(self, jobs: int) -> str | None:
        """Returns why a child that has taken this many jobs must take no more, or None if it may."""
        if self._max_jobs is None or jobs < self._max_jobs:
            return None
        return f"it has reached {self._jobs_setting} ({self._max_jobs})"

    def memory_excess(self, pid: int) -> str | None:
        """Returns why the child must take no more jobs, or None if it may."""
        if self._max_memory_bytes is None or (used_bytes := host.resident_bytes(pid)) <= self._max_memory_bytes:
            return None
        limit_mib = self._max_memory_bytes / _MIB
        return f"the process uses {used_bytes / _MIB:.1f} MiB, more than {self._memory_setting} ({limit_mib:.1f} MiB)"
