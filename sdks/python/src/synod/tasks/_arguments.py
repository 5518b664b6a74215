"""Converts between a task's arguments and its payload.

The payload is one JSON object. Each argument is under its parameter's name, `*args` as a list. The entries of
`**kwargs` are beside the others, so that a parameter can move in or out of `**kwargs` while jobs wait. An entry whose
key would be taken for something else has `**` before its key. `"$item": "path"` says that the parameter `path` gets the
item of a `for_each` step.
"""

from __future__ import annotations

import functools
import inspect
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from inspect import Parameter
from types import GenericAlias
from typing import Any, ParamSpecArgs, ParamSpecKwargs, get_args, get_origin

import msgspec
from typing_extensions import get_type_hints

from synod._celery_habits import OPTIONS
from synod._invocation.layers import layers_of
from synod._invocation.signature import HandlerSignature, _signature_for_calls
from synod.context import Context
from synod.serialization import InvalidPayload, encode_json, warn_of
from synod.tasks._argument_codec import ArgumentCodec
from synod.tasks._type_checking import import_hidden

_ITEM_KEY = "$item"
_ESCAPE = "**"
_COMMON_OPTIONS = {"queue", "delay", "priority", "run_at", "timeout", "unique_key", "idempotency_key", "labels"}
_PAYLOAD_DECODER = msgspec.json.Decoder(dict[str, msgspec.Raw] | None)


class _Item:
    def __repr__(self) -> str:
        return "synod.ITEM"


ITEM: Any = _Item()
"""As an argument of `task.job(…)`, stands for the item of a workflow's `for_each` step."""


class TaskSignature(HandlerSignature):
    """How to call a task's function. "Arguments" are the entries of the payload, as Python values."""

    def __init__(self, name: str, function: Callable[..., Any]) -> None:
        self._name = name
        self._function = function
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"task {name!r} is a generator: return one result instead of yielding")
        self._signature = _signature_for_calls(function)
        parameters = self._signature.parameters.values()
        self._named = {each.name: each for each in parameters if each.kind is not Parameter.VAR_KEYWORD}
        self._keywords = next((each for each in parameters if each.kind is Parameter.VAR_KEYWORD), None)
        if next(iter(self._named), None) == "self":
            raise TypeError(
                f"task {name!r} can't take `self`. Instead of Celery's bind=True, call synod.current_context(). "
                "Instead of a method, use a function, or a bound method as in synod.task(service.method)"
            )

    def warn_of_unclear_parameters(self) -> None:
        """Every parameter of a task is an argument, so none is unclear."""

    def check_types(self) -> None:
        """Resolves the annotations again, because an earlier use may have come before the imports had finished."""
        vars(self).pop("_codecs", None)
        _ = self._codecs

    def arguments_of(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> dict[str, Any]:
        """Names the arguments of a call, without adding defaults. Raises TypeError if the call would."""
        # Before Python 3.13, `bind` refuses some keywords for `**kwargs` that have a positional-only parameter's name.
        others = {key: value for key, value in kwargs.items() if self._keywords and not self._takes_keyword(key)}
        try:
            named = {key: value for key, value in kwargs.items() if key not in others}
            arguments = dict(self._signature.bind(*args, **named).arguments)
        except TypeError as error:
            raise TypeError(f"{self._name}{self._signature}: {error}{self._advice_for(kwargs)}") from None
        for key, value in others.items():
            is_taken = key in self._named or key == _ITEM_KEY or key.startswith(_ESCAPE)
            arguments[_ESCAPE + key if is_taken else key] = value
        return arguments

    def encode(self, arguments: Mapping[str, Any], *, secret: bool) -> bytes:
        """Raises ValueError, and warns if an argument would arrive as something else."""
        self._check_names(arguments)
        entries: dict[str, object] = {}
        for name, value in arguments.items():
            codec = self._codec_of(name)
            with _naming(name):
                if value is ITEM:
                    if _ITEM_KEY in entries or not codec.is_typed:
                        raise ValueError("synod.ITEM is for one parameter, whose annotation says how to read the item")
                    entries[_ITEM_KEY] = name
                    continue
                root = f"task {self._name!r}: {name}"
                warn = functools.partial(warn_of, sender=(self, name), root=root, hide_keys=secret)
                entries[name] = msgspec.Raw(codec.encode(list(value) if self._is_rest(name) else value, name, warn))
        return encode_json(entries)

    def decode(self, data: bytes) -> dict[str, Any]:
        """Raises ValueError. An empty payload has no arguments."""
        try:
            entries = _PAYLOAD_DECODER.decode(data or b"null") or {}
            item = entries.pop(_ITEM_KEY, None)
            arguments = {} if item is None else {msgspec.json.decode(item, type=str): ITEM}
        except (msgspec.DecodeError, RecursionError) as error:
            raise ValueError(f"it must be a JSON object with the arguments by name ({error})") from None
        self._check_names({**arguments, **entries})
        for name, entry in entries.items():
            with _naming(name):
                arguments[name] = self._codec_of(name).decode(bytes(entry))
        return arguments

    def bind(self, payload: Any, context: Context) -> Callable[[], Any]:
        """Passes arguments by position where it can, as most callers do and so most decorators expect."""
        remaining = {name: self._item(name, context) if value is ITEM else value for name, value in payload.items()}
        args: list[Any] = []
        # The parameters up to the last one that has no keyword must be passed by position, if need be with defaults.
        without_keyword = {name for name in remaining if name in self._named and not self._takes_keyword(name)}
        for name, parameter in self._named.items():
            if parameter.kind is Parameter.KEYWORD_ONLY or (name not in remaining and not without_keyword):
                break
            without_keyword.discard(name)
            if parameter.kind is Parameter.VAR_POSITIONAL:
                args += remaining.pop(name)
            else:
                args.append(remaining.pop(name, parameter.default))
        kwargs = {name.removeprefix(_ESCAPE): value for name, value in remaining.items()}
        return functools.partial(self._function, *args, **kwargs)

    def _item(self, name: str, context: Context) -> Any:
        if context.item is None:
            raise InvalidPayload(f"`{name}` of {self._name} is synod.ITEM, but the job is not a step with `for_each`")
        try:
            return self._codec_of(name).decode_item(context.item)
        except ValueError as error:
            raise InvalidPayload(f"the item is not what {self._name} takes as `{name}`: {error}") from None

    def _check_names(self, arguments: Mapping[str, Any]) -> None:
        for name in arguments:
            if name not in self._named and self._keywords is None:
                raise ValueError(
                    f"the function has no parameter `{name}`. "
                    "Keep a parameter, with a default, until no job has it, and add a new one to the workers first"
                )
        for name, parameter in self._named.items():
            if name not in arguments and parameter.default is parameter.empty and not self._is_rest(name):
                raise ValueError(f"the argument `{name}` is missing. If the parameter is new, give it a default")

    def _advice_for(self, kwargs: Mapping[str, Any]) -> str:
        unknown = kwargs.keys() - self._named.keys()
        if self._keywords is None and unknown & {*OPTIONS, *_COMMON_OPTIONS}:
            return ". A job's options go into task.with_options(…)"
        if hasattr(self._function, "__wrapped__"):
            return ". If a decorator changes the parameters, put @synod.task on a plain function that calls this one"
        return ""

    def _takes_keyword(self, name: str) -> bool:
        kinds = (Parameter.POSITIONAL_OR_KEYWORD, Parameter.KEYWORD_ONLY)
        return name in self._named and self._named[name].kind in kinds

    def _is_rest(self, name: str) -> bool:
        return name in self._named and self._named[name].kind is Parameter.VAR_POSITIONAL

    def _codec_of(self, name: str) -> ArgumentCodec:
        return self._codecs.get(name) or self._codecs[_ESCAPE]

    # The codecs are created on first use, because an annotation may name a class that is defined after the task.
    @functools.cached_property
    def _codecs(self) -> dict[str, ArgumentCodec]:
        """The codec of each named parameter. The one for other keywords has the key `**`."""
        codecs = {} if self._keywords is None else self._keyword_codecs(self._keywords)
        for name, parameter in self._named.items():
            codecs[name] = ArgumentCodec(
                functools.partial(self._type_of, parameter), allows_none=parameter.default is None
            )
            if Context in (codecs[name].annotation, *get_args(codecs[name].annotation)):
                raise TypeError(
                    f"task {self._name!r} gets only its arguments: "
                    f"remove the parameter `{name}`, and call synod.current_context()"
                )
        return codecs

    def _keyword_codecs(self, parameter: Parameter) -> dict[str, ArgumentCodec]:
        """`**kwargs: Unpack[SomeTypedDict]` gives each key a type of its own."""
        codecs = {_ESCAPE: ArgumentCodec(functools.partial(self._type_of, parameter))}
        with suppress(Exception):
            annotation = self._resolve(parameter.annotation)
            if _is_unpacked(annotation):
                for key, hint in get_type_hints(get_args(annotation)[0]).items():
                    codecs[key] = ArgumentCodec(functools.partial(self._resolve, hint))
        return codecs

    def _type_of(self, parameter: Parameter) -> Any:
        annotation = self._resolve(parameter.annotation)
        if _is_unpacked(annotation) or isinstance(annotation, ParamSpecArgs | ParamSpecKwargs):
            annotation = Any
        return GenericAlias(list, annotation) if parameter.kind is Parameter.VAR_POSITIONAL else annotation

    def _resolve(self, annotation: Any, hidden: Mapping[str, Any] | None = None) -> Any:
        """Also finds the names that the function's module imports under `if TYPE_CHECKING`."""
        hidden = dict(hidden or {})
        while True:
            try:
                return super()._resolve(annotation, hidden)
            except NameError as error:
                if not error.name or error.name in hidden:
                    raise
                module_globals = getattr(layers_of(self._function)[-1], "__globals__", {})
                hidden[error.name] = import_hidden(error.name, module_globals)


def _is_unpacked(annotation: Any) -> bool:
    # Both typing and typing_extensions have an Unpack.
    return str(get_origin(annotation)).endswith(".Unpack") or getattr(annotation, "__unpacked__", False)


@contextmanager
def _naming(name: str) -> Iterator[None]:
    try:
        yield
    except ValueError as error:
        raise ValueError(f"argument `{name}`: {error}") from None
