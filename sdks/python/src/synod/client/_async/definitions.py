"""The client's methods for applying definitions."""

from collections.abc import Iterable, Sequence
from typing import Any

from synod import models
from synod.client._async.calls import AsyncCalls
from synod.client._decode import decode
from synod.client._encode import encode
from synod.client._request import PATIENT_TRY_SECONDS, Request
from synod.errors import ConflictError

_PLAN_SECONDS_PER_DEFINITION = 0.005
"""A try of `plan` gets this much more time for each definition, all of which the coordinator has to validate."""


class AsyncDefinitions:
    """Manages schedules, queues and the other definitions as `synod apply` does. This is `client.definitions`.

    A definition is a dict with a `name`, and one of `schedule`, `queue`, `limit`, `workdays` and `notification`. Get a
    `plan`, and then carry out its changes in order, with `apply` and `prune`. All calls are safe to repeat.
    """

    def __init__(self, calls: AsyncCalls, submitter: str) -> None:
        self._calls = calls
        self._submitter = submitter

    async def plan(
        self, definitions: Iterable[models.Definition], *, prune_set: str | None = None, allow_empty: bool = False
    ) -> Sequence[models.DefinitionChange]:
        """Compare definitions with those in the cluster, as `synod diff` does. This changes nothing.

        Args:
            prune_set: Also plan to delete the definitions of this set that are not among the given ones.
            allow_empty: Accept an empty list, which plans to delete all of `prune_set`.
        """
        encoded = [encode("Definition", each, f"definitions[{index}]") for index, each in enumerate(definitions)]
        body = {"definitions": encoded, "pruneSet": prune_set, "allowEmpty": allow_empty}
        try_seconds = PATIENT_TRY_SECONDS + len(encoded) * _PLAN_SECONDS_PER_DEFINITION
        specs = [each.get("schedule", {}).get("job") for each in encoded]
        request = Request(
            "POST", "/v1/definitions:plan", body, min_try_seconds=try_seconds, is_dry_run=True, specs=specs
        )
        answer = await self._calls.send(request)
        return [decode(models.DefinitionChange, change) for change in answer["changes"]]

    async def apply(
        self, definition: models.Definition, *, if_revision: int | None = None, force: bool = False
    ) -> models.AppliedDefinition:
        """Create or replace one definition. Applying the same definition again changes nothing.

        Raises:
            ConflictError: The definition no longer has the `revision` that `plan` returned. Or, without `force`,
                somebody has changed it in another way, or it belongs to another set.
        """
        encoded = encode("Definition", definition, "definition")
        specs = [encoded.get("schedule", {}).get("job")]
        body = {
            "definition": encoded,
            "ifRevision": if_revision,
            "force": force,
            "submitter": self._submitter,
        }
        answer = await self._calls.send_patiently(Request("POST", "/v1/definitions:apply", body, specs=specs))
        return decode(models.AppliedDefinition, answer)

    async def prune(
        self, kind: str, name: str, *, set: str, if_revision: int | None = None, force: bool = False
    ) -> models.PrunedDefinition:
        """Delete one definition. Raises `ConflictError` as `apply` does, and if it doesn't belong to `set`."""
        body = {"kind": kind, "name": name, "set": set, "ifRevision": if_revision, "force": force}
        answer = await self._calls.send_patiently(Request("POST", "/v1/definitions:prune", body))
        return decode(models.PrunedDefinition, answer)

    async def export(self) -> Sequence[models.Definition]:
        """Return the cluster's working days, limits, queue settings and schedules, in the order in which to apply them.

        As with `synod cluster export`, secret values are masked and notifications are left out. A schedule names its
        files only by their id.
        """
        workdays = (await self._calls.send(Request("GET", "/v1/workdays")))["workdays"]
        queues = await self._calls.whole_list(Request("GET", "/v1/queues"), "queues")
        limits = await self._limits()
        schedules = [each async for each in self._calls.paginate(Request("GET", "/v1/schedules"), "schedules")]
        # The fields `set` and `paused` have the same names in these lists as in a definition.
        listed = [
            *({**each, "workdays": each["spec"]} for each in workdays),
            *({**each, "limit": each["settings"]} for each in limits),
            *({**each, "name": each["queue"], "queue": each.get("settings", {})} for each in queues),
            *({**each, "name": each["scheduleId"], "schedule": each["spec"]} for each in schedules),
        ]
        definitions = (decode(models.Definition, each) for each in listed)
        # A queue is also listed if it only has jobs.
        return [each for each in definitions if each.get("queue") != {} or "set" in each or "paused" in each]

    async def _limits(self) -> Any:
        """A cluster that hasn't been upgraded from 0.8 yet has no named limits, and is exported without them."""
        try:
            return (await self._calls.send(Request("GET", "/v1/limits")))["limits"]
        except ConflictError as error:
            if error.reason == "FEATURE_LEVEL_TOO_LOW":
                return []
            raise
