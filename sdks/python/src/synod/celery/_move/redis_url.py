"""Turns the URL of `--from` or `--to` into kombu's connection. No error here repeats the URL, which has a password."""

import re
from importlib.util import find_spec
from typing import Any
from urllib.parse import parse_qsl, urlencode

import kombu

from synod.celery._move.errors import MoveError

_SCHEMES = ("redis", "rediss", "sentinel", "redis+socket")
_TRANSPORT_OPTIONS = ("global_keyprefix", "master_name", "priority_steps", "sentinel_password", "sep", "unacked_key")
"""The URL's query may give these options, because an application on Synod may no longer have them in its settings."""
_KOMBU_PARAMETERS = ("credential_provider", "virtual_host")
_DEFAULT_TIMEOUTS = {"socket_connect_timeout": 10, "socket_timeout": 60}
_INVALID = (
    "The URL is invalid. It looks like redis://:PASSWORD@HOST:6379/0. "
    "In a password, write characters such as / ? # ; and @ with percent signs, as in %2F."
)


def connection_to(url: str, app: Any) -> Any:
    """Returns a connection that is not open yet, with the application's settings for whatever the URL leaves out."""
    options = _DEFAULT_TIMEOUTS | dict(app.conf.broker_transport_options)
    urls = []
    # Semicolons separate the addresses of Sentinel.
    for position, part in enumerate(url.strip().rstrip(";").split(";")):
        _check_scheme(part, is_first=position == 0)
        address, _, query = part.partition("?")
        if "@" in query or "#" in part:
            raise MoveError(_INVALID)
        parameters = dict(parse_qsl(query, keep_blank_values=True))
        options = _with_options_from(parameters, options)
        for_kombu = {name: value for name, value in parameters.items() if name not in _TRANSPORT_OPTIONS}
        urls.append(f"{address}?{urlencode(for_kombu)}" if for_kombu else address)
    if find_spec("redis") is None:
        raise MoveError("Moving tasks needs Redis's client: install celery[redis].")
    try:
        connection = kombu.Connection(
            ";".join(urls),
            userid=app.conf.broker_user,
            password=app.conf.broker_password,
            ssl=app.conf.broker_use_ssl,
            transport_options=options,
        )
    except ValueError:
        raise MoveError(_INVALID) from None
    if not re.fullmatch(r"/?\d*", str(connection.virtual_host)):
        raise MoveError(_INVALID)
    if url.startswith("sentinel:") and not options.get("master_name"):
        raise MoveError("Sentinel needs the master's name: add ?master_name=NAME to the URL.")
    return connection


def name_of(connection: Any) -> str:
    """Names the server and its database, without credentials."""
    if connection.uri_prefix:
        return "Redis"
    port = connection.port or connection.transport.default_port
    database = str(connection.virtual_host).strip("/") or "0"
    return f"Redis ({connection.hostname or 'localhost'}:{port}/{database})"


def _check_scheme(url: str, *, is_first: bool) -> None:
    match = re.match(r"([a-z0-9+]+)://", url)
    if match and match[1] in _SCHEMES:
        return
    if not (match and is_first):
        raise MoveError(_INVALID)
    if match[1] == "synod":
        raise MoveError("Give the URL of Redis. The application's own broker_url names the Synod cluster.")
    raise MoveError(
        f"synod-move works with Redis, and not with {match[1]}://. To change between Synod and another broker, switch "
        "the senders, and keep a worker for the old broker until its queues are empty."
    )


def _with_options_from(parameters: dict[str, str], options: dict[str, Any]) -> dict[str, Any]:
    options = dict(options)
    for name, value in parameters.items():
        if name == "priority_steps":
            if not re.fullmatch(r"\d(,\d)*", value):
                raise MoveError("priority_steps is a list of digits, as in ?priority_steps=0,3,6,9.")
            options[name] = sorted(map(int, value.split(",")))
        elif name == "sentinel_password":
            options["sentinel_kwargs"] = {**(options.get("sentinel_kwargs") or {}), "password": value}
        elif name in _TRANSPORT_OPTIONS:
            options[name] = value
        elif name not in _KOMBU_PARAMETERS and not name.startswith("ssl_"):
            raise MoveError(
                f"The URL has an unknown parameter. It takes {', '.join(_TRANSPORT_OPTIONS)}, and kombu's ssl_ options."
            )
    return options
