"""Builds protobuf classes from the schema that the generated module embeds."""

import base64

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from google.protobuf.message import Message


class Schema:
    """A private descriptor pool, which can't conflict with other packages that define `google.rpc`."""

    def __init__(self, descriptor_set_base64: str) -> None:
        self._pool = descriptor_pool.DescriptorPool()
        for file in descriptor_pb2.FileDescriptorSet.FromString(base64.b64decode(descriptor_set_base64)).file:
            self._pool.AddSerializedFile(file.SerializeToString())
        # GetMessageClass arrived in protobuf 4.22, and GetPrototype was removed in 6.
        self._class_of = getattr(message_factory, "GetMessageClass", None) or (
            message_factory.MessageFactory(self._pool).GetPrototype  # type: ignore[attr-defined]
        )

    def message_class(self, full_name: str) -> type[Message]:
        message_class: type[Message] = self._class_of(self._pool.FindMessageTypeByName(full_name))
        return message_class
