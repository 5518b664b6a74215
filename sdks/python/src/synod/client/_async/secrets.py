"""The client's methods for named secrets."""

from collections.abc import Sequence

from typing_extensions import Unpack

from synod import models
from synod.client._async.calls import AsyncCalls
from synod.client._decode import decode
from synod.client._encode import encode
from synod.client._request import Request, path_of
from synod.errors import InvalidArgumentError


class AsyncSecrets:
    """Manages named secrets, which a task's `secrets` refer to as `cluster:NAME`. This is `client.secrets`.

    No method returns a value.
    """

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls

    async def set(self, name: str, **update: Unpack[models.SecretUpdate]) -> models.SecretChange:
        """Create a secret, or replace its `value`, its `queues` or both. A new secret needs both."""
        # The cluster would take either of these for "keep what you have".
        if update.get("value", "") is None:
            raise InvalidArgumentError("value is None: give a text, or leave it out")
        if "queues" in update and not update["queues"]:
            raise InvalidArgumentError("queues is empty: name at least one queue, or delete the secret")
        request = Request("PUT", path_of("secrets", name), encode("SecretUpdate", update))
        return decode(models.SecretChange, await self._calls.send_patiently(request))

    async def list(self) -> Sequence[models.Secret]:
        """Return the secrets without their values, sorted by name."""
        answer = await self._calls.send(Request("GET", "/v1/secrets"))
        return [decode(models.Secret, secret) for secret in answer["secrets"]]

    async def delete(self, name: str) -> models.SecretDeletion:
        """Delete a secret, even if it is in use. A job that refers to it then fails instead of starting."""
        answer = await self._calls.send_patiently(Request("DELETE", path_of("secrets", name)))
        return decode(models.SecretDeletion, answer)

    async def rekey(self) -> models.SecretsRekeying:
        """Encrypt all secrets with the first key of the coordinators' key file. Afterwards no other key is needed."""
        answer = await self._calls.send_patiently(Request("POST", "/v1/secrets:rekey", {}))
        return decode(models.SecretsRekeying, answer)
