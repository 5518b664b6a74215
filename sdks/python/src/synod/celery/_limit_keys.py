"""Gives each task its limit key, from its own option, the transport's function, a block or the running job."""

import logging
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from typing import Any, TypedDict

from celery import Task
from celery.exceptions import ImproperlyConfigured
from celery.utils.imports import symbol_by_name

from synod._key_blocks import block_key, running_job
from synod._key_text import key_text
from synod._limit_keys import default_key, passes_key_on
from synod.celery._call_stack import calls_of, is_sent_by_application
from synod.celery._chord_keys import record_different_key, record_member, shared_key
from synod.celery._messages import CHORD_UNLOCK, LIMIT_KEY_PROPERTY, TaskMessage
from synod.celery._routing import applications

KeyFunction = Callable[[str, Any, dict[str, Any]], object]

_logger = logging.getLogger("synod.celery")

_ORIGIN_PROPERTY = "synod_limit_key_origin"


class _Origin(TypedDict, total=False):
    """Where a canvas was sent. Each of its messages carries this, for the later tasks that workers send."""

    block: str
    """The key of the block, which is empty for a block without a key."""
    sender: str
    """The key that the sending task has passed on."""


class _Running(threading.local):
    """The task that a worker's thread handles. Celery's `current_task` is unset while a crash is reported."""

    task: Any = None
    message: TaskMessage | None = None
    members_keys: dict[str, str | None]
    """What `shared_key` has returned by group id, because a chord's body can be a large group."""


_running = _Running()


@contextmanager
def sending_for(task: Any, message: TaskMessage) -> Iterator[None]:
    """Lets the task's retries, and the tasks that follow it, find its key."""
    _running.task, _running.message, _running.members_keys = task, message, {}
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


def key_properties(published: dict[str, Any], function: KeyFunction | None, inherit: bool | None) -> dict[str, object]:
    """Returns the properties that give kombu's message its key, and the later tasks of its canvas theirs.

    Raises ValueError if the application's own send gets no valid key.
    """
    headers, running, task = published["headers"], _running.message, _running.task
    if running and str(headers["id"]) == running.task_id and headers["retries"] > running.headers["retries"]:
        key, origin = _key_of_retry(running), _origin_of(running)
    elif running and (task.name == CHORD_UNLOCK or not is_sent_by_application(task)):
        key, origin = _key_of_later_task(published, function, inherit, running), _origin_of(running)
    else:
        own = _own_key(published, function)
        key = default_key(inherit, by_default=True) if own is None else own or None
        origin = _origin_of(running) if running and _joins_running_canvas(task) else _new_origin(inherit)
        if running and key != running.limit_key and calls_of(Task.add_to_chord):
            record_different_key(task.backend, running.headers["group"])
    if inherit is not False and "block" not in origin and headers["task"] != CHORD_UNLOCK:
        record_member(key, origin.get("sender"))
    return {name: value for name, value in {LIMIT_KEY_PROPERTY: key, _ORIGIN_PROPERTY: origin}.items() if value}


def _origin_of(message: TaskMessage) -> _Origin:
    origin: _Origin = message.properties.get(_ORIGIN_PROPERTY, {})
    return origin


def _new_origin(inherit: bool | None) -> _Origin:
    if (block := block_key(running_job())) is not None:
        return {"block": block}
    sender = default_key(inherit, by_default=True)
    return {"sender": sender} if sender else {}


def _joins_running_canvas(task: Any) -> bool:
    """Whether the task sends a replacement or a chord's new member, which will send the task's own later tasks."""
    request = task.request
    has_later_tasks = request.chain or request.chord or request.callbacks or request.errbacks
    return bool(has_later_tasks and calls_of(Task.replace, Task.add_to_chord))


def _key_of_retry(running: TaskMessage) -> str | None:
    # The message's own option may come from the task's route, which must not replace the key of the first call.
    given = next((call["options"].get("limit_key") for call in calls_of(Task.retry)), None)
    with _explained_failure("option", running.headers["task"]):
        return running.limit_key if given is None else key_text(given) or None


def _key_of_later_task(
    published: dict[str, Any], function: KeyFunction | None, inherit: bool | None, running: TaskMessage
) -> str | None:
    """Returns the key for a chain's next task, a chord's body, a callback or an error callback."""
    try:
        own = _own_key(published, function)
    except ValueError as error:
        key = _key_from_canvas(running, inherit)
        _logger.exception("%s. The task gets its default key, %r.", error, key)
        return key
    return _key_from_canvas(running, inherit) if own is None else own or None


def _key_from_canvas(running: TaskMessage, inherit: bool | None) -> str | None:
    origin, task, job = _origin_of(running), _running.task, running_job()
    if "block" in origin:
        return origin["block"] or None
    if job is None or not passes_key_on(job, inherit, by_default=True):
        return None
    if task.name == CHORD_UNLOCK:
        group_id = task.request.args[0]
    elif calls_of(task.backend.on_chord_part_return):
        group_id = running.headers["group"]
    else:
        return origin.get("sender") or running.limit_key
    if group_id not in _running.members_keys:
        _running.members_keys[group_id] = shared_key(task.backend, group_id)
    return _running.members_keys[group_id] or origin.get("sender")


def _own_key(published: dict[str, Any], function: KeyFunction | None) -> str | None:
    """Returns the key from the task's option or the function. It is empty for no key, and None if neither decides."""
    name = published["headers"]["task"]
    with _explained_failure("option", name):
        # Celery passes an option of `apply_async` that it doesn't know on as a property.
        given = published["properties"].get("limit_key")
        if given is None:
            given = _declared_key(name)
        if given is not None:
            return key_text(given)
    if function is None or name.startswith("celery."):
        return None
    with _explained_failure("transport option", name):
        given = function(name, *_arguments_of(published))
        return None if given is None else key_text(given)


@contextmanager
def _explained_failure(source: str, name: str) -> Iterator[None]:
    try:
        yield
    except Exception as error:
        problem = f"The {source} limit_key failed for the task {name}: {type(error).__name__}: {error}"
        # kombu would take some of the function's own errors for a lost connection, and send again.
        raise ValueError(problem) from error


def _declared_key(name: str) -> object:
    """Returns the task's attribute `limit_key`, which its decorator, its class or `task_annotations` can set."""
    # Reading `app.tasks` would finalize the application.
    tasks = [app._tasks[name] for app in applications() if name in app._tasks]
    keys = [getattr(task, "limit_key", None) for task in tasks]
    if any(key != keys[0] for key in keys[1:]):
        # A message doesn't tell which application has sent it.
        raise ValueError(f"This process has several tasks {name} with different limit_key: set it in task_routes")
    return keys[0] if keys else None


def _arguments_of(published: dict[str, Any]) -> tuple[Any, dict[str, Any]]:
    message = TaskMessage.of_published(published, queue="", job_priority=0)
    # This process has just serialized the body, so it can trust any content type.
    args, kwargs, _embedded = message.to_kombu(accept={message.content_type}).payload
    return args, kwargs
