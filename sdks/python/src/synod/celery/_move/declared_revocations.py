"""What the user says is revoked on Redis. The workers there have kept it only in their memory."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from celery.utils.functional import maybe_list

from synod.celery._messages import TaskMessage
from synod.celery._move.errors import Stays


@dataclass(frozen=True, kw_only=True)
class DeclaredRevocations:
    task_ids: frozenset[str]
    stamps: frozenset[tuple[str, str]] | None
    """The revoked stamps, each a header and a value. None if the user hasn't said, as `inspect` doesn't list them."""

    def revokes(self, message: TaskMessage) -> bool:
        """Raises Stays if that depends on stamps, and nobody has said which are revoked."""
        headers = message.headers
        return message.task_id in self.task_ids or self._revokes_stamps(headers, headers.get("stamps") or {})

    def revoked_among(self, later_tasks: list[dict[str, Any]]) -> set[str]:
        """Takes the options of signatures, and returns the ids of the revoked ones. Raises Stays as `revokes` does."""
        revoked = set()
        for options in later_tasks:
            task_id = options.get("task_id")
            if str(task_id) in self.task_ids or self._revokes_stamps(options, options):
                if task_id is None:
                    raise Stays("it would send a task that has a revoked stamp, and no id by which to revoke it")
                revoked.add(str(task_id))
        return revoked

    def _revokes_stamps(self, fields: Mapping[str, Any], values: Mapping[str, Any]) -> bool:
        names = fields.get("stamped_headers") or []
        stamps = {(name, str(value)) for name in names for value in maybe_list(values.get(name)) or []}
        if stamps and self.stamps is None:
            raise Stays(
                "it has stamps, and `inspect revoked` doesn't list revocations by stamps. "
                "Give --revoked-stamp HEADER=VALUE for each, or --no-revoked-stamps"
            )
        return not stamps.isdisjoint(self.stamps or ())
