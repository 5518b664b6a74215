"""Converts an assignment's spec to the type that the client returns."""

import base64
from typing import Any

from google.protobuf.message import Message

from synod.client._decode import decode
from synod.models import JobSpec
from synod.worker.generated import wire


def decode_spec(data: bytes) -> JobSpec:
    return decode(JobSpec, _message_json(wire.JobSpec.FromString(data)))


def _message_json(message: Any) -> dict[str, object]:
    """Returns the message as the HTTP API would, whose names for enum values differ from protobuf's own JSON."""
    return {field.json_name: _value_json(field, value) for field, value in message.ListFields()}


def _value_json(field: Any, value: Any) -> object:
    if isinstance(value, Message):
        return _message_json(value)
    if isinstance(value, bytes):
        return base64.b64encode(value)
    if isinstance(value, str | int | float):
        return _enum_word(field.enum_type, value) if field.enum_type else value
    if field.message_type and field.message_type.GetOptions().map_entry:
        return {key: _value_json(field.message_type.fields_by_name["value"], value[key]) for key in value}
    return [_value_json(field, item) for item in value]


def _enum_word(enum: Any, number: object) -> str:
    """Turns EXECUTION_MODE_AT_LEAST_ONCE into atLeastOnce."""
    if number not in enum.values_by_number:
        return "unknown"
    prefix = enum.values_by_number[0].name.removesuffix("UNSPECIFIED")
    first, *others = enum.values_by_number[number].name.removeprefix(prefix).lower().split("_")
    return "".join([first, *map(str.capitalize, others)])
