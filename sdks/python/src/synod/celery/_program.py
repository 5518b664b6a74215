"""Finds an application that has no name, by running the worker's command again.

A command such as `nautobot-server celery synod-worker` sets up its application and then calls Celery, without `-A`. So
the process that needs the application runs the same command with `worker`, and stops it where that worker would start.
"""

import json
import os
import runpy
import sys
from typing import Any, NoReturn

import click
from celery.bin.celery import celery as celery_command
from celery.exceptions import ImproperlyConfigured

import synod_launcher

PROGRAM_APP = "__main__"
"""Stands in for the name of an application that the command's own program has set up."""

_VARIABLE = "SYNOD_CELERY_PROGRAM"
_SUBCOMMAND = "synod-worker"


class _WorkerReached(BaseException):
    """It is no `Exception`, so that the program's error handling lets it pass."""

    def __init__(self, app: Any) -> None:
        self.app = app


def remember_program(directory: str) -> bool:
    """Passes this process's command on to the worker's processes. Returns False if it can't be run again.

    That is so unless the command line itself asks for the worker. A script that starts one among other things could
    repeat those things.
    """
    main = sys.modules["__main__"]
    arguments = synod_launcher.program_arguments(sys.orig_argv)
    if _SUBCOMMAND not in arguments or not os.path.exists(getattr(main, "__file__", "")):
        return False
    arguments[arguments.index(_SUBCOMMAND)] = "worker"
    module = main.__spec__.name if main.__spec__ else None
    os.environ[_VARIABLE] = json.dumps([directory, main.__file__, module, arguments])
    return True


def application_of_program() -> Any:
    """Runs the command that `remember_program` has passed on, until it asks Celery for a worker."""
    directory, script, module, arguments = json.loads(os.environ.pop(_VARIABLE))
    os.chdir(directory)
    sys.argv[:] = [script, *arguments]
    celery_command.add_command(_stop_at_worker)
    try:
        if module:
            runpy.run_module(module, run_name="__main__", alter_sys=True)
        else:
            runpy.run_path(script, run_name="__main__")
    except _WorkerReached as reached:
        return reached.app
    except SystemExit as error:
        raise _no_worker_error(script) from error
    raise _no_worker_error(script)


@click.command("worker", context_settings={"ignore_unknown_options": True, "allow_extra_args": True})
@click.pass_context
def _stop_at_worker(context: click.Context, /, **_preload_options: object) -> NoReturn:
    raise _WorkerReached(context.obj.app)


def _no_worker_error(script: str) -> ImproperlyConfigured:
    return ImproperlyConfigured(
        f"{script} was run again to set up its application, but has not asked Celery for a worker. "
        "Give the application's name with -A."
    )
