from contextvars import ContextVar
from typing import Generic, TypeVar

Value = TypeVar("Value")


class VariableScope(Generic[Value]):
    """Sets a context variable during a `with` block.

    Code around a handler avoids `contextlib.contextmanager`. From Python 3.11, it assigns to each exception that passes
    through it, and so replaces an exception that is a frozen dataclass with `FrozenInstanceError`.
    """

    def __init__(self, variable: ContextVar[Value], value: Value) -> None:
        self._variable = variable
        self._value = value

    def __enter__(self) -> None:
        self._token = self._variable.set(self._value)

    def __exit__(self, *_: object) -> None:
        self._variable.reset(self._token)
