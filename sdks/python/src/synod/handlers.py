"""Handlers: named functions that workers run, and the jobs that call them."""

from __future__ import annotations

import importlib
from collections.abc import Awaitable, Callable, Coroutine, Iterable, Mapping
from dataclasses import dataclass, field
from functools import cached_property, partial
from types import ModuleType
from typing import TYPE_CHECKING, Any, Generic, TypeVar, cast, overload

from synod._current_context import running_context
from synod._invocation.layers import has_async_layer, is_async, layers_of
from synod._invocation.options import DefaultDuplicatePolicy, snapshot, with_defaults
from synod._invocation.signature import HandlerSignature
from synod._retries import JobTries, RetryRules, checked_retry_for, checked_soft_timeout
from synod._value_limits import MAX_INLINE_RESULT_BYTES, result_size_problem
from synod._warnings import warn_once
from synod.context import AsyncContext, Context
from synod.serialization import (
    Difference,
    InvalidPayload,
    InvalidResult,
    JsonCodec,
    encode_json,
    parse_result,
    refuse_losses,
    warn_of,
)

if TYPE_CHECKING:
    from datetime import timedelta

    from typing_extensions import Unpack

    from synod.models import JobOptions, JobSpec

    class DefinitionOptions(JobOptions, total=False):
        """The defaults for a handler's jobs."""

        secret_payload: bool
        """The cluster shows the payload, or a task's arguments, only to the worker."""

    class HandlerOptions(DefinitionOptions, total=False):
        """The defaults for a handler's jobs, and the options that apply to every job that the function runs."""

        retry_for: type[BaseException] | Iterable[type[BaseException]] | None
        """Only these exceptions and their subclasses are retried. Any other failure fails the job at once."""
        soft_timeout: timedelta | None
        """After this long, `SoftTimeout` is raised inside the handler."""


Payload = TypeVar("Payload")
Result = TypeVar("Result")

# How asyncio's errors begin when a function needs an event loop and finds none.
_NO_LOOP_MESSAGES = ("no running event loop", "There is no current event loop")
_NO_PAYLOAD: Any = object()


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

    _is_remote = True
    """Whether another program implements the handler, perhaps in another language."""
    _signature_class = HandlerSignature

    def __init__(self, name: str, function: Callable[..., Any], options: DefinitionOptions) -> None:
        self.name = name
        defaults = snapshot(options)
        self._secret_payload = bool(defaults.pop("secret_payload", False))
        self.options: JobOptions = defaults
        self.function = function
        self._signature = self._signature_class(name, function)
        self.__doc__ = function.__doc__

    def __repr__(self) -> str:
        return f"<synod handler {self.name!r}>"

    @overload
    def job(
        self: HandlerDefinition[None, Result], *, secret_payload: bool | None = None, **options: Unpack[JobOptions]
    ) -> HandlerJob[Result]: ...

    @overload
    def job(
        self, payload: Payload, *, secret_payload: bool | None = None, **options: Unpack[JobOptions]
    ) -> HandlerJob[Result]: ...

    def job(
        self, payload: Any = _NO_PAYLOAD, *, secret_payload: bool | None = None, **options: Unpack[JobOptions]
    ) -> HandlerJob[Result]:
        """Describes a job that calls this handler. `options` override the handler's defaults, unless they are None.

        The payload and the options are copied. With `secret_payload`, the cluster shows the payload only to the worker.
        Raises InvalidPayload, and warns with SynodWarning if the handler would get something else than `payload`.
        """
        if secret_payload is None:
            secret_payload = self._secret_payload
        try:
            data = self._encode_payload(payload, secret=secret_payload)
        except ValueError as error:
            raise self._invalid_payload(error, secret_payload) from None
        call: dict[str, object] = {"handler": self.name, "payload": data}
        if secret_payload:
            call["secret_payload"] = True
        spec = {**with_defaults(options, self.options), "handler": call}
        policy = spec.get("on_duplicate")
        if type(policy) is str and all(options.get(it) is None for it in ("unique_key", "on_duplicate", "max_delay")):
            spec["on_duplicate"] = DefaultDuplicatePolicy(policy)
        return HandlerJob(cast("JobSpec", spec), self)

    def decode_payload(self, data: bytes, *, secret: bool = False) -> Payload:
        """Raises InvalidPayload. With `secret`, the error omits the details, which may quote the payload."""
        if not data and self._signature.payload_default is not None:
            return cast(Payload, self._signature.payload_default)
        try:
            return self._payload_codec.decode(data)
        except ValueError as error:
            raise self._invalid_payload(error, secret) from None

    def encode_result(self, value: Result) -> bytes | None:
        """Returns the result as JSON, or None if the handler returns nothing. Raises InvalidResult."""
        try:
            data = self._result_codec.encode(value, self._report_result)
        except ValueError as error:
            raise self._invalid_result(error) from None
        if len(data) > MAX_INLINE_RESULT_BYTES:
            # There may be no attempt, or a test's stand-in for its context.
            has_store = getattr(running_context.get(), "_has_value_store", True)
            if problem := result_size_problem(len(data), has_store=has_store):
                raise InvalidResult(f"the result {problem}")
        return data or None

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

    def _impossible_annotations(self) -> list[str]:
        """Describes each annotation that no value fits. Call it after `check_types`."""
        refusals = {**self._input_refusals(), "the result": self._result_codec.refusal()}
        return [f"no value fits {role} of {self.name}, because {error}" for role, error in refusals.items() if error]

    def _input_refusals(self) -> dict[str, TypeError | None]:
        return {"the payload": self._payload_codec.refusal()}

    def _payload_of(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> Any:
        """Converts the arguments of `Context.restart` to a payload. Raises TypeError."""
        if len(args) + len(kwargs) != 1 or kwargs.keys() - {"payload"}:
            raise TypeError(f"the handler {self.name!r} takes one payload")
        return args[0] if args else kwargs["payload"]

    def _encode_payload(self, payload: Any, *, secret: bool) -> bytes:
        has_default = self._signature.payload_default is not None
        if payload is _NO_PAYLOAD:
            if has_default and not self._is_remote:
                return b""
            payload = self._signature.payload_default
        report = partial(self._report_payload, payload, secret=secret)
        data = self._payload_codec.encode(payload, report)
        if data and not self._is_remote and not self._signature.takes_payload:
            message = f"handler {self.name!r} doesn't get its payload: give the function a positional parameter for it"
            warn_once((self, "no parameter"), message)
        # An empty payload would stand for the parameter's default instead of None.
        return data or (b"null" if has_default else b"")

    def _report_payload(self, payload: Any, differences: list[Difference], *, secret: bool) -> None:
        if self._is_remote:
            # A handler in another language doesn't decode with these classes, so only what the JSON lacks is lost.
            JsonCodec[Any](Any).encode(payload, partial(refuse_losses, root="payload"))
        else:
            refuse_losses(differences, "payload")
        warn_of(differences, (self, "payload"), f"handler {self.name!r}: payload", hide_keys=secret)

    def _report_result(self, differences: list[Difference]) -> None:
        # The handler has done its work, so a failure could only make it run again.
        code = getattr(layers_of(self.function)[-1], "__code__", None)
        warn_of(differences, (self, "result"), f"handler {self.name!r}: result", at=code)

    # The codecs are created on first use, because an annotation may name a class that is defined after the handler.
    @cached_property
    def _payload_codec(self) -> JsonCodec[Payload]:
        return self._codec("payload", self._signature.payload_type, is_only_reader=not self._is_remote)

    @cached_property
    def _result_codec(self) -> JsonCodec[Result]:
        return self._codec("result", self._signature.result_type, is_only_reader=False)

    def _codec(self, role: str, resolve_type: Callable[[], Any], *, is_only_reader: bool) -> JsonCodec[Any]:
        try:
            return JsonCodec(resolve_type(), is_only_reader=is_only_reader)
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

    _is_remote = False

    def __init__(self, name: str, function: Callable[..., Any], options: HandlerOptions) -> None:
        job_options: dict[str, Any] = dict(options)
        self.retry_for = checked_retry_for(job_options.pop("retry_for", None))
        self.soft_timeout = checked_soft_timeout(job_options.pop("soft_timeout", None), options.get("timeout"))
        super().__init__(name, function, cast("DefinitionOptions", job_options))
        self._signature.warn_of_unclear_parameters()

    @cached_property
    def is_async(self) -> bool:
        """Whether the outermost function is an `async def`. Any other is called without a running event loop."""
        return is_async(self.function)

    @cached_property
    def has_async_layer(self) -> bool:
        """Whether the function is an `async def`, or wraps one with `functools.wraps`."""
        return has_async_layer(self.function)

    def invoke(self, payload: Payload, context: Context) -> Result | Awaitable[Result]:
        """Calls the function with the arguments that it takes.

        Returns an awaitable if `is_async`. A plain function may return one too, which the caller must then await.
        """
        try:
            return cast("Result | Awaitable[Result]", self._signature.bind(payload, context)())
        except RuntimeError as error:
            if type(error) is RuntimeError and self.has_async_layer and str(error).startswith(_NO_LOOP_MESSAGES):
                raise RuntimeError(
                    f"the outermost function of handler {self.name!r} is a plain `def`, so it is called without a "
                    "running event loop: make the decorator's wrapper an `async def`"
                ) from error
            raise


@dataclass(frozen=True)
class _HandlerDecorator:
    name: str
    options: HandlerOptions

    @overload
    def __call__(
        self,
        function: Callable[[Payload, AsyncContext], Coroutine[Any, Any, Result]]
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


def handler(name: str, /, **options: Unpack[HandlerOptions]) -> _HandlerDecorator:
    """Turns a `def` or `async def` into a handler. `options` are the defaults for its jobs.

    The function takes `(payload, context)`, `(payload)` or nothing. Its annotations say how the payload and the result
    are converted from and to JSON.
    """
    _check_name(name)
    return _HandlerDecorator(name, options)


def remote_handler(
    name: str, /, **options: Unpack[DefinitionOptions]
) -> Callable[[Callable[[Payload], Result]], HandlerDefinition[Payload, Result]]:
    """Declares a handler that another program implements, in any language. Only the function's annotations are used."""
    _check_name(name)
    return lambda function: HandlerDefinition(name, function, options)


def handler_retry_rules(handler: Handler[Any, Any] | None, job: JobTries) -> RetryRules:
    return RetryRules(job) if handler is None else RetryRules(job, handler.retry_for, handler.options.get("retry"))


def find_handlers(sources: Iterable[str | ModuleType | Handler[Any, Any]]) -> dict[str, Handler[Any, Any]]:
    """Collects handlers by name. A module, or its name, stands for all handlers that it defines or imports.

    Raises ValueError if two handlers have the same name, and TypeError if a handler's types are not supported.
    """
    found: dict[str, Handler[Any, Any]] = {}
    for source in sources:
        for candidate in _handlers_in(source):
            first = found.setdefault(candidate.name, candidate)
            if first is not candidate:
                raise ValueError(f"two handlers are named {candidate.name!r}: {_advice_for_clash(first, candidate)}")
            candidate.check_types()
    return found


def _handlers_in(source: str | ModuleType | Handler[Any, Any]) -> list[Handler[Any, Any]]:
    if isinstance(source, Handler):
        return [source]
    module = importlib.import_module(source) if isinstance(source, str) else source
    if not isinstance(module, ModuleType):
        raise TypeError(f"{source!r} is neither a module nor a function decorated with @synod.task or @synod.handler")
    # isinstance would evaluate lazy proxies, such as Django's settings.
    return [value for value in vars(module).values() if issubclass(type(value), Handler)]


def _advice_for_clash(first: Handler[Any, Any], second: Handler[Any, Any]) -> str:
    path = _path_of(first)
    if path == _path_of(second):
        return f"{path} was defined twice. Run its definition only once, or give each handler its own name"
    return f"rename {path} or {_path_of(second)}"


def _path_of(found: Handler[Any, Any]) -> str:
    return f"{found.function.__module__}.{getattr(found.function, '__qualname__', found.name)}"


def _check_name(name: object) -> None:
    if not isinstance(name, str) or not name:
        raise TypeError(f'a handler needs a name, as in @synod.handler("resize"), not {name!r}')
