"""The errors of a whole move, and of a single task."""

import click

ID_IS_TAKEN = "the destination's queue already has a task with its id. Once that has run, another move takes this one"
UNKNOWN_TASK = "the application has no such task. To move it anyway, name its queue with -Q"


class MoveError(click.ClickException):
    """The move can't start or go on. The command prints the message, and exits with status 1."""


class Stays(Exception):
    """One task can't be moved. The message is the reason under which the task is listed."""
