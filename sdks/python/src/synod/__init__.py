"""Client and worker for Synod, a highly available job scheduler."""

import importlib
from typing import TYPE_CHECKING

from synod import _assembly
from synod._current_context import current_async_context, current_context
from synod._default_client import default_client, set_default_client
from synod._limit_keys import limit_key
from synod._retries import Retry, RetryRefused, SoftTimeout
from synod._warnings import SynodWarning
from synod.context import (
    AsyncContext,
    Cancelled,
    CancelReason,
    Context,
    JobCancelled,
    Restarted,
    Snoozed,
    Suspended,
    WebhookDelivery,
)
from synod.durable.errors import CallFailed, CallOutcome, DurableStepError, SignalRejected, SignalTimedOut, StepFailed
from synod.durable.message import Message
from synod.durable.selection import (
    CancelledCall,
    Selected,
    SelectedCall,
    SelectedMessage,
    SelectedSignal,
    SelectedTimeout,
    StartedCall,
)
from synod.errors import (
    ClientClosedError,
    ConflictError,
    DataLossError,
    InvalidArgumentError,
    JobFailedError,
    NotFoundError,
    OutOfRangeError,
    OwnDuplicateError,
    PermissionDeniedError,
    ResourceExhaustedError,
    SynodError,
    UnauthenticatedError,
    UnavailableError,
    WaitTimeoutError,
)
from synod.handlers import Handler, HandlerDefinition, HandlerJob, handler, remote_handler
from synod.hooks import (
    AttemptEvent,
    MiddlewareError,
    Submission,
    middleware,
    on_attempt,
    on_process_start,
    on_process_stop,
    remove_hook,
    submit_middleware,
)
from synod.serialization import InvalidPayload, InvalidResult
from synod.tasks import ITEM, Task, TaskWithOptions, task

_assembly.assemble()

if TYPE_CHECKING:
    from synod import models
    from synod.client import (
        AsyncClient,
        AsyncStream,
        Client,
        Group,
        JobId,
        Progress,
        Stream,
        Workflow,
        group,
        wait_for_run,
        wait_for_signal,
    )
else:
    # The client is imported on first use, so that a worker's processes start quickly.
    def __getattr__(name):
        if name == "models":
            return importlib.import_module("synod.models")
        if name in __all__:
            return getattr(importlib.import_module("synod.client"), name)
        raise AttributeError(f"module 'synod' has no attribute {name!r}")

    def __dir__():
        return sorted({*globals(), *__all__})


__all__ = [
    "ITEM",
    "AsyncClient",
    "AsyncContext",
    "AsyncStream",
    "AttemptEvent",
    "CallFailed",
    "CallOutcome",
    "CancelReason",
    "Cancelled",
    "CancelledCall",
    "Client",
    "ClientClosedError",
    "ConflictError",
    "Context",
    "DataLossError",
    "DurableStepError",
    "Group",
    "Handler",
    "HandlerDefinition",
    "HandlerJob",
    "InvalidArgumentError",
    "InvalidPayload",
    "InvalidResult",
    "JobCancelled",
    "JobFailedError",
    "JobId",
    "Message",
    "MiddlewareError",
    "NotFoundError",
    "OutOfRangeError",
    "OwnDuplicateError",
    "PermissionDeniedError",
    "Progress",
    "ResourceExhaustedError",
    "Restarted",
    "Retry",
    "RetryRefused",
    "Selected",
    "SelectedCall",
    "SelectedMessage",
    "SelectedSignal",
    "SelectedTimeout",
    "SignalRejected",
    "SignalTimedOut",
    "Snoozed",
    "SoftTimeout",
    "StartedCall",
    "StepFailed",
    "Stream",
    "Submission",
    "Suspended",
    "SynodError",
    "SynodWarning",
    "Task",
    "TaskWithOptions",
    "UnauthenticatedError",
    "UnavailableError",
    "WaitTimeoutError",
    "WebhookDelivery",
    "Workflow",
    "current_async_context",
    "current_context",
    "default_client",
    "group",
    "handler",
    "limit_key",
    "middleware",
    "models",
    "on_attempt",
    "on_process_start",
    "on_process_stop",
    "remote_handler",
    "remove_hook",
    "set_default_client",
    "submit_middleware",
    "task",
    "wait_for_run",
    "wait_for_signal",
]
