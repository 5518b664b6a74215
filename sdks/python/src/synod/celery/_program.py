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
from celery.exceptions import ImproperlyConfigured

import synod_launcher

PROGRAM_APP = "__main__"
"""Stands in for the name of an application that the command's own program has set up."""

_VARIABLE = "SYNOD_CELERY_PROGRAM"
_SUBCOMMAND = "synod-worker"


class _WorkerReached(BaseException):
    """Stops the program. It derives from `BaseException`, so that an `except Exception` lets it pass."""

    def __init__(self, app: Any) -> None:
        self.app = app
        self.main_module = sys.modules["__main__"]


def remember_program(directory: str) -> bool:
    """Passes this process's command on to the worker's processes. Returns False if it can't be run again.

    Only a command with `synod-worker` among its arguments is run again. A script that starts a worker by itself may
    also do things that must not be repeated.
    """
    main = sys.modules["__main__"]
    script, module = getattr(main, "__file__", ""), main.__spec__.name if main.__spec__ else None
    if module == "__main__":
        # Python was given a folder or a zip file.
        script, module = os.path.dirname(script), None
    arguments = synod_launcher.program_arguments(sys.orig_argv)
    if _SUBCOMMAND not in arguments or not (module or os.path.exists(script)):
        return False
    arguments[arguments.index(_SUBCOMMAND)] = "worker"
    os.environ[_VARIABLE] = json.dumps([directory, script, module, arguments])
    return True


def application_of_program() -> Any:
    """Runs the command that `remember_program` has passed on, until it asks Celery for a worker."""
    # At the top of this file, the import would load modules such as `secrets` while the project's files are hidden.
    from celery.bin.celery import celery as celery_command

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
        # runpy has put the previous module back, in which pickle would not find the program's classes.
        sys.modules["__main__"] = reached.main_module
        return reached.app
    except (SystemExit, click.UsageError) as error:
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
