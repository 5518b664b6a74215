"""Finds out which parameters of a handler's function get the payload and the context, and what their types are."""

from __future__ import annotations

import functools
import inspect
import re
import sys
from collections import abc
from collections.abc import Callable, Mapping
from inspect import Parameter
from types import SimpleNamespace
from typing import Any, get_args, get_origin, get_type_hints

from synod._invocation.layers import layers_of
from synod._warnings import warn_once
from synod.context import Context
from synod.serialization._annotations import classes_of

_POSITIONAL = (Parameter.POSITIONAL_ONLY, Parameter.POSITIONAL_OR_KEYWORD)
_VARIADIC = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)
_CONTEXT_NAME = re.compile(r"_*(job_|synod_)?(context|ctx)")


class HandlerSignature:
    """How to call a handler's function. Raises TypeError if a job can't supply the arguments that it needs."""

    def __init__(self, name: str, function: Callable[..., Any]) -> None:
        self._name = name
        self._function = function
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"handler {name!r} is a generator: return one result instead of yielding")
        signature = _signature_for_calls(function)
        parameters = list(signature.parameters.values())
        has_payload = bool(parameters) and parameters[0].kind in (*_POSITIONAL, Parameter.VAR_POSITIONAL)
        self._payload = parameters.pop(0) if has_payload else None
        self._others = [parameter for parameter in parameters if parameter.kind not in _VARIADIC]
        self._second = self._others[0] if self._others and self._others[0].kind in _POSITIONAL else None
        self._context = next(filter(self._gets_context, self._others), None)

        if self._payload is not None and self._payload.name == "self":
            raise TypeError(
                f"handler {name!r} would get its payload as `self`: use a function, or a bound method as in "
                f"synod.handler({name!r})(service.method)"
            )
        if any(other.default is other.empty and other is not self._context for other in self._others):
            raise TypeError(
                f"handler {name!r} must take (payload, context: Context), (payload) or nothing, not {signature}: "
                "use @synod.task, or put several values into one dataclass"
            )

    @property
    def takes_payload(self) -> bool:
        return self._payload is not None

    @property
    def payload_default(self) -> Any:
        """The default of the payload's parameter, or None if it has no default."""
        return None if self._payload is None or self._payload.default is Parameter.empty else self._payload.default

    def bind(self, payload: object, context: Context) -> Callable[[], Any]:
        """Returns the function with the arguments that it takes. Its other parameters keep their defaults."""
        arguments = []
        keywords = {}
        if self._payload is not None and not (self._payload.kind in _VARIADIC and payload is None):
            arguments.append(payload)
        if self._context is not None:
            if self._context is self._second:
                arguments.append(context)
            else:
                keywords[self._context.name] = context
        return functools.partial(self._function, *arguments, **keywords)

    def payload_type(self) -> Any:
        """Raises NameError if the annotation can't be resolved."""
        if self._payload is None or self._payload.kind in _VARIADIC:
            return Any
        # The wrapped function has the annotation, and a wrapper may have renamed or added parameters.
        declared = _signature_of(self._function).parameters
        parameter = declared.get(self._payload.name) or next(iter(declared.values()), self._payload)
        annotation = self._resolve(parameter.annotation)
        if annotation is Context:
            raise TypeError("the context comes second, so write (payload: None, context: Context)")
        return annotation

    def result_type(self) -> Any:
        """Raises NameError if the annotation can't be resolved."""
        annotation = self._resolve(_signature_of(self._function).return_annotation)
        if (get_origin(annotation) or annotation) in (abc.Awaitable, abc.Coroutine):
            return (get_args(annotation) or [Any])[-1]
        return annotation

    def warn_of_unclear_parameters(self) -> None:
        """Warns of each parameter without an annotation that may get something else than its author expects."""
        payload = self._payload
        if payload is not None and payload.annotation is payload.empty and _is_named_context(payload):
            self._warn(payload, "gets the payload, because the context comes second: write (payload, context)")
        for parameter in self._others:
            if parameter.annotation is not parameter.empty or parameter.default is not None:
                continue
            if parameter is self._context and not _is_named_context(parameter) and parameter.name.strip("_"):
                self._warn(parameter, "gets the context: name it `context`, or put `*` before it to keep its default")
            elif self._context is None and _is_named_context(parameter):
                self._warn(parameter, "stays None: annotate it with synod.Context, or with the type that it has")

    def _warn(self, parameter: Parameter, problem: str) -> None:
        message = f"the parameter `{parameter.name}` of handler {self._name!r} {problem}"
        warn_once((self, parameter.name), message)

    def _gets_context(self, parameter: Parameter) -> bool:
        is_required = parameter.default is parameter.empty
        is_unset = is_required or parameter.default is None
        if parameter is self._second:
            if _is_named_context(parameter) or not parameter.name.strip("_"):
                return True
            return is_unset if parameter.annotation is parameter.empty else self._is_typed_as_context(parameter)
        if parameter.kind is Parameter.POSITIONAL_ONLY or not is_unset:
            return False
        # The name alone is not enough for an optional one, which may be a template's context, for example.
        return self._is_typed_as_context(parameter) or (is_required and _is_named_context(parameter))

    def _is_typed_as_context(self, parameter: Parameter) -> bool:
        text = str(getattr(parameter.annotation, "__forward_arg__", parameter.annotation))
        if parameter is self._second and parameter.default is parameter.empty and "Context" in text:
            return True
        try:
            classes = classes_of(self._resolve(parameter.annotation))
        except Exception:
            # The annotation may name what is imported for type checkers alone.
            return re.search(r"\bContext\b", text) is not None
        return any(map(_is_context_class, classes))

    def _resolve(self, annotation: Any, hidden: Mapping[str, Any] | None = None) -> Any:
        """Resolves one annotation, because the others may name what is imported for type checkers alone.

        `hidden` has the values of names that the function's module lacks.
        """
        if annotation is Parameter.empty:
            return Any
        innermost = layers_of(self._function)[-1]
        type_variables = {variable.__name__: variable for variable in getattr(innermost, "__type_params__", ())}
        holder = SimpleNamespace(__annotations__={"value": annotation})
        namespace = getattr(innermost, "__globals__", {})
        return get_type_hints(holder, namespace, {**(hidden or {}), **type_variables}, include_extras=True)["value"]


def _is_named_context(parameter: Parameter) -> bool:
    return _CONTEXT_NAME.fullmatch(parameter.name) is not None


def _is_context_class(cls: type) -> bool:
    """Tells our context, and a protocol that describes it, from others such as `ssl.SSLContext`."""
    is_protocol = any(base.__name__ == "Protocol" for base in cls.__bases__)
    return Context in cls.__mro__ or (is_protocol and "Context" in cls.__name__)


def _signature_for_calls(function: Callable[..., Any]) -> inspect.Signature:
    """Returns the signature of the outermost wrapper that doesn't just pass `*args` on to the wrapped function."""
    outermost = inspect.unwrap(function, stop=lambda layer: inspect.ismethod(layer) or _names_its_parameters(layer))
    return _signature_of(outermost, follow_wrapped=not _names_its_parameters(outermost))


def _names_its_parameters(function: Callable[..., Any]) -> bool:
    try:
        parameters = _signature_of(function, follow_wrapped=False).parameters.values()
    except ValueError:
        # A wrapper that is written in C, such as that of functools.cache, has no signature.
        return False
    return all(parameter.kind is not Parameter.VAR_POSITIONAL for parameter in parameters)


def _signature_of(function: Callable[..., Any], *, follow_wrapped: bool = True) -> inspect.Signature:
    if sys.version_info >= (3, 14):
        from annotationlib import Format

        # By default, the annotations would be evaluated, and a class that is defined later would raise NameError.
        return inspect.signature(function, follow_wrapped=follow_wrapped, annotation_format=Format.FORWARDREF)
    return inspect.signature(function, follow_wrapped=follow_wrapped)
