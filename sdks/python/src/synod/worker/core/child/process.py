"""The state of a child and of its attempts, which the executor shares with the safeguards."""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from synod.worker.core.messages import Note, Retire, Run, Signalled

if TYPE_CHECKING:
    from synod.context import Context
    from synod.handlers import Handler
    from synod.worker.core.child.link import Link
    from synod.worker.core.child.output import Output
    from synod.worker.core.shared_state import SharedState


@dataclass(eq=False, slots=True)
class Call:
    """One attempt, as the child sees it."""

    run: Run
    context: Context
    handler: Handler[Any, Any] | None
    """None if the modules no longer have the handler."""
    has_stored_inputs: bool = False
    """Whether the attempt may need values from the value store before its handler starts."""
    input_error: BaseException | None = None
    """Raised in place of calling the handler, if those values could not be loaded."""
    task: asyncio.Task[Any] | None = None
    """The task that runs an async handler."""
    error: BaseException | None = None
    has_succeeded: bool = False

    # Safeguards may set the following fields.
    invoke: Callable[[Handler[Any, Any], Any, Context], Any] | None = None
    """Calls the handler with its payload, in place of `Handler.invoke`."""
    cleanups: tuple[Callable[[], None], ...] = ()
    """Blocking functions that run in another thread. The attempt is reported when they have returned."""
    loss: str | None = None
    """Why the attempt's failure is not its own, so that the attempt is lost."""
    has_background_work: bool = False
    """Whether work that the successful attempt has started may still run."""


@dataclass
class Process:
    link: Link
    shared: SharedState
    output: Output
    loop: asyncio.AbstractEventLoop
    """All `async def` handlers of a process use this loop, so they can keep connections between attempts."""
    is_shared: bool
    """Whether several attempts may run at once."""
    handlers: dict[str, Handler[Any, Any]] = field(default_factory=dict)
    """Empty until the modules are imported."""
    calls: dict[int, Call] = field(default_factory=dict)
    """The attempts whose handlers have not returned, by their keys."""
    has_used_loop: bool = False
    """Whether `loop` may have tasks or timers, so that it must run between attempts too."""
    keeps_context: bool = False
    """Whether the context variables that a `def` handler sets stay for the later attempts of its thread."""
    inherit_limit_key: bool | None = None
    """The worker's option. None leaves each kind of sender its default."""
    on_signalled: Callable[[Signalled], None] | None = None

    @property
    def can_run_loop(self) -> bool:
        """The user's code may have closed the loop, or may run it in a thread of its own."""
        return not self.loop.is_closed() and not self.loop.is_running()

    def retire(self, safeguard: str, request: Retire) -> None:
        """Asks the supervisor to replace this process, for a reason that names the safeguard."""
        self.link.send(request._replace(reason=f"{request.reason} (safeguard {safeguard})"))

    def send_note(self, safeguard: str, key: int, note: object = None) -> None:
        """Sends built-in values about an attempt to the safeguard's part in the supervisor."""
        self.link.send(Note(safeguard, key, note))
