"""Tasks: ordinary functions that workers can run. A task is a handler whose payload holds its arguments by name."""

from synod.tasks._arguments import ITEM
from synod.tasks._submitter import TaskWithOptions
from synod.tasks._task import Task, import_handlers, task, tasks_in

__all__ = ["ITEM", "Task", "TaskWithOptions", "import_handlers", "task", "tasks_in"]
