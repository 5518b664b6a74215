"""Client and worker for Synod, a highly available job scheduler."""

from synod.context import Cancelled, CancelReason, Context, WebhookDelivery
from synod.handlers import Handler, HandlerDefinition, HandlerJob, handler, remote_handler
from synod.serialization import InvalidPayload, InvalidResult

__all__ = [
    "CancelReason",
    "Cancelled",
    "Context",
    "Handler",
    "HandlerDefinition",
    "HandlerJob",
    "InvalidPayload",
    "InvalidResult",
    "WebhookDelivery",
    "handler",
    "remote_handler",
]
