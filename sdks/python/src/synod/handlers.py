"""Handlers: named functions that workers run, and the jobs that call them."""

from __future__ import annotations

import importlib
import inspect
from collections.abc import Awaitable, Callable, Coroutine, Iterable
from dataclasses import dataclass, field
from functools import cached_property
from types import ModuleType, SimpleNamespace
from typing import TYPE_CHECKING, Any, Generic, TypeVar, cast, get_type_hints, overload

from synod.context import Context
from synod.serialization import InvalidPayload, InvalidResult, JsonCodec, encode_json, parse_result

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from synod.models import JobOptions, JobSpec

Payload = TypeVar("Payload")
Result = TypeVar("Result")


@dataclass(frozen=True)
class HandlerJob(Generic[Result]):
    """A job that calls a handler. Pass it to a client, or use it in a schedule or a workflow."""

    spec: JobSpec
    handler: HandlerDefinition[Any, Result] = field(repr=False)

    def decode_result(self, data: bytes) -> Result:
        """Converts the result of a successful attempt to the handler's result type. Raises InvalidResult."""
        return self.handler.decode_result(data)


class HandlerDefinition(Generic[Payload, Result]):
    """A handler's name, types and default options: all that a program needs to submit its jobs."""

    def __init__(self, name: str, function: Callable[..., Any], options: JobOptions) -> None:
        self.name = name
        self.options = options
        self.function = function
        self._parameters = _parameters_of(name, function)
        self.__doc__ = function.__doc__

    def __repr__(self) -> str:
        return f"<synod handler {self.name!r}>"

    @overload
    def job(self: HandlerDefinition[None, Result], **options: Unpack[JobOptions]) -> HandlerJob[Result]: ...

    @overload
    def job(
        self, payload: Payload, *, secret_payload: bool = False, **options: Unpack[JobOptions]
    ) -> HandlerJob[Result]: ...

    def job(
        self, payload: Any = None, *, secret_payload: bool = False, **options: Unpack[JobOptions]
    ) -> HandlerJob[Result]:
        """Describes a job that calls this handler. `options` override the handler's defaults.

        With `secret_payload`, the cluster shows the payload only to the worker. Raises InvalidPayload.
        """
        try:
            data = self._payload_codec.encode(payload)
        except ValueError as error:
            raise self._invalid_payload(error, secret_payload) from None
        call: dict[str, object] = {"handler": self.name, "payload": data}
        if secret_payload:
            call["secret_payload"] = True
        return HandlerJob(cast("JobSpec", {**self.options, **options, "handler": call}), self)

    def decode_payload(self, data: bytes, *, secret: bool = False) -> Payload:
        """Raises InvalidPayload. With `secret`, the error omits the details, which may quote the payload."""
        try:
            return self._payload_codec.decode(data)
        except ValueError as error:
            raise self._invalid_payload(error, secret) from None

    def encode_result(self, value: Result) -> bytes | None:
        """Returns the result as JSON, or None if the handler returns nothing. Raises InvalidResult."""
        try:
            return self._result_codec.encode(value) or None
        except ValueError as error:
            raise self._invalid_result(error) from None

    def decode_result(self, data: bytes) -> Result:
        """Converts the result of a successful attempt to the result type. Raises InvalidResult."""
        try:
            text = data.decode()
            # An untyped TypeScript handler returns a string without JSON's quotes.
            is_plain_text = parse_result(text) == text
            return self._result_codec.decode(encode_json(text) if is_plain_text else data)
        except ValueError as error:
            raise self._invalid_result(error) from None

    def check_types(self) -> None:
        """Raises TypeError if an annotation can't be resolved, or if JSON can't represent it."""
        _ = self._payload_codec, self._result_codec

    # The codecs are created on first use, because an annotation may name a class that is defined after the handler.
    @cached_property
    def _payload_codec(self) -> JsonCodec[Payload]:
        return self._codec("payload", self._parameters[0].annotation if self._parameters else Any)

    @cached_property
    def _result_codec(self) -> JsonCodec[Result]:
        return self._codec("result", inspect.signature(self.function).return_annotation)

    def _codec(self, role: str, annotation: Any) -> JsonCodec[Any]:
        if annotation is inspect.Signature.empty:
            return JsonCodec(Any)
        # Only this annotation is resolved. The context's annotation may be imported for type checkers alone.
        holder = SimpleNamespace(__annotations__={role: annotation})
        namespace = getattr(inspect.unwrap(self.function), "__globals__", {})
        try:
            resolved = get_type_hints(holder, namespace, include_extras=True)[role]
            if resolved is Context:
                raise TypeError("the context comes second, so write (payload: None, context: Context)")
            return JsonCodec(resolved)
        except NameError as error:
            raise TypeError(
                f"the {role} type of handler {self.name!r} can't be resolved ({error}): "
                "define or import it at the top level of the module, outside `if TYPE_CHECKING`"
            ) from None
        except TypeError as error:
            raise TypeError(f"the {role} type of handler {self.name!r} is not supported: {error}") from None

    def _invalid_payload(self, error: ValueError, secret: bool) -> InvalidPayload:
        if secret:
            return InvalidPayload(f"the secret payload is not what {self.name} takes")
        return InvalidPayload(f"the payload is not what {self.name} takes: {error}")

    def _invalid_result(self, error: ValueError) -> InvalidResult:
        return InvalidResult(f"the result is not what {self.name} declares: {error}")


class Handler(HandlerDefinition[Payload, Result]):
    """A handler that a Python worker can run. `function` is the undecorated function."""

    @cached_property
    def is_async(self) -> bool:
        # A decorator may hide an `async def` behind a plain function that returns its coroutine.
        return inspect.iscoroutinefunction(inspect.unwrap(self.function, stop=inspect.iscoroutinefunction))

    def invoke(self, payload: Payload, context: Context) -> Result | Awaitable[Result]:
        """Calls the function with the arguments that it takes. Returns an awaitable if `is_async`."""
        arguments = (payload, context)[: len(self._parameters)]
        return cast("Result | Awaitable[Result]", self.function(*arguments))


@dataclass(frozen=True)
class _HandlerDecorator:
    name: str
    options: JobOptions

    @overload
    def __call__(
        self,
        function: Callable[[Payload, Context], Coroutine[Any, Any, Result]]
        | Callable[[Payload], Coroutine[Any, Any, Result]],
    ) -> Handler[Payload, Result]: ...

    @overload
    def __call__(
        self, function: Callable[[Payload, Context], Result] | Callable[[Payload], Result]
    ) -> Handler[Payload, Result]: ...

    @overload
    def __call__(self, function: Callable[[], Coroutine[Any, Any, Result]]) -> Handler[None, Result]: ...

    @overload
    def __call__(self, function: Callable[[], Result]) -> Handler[None, Result]: ...

    def __call__(self, function: Callable[..., Any]) -> Handler[Any, Any]:
        return Handler(self.name, function, self.options)


def handler(name: str, /, **options: Unpack[JobOptions]) -> _HandlerDecorator:
    """Turns a `def` or `async def` into a handler. `options` are the defaults for its jobs.

    The function takes `(payload, context)`, `(payload)` or nothing. Its annotations say how the payload and the result
    are converted from and to JSON.
    """
    _check_name(name)
    return _HandlerDecorator(name, options)


def remote_handler(
    name: str, /, **options: Unpack[JobOptions]
) -> Callable[[Callable[[Payload], Result]], HandlerDefinition[Payload, Result]]:
    """Declares a handler that another program implements, in any language. Only the function's annotations are used."""
    _check_name(name)
    return lambda function: HandlerDefinition(name, function, options)


def find_handlers(sources: Iterable[str | ModuleType | Handler[Any, Any]]) -> dict[str, Handler[Any, Any]]:
    """Collects handlers by name. A module, or its name, stands for all handlers that it defines or imports.

    Raises ValueError if two handlers have the same name, and TypeError if a handler's types are not supported.
    """
    found: dict[str, Handler[Any, Any]] = {}
    for source in sources:
        for candidate in _handlers_in(source):
            first = found.setdefault(candidate.name, candidate)
            if first is not candidate:
                raise ValueError(
                    f"two handlers are named {candidate.name!r}: rename {_path_of(first)} or {_path_of(candidate)}"
                )
            candidate.check_types()
    return found


def _handlers_in(source: str | ModuleType | Handler[Any, Any]) -> list[Handler[Any, Any]]:
    if isinstance(source, Handler):
        return [source]
    module = importlib.import_module(source) if isinstance(source, str) else source
    if not isinstance(module, ModuleType):
        raise TypeError(f"{source!r} is neither a module nor a function decorated with @synod.handler")
    # isinstance would evaluate lazy proxies, such as Django's settings.
    return [value for value in vars(module).values() if issubclass(type(value), Handler)]


def _path_of(found: Handler[Any, Any]) -> str:
    return f"{found.function.__module__}.{getattr(found.function, '__qualname__', found.name)}"


def _check_name(name: object) -> None:
    if not isinstance(name, str) or not name:
        raise TypeError('a handler needs a name, as in @synod.handler("resize")')


def _parameters_of(name: str, function: Callable[..., Any]) -> list[inspect.Parameter]:
    """Returns the parameters that receive the payload and the context."""
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"handler {name!r} is a generator: return one result instead of yielding")
    signature = inspect.signature(function)
    positional = [
        parameter
        for parameter in signature.parameters.values()
        if parameter.kind in (parameter.POSITIONAL_ONLY, parameter.POSITIONAL_OR_KEYWORD)
    ][:2]
    others = [parameter for parameter in signature.parameters.values() if parameter not in positional]
    if any(map(_is_required, others)) or not all(map(_may_be_context, positional[1:])):
        raise TypeError(
            f"handler {name!r} must take (payload, context: Context), (payload) or nothing, not {signature}: "
            "put several values into one dataclass"
        )
    return positional


def _is_required(parameter: inspect.Parameter) -> bool:
    is_variadic = parameter.kind in (parameter.VAR_POSITIONAL, parameter.VAR_KEYWORD)
    return parameter.default is parameter.empty and not is_variadic


def _may_be_context(parameter: inspect.Parameter) -> bool:
    """Tells a context from a second value, as in `add(x: int, y: int)`. The annotation may be an unresolved string."""
    return (
        parameter.annotation is parameter.empty
        or "Context" in str(parameter.annotation)
        or parameter.name.lstrip("_") in ("context", "ctx", "")
    )
