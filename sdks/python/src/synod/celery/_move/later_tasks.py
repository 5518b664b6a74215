"""Finds the tasks that a message will send later: those of its chain, its chord's body and its callbacks."""

from collections.abc import Iterator
from typing import Any

from kombu.exceptions import ContentDisallowed
from kombu.serialization import prepare_accept_content

from synod.celery._messages import TaskMessage
from synod.celery._move.errors import Stays


def options_of_later_tasks(message: TaskMessage, app: Any) -> list[dict[str, Any]]:
    """Returns each signature's options, which hold its id and its stamps. Raises Stays for an unreadable body."""
    try:
        payload = message.to_kombu(prepare_accept_content(app.conf.accept_content)).payload
        _args, _kwargs, _embedded = payload
    except ContentDisallowed:
        raise Stays(f"the application's accept_content lacks {message.content_type}") from None
    except Exception as error:
        raise Stays(f"its body can't be decoded ({type(error).__name__})") from None
    # The task that polls for a chord has the chord's body among its arguments.
    return list(_options_in(payload))


def _options_in(payload: object) -> Iterator[dict[str, Any]]:
    pending = [payload]
    # Pickle and YAML can hold cycles.
    seen = set()
    while pending:
        value = pending.pop()
        if not isinstance(value, dict | list | tuple) or id(value) in seen:
            continue
        seen.add(id(value))
        if isinstance(value, dict) and "task" in value and isinstance(value.get("options"), dict):
            yield value["options"]
        pending += value.values() if isinstance(value, dict) else value
