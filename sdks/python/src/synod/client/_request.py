"""Describes a call of the HTTP API, independently of the coordinator that gets it."""

import json
import math
import uuid
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import timedelta
from typing import Any
from urllib.parse import quote, urlencode

from synod._journal.limits import MAX_VALUE_BYTES, topic_problem, utf8_size
from synod._value_limits import MAX_STORED_BYTES
from synod.client._encode import encode, encode_job, json_text, to_milliseconds
from synod.client._http import Endpoint, HttpRequest, encode_request
from synod.client._large_payloads import LargePayload, PayloadRefs
from synod.client._settings import header_value
from synod.client._surplus_payloads import MAX_REQUEST_BYTES, Specs, detach_surplus, detach_unsendable
from synod.errors import InvalidArgumentError
from synod.models import ValueRef

_USER_AGENT = "synod-python/0.9"
"""Tells coordinators which fields this library knows, so that an edit drops no others. `npm run sync` sets it."""

_MAX_SENT_DATA_BYTES = 2 * 1024 * 1024
"""A message's data is uploaded if it is larger. Escaping can triple its size, and a request's body may have 8 MiB."""

PATIENT_TRY_SECONDS = 5.0
"""The shortest try of a slow call, or of a write whose repetition would get a misleading answer."""

_ANSWER_MARGIN_SECONDS = 0.25
"""The client waits this much longer than the coordinator, so that it learns why the coordinator gave up."""

_LONGEST_SOCKET_TIMEOUT_SECONDS = 24 * 86_400
"""A socket refuses a timeout beyond 2^31 - 1 ms, or lets it end early."""

_SLOWEST_BYTES_PER_SECOND = 250_000
"""The slowest connection over which an archive or a value is sent without a try timing out."""

_SLOWEST_STORE_BYTES_PER_SECOND = 2_000_000
"""A coordinator reads and checks a whole payload or result before it sends the first byte."""

LARGE_BODY_BYTES = 64 * 1024
"""Calls with a JSON body of this size take turns. In a burst, their tries would time out behind each other."""

MAX_LARGE_CALLS = 4

_SLOWEST_LOG_BYTES_PER_SECOND = 100_000
"""How fast even a very busy cluster takes in large requests."""

_OWN_KEY_PREFIX = "synod-auto-"
"""Marks the keys that this library generates, so that they can't displace the keys of users."""

_OWN_KEY_LIFETIME = timedelta(hours=1)
_OWN_KEY_LIFETIME_MS = to_milliseconds(_OWN_KEY_LIFETIME, "lifetime")


@dataclass(frozen=True)
class Request:
    method: str
    path: str
    body: Mapping[str, Any] | None = None
    query: Mapping[str, Any] = field(default_factory=dict)
    headers: Mapping[str, str] = field(default_factory=dict)
    content: bytes | None = None
    """A body that is not JSON. `headers` names its type."""
    idempotency_key: str | None = None
    """The key in the headers or the body, to report if the outcome is unknown."""
    is_repeatable: bool = True
    """Whether the caller can repeat the write without harm. If not, an unknown outcome is always `OUTCOME_UNKNOWN`."""
    is_exempt: bool = False
    """Whether the request is one of the writes that have no identity, which docs/reference/writes.md lists."""
    spent_reason: str | None = None
    """The reason with which the cluster refuses the request if an earlier try has used up what it presents."""
    is_one_round: bool = False
    """Whether the call gives up once it has tried each coordinator, because its caller has a retry policy."""
    min_try_seconds: float = 0
    hold_seconds: float = 0
    """How long a healthy coordinator may stay silent, as in a long poll."""
    starts_now: bool = False
    """Whether the response is a stream that can't resume until the coordinator has sent a first cursor."""
    transfer_seconds: float = 0
    """How long a value may take on its way to or from the store, on top of the try's time and the call's deadline."""
    is_dry_run: bool = False
    """Whether the request stores nothing, so that its large payloads needn't be uploaded."""
    specs: Specs = ()
    """The jobs in `body`. If they are too large together, their payloads are replaced in place."""

    @property
    def is_write(self) -> bool:
        """Whether the request changes the cluster, and its tries need an identity."""
        return self.method != "GET" and not self.is_dry_run and not self.is_exempt

    def encode_body(self, refs: PayloadRefs) -> bytes:
        """Return the content for `build`. Afterwards, `refs` has the large payloads that it names."""
        if self.body is None:
            return self.content or b""
        if len(self.specs) > 1 or "workflow" in self.body:
            detach_unsendable(self.specs)
        while True:
            content = refs.dump(_without_none(self.body))
            if len(content) <= MAX_REQUEST_BYTES or not detach_surplus(self.specs):
                return content

    def allow_for_size(self, size_bytes: int, deadline_seconds: float) -> "Request":
        """Give each try time for a large body and those beside it. The rest of the deadline is for failover."""
        try_seconds = min(1 + MAX_LARGE_CALLS * size_bytes / _SLOWEST_LOG_BYTES_PER_SECOND, deadline_seconds / 3)
        return replace(self, min_try_seconds=max(self.min_try_seconds, try_seconds))

    def build(
        self,
        endpoint: Endpoint,
        token: str,
        try_seconds: float,
        content: bytes = b"",
        identity: Mapping[str, str] | None = None,
    ) -> HttpRequest:
        """Create one try of this request. `identity` has the headers that identify a try of a write."""
        # The header takes whole seconds. They are rounded down, so that the coordinator gives up before this try does.
        wait_seconds = max(1, math.floor(try_seconds + self.transfer_seconds + _ANSWER_MARGIN_SECONDS))
        headers = {
            "Accept-Encoding": "identity",
            "Prefer": f"wait={wait_seconds}",
            "User-Agent": _USER_AGENT,
            **self.headers,
            **(identity or {}),
        }
        if token:
            headers["Authorization"] = f"Bearer {token}"
        if self.body is not None:
            headers["Content-Type"] = "application/json"
        target = self.path + _query_string(self.query) if self.query else self.path
        data = encode_request(endpoint, self.method, target, headers, content)
        receive_seconds = try_seconds + self.hold_seconds + self.transfer_seconds + _ANSWER_MARGIN_SECONDS
        if receive_seconds > _LONGEST_SOCKET_TIMEOUT_SECONDS:
            return HttpRequest(data, send_seconds=None, receive_seconds=None)
        return HttpRequest(data, try_seconds, receive_seconds)


def upload(archive: bytes) -> Request:
    """Create the request that stores a gzipped tar as a bundle."""
    try_seconds = PATIENT_TRY_SECONDS + len(archive) / _SLOWEST_BYTES_PER_SECOND
    headers = {"Content-Type": "application/gzip"}
    return Request("POST", "/v1/bundles", headers=headers, content=archive, is_exempt=True, min_try_seconds=try_seconds)


def value_upload(data: bytes) -> Request:
    """Create the request that puts a value into the value store."""
    if not isinstance(data, bytes | bytearray):
        raise InvalidArgumentError.for_wrong_type("data", "bytes", data)
    if not 0 < len(data) <= MAX_STORED_BYTES:
        raise InvalidArgumentError.for_field("data", f"has {len(data)} bytes, but must have 1 to {MAX_STORED_BYTES}")
    return Request(
        "POST",
        "/v1/values",
        headers={"Content-Type": "application/octet-stream"},
        content=bytes(data),
        is_exempt=True,
        min_try_seconds=PATIENT_TRY_SECONDS,
        transfer_seconds=len(data) / _SLOWEST_BYTES_PER_SECOND,
    )


def value_download(ref: ValueRef, job_id: str | None, schedule_id: str | None) -> Request:
    """Create the request that reads a value through the job or the schedule that names it."""
    if (job_id is None) == (schedule_id is None):
        raise InvalidArgumentError("give either job_id or schedule_id")
    if not (sha256 := encode("ValueRef", ref, "ref").get("sha256")):
        raise InvalidArgumentError.for_field("ref.sha256", "is required")
    suffix = f"/values/{quote(sha256, safe='')}"
    path = path_of("schedules", schedule_id, suffix) if job_id is None else path_of("jobs", job_id, suffix)
    check_seconds = min(ref.get("size_bytes", 0), MAX_STORED_BYTES) / _SLOWEST_STORE_BYTES_PER_SECOND
    return Request("GET", path, min_try_seconds=PATIENT_TRY_SECONDS, transfer_seconds=check_seconds)


def path_of(collection: str, name: object, suffix: str = "") -> str:
    """Return the path of a job, schedule or queue, such as `/v1/jobs/j1:cancel`."""
    if not isinstance(name, str):
        raise InvalidArgumentError(f"an id or name must be a str, not {type(name).__name__}")
    if name in ("", ".", ".."):
        raise InvalidArgumentError(f"{name!r} is not a valid id or name")
    return f"/v1/{collection}/{quote(name, safe='')}{suffix}"


def key_or_random(key: str | None) -> str:
    return header_value(key, "idempotency_key") if key else f"{_OWN_KEY_PREFIX}{uuid.uuid4()}"


def submission(body: dict[str, Any], submitter: str, key: str | None, lifetime: timedelta | None) -> Request:
    """Create the request that submits a job, or a list of `jobs`. All its tries share one idempotency key."""
    lifetime_ms = _key_lifetime_ms(key, lifetime)
    key = key_or_random(key)
    headers = {"Idempotency-Key": key}
    if lifetime_ms is not None:
        headers["Idempotency-Key-Lifetime-Ms"] = str(lifetime_ms)
    if submitter:
        headers["Synod-Submitter"] = submitter
    min_try_seconds = PATIENT_TRY_SECONDS if "jobs" in body else 0
    return Request(
        "POST",
        "/v1/jobs",
        body,
        headers=headers,
        idempotency_key=key,
        min_try_seconds=min_try_seconds,
        specs=body.get("jobs", [body]),
    )


def message_data(topic: object, data: object) -> str:
    """Check a message's topic, and return its data as JSON text."""
    if problem := topic_problem(topic):
        raise InvalidArgumentError.for_field("topic", problem)
    text = "" if data is None else json_text(data, "data", f"the message {topic!r}")
    if utf8_size(text) > MAX_STORED_BYTES:
        raise InvalidArgumentError.for_field(
            "data", f"has more than {MAX_STORED_BYTES} bytes: store it, and send its id"
        )
    return text


def check_secret_data(text: str) -> None:
    """Check a message's data for a job with a secret payload. Such data never goes to the value store."""
    if utf8_size(text) > MAX_VALUE_BYTES:
        problem = f"has more than {MAX_VALUE_BYTES} bytes, which is the limit for a job with a secret payload"
        raise InvalidArgumentError.for_field("data", problem)


def message(
    to: object,
    topic: str,
    data: object,
    submitter: str,
    key: str | None,
    lifetime: timedelta | None,
    default_limit_key: str | None,
) -> Request:
    """Create the request that sends a message to a job's id, or by a job's unique key."""
    lifetime_ms = _key_lifetime_ms(key, lifetime)
    key = key_or_random(key)
    text = message_data(topic, data)
    content = {"data": text} if utf8_size(text) <= _MAX_SENT_DATA_BYTES else {"dataRef": LargePayload(text.encode())}
    body = {
        "topic": topic,
        **content,
        "idempotencyKey": key,
        "idempotencyKeyLifetimeMs": lifetime_ms,
    }
    if isinstance(to, str):
        return Request("POST", path_of("jobs", to, "/messages"), body, idempotency_key=key)
    spec = encode_job(to, default_limit_key)
    if spec.get("handler", {}).get("secretPayload"):
        check_secret_data(text)
    by_key = {**body, "spec": spec, "submitter": submitter}
    return Request("POST", "/v1/messages", by_key, idempotency_key=key, specs=[spec])


def _key_lifetime_ms(key: str | None, lifetime: timedelta | None) -> int | None:
    if lifetime is None:
        return None if key else _OWN_KEY_LIFETIME_MS
    if key and lifetime == _OWN_KEY_LIFETIME:
        # With exactly one hour, the cluster would take the caller's key for one that an older library has generated.
        return _OWN_KEY_LIFETIME_MS + 1
    return to_milliseconds(lifetime, "idempotency_key_lifetime")


def _query_string(query: Mapping[str, Any]) -> str:
    """A list repeats its parameter, and None is left out."""
    pairs = [
        (name, json.dumps(item) if isinstance(item, bool) else item)
        for name, value in _without_none(query).items()
        for item in (value if isinstance(value, list) else [value])
    ]
    return f"?{urlencode(pairs)}" if pairs else ""


def _without_none(values: Mapping[str, Any]) -> dict[str, Any]:
    return {name: value for name, value in values.items() if value is not None}
