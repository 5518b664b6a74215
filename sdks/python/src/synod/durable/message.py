"""What `Context.receive` returns."""

from dataclasses import dataclass
from typing import Any, Literal


@dataclass(frozen=True)
class Message:
    """A message from a job's mailbox. Its fields can also be read as items, as in `message["data"]`."""

    topic: str
    data: Any = None
    """What the sender gave, as plain JSON values."""

    def __getitem__(self, name: Literal["topic", "data"]) -> Any:
        return vars(self)[name]
