"""The operations that `Context` performs on its journal, by name."""

from synod.worker.durable.calls import call
from synod.worker.durable.steps import step
from synod.worker.durable.waits import receive, sleep, wait_for_signal

__all__ = ["call", "receive", "sleep", "step", "wait_for_signal"]
