"""Lets a worker's process learn which jobs its handlers wait for, whichever client they use."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from synod.models import Job

observer: Callable[[Sequence[Job], float], None] | None = None
"""Called every few seconds during a long wait, in the waiting thread or task.

The first argument has the awaited job if it is due but has not started, or else such jobs among its steps and array
tasks. The second is how many seconds the wait has lasted.
"""
