"""Prints a move's progress, the tasks that stay, and a summary."""

import sys
from collections import defaultdict

import click

from synod.celery._move.errors import MoveError
from synod.celery._move.other_queues import OtherQueues

EXIT_SOME_STAYED = 3


class Report:
    def __init__(self, *, source: str, destination: str, is_dry_run: bool) -> None:
        self._source = source
        self._destination = destination
        self._is_dry_run = is_dry_run
        self._moved = 0
        self._revoked = 0
        self._stayed = 0
        self._lines_by_reason: defaultdict[str, list[str]] = defaultdict(list)
        self._doubled: list[str] = []
        self._is_on_terminal = sys.stderr.isatty()

    def start(self, queues: list[str]) -> None:
        verb = "Dry run: checking" if self._is_dry_run else "Moving"
        click.echo(f"{verb} tasks from {self._source} to {self._destination}. Queues: {', '.join(queues)}")

    def progress(self, queue: str, done: int, total: int) -> None:
        line = f"{queue}: {min(done, total):,} of {total:,}"
        if self._is_on_terminal:
            click.echo(f"\r{line}", err=True, nl=done >= total)
        else:
            click.echo(line, err=True)

    def moved(self, count: int, *, revoked: int = 0) -> None:
        """`revoked` says how many of these tasks will only be reported as revoked."""
        self._moved += count
        self._revoked += revoked

    def stays(self, queue: str, description: str, reason: str, *, count: int = 1) -> None:
        self._stayed += count
        self._lines_by_reason[reason].append(f"{queue}  {description}")

    def arrived(self, queue: str, count: int) -> None:
        """Takes the number of tasks that wait at the source after the move, beyond those that are listed."""
        if count > 0:
            reason = "it was sent during the move. Switch its sender, and run the command again"
            self.stays(queue, _tasks(count), reason, count=count)

    def other_queues(self, queues: OtherQueues, *, is_left_out_on_purpose: bool) -> None:
        """Unless the user has chosen the queues, a move that leaves the application's own tasks is incomplete."""
        if is_left_out_on_purpose:
            counts = queues.own_tasks + queues.unknown_tasks
        else:
            counts = queues.unknown_tasks
            reason = "the application's settings don't name its queue. To move it, name the queue with -Q"
            for queue, count in sorted(queues.own_tasks.items()):
                self.stays(queue, _tasks(count), reason, count=count)
        if counts:
            lines = [f"{queue}  {_tasks(count)}" for queue, count in sorted(counts.items())]
            click.echo("\nTasks also wait in these queues. If they are this application's, name them with -Q:")
            click.echo(_indented(lines))

    def doubled(self, queue: str, description: str) -> None:
        self._doubled.append(f"{queue}  {description}")

    def raise_if_doubled(self) -> None:
        if self._doubled:
            raise MoveError(
                f"Something has taken these tasks from {self._source} while they moved, so they may run twice. "
                "Stop the workers there, and run the command again.\n" + _indented(self._doubled)
            )

    def finish(self) -> int:
        """Returns the command's exit status."""
        for reason, lines in self._lines_by_reason.items():
            click.echo(f"\nStays on {self._source}, because {_printable(reason)}:\n{_indented(lines)}")
        moved, stayed = ("would move", "would stay") if self._is_dry_run else ("moved", "stayed")
        revoked = f" ({self._revoked:,} revoked, which won't run)" if self._revoked else ""
        click.echo(f"\n{_tasks(self._moved)} {moved}{revoked}, and {self._stayed:,} {stayed}.")
        return EXIT_SOME_STAYED if self._stayed else 0


def _tasks(count: int) -> str:
    return "1 task" if count == 1 else f"{count:,} tasks"


def _indented(lines: list[str]) -> str:
    return "\n".join(f"  {_printable(line)}" for line in lines)


def _printable(text: str) -> str:
    """Names and ids come from messages, and could have a terminal's control characters."""
    return "".join(character if character.isprintable() else "?" for character in text)
