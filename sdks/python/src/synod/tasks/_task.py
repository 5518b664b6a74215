"""The decorator `task`, and what it returns."""

from __future__ import annotations

import functools
import importlib
import inspect
import os
import sys
from collections.abc import Callable, Coroutine, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any, Protocol, cast, overload

from synod._celery_habits import refuse_celery_options
from synod._current_context import running_context, running_in
from synod._warnings import warn_once
from synod.context import Context
from synod.handlers import Handler, HandlerJob, find_handlers
from synod.serialization import JsonCodec
from synod.tasks._arguments import TaskSignature
from synod.tasks._names import default_name, is_interactive
from synod.tasks._submitter import Parameters, Result, Returned, TaskWithOptions

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from synod.handlers import HandlerOptions
    from synod.models import JobOptions

    class TaskOptions(HandlerOptions, total=False):
        name: str
        """The name by which jobs call the task. Defaults to `module.qualname`, without `<locals>`."""


_recordings: list[list[Task[..., Any]]] = []
"""Each of these lists gets every new task."""


# A task's `job` takes the function's arguments, where that of other handlers takes a payload.
class Task(TaskWithOptions[Parameters, Returned], Handler[Mapping[str, Any], Any]):  # type: ignore[misc]
    """A function that can be called as before, or be run by a worker with `.delay(…)`."""

    _signature_class = TaskSignature
    _signature: TaskSignature

    __name__: str
    __qualname__: str

    def __init__(self, function: Callable[Parameters, Returned], options: TaskOptions) -> None:
        if isinstance(function, Handler):
            raise TypeError(f"{function!r} is a task or a handler already: decorate its `function` instead")
        defaults: dict[str, Any] = dict(options)
        name = defaults.pop("name", None)
        if name is not None and (not isinstance(name, str) or not name):
            raise TypeError(f"a task's name must be a str that is not empty, not {name!r}")
        TaskWithOptions.__init__(self, self, {})
        Handler.__init__(self, name or default_name(function), function, cast("HandlerOptions", defaults))
        functools.update_wrapper(self, function, updated=())
        if sys.version_info >= (3, 12) and inspect.iscoroutinefunction(function):
            inspect.markcoroutinefunction(self)
        for recording in _recordings:
            recording.append(self)

    def __repr__(self) -> str:
        return f"<synod task {self.name!r}>"

    def __reduce__(self) -> str:
        """Pickles the task by its name, like a function."""
        return getattr(self, "__qualname__", self.name)

    def __call__(self, /, *args: Parameters.args, **kwargs: Parameters.kwargs) -> Returned:
        """Calls the function here and now, without JSON, middleware, retries or a job."""
        if running_context.get() is not None:
            return cast(Returned, self.function(*args, **kwargs))
        context = Context(job_id=f"direct-{os.urandom(6).hex()}", is_last_try=True)
        context._is_direct_call = True
        with running_in(context):
            value = self.function(*args, **kwargs)
        return cast(Returned, _await_in(context, value) if inspect.iscoroutine(value) else value)

    def job_by_name(
        self, arguments: Mapping[str, Any], *, secret_payload: bool | None = None, **options: Unpack[JobOptions]
    ) -> HandlerJob[Any]:
        """Like `job`, but takes the arguments by parameter name, as the payload has them."""
        if is_interactive(self.name):
            message = f"no worker can import the task {self.name!r}: define it in a file, or give it the worker's name"
            warn_once((self, "interactive"), message)
        return Handler.job(self, arguments, secret_payload=secret_payload, **options)

    def decode_payload(self, data: bytes, *, secret: bool = False) -> Mapping[str, Any]:
        try:
            return self._signature.decode(data)
        except ValueError as error:
            raise self._invalid_payload(error, secret) from None

    def check_types(self) -> None:
        self._signature.check_types()

    def _input_refusals(self) -> dict[str, TypeError | None]:
        return {f"the parameter `{name}`": codec.refusal() for name, codec in self._signature._codecs.items()}

    def _payload_of(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> Any:
        return self._signature.arguments_of(args, kwargs)

    def _encode_payload(self, payload: Any, *, secret: bool) -> bytes:
        if payload is not None and not isinstance(payload, Mapping):
            raise ValueError(f"it must be a dict with the arguments by name, not {type(payload).__name__}")
        return self._signature.encode(payload or {}, secret=secret)

    def _codec(self, role: str, resolve_type: Callable[[], Any], *, is_only_reader: bool) -> JsonCodec[Any]:
        """A result whose annotation can't be used is converted as if it had none."""
        try:
            return JsonCodec(resolve_type(), is_only_reader=is_only_reader)
        except Exception:
            return JsonCodec(Any)


async def _await_in(context: Context, coroutine: Coroutine[Any, Any, Result]) -> Result:
    with running_in(context):
        return await coroutine


class _TaskDecorator(Protocol):
    def __call__(self, function: Callable[Parameters, Result], /) -> Task[Parameters, Result]: ...


@overload
def task(function: Callable[Parameters, Result], /, **options: Unpack[TaskOptions]) -> Task[Parameters, Result]: ...


@overload
def task(**options: Unpack[TaskOptions]) -> _TaskDecorator: ...


def task(function: Any = None, /, **options: Unpack[TaskOptions]) -> Any:
    """Turns a `def` or `async def` with any signature into a task. The options are the defaults for its jobs.

    ```python
    @synod.task(queue="images")
    def resize(image_id: int, width: int = 200) -> str: ...


    job_id = resize.delay(7, width=400)
    ```

    The annotations say how the arguments and the result are converted from and to JSON.
    """
    refuse_celery_options(options)
    if "idempotency_key" in options:
        raise TypeError("`idempotency_key` belongs to one submission: give it to task.with_options(…)")
    if function is None:
        return functools.partial(task, **options)
    if not callable(function):
        raise TypeError(f'@synod.task takes a function, not {function!r}: give a name as in @synod.task(name="resize")')
    return Task(function, options)


def import_handlers(modules: Iterable[str]) -> dict[str, Handler[Any, Any]]:
    """Like `find_handlers`, but also finds every task that is defined while the modules are imported, as Celery does.

    Such a task may be in a submodule or a class, or below another decorator.
    """
    defined: list[Task[..., Any]] = []
    _recordings.append(defined)
    try:
        imported = [importlib.import_module(name) for name in modules]
    finally:
        _recordings.pop()
    handlers = find_handlers([*imported, *defined])
    for handler in handlers.values():
        for problem in handler._impossible_annotations():
            warn_once(problem, problem, at=getattr(handler.function, "__code__", None))
    return handlers


def tasks_in(job: object) -> Iterator[Task[..., Any]]:
    """Yields the tasks that a job calls, also in its steps and its `on_failure` job."""
    if isinstance(job, HandlerJob) and isinstance(job.handler, Task):
        yield job.handler
    spec = getattr(job, "spec", job)
    if isinstance(spec, Mapping | list | tuple):
        for value in spec.values() if isinstance(spec, Mapping) else spec:
            yield from tasks_in(value)
