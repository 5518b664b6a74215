"""Reads the flags of `celery worker` with Celery's own parser, and finds those that can't have their effect here."""

import os
from collections.abc import Iterator
from typing import Any

import click
from celery.bin.worker import worker as celery_worker
from click.core import ParameterSource

# A flag that a later Celery adds is refused until it is listed here.
_ACCEPTED = {
    "autoscale",
    "beat",
    "concurrency",
    "disable_prefetch",
    "exclude_queues",
    "gid",
    "hostname",
    "include",
    "logfile",
    "loglevel",
    "max_memory_per_child",
    "max_tasks_per_child",
    "pidfile",
    "pool",
    "pool_start_method",
    "prefetch_multiplier",
    "purge",
    "queues",
    "schedule_filename",
    "scheduler",
    "soft_time_limit",
    "time_limit",
    "uid",
    # These have no effect.
    "heartbeat_interval",
    "optimization",
    "task_events",
    "without_gossip",
    "without_heartbeat",
    "without_mingle",
}
_ADVICE_BY_REFUSED_FLAG = {
    "detach": "let a service manager, such as systemd, run the worker in the background",
    "executable": "run `python -m celery` with the Python that you want",
    "statedb": "leave it out, because the cluster keeps the revocations",
    "umask": "set the umask in the shell or the service that starts the worker",
}
_POOL_BY_MODULE = {
    "celery.concurrency.prefork": "prefork",
    "celery.concurrency.solo": "solo",
    "celery.concurrency.thread": "threads",
}
_PROCESS_LIMITS = ("max_memory_per_child", "max_tasks_per_child", "soft_time_limit", "time_limit")


class WorkerFlags:
    """Raises `click.UsageError` for a flag that is invalid or refused.

    The parser also reads the variables CELERY_WORKER_*, and takes some defaults from the application's settings.
    """

    def __init__(self, root: click.Context, arguments: list[str]) -> None:
        self._app = root.obj.app
        self._context: click.Context = celery_worker.make_context(
            "synod-worker", list(arguments), parent=root, auto_envvar_prefix="CELERY_WORKER"
        )
        self.values: dict[str, Any] = self._context.params
        """The values under the names that Celery's `Worker` takes."""
        self._refuse_unsupported()
        self._apply_settings_after_dashes()

    @property
    def pool(self) -> str:
        """One of prefork, threads and solo."""
        return _POOL_BY_MODULE[self.values["pool"].__module__]

    @property
    def concurrency(self) -> int | str | None:
        """Celery's `Worker` turns None and "auto" into a number."""
        if self.pool == "solo":
            return 1
        return max(self.values["autoscale"]) if self.values["autoscale"] else self.values["concurrency"]

    @property
    def thread_count(self) -> int:
        text = str(self.concurrency)
        return (int(text) if text.isdecimal() else 0) or os.cpu_count() or 1

    def is_given(self, name: str) -> bool:
        return self._context.get_parameter_source(name) in (ParameterSource.COMMANDLINE, ParameterSource.ENVIRONMENT)

    def warnings(self) -> Iterator[str]:
        if self.values["autoscale"]:
            yield f"--autoscale doesn't scale: the pool keeps its maximum of {self.concurrency}"
        elif self.pool == "solo" and self.is_given("concurrency") and self.values["concurrency"] != 1:
            yield "--concurrency has no effect: as in Celery, the solo pool runs one task at a time"
        if self.pool == "threads" and self.thread_count > 1:
            for flag in self._given_flags(*_PROCESS_LIMITS):
                yield f"{flag} has no effect: as in Celery, it doesn't apply to threads"
        if not self.values["beat"]:
            for flag in self._given_flags("schedule_filename", "scheduler"):
                yield f"{flag} has no effect: as in Celery, it needs --beat"

    def _given_flags(self, *names: str | None) -> list[str]:
        options = self._context.command.params
        return [max(it.opts, key=len) for it in options if it.name in names and self.is_given(it.name)]

    def _refuse_unsupported(self) -> None:
        own = {option.name for kind in ("worker", "preload") for option in self._app.user_options[kind]}
        for name in sorted(self.values.keys() - _ACCEPTED - own):
            for flag in self._given_flags(name):
                advice = _ADVICE_BY_REFUSED_FLAG.get(name, "leave it out, or upgrade Synod")
                self._context.fail(f"Synod's worker has no {flag}: {advice}.")
        if (module := self.values["pool"].__module__) not in _POOL_BY_MODULE:
            self._context.fail(
                f"Synod's worker has no pool {module.removeprefix('celery.concurrency.')}. For tasks that mostly wait, "
                f"use `-P threads -c {self.values['concurrency'] or 100}`, and no monkey patches. "
                "If the setting worker_pool names the pool, remove it."
            )

    def _apply_settings_after_dashes(self) -> None:
        """For example, `-- worker.disable_rate_limits=true`."""
        try:
            self._app.config_from_cmdline(self._context.args, namespace="worker")
        except (KeyError, ValueError) as error:
            self._context.fail(f"{' '.join(self._context.args)} is neither a flag nor a valid SETTING=VALUE: {error}")
