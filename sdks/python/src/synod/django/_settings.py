"""Reads and checks the setting SYNOD."""

import difflib
import os
from collections.abc import Callable, Iterator, Mapping
from datetime import timedelta
from typing import Any, NamedTuple

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured

DEFAULT_DEADLINE = timedelta(seconds=10)
"""Outlasts the election of a new leader, and ends well before gunicorn kills a request, which it does after 30 s."""

WORKER_ID_VARIABLE = "SYNOD_DJANGO_WORKER_ID"
"""How `synod_worker` tells its processes the id of their worker."""

CONNECTION_KEYS = ("ADDRESS", "TOKEN", "IDENTITY_TOKEN_FILE", "TLS_CA", "TLS_CERT", "TLS_KEY", "INSECURE")


class _Rule(NamedTuple):
    description: str
    accepts: Callable[[Any], bool]


def _is_list_of_strings(value: object) -> bool:
    return isinstance(value, list | tuple) and all(isinstance(item, str) for item in value)


_BOOLEAN = _Rule("True or False", lambda value: isinstance(value, bool))
_PATH = _Rule("the path of a file", lambda value: isinstance(value, str | os.PathLike))

RULES = {
    "ADDRESS": _Rule("a string or a list of them", lambda value: isinstance(value, str) or _is_list_of_strings(value)),
    "TOKEN": _Rule("a string", lambda value: isinstance(value, str)),
    "IDENTITY_TOKEN_FILE": _PATH,
    "TLS_CA": _PATH,
    "TLS_CERT": _PATH,
    "TLS_KEY": _PATH,
    "INSECURE": _BOOLEAN,
    "DEADLINE": _Rule(
        "a positive timedelta, such as timedelta(seconds=3)",
        lambda value: isinstance(value, timedelta) and value > timedelta(0),
    ),
    "EAGER": _BOOLEAN,
    "INHERIT_LIMIT_KEY": _BOOLEAN,
    "IMPORTS": _Rule("a list of module names", _is_list_of_strings),
}


def problems() -> Iterator[str]:
    """Describes what is wrong with the setting. No message shows a value, which may be a secret."""
    given = getattr(settings, "SYNOD", {})
    if not isinstance(given, Mapping):
        yield 'SYNOD must be a dict, such as {"ADDRESS": "127.0.0.1:7401"}.'
        return
    for key, value in given.items():
        if key not in RULES:
            similar = difflib.get_close_matches(str(key).upper(), RULES, n=1)
            advice = f"Did you mean {similar[0]!r}?" if similar else f"Its keys are {', '.join(RULES)}."
            yield f"SYNOD has no key {key!r}. {advice}"
        elif value is not None and not RULES[key].accepts(value):
            yield f"SYNOD[{key!r}] must be {RULES[key].description}."


def read() -> dict[str, Any]:
    """Returns the keys whose value is not None. Raises ImproperlyConfigured, because web servers run no checks."""
    if found := list(problems()):
        raise ImproperlyConfigured(" ".join(found))
    return {key: value for key, value in getattr(settings, "SYNOD", {}).items() if value is not None}


def is_eager() -> bool:
    return not any(problems()) and bool(read().get("EAGER"))


def client_arguments() -> dict[str, Any]:
    given = read()
    connection = {key.lower(): given[key] for key in CONNECTION_KEYS if key in given}
    return {**connection, "deadline": given.get("DEADLINE", DEFAULT_DEADLINE)}


def as_variables() -> dict[str, str]:
    """Returns the keys that say how to reach the cluster, as the environment variables that they override."""
    given = read()
    return {
        f"SYNOD_{key}": ",".join(given[key]) if _is_list_of_strings(given[key]) else str(given[key])
        for key in CONNECTION_KEYS
        if key in given
    }
