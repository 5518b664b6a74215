"""Like a cluster, a test client merges no submission into a job of another handler."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from synod.errors import ConflictError
from synod.models import JobSpec
from synod.testing.reserved_keys import exclusive_key, key_in_queue


class Holder(NamedTuple):
    """The job that a spec would be merged into."""

    spec: JobSpec
    is_reserved: bool
    is_replaceable: bool


def refuse_other_handlers(specs: list[JobSpec], holder_of: Callable[[JobSpec], Holder | None]) -> None:
    """Checks a submission before any of its jobs is added."""
    holders: dict[tuple[str, str | None], Holder] = {}
    for spec in filter(exclusive_key, specs):
        key = key_in_queue(spec)
        reserves = bool(spec.get("unique_for"))
        if (holder := holders.get(key) or holder_of(spec)) is None:
            holders[key] = Holder(spec, is_reserved=reserves, is_replaceable=True)
            continue
        replaces = holder.is_replaceable and spec.get("on_duplicate") in ("replace", "cancel")
        if (holder.is_reserved or not replaces) and handler_of(spec) != handler_of(holder.spec):
            raise ConflictError(
                f"a job of another handler has the unique key {spec['unique_key']!r}, so nothing was submitted: "
                "give each handler its own keys, for example by starting them with its name",
                reason="HANDLER_CONFLICT",
            )
        if replaces or reserves:
            holders[key] = holder._replace(
                spec=spec if replaces else holder.spec, is_reserved=holder.is_reserved or reserves
            )


def handler_of(spec: JobSpec) -> str | None:
    return spec["handler"]["handler"] if "handler" in spec else None
