"""Turns a message on Redis into the job that Synod's transport would have submitted for it."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Any

from synod.celery._limit_keys import key_properties
from synod.celery._messages import LIMIT_KEY_PROPERTY, TaskMessage
from synod.celery._move.declared_revocations import DeclaredRevocations
from synod.celery._move.errors import UNKNOWN_TASK, Stays
from synod.celery._move.later_tasks import options_of_later_tasks
from synod.celery._move.redis_messages import as_published, is_redelivered

if TYPE_CHECKING:
    from synod.models import JobSpec


@dataclass(frozen=True, kw_only=True)
class IncomingTask:
    message: TaskMessage
    spec: JobSpec
    is_revoked: bool
    revoked_later_ids: set[str]


class Converter:
    def __init__(self, app: Any, transport: Any, revocations: DeclaredRevocations, *, only_known_tasks: bool) -> None:
        self._app = app
        self._transport = transport
        self._key_function = transport.key_function
        self._revocations = revocations
        self._only_known_tasks = only_known_tasks

    def convert(self, parsed: Any, queue: str) -> IncomingTask:
        """Takes any result of `parse`, and raises Stays if it can't become a job."""
        try:
            return self._convert(parsed, queue)
        except (AttributeError, KeyError, OverflowError, TypeError, ValueError) as error:
            raise Stays(f"its message is damaged ({type(error).__name__})") from None

    def _convert(self, parsed: Any, queue: str) -> IncomingTask:
        published = as_published(parsed, queue)
        if self._only_known_tasks and published["headers"]["task"] not in self._app.tasks:
            raise Stays(UNKNOWN_TASK)
        priority = self._transport.priority_sign * int(published["properties"].get("priority") or 0)
        message = TaskMessage.of_published(published, queue, priority)
        # This checks `accept_content`, so it comes before the key function, for which any body is decoded.
        later_tasks = options_of_later_tasks(message, self._app)
        properties = self._key_properties(published) | message.properties
        message = replace(message, properties=properties, is_redelivered=is_redelivered(parsed))
        is_revoked = self._revocations.revokes(message)
        return IncomingTask(
            message=message,
            spec=message.job_spec(),
            is_revoked=is_revoked,
            revoked_later_ids=set() if is_revoked else self._revocations.revoked_among(later_tasks),
        )

    def _key_properties(self, published: dict[str, Any]) -> dict[str, object]:
        """A task that was on Synod before keeps its key."""
        if LIMIT_KEY_PROPERTY in published["properties"]:
            return {}
        try:
            return key_properties(published, self._key_function, self._transport.inherit_limit_key)
        except ValueError as error:
            raise Stays(f"it gets no limit key. {error}") from None
