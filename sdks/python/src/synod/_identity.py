"""Keeps a program signed in with the OpenID Connect token in a file."""

import contextvars
import copy
import errno
import hashlib
import mmap
import os
import threading
import weakref
import zlib
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Protocol

from synod._clock import monotonic_seconds
from synod._warnings import warn_once
from synod.errors import SynodError, UnauthenticatedError

ENDED_TOKEN_REASONS = frozenset({"TOKEN_EXPIRED", "TOKEN_REVOKED", "TOKEN_INVALID"})
RENEWAL_THREAD = "synod-session"

_RENEW_AFTER = 1 / 3
"""A session is renewed after this part of its lifetime, which leaves the rest for an outage of the provider."""
_MAX_RETRY_SECONDS = 30

_SLOTS = 256
_SLOT_BYTES = 256


class SignIn(Protocol):
    """The calls that a session needs. They block, and raise `SynodError`."""

    def exchange(self, identity_token: str, renew: str) -> tuple[str, float]:
        """Returns the session's secret and its lifetime in seconds."""

    def sign_out(self, token: str) -> None: ...


class _SharedSecrets:
    """The latest secret of each session, in memory that forked processes and the children of a worker share.

    A new process renews the session that it finds here, so that recycled processes don't use up their subject's
    sessions. There is no lock. A checksum reveals a slot that is half written, or that another key has taken.
    """

    def __init__(self) -> None:
        self._memory = mmap.mmap(-1, _SLOTS * _SLOT_BYTES)

    def use_file(self, fd: int) -> None:
        """Shares the secrets with all processes that have this file, and closes the descriptor."""
        os.ftruncate(fd, len(self._memory))
        self._memory = mmap.mmap(fd, len(self._memory))
        os.close(fd)

    def get(self, key: str) -> str:
        entry = self._memory[self._slot(key)]
        secret = entry.partition(b" ")[0].decode()
        return secret if entry == self._entry(key, secret) else ""

    def put(self, key: str, secret: str) -> None:
        self._memory[self._slot(key)] = self._entry(key, secret)

    def _slot(self, key: str) -> slice:
        start = zlib.crc32(key.encode()) % _SLOTS * _SLOT_BYTES
        return slice(start, start + _SLOT_BYTES)

    def _entry(self, key: str, secret: str) -> bytes:
        checksum = hashlib.sha256(f"{key} {secret}".encode()).hexdigest()
        return f"{secret} {checksum}".encode().ljust(_SLOT_BYTES)


shared_secrets = _SharedSecrets()


@dataclass(frozen=True)
class _State:
    token: str = field(default="", repr=False)
    expires_at: float = 0
    renew_at: float = 0

    @property
    def is_valid(self) -> bool:
        return monotonic_seconds() < self.expires_at


class IdentitySession:
    """A session that threads and forked processes can share. `key` names its cluster and its file.

    A renewal keeps the session's secret, so calls and streams never notice it. A session that has ended, as after a
    change of the rules, is replaced.
    """

    def __init__(self, key: str, file: str, sign_in: SignIn) -> None:
        self.users: weakref.WeakSet[object] = weakref.WeakSet()
        """The session is renewed in the background only while it has users."""
        self._key = key
        self._file = file
        self._sign_in = sign_in
        self._state = _State()
        self._failure: SynodError | None = None
        self._timer: threading.Timer | None = None
        self._locks_by_pid: dict[int, threading.Lock] = {}

    def valid_token(self) -> str | None:
        """Returns the secret without blocking, or None if the caller needs `sign_in`."""
        state = self._state
        if not state.is_valid:
            return None
        # The timer is gone after a fork, or after a time without users.
        if self._timer is None or not self._timer.is_alive():
            self._plan_renewal()
        return state.token

    def sign_in(self) -> str:
        """Blocks until the session is valid, and returns its secret. Concurrent callers share one outcome."""
        earlier_failure = self._failure
        with self._lock():
            if not self._state.is_valid:
                if self._failure is not None and self._failure is not earlier_failure:
                    raise copy.copy(self._failure)
                try:
                    self._refresh()
                except SynodError as error:
                    self._failure = copy.copy(error)
                    raise
            return self._state.token

    def refused(self, token: str) -> None:
        """Reports that the cluster has refused this secret, so that it is not used again unchecked."""
        if self._state.token == token:
            self._state = _State(token)

    def _lock(self) -> threading.Lock:
        """A forked process needs its own lock, because the parent's may be held by a thread that is gone."""
        return self._locks_by_pid.setdefault(os.getpid(), threading.Lock())

    def _refresh(self) -> None:
        previous = self._state
        asked_at = monotonic_seconds()
        token, ttl_seconds = self._renew_or_start(_read_identity_token(self._file))
        shared_secrets.put(self._key, token)
        self._state = _State(token, asked_at + ttl_seconds, asked_at + ttl_seconds * _RENEW_AFTER)
        self._plan_renewal()
        if previous.is_valid and previous.token != token:
            # This ends the streams that still use the old session, and they reconnect with the new one.
            with suppress(SynodError):
                self._sign_in.sign_out(previous.token)

    def _renew_or_start(self, identity_token: str) -> tuple[str, float]:
        for secret in filter(None, dict.fromkeys([self._state.token, shared_secrets.get(self._key)])):
            try:
                return self._sign_in.exchange(identity_token, secret)
            except SynodError as error:
                if error.reason != "SESSION_ENDED":
                    raise
        return self._sign_in.exchange(identity_token, "")

    def _plan_renewal(self) -> None:
        if self._timer is not None and self._timer.is_alive():
            self._timer.cancel()
        state = self._state
        timer = threading.Timer(state.renew_at - monotonic_seconds(), self._renew, [state])
        timer.name = RENEWAL_THREAD
        timer.daemon = True
        # Python starts no threads while it exits.
        with suppress(RuntimeError):
            # In the caller's context, a worker would take the thread for the background work of a job.
            contextvars.Context().run(timer.start)
        self._timer = timer

    def _renew(self, planned: _State) -> None:
        """If the session expires before a renewal succeeds, the next call tries again and gets the error."""
        with self._lock():
            if self._state is not planned or not self.users:
                return
            try:
                self._refresh()
            except SynodError as error:
                if self._state.is_valid:
                    now = monotonic_seconds()
                    retry_seconds = min(_MAX_RETRY_SECONDS, (planned.expires_at - now) / 4)
                    self._state = replace(self._state, renew_at=now + retry_seconds)
                    self._plan_renewal()
                    warn_once("renewal", f"the session could not be renewed yet, and lasts until it expires: {error}")


def _read_identity_token(file: str) -> str:
    """The file is read for each renewal, because Kubernetes replaces it long before its token expires."""
    try:
        if token := Path(file).read_text(encoding="utf-8-sig", errors="replace").strip():
            return token
        problem = "is empty"
    except OSError as error:
        if error.errno == errno.ENAMETOOLONG:
            # The message leaves the name out, because that may be the token itself.
            message = "the name of the identity token file is too long: give the path of a file, not the token"
            raise UnauthenticatedError(message, reason="IDENTITY_UNAVAILABLE") from None
        problem = f"can't be read ({error.strerror}): check its path"
    raise UnauthenticatedError(f"the identity token file {file} {problem}", reason="IDENTITY_UNAVAILABLE")
