"""Calls a step's function, and converts its result to and from JSON."""

from __future__ import annotations

from collections import abc
from collections.abc import Callable
from functools import lru_cache
from inspect import Parameter, Signature
from types import SimpleNamespace
from typing import Any, get_args, get_origin, get_type_hints

from synod._invocation.layers import layers_of
from synod._invocation.signature import _signature_of
from synod.serialization import Difference, JsonCodec, warn_of

_VARIADIC = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)


class StepFunction:
    """Wraps a step's function. The constructor raises TypeError if a step can't call that function."""

    def __init__(self, function: Callable[..., Any]) -> None:
        if not callable(function):
            raise TypeError(f"it needs a function, not {type(function).__name__}: write `lambda: work()`, not `work()`")
        try:
            signature = _signature_of(function)
        except ValueError:
            # Some functions that are written in C, such as time.time, have no signature.
            signature = Signature()
        self._function = function
        self._innermost = layers_of(function)[-1]
        self._key_parameter = _key_parameter_of(signature)
        self._codec = self._codec_for(signature.return_annotation)

    def call(self, key: str) -> Any:
        if self._key_parameter is None:
            return self._function()
        if self._key_parameter.kind is Parameter.POSITIONAL_ONLY:
            return self._function(key)
        return self._function(**{self._key_parameter.name: key})

    def encode(self, value: object, step: str, *, is_secret: bool) -> bytes:
        """Returns the result as JSON, and warns if decoding would change it. Raises ValueError."""
        code = getattr(self._innermost, "__code__", None)

        def report(differences: list[Difference]) -> None:
            warn_of(differences, (code, "step"), f"step {step!r}: result", hide_keys=is_secret, at=code)

        return self._codec.encode(value, report)

    def decode(self, data: bytes) -> Any:
        """Raises ValueError."""
        return self._codec.decode(data)

    def _codec_for(self, annotation: Any) -> JsonCodec[Any]:
        """As with a task, a result whose annotation can't be used is converted as if it had none."""
        if annotation is Signature.empty:
            return _cached_codec(Any, "")
        try:
            holder = SimpleNamespace(__annotations__={"value": annotation})
            resolved = get_type_hints(holder, getattr(self._innermost, "__globals__", {}), include_extras=True)["value"]
            if (get_origin(resolved) or resolved) in (abc.Awaitable, abc.Coroutine):
                resolved = (get_args(resolved) or [Any])[-1]
            return _cached_codec(resolved, repr(resolved)) if _is_hashable(resolved) else JsonCodec(resolved)
        except Exception:
            return _cached_codec(Any, "")


def _key_parameter_of(signature: Signature) -> Parameter | None:
    parameters = [parameter for parameter in signature.parameters.values() if parameter.kind not in _VARIADIC]
    required = [parameter for parameter in parameters if parameter.default is Parameter.empty]
    if len(required) > 1:
        names = ", ".join(parameter.name for parameter in required)
        raise TypeError(f"its function needs ({names}), but gets at most the key: write `lambda key: work(…, key)`")
    # A `key` whose default is not None holds the caller's own value, as in `lambda key=key: …` inside a loop.
    optional = [parameter for parameter in parameters if parameter.name == "key" and parameter.default is None]
    return next(iter(required or optional), None)


@lru_cache(maxsize=256)
def _cached_codec(annotation: Any, _text: str) -> JsonCodec[Any]:
    """The text tells apart unions that compare as equal, but list their members in different orders."""
    return JsonCodec(annotation, is_only_reader=True)


def _is_hashable(value: object) -> bool:
    try:
        hash(value)
    except TypeError:
        return False
    return True
