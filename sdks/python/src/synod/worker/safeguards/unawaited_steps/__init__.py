"""Lets the journal find the asyncio tasks that a handler has forgotten. Only a task's private attributes show them."""

import asyncio
from typing import Any


class AsyncioTasks:
    def is_watched(self, task: asyncio.Task[Any]) -> bool:
        modules = (getattr(callback, "__module__", None) or "" for callback, _ in task._callbacks or ())
        return any(module.startswith("asyncio.") for module in modules)

    def unread_error(self, task: asyncio.Task[Any]) -> BaseException | None:
        # These attributes are behind asyncio's "exception was never retrieved". Reading them keeps that mark.
        return task._exception if task._log_traceback else None
