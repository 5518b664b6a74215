"""Converts error responses and connection failures to the errors of `synod.errors`."""

import json
import re
from collections.abc import Mapping
from datetime import timedelta
from typing import Any

from synod import errors
from synod.client._foreign_response import error_of_foreign_response
from synod.client._http import Response
from synod.client._schema import FIELDS

_ERROR_TYPES: dict[int, type[errors.SynodError]] = {
    400: errors.InvalidArgumentError,
    401: errors.UnauthenticatedError,
    403: errors.PermissionDeniedError,
    404: errors.NotFoundError,
    408: errors.UnavailableError,
    409: errors.ConflictError,
    410: errors.OutOfRangeError,
    413: errors.InvalidArgumentError,
    429: errors.ResourceExhaustedError,
    431: errors.InvalidArgumentError,
    502: errors.UnavailableError,
    503: errors.UnavailableError,
    504: errors.UnavailableError,
}

_ERROR_TYPES_BY_REASON: dict[str, type[errors.SynodError]] = {
    "VALUE_MISSING": errors.DataLossError,
    "VALUE_DAMAGED": errors.DataLossError,
    "WRITE_EXPIRED": errors.UnavailableError,
    "WRITE_ANSWER_UNKNOWN": errors.UnavailableError,
}

_PYTHON_NAMES = {field.json_name: name for fields in FIELDS.values() for name, field in fields.items()}
_FIELD_NAME = re.compile(r"""(?<![\w"'])[a-z]+[A-Z]\w*""")
"""Matches a word in camel case, unless it is quoted like a user's value."""


def json_of(response: Response, content: bytes, url: str) -> dict[str, Any]:
    """Return the parsed content of a successful response, or raise the response's error."""
    body = _json_object(content)
    if body is None or not 200 <= response.status < 300:
        raise error_of_response(response, content, url)
    return body


def error_of_response(response: Response, content: bytes, url: str) -> errors.SynodError:
    """Create the error for a coordinator's refusal, or for a response from a proxy or another program."""
    body = _json_object(content)
    if body is not None and str(body.get("type")).startswith("urn:synod:problem:"):
        return error_of_problem(body)
    return error_of_foreign_response(response, url)


def error_of_problem(problem: Mapping[str, Any]) -> errors.SynodError:
    """Convert a coordinator's RFC 9457 problem. Invalid fields get their Python names."""
    if problem["code"] == "PATH_UNKNOWN":
        # A `NotFoundError` would be taken for an unknown job, schedule or key.
        message = (
            "the cluster is too old for this call: upgrade its coordinators to this library's version, "
            f"or check the client's URL ({problem['detail']})"
        )
        return errors.ConflictError(message, reason="FEATURE_LEVEL_TOO_LOW")
    violations = [_violation_of(item) for item in problem.get("violations", ())]
    retry_after_ms = problem.get("retryAfterMs")
    error_type = _ERROR_TYPES_BY_REASON.get(problem["code"]) or _ERROR_TYPES.get(problem["status"], errors.SynodError)
    return error_type(
        _with_python_names(problem["detail"]) if violations else problem["detail"],
        reason=problem["code"],
        violations=violations,
        retry_after=None if retry_after_ms is None else timedelta(milliseconds=retry_after_ms),
    )


def _violation_of(item: Mapping[str, str]) -> errors.FieldViolation:
    violation = errors.FieldViolation(_with_python_names(item["field"]), _with_python_names(item["description"]))
    violation.reason = item.get("reason", "")
    return violation


def error_of_tls(failure: BaseException, url: str) -> errors.SynodError | None:
    """Return an error if the connection failed because of TLS settings, which waiting doesn't fix."""
    text = str(failure)
    if "WRONG_VERSION_NUMBER" in text:
        advice = "this server doesn't use TLS"
    elif "CERTIFICATE_VERIFY_FAILED" in text:
        advice = "check tls_ca, and that the server has a coordinator's certificate for this host"
    elif re.search(r"ALERT_\w*(CERTIFICATE|UNKNOWN_CA)", text):
        advice = "give a tls_cert and tls_key that the cluster trusts"
    else:
        return None
    return errors.UnauthenticatedError(f"TLS with {url} failed: {advice} ({text})", reason="TLS_FAILED")


def _with_python_names(text: str) -> str:
    return _FIELD_NAME.sub(lambda match: _PYTHON_NAMES.get(match[0], match[0]), text)


def _json_object(content: bytes) -> dict[str, Any] | None:
    try:
        body = json.loads(content)
    except ValueError:
        return None
    return body if isinstance(body, dict) else None
