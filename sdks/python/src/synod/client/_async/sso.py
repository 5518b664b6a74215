"""The client's methods for single sign-on."""

from collections.abc import Sequence

from synod import models
from synod.client._async.calls import AsyncCalls
from synod.client._decode import decode
from synod.client._encode import encode
from synod.client._request import Request

_PROVIDER_TRY_SECONDS = 20
"""For calls that wait for a provider. A try that is given up may use up a code, or leave a session behind."""


class AsyncSso:
    """Manages single sign-on: providers, their rules, and sessions. This is `client.sso`."""

    def __init__(self, calls: AsyncCalls) -> None:
        self._calls = calls

    async def set(self, providers: Sequence[models.SsoProvider]) -> models.SsoChange:
        """Replace all providers and their rules, and end each session that the new rules might decide differently.

        Each rule needs either `queues` or `all_queues`.
        """
        request = Request("PUT", "/v1/sso", encode("SsoSettings", {"providers": providers}))
        return decode(models.SsoChange, await self._calls.send_patiently(request))

    async def disable(self) -> models.SsoChange:
        """Remove all providers, which ends all sessions."""
        return decode(models.SsoChange, await self._calls.send_patiently(Request("PUT", "/v1/sso", {"disable": True})))

    async def get(self) -> Sequence[models.SsoProvider]:
        """Return the providers and their rules. Client secrets are hidden, in a form with which `set` keeps them."""
        answer = await self._calls.send(Request("GET", "/v1/sso"))
        return [decode(models.SsoProvider, provider) for provider in answer["providers"]]

    async def sessions(self) -> Sequence[models.AccessToken]:
        """Return the valid sessions, oldest first."""
        sessions = await self._calls.whole_list(Request("GET", "/v1/sso/sessions"), "sessions")
        return [decode(models.AccessToken, session) for session in sessions]

    async def revoke_sessions(self, user: str, *, provider: str = "") -> models.SessionsRevocation:
        """End all sessions of the person or program with this subject or name.

        The stored tokens that they have created stay valid, and the result lists them. Raises `NotFoundError` if the
        cluster knows no such user.
        """
        request = Request("POST", "/v1/sso:revoke", {"user": user, "provider": provider})
        return decode(models.SessionsRevocation, await self._calls.send_patiently(request))

    async def providers(self) -> Sequence[models.SignInProvider]:
        """Return the providers that a caller can sign in with. It needs no token."""
        answer = await self._calls.send_patiently(Request("GET", "/v1/sso/providers"))
        return [decode(models.SignInProvider, provider) for provider in answer["providers"]]

    async def begin_sign_in(self, provider: str, *, redirect_uri: str = "") -> models.PendingSignIn:
        """Start a person's sign-in. Without a `redirect_uri`, it uses the device flow."""
        body = {"provider": provider, "redirectUri": redirect_uri}
        request = Request("POST", "/v1/sso:begin", body, is_exempt=True, min_try_seconds=_PROVIDER_TRY_SECONDS)
        return decode(models.PendingSignIn, await self._calls.send(request))

    async def finish_sign_in(self, handle: str, *, callback_query: str = "") -> models.SignInOutcome:
        """Finish a sign-in with the query string that the browser has brought back, or ask how a device flow stands."""
        body = {"handle": handle, "callbackQuery": callback_query}
        request = Request(
            "POST",
            "/v1/sso:finish",
            body,
            is_exempt=True,
            min_try_seconds=_PROVIDER_TRY_SECONDS,
            spent_reason="CODE_REFUSED",
        )
        return decode(models.SignInOutcome, await self._calls.send(request))

    async def exchange(self, identity_token: str, *, renew: str = "") -> models.NewSession:
        """Start a session with an OpenID Connect token, or renew the session whose secret is `renew`.

        With `identity_token_file`, a client does that by itself.
        """
        request = Request("POST", "/v1/sso:exchange", {"identityToken": identity_token, "renew": renew}, is_exempt=True)
        answer = await self._calls.send_patiently(request)
        return decode(models.NewSession, answer["session"])

    async def sign_out(self) -> None:
        """End this client's own session. It does nothing if the client's token is not a session."""
        await self._calls.send_patiently(Request("POST", "/v1/sso:signOut", {}, is_exempt=True))
