"""What a child has imported. The Celery integration overrides how its processes start and end."""

from typing import Any

from synod.handlers import Handler
from synod.worker.core import messages
from synod.worker.core.child.forking import serve_forks
from synod.worker.core.child.link import Link
from synod.worker.core.child.process import Process


class Application:
    def __init__(self, load: messages.Load, process: Process, handlers: dict[str, Handler[Any, Any]]) -> None:
        self.handlers = handlers
        self._load = load
        self._process = process

    def start_process(self, stops: Link) -> None:
        """Returns only in a process that will run handlers."""
        self._process.output.configure_logging(self._load.log_level)
        if self._load.preload:
            serve_forks(self._process, stops)

    def with_settings(self, ready: messages.Ready) -> messages.Ready:
        """Adds what the application's own settings ask of the supervisor."""
        return ready

    def end_process(self, request: messages.Exit) -> None:
        """Called last of all. Python exits normally if this returns."""
