"""Tasks of Django's Tasks API, outside `tasks`."""

import sys
from typing import TYPE_CHECKING, Any

import django

import synod.django._tasks_api as api

if TYPE_CHECKING or django.VERSION < (6,):
    from django_tasks import task
else:
    from django.tasks import task

from .models import Note
from .tasks.writing import plain_wrapper


class Bounced(Exception):
    pass


@task(takes_context=True)
def send(context: Any, to: str, *, copies: int = 1) -> list[object]:
    return [to, copies, context.attempt, context.task_result.id]


@task()
async def count(text: str) -> int:
    return await Note.objects.filter(text=text).acount()


@task()
@plain_wrapper
async def count_behind_wrapper(text: str) -> int:
    return await Note.objects.filter(text=text).acount()


@task()
def bounce() -> None:
    raise Bounced("no such address")


@task()
def bounce_with_cause(characters_before: int = 0, message_characters: int = 0) -> None:
    print("Traceback (most recent call last):\nunrelated output" + "." * characters_before, file=sys.stderr)
    try:
        try:
            raise KeyError("ann") from OSError("a cause without frames")
        except KeyError:
            raise LookupError("no mailbox")  # noqa: B904
    except LookupError as error:
        raise Bounced("no such address" + "." * message_characters) from error


def undeclared() -> None:
    raise AssertionError("a worker must not run this")


def record_signal(task_result: Any, **_: Any) -> None:
    Note.objects.create(text=f"{task_result.id} {task_result.status}")


for signal in (api.signals.task_enqueued, api.signals.task_started, api.signals.task_finished):
    signal.connect(record_signal)
