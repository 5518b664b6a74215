"""Converts between the specs of the worker's protocol and those of the client."""

import base64
from typing import Any

from google.protobuf.descriptor import FieldDescriptor
from google.protobuf.message import Message

from synod.client._decode import decode
from synod.client._large_payloads import LargePayload, PayloadRefs
from synod.models import JobSpec
from synod.worker.core.session.enum_words import enum_number, enum_word
from synod.worker.generated import wire


def decode_spec(data: bytes, payload: bytes) -> JobSpec:
    """A stored payload takes the place of its reference, which the handler's own token may not submit."""
    spec = decode(JobSpec, _message_json(wire.JobSpec.FromString(data)))
    if spec.get("handler", {}).pop("payload_ref", None):
        spec["handler"]["payload"] = payload
    return spec


def encode_spec(encoded: dict[str, Any], refs: PayloadRefs) -> wire.JobSpec:
    """Takes a job as the client's `encode` returns it. Raises ValueError."""
    spec = wire.JobSpec()
    _fill(spec, encoded, refs)
    return spec


def _message_json(message: Any) -> dict[str, object]:
    """Returns the message as the HTTP API would, whose names for enum values differ from protobuf's own JSON."""
    return {field.json_name: _value_json(field, value) for field, value in message.ListFields()}


def _value_json(field: Any, value: Any) -> object:
    if isinstance(value, Message):
        return _message_json(value)
    if isinstance(value, bytes):
        return base64.b64encode(value)
    if isinstance(value, str | int | float):
        return enum_word(field.enum_type, value) if field.enum_type else value
    if field.message_type and field.message_type.GetOptions().map_entry:
        return {key: _value_json(field.message_type.fields_by_name["value"], value[key]) for key in value}
    return [_value_json(field, item) for item in value]


def _fill(message: Any, json: dict[str, Any], refs: PayloadRefs) -> None:
    """The inverse of `_message_json`."""
    fields = {field.json_name: field for field in message.DESCRIPTOR.fields}
    for json_name, value in json.items():
        field = fields[json_name]
        target = getattr(message, field.name)
        if isinstance(target, Message):
            target.SetInParent()
            _fill(target, refs.ref_of(value) if isinstance(value, LargePayload) else value, refs)
        elif isinstance(value, dict):
            value_field = field.message_type.fields_by_name["value"]
            target.update({key: _scalar_of(value_field, item) for key, item in value.items()})
        elif isinstance(value, list) and field.message_type:
            for item in value:
                _fill(target.add(), item, refs)
        elif isinstance(value, list):
            target.extend(_scalar_of(field, item) for item in value)
        else:
            setattr(message, field.name, _scalar_of(field, value))


def _scalar_of(field: Any, json: Any) -> object:
    if field.enum_type:
        return enum_number(field.enum_type, json)
    if field.type == FieldDescriptor.TYPE_BYTES:
        return base64.b64decode(json)
    return int(json) if field.cpp_type in (FieldDescriptor.CPPTYPE_INT64, FieldDescriptor.CPPTYPE_UINT64) else json
