"""Converts payloads and results to and from JSON, and checks that they arrive as they were sent."""

from synod.serialization._codec import JsonCodec, encode_json
from synod.serialization._differences import Difference, refuse_losses, warn_of
from synod.serialization._text import parse_number, parse_result

__all__ = [
    "Difference",
    "InvalidPayload",
    "InvalidResult",
    "JsonCodec",
    "encode_json",
    "parse_number",
    "parse_result",
    "refuse_losses",
    "warn_of",
]


# The two names match the error types that TypeScript workers report, so one retry policy covers both languages.
class InvalidPayload(ValueError):
    """A job's payload is not JSON, or does not have the type that its handler takes."""


class InvalidResult(ValueError):
    """A handler's result can't be written as JSON, or does not have the type that the handler declares."""
