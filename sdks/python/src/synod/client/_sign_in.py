"""The sessions of clients that have an identity token file."""

from dataclasses import replace

from synod._identity import IdentitySession
from synod.client._decode import decode
from synod.client._request import PATIENT_TRY_SECONDS, Request
from synod.client._settings import Settings
from synod.client._sync.calls import Calls
from synod.models import NewSession

_DEADLINE_SECONDS = 9
"""How long one sign-in may take. It is short, so that a call that waits for it learns why it has failed."""

_sessions: dict[str, IdentitySession] = {}


def session_of(settings: Settings) -> IdentitySession | None:
    """All clients of a process share one session for each cluster and file."""
    if not settings.identity_token_file:
        return None
    urls = sorted(endpoint.url for endpoint in settings.endpoints)
    key = repr((urls, settings.tls_files, settings.identity_token_file))
    return _sessions.setdefault(key, IdentitySession(key, settings.identity_token_file, _HttpSignIn(settings)))


class _HttpSignIn:
    """Tries each coordinator once, because the session and the calls that wait for it have their own retries."""

    def __init__(self, settings: Settings) -> None:
        self._calls = Calls(settings, _DEADLINE_SECONDS, _DEADLINE_SECONDS)

    def exchange(self, identity_token: str, renew: str) -> tuple[str, float]:
        request = Request("POST", "/v1/sso:exchange", {"identityToken": identity_token, "renew": renew}, is_exempt=True)
        answer = self._calls.send(replace(request, is_one_round=True, min_try_seconds=PATIENT_TRY_SECONDS))
        session = decode(NewSession, answer["session"])
        return session.token, session.ttl.total_seconds()

    def sign_out(self, token: str) -> None:
        headers = {"Authorization": f"Bearer {token}"}
        self._calls.send(Request("POST", "/v1/sso:signOut", {}, headers=headers, is_exempt=True, is_one_round=True))
