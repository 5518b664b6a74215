"""Groups small values for their upload.

A submission may have thousands of small payloads for the value store. An upload costs two log entries and a write to
the store whatever its size, so small values travel in batches.
"""

import base64
from collections.abc import Iterable, Sequence

from synod.client._request import PATIENT_TRY_SECONDS, Request

_MAX_BATCH_VALUES = 256
_MAX_BATCH_BYTES = 512 * 1024


def batches_of(values: Iterable[bytes]) -> list[list[bytes]]:
    """Split values into batches that a coordinator accepts. A value that is too large for a batch stays alone."""
    batches: list[list[bytes]] = []
    size_bytes = 0
    for value in values:
        size_bytes += len(value)
        if batches and len(batches[-1]) < _MAX_BATCH_VALUES and size_bytes <= _MAX_BATCH_BYTES:
            batches[-1].append(value)
        else:
            batches.append([value])
            size_bytes = len(value)
    return batches


def batch_upload(values: Sequence[bytes]) -> Request:
    """Create the request that puts one batch into the value store."""
    body = {"values": [base64.b64encode(value).decode() for value in values]}
    return Request("POST", "/v1/values:batch", body, is_exempt=True, min_try_seconds=PATIENT_TRY_SECONDS)
