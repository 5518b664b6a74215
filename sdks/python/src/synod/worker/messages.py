"""The messages between the supervisor and a child.

They hold only built-in values, and travel in the `marshal` format. Unlike pickle, that format can't make the supervisor
import the user's modules.
"""

import marshal
import struct
from typing import Any, NamedTuple

from synod.context import CancelReason


class Load(NamedTuple):
    """The supervisor's first message. The child answers with `Ready`, or with `LoadFailed` before it exits."""

    modules: list[str]
    concurrency: int
    log_level: str


class Ready(NamedTuple):
    queue_by_handler: dict[str, str]


class LoadFailed(NamedTuple):
    traceback: str


class Run(NamedTuple):
    key: int
    """Identifies the attempt in later messages. The attempts of each child are numbered from 1."""
    handler: str
    payload: bytes
    secret_payload: bool
    spec: bytes
    context: dict[str, Any]
    """The arguments of `Context`, with the webhook as a dict."""


class Stop(NamedTuple):
    """Travels on a socket of its own, because the thread that reads `Run` may be running a handler."""

    key: int
    reason: CancelReason


class Output(NamedTuple):
    """Used only where attempts share a process. Otherwise the process's stdout and stderr belong to its one attempt."""

    key: int
    data: bytes
    is_stderr: bool


class Finished(NamedTuple):
    key: int
    result: bytes | None = None
    error_type: str | None = None
    error_message: str = ""
    snooze_ms: int | None = None
    saw_stop: bool = False
    threads_remain: bool = False
    """Set only with `saw_stop`: whether threads or asyncio tasks exist that handlers have started."""
    processes_remain: bool = False
    """Set only with `saw_stop`: whether processes exist that handlers have started."""


class Exit(NamedTuple):
    """Asks an idle child to exit normally, so that its `atexit` functions run."""


Message = Load | Ready | LoadFailed | Run | Stop | Output | Finished | Exit

_TYPES = (Load, Ready, LoadFailed, Run, Stop, Output, Finished, Exit)
_HEADER = struct.Struct("<BI")
READ_BYTES = 64 * 1024


def encode(message: Message) -> bytes:
    body = marshal.dumps(tuple(message))
    return _HEADER.pack(_TYPES.index(type(message)), len(body)) + body


def take_message(buffer: bytearray) -> Message | None:
    """Removes the first message from the buffer. Returns None if that message is not complete yet."""
    if len(buffer) < _HEADER.size:
        return None
    type_index, length = _HEADER.unpack_from(buffer)
    end = _HEADER.size + length
    if len(buffer) < end:
        return None
    message: Message = _TYPES[type_index]._make(marshal.loads(buffer[_HEADER.size : end]))
    del buffer[:end]
    return message
