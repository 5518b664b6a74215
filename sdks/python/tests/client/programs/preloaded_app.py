"""A WSGI application whose client exists before gunicorn's worker applies gevent's patches."""

from collections.abc import Callable
from datetime import timedelta
from typing import Any

import synod

client = synod.Client(deadline=timedelta(hours=1))


def app(environ: dict[str, Any], start_response: Callable[..., object]) -> list[bytes]:
    job = client.wait(environ["PATH_INFO"].lstrip("/"))
    start_response("200 OK", [])
    return [job.state.encode()]
