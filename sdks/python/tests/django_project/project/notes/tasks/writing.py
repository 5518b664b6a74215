"""Nothing imports this module, so the worker has to find it in the package."""

import functools
from collections.abc import Callable
from contextlib import nullcontext
from typing import Any

from asgiref.sync import sync_to_async
from django.db import connection, transaction
from django.utils import timezone, translation

import synod

from ..models import Note


@synod.task
def write(words: list[str]) -> int:
    Note.objects.create(text=" ".join(words))
    return Note.objects.count()


@synod.task
async def count(text: str) -> int:
    return await Note.objects.filter(text=text).acount()


def plain_wrapper(function: Callable[..., Any]) -> Callable[..., Any]:
    return functools.wraps(function)(lambda *arguments, **keywords: function(*arguments, **keywords))


@synod.task
@plain_wrapper
async def count_behind_wrapper(text: str) -> int:
    return await count(text)


@synod.task
@plain_wrapper
async def leave_transaction_behind_wrapper() -> None:
    await sync_to_async(leave_state_behind)()


@synod.task(retry={"max_attempts": 2})
def fail() -> None:
    Note.objects.create(text="tried")
    raise KeyError("missing")


@synod.task
def leave_state_behind() -> None:
    translation.activate("de")
    timezone.activate("Asia/Tokyo")
    transaction.atomic().__enter__()
    Note.objects.create(text="never committed")


@synod.task
def write_by_hand_in_step(text: str, commits: bool) -> None:
    synod.current_context().step("write", lambda: write_by_hand(text, commits))


@synod.task
def write_by_hand(text: str, commits: bool) -> None:
    transaction.set_autocommit(False)
    Note.objects.create(text=text)
    if commits:
        transaction.commit()
    Note.objects.count()


@synod.task
def describe_state() -> list[object]:
    return [
        translation.get_language(),
        timezone.get_current_timezone_name(),
        connection.in_atomic_block,
        len(connection.queries),
    ]


@synod.task
def write_in_step(text: str, *, is_step_inside: bool) -> None:
    def write_note() -> None:
        with transaction.atomic():
            Note.objects.create(text=text)

    with transaction.atomic() if is_step_inside else nullcontext():
        synod.current_context().step("write", write_note)
