"""Gives each task its limit key, from its own option, the transport's function, a block or the running job."""

import inspect
import logging
import threading
import traceback
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from typing import Any

from celery.exceptions import ImproperlyConfigured
from celery.utils.dispatch import Signal
from celery.utils.imports import symbol_by_name

import synod
from synod._key_text import key_text
from synod._limit_keys import default_key, running_job
from synod.celery._errors import as_broker_errors
from synod.celery._messages import CHORD_UNLOCK, TASK_LABELS, TaskMessage
from synod.celery._routing import applications

KeyFunction = Callable[[str, Any, dict[str, Any]], object]

_logger = logging.getLogger("synod.celery")

_APPLICATION_METHODS = ("__call__", "run", "before_start", "on_success", "on_failure", "on_retry", "after_return")


class _Running(threading.local):
    """The task that a worker's thread handles. Celery's `current_task` is unset while a crash is reported."""

    task: Any = None
    message: TaskMessage | None = None
    limit_key: str | None = None
    """The key that the task passes on."""
    lacks_members_key: bool = False
    """Whether the task polls for a chord's end, and has yet to read the key of the chord's members."""


_running = _Running()


@contextmanager
def sending_for(task: Any, message: TaskMessage) -> Iterator[None]:
    """Lets the task's retries, and the tasks that follow it, find its key."""
    _running.task, _running.message, _running.limit_key = task, message, message.limit_key
    _running.lacks_members_key = message.headers["task"] == CHORD_UNLOCK
    if (job := running_job()) and job.limit_key is None:
        # A job that polls for a chord or reports a cancellation has no key itself, but passes on that of its task.
        job.limit_key = message.limit_key
    try:
        yield
    finally:
        _running.task = _running.message = None


def load_key_function(option: object) -> KeyFunction | None:
    """Takes the value of the transport option, and raises ImproperlyConfigured if it names no function."""
    if option is None:
        return None
    advice = "The transport option limit_key is a function of a task's name, args and kwargs, or its dotted path"
    try:
        function: KeyFunction = symbol_by_name(option)
    except (ImportError, AttributeError, ValueError) as error:
        raise ImproperlyConfigured(f"{advice}, but {option!r} can't be imported: {error}") from error
    if not callable(function):
        raise ImproperlyConfigured(f"{advice}, not {option!r}")
    return function


def inheritance_option(transport_options: Mapping[str, object]) -> bool | None:
    """Returns the transport option `inherit_limit_key`, and raises ImproperlyConfigured if it is invalid."""
    option = transport_options.get("inherit_limit_key")
    if option is None or isinstance(option, bool):
        return option
    raise ImproperlyConfigured(f"The transport option inherit_limit_key is True or False, not {option!r}")


def limit_key_of(published: dict[str, Any], function: KeyFunction | None, inherit: bool | None) -> str | None:
    """Returns the key for kombu's message. Raises ValueError if the application's own send gets no valid key."""
    headers, running = published["headers"], _running.message
    if running and headers["id"] == running.task_id and headers["retries"] > running.headers["retries"]:
        return running.limit_key
    if running and _running.lacks_members_key:
        _take_members_key()
    name = headers["task"]
    # Celery passes an option of `apply_async` that it doesn't know on as a property.
    given = published["properties"].get("limit_key")
    if given is None:
        given = _declared_key(name)
    source = "transport option" if given is None else "option"
    try:
        if given is None and function is not None and not name.startswith("celery."):
            given = function(name, *_arguments_of(published))
        return default_key(inherit, by_default=True) if given is None else key_text(given) or None
    except Exception as error:
        problem = f"The {source} limit_key failed for the task {name}: {type(error).__name__}: {error}"
        if running is None or _is_sent_by_application(_running.task):
            # kombu would take some of the function's own errors for a lost connection, and send again.
            raise ValueError(problem) from error
        _logger.exception("%s. The task gets the running job's key, %r.", problem, _running.limit_key)
        return _running.limit_key


def _declared_key(name: str) -> object:
    """Returns the task's attribute `limit_key`, which its decorator, its class or `task_annotations` can set."""
    # Reading `app.tasks` would finalize the application.
    tasks = [app._tasks[name] for app in applications() if name in app._tasks]
    keys = [getattr(task, "limit_key", None) for task in tasks]
    if any(key != keys[0] for key in keys[1:]):
        # A message doesn't tell which application has sent it.
        raise ValueError(f"This process has several tasks {name} with different limit_key: set it in task_routes")
    return keys[0] if keys else None


def _take_members_key() -> None:
    """Lets a chord's body inherit from a member, as it does if the result backend lets that member send the body."""
    members = (_running.task.request.kwargs or {}).get("result")
    task_id = None
    # A member is a task, or a group with members of its own.
    while members:
        (task_id, _parent), members = members[-1]
    with as_broker_errors(is_repeatable=True):
        member = task_id and next(iter(synod.default_client().list(unique_key=task_id, labels=TASK_LABELS)), None)
    _running.lacks_members_key = False
    if member and (job := running_job()):
        job.limit_key = _running.limit_key = member.spec.get("limit_key")


def _arguments_of(published: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
    message = TaskMessage.of_published(published, queue="", job_priority=0)
    # This process has just serialized the body, so it can trust any content type.
    args, kwargs, _embedded = message.to_kombu(accept={message.content_type}).payload
    return args, kwargs


def _is_sent_by_application(task: Any) -> bool:
    """Whether the running task's own code or a signal's receiver is sending, as opposed to Celery after the task.

    Celery has no signal between a task's return and the sending of the next task, so only the stack can tell. Other
    packages wrap Celery's sending, so the frames that don't belong to Celery prove nothing.
    """
    if task.name == CHORD_UNLOCK:
        return False
    functions = [Signal.send, *(getattr(task, name) for name in _APPLICATION_METHODS)]
    codes = {getattr(inspect.unwrap(function), "__code__", None) for function in functions}
    stack = traceback.walk_stack(None)  # noqa: TID251 (only after the function has failed in a worker)
    return any(frame.f_code in codes for frame, _line in stack)
