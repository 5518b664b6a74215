"""The command line of `celery synod-worker`, and its effect in the processes that import the application."""

import shlex
from dataclasses import dataclass
from typing import Any

import click
from celery import signals
from celery.bin.base import CLIContext
from celery.bin.worker import worker as celery_worker
from celery.utils.text import match_case

from synod.celery._flags import WorkerFlags


@dataclass(frozen=True)
class CommandLine:
    app: str
    arguments: list[str]
    """What follows the word `synod-worker`."""
    is_quiet: bool = False
    has_no_color: bool = False

    @classmethod
    def parse(cls, text: str) -> "CommandLine":
        """The inverse of `str`."""
        _, _, app, *words = shlex.split(text)
        at = words.index("synod-worker")
        return cls(app, words[at + 1 :], is_quiet="-q" in words[:at], has_no_color="-C" in words[:at])

    def __str__(self) -> str:
        """Looks like the user's command, so that a health check with pgrep still finds the process."""
        switches = ["-q"] * self.is_quiet + ["-C"] * self.has_no_color
        return shlex.join(["celery", "-A", self.app, *switches, "synod-worker", *self.arguments])

    def worker_options(self, app: Any) -> dict[str, Any]:
        """Returns the arguments for Celery's `Worker`."""
        preload = app.user_options["preload"]
        # Celery has already added some of these if this process has run the `celery` command.
        celery_worker.params.extend({*app.user_options["worker"], *preload} - {*celery_worker.params})
        state = CLIContext(app=app, no_color=self.has_no_color, workdir=None, quiet=self.is_quiet)
        flags = WorkerFlags(click.Context(click.Group("celery"), obj=state), self.arguments)
        if preload:
            options = {option.name: flags.values[option.name] for option in preload}
            signals.user_preload_options.send(sender=celery_worker.callback, app=app, options=options)
        return flags.values | {
            "autoscale": None,
            "concurrency": flags.concurrency,
            "no_color": self.has_no_color,
            "pool_start_method": None,
            "quiet": self.is_quiet,
        }


def copy_flags_to_settings(worker: Any) -> None:
    """Celery's pool and consumer would take these values from the worker. Here, the settings are read."""
    conf = worker.app.conf
    values = {
        "task_soft_time_limit": worker.soft_time_limit,
        "task_time_limit": worker.time_limit,
        "worker_disable_prefetch": worker.options.get("disable_prefetch") or conf.get("worker_disable_prefetch"),
        "worker_prefetch_multiplier": worker.prefetch_multiplier,
    }
    for name, value in values.items():
        # A setting with the application's namespace, such as CELERY_TASK_TIME_LIMIT, would hide the plain name.
        conf[match_case(conf.prefix + name, conf.prefix) if conf.prefix else name] = value
