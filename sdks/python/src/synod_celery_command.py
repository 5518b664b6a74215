"""Adds `synod-worker` and `synod-move` to the `celery` command.

Every `celery` command loads this module, whatever its broker. It lies outside the package `synod`, whose import would
slow them all down, and it imports only what Celery has already imported.
"""

import os
from typing import Any

import click

_FIRST_DIRECTORY = os.getcwd()
"""The working directory before Celery obeys --workdir."""


class _WorkerCommand(click.Command):
    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Keeps the arguments as they are, for the parser of `celery worker`."""
        ctx.args = args
        return args

    def invoke(self, ctx: click.Context) -> None:
        import synod_launcher

        with synod_launcher.libraries_first():
            from synod.celery._command import start_worker

        start_worker(ctx, _FIRST_DIRECTORY)


class _MoveCommand(click.Command):
    def make_context(self, *args: Any, **kwargs: Any) -> click.Context:
        """Returns the real command's context, so click runs that command."""
        import synod_launcher

        with synod_launcher.libraries_first():
            from synod.celery._move.command import move

        return move.make_context(*args, **kwargs)


command = _WorkerCommand("synod-worker", help="Start a worker for Synod.")
move_command = _MoveCommand("synod-move", help="Move waiting tasks from Redis to Synod, or back.")
