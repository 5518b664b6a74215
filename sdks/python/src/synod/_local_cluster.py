"""Finds the token of a cluster that this user has started with `synod dev` (ADR 0109).

Any user of the host can listen on a port that a dead coordinator has freed, so an address counts only while the process
that opened it is running. The TypeScript library has the same rules, in `libs/rpc/src/local-cluster`.
"""

import errno
import json
import os
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple

from synod._process_identity import identify_process

HOST = "127.0.0.1"
DEFAULT_ADDRESSES = (f"{HOST}:7401", f"{HOST}:7402", f"{HOST}:7403")

test_folders: set[Path] = set()
"""The folders in which the running clusters of `synod.testing` are listed, in place of the user's own folder."""


class NotServingError(OSError):
    """A local cluster has the address, but whatever listens there must get no request."""


class _Match(NamedTuple):
    cluster: dict[str, Any]
    is_serving: bool


def local_token(host: str, port: int, remote_host: str = HOST) -> str:
    """Return the token for a connection to the host and port that has reached the IP address `remote_host`.

    The token is empty if no local cluster has that address. Raises `NotServingError`.
    """
    match = _find(port) if host.lower() in (HOST, "localhost") else None
    if match is None:
        return ""
    # The name `localhost` can also lead to ::1, where the cluster doesn't listen.
    if not match.is_serving or remote_host != HOST:
        raise NotServingError(f"the local cluster is not serving at {host}:{port}")
    if "token" not in match.cluster:
        raise NotServingError("the local cluster is still starting")
    return str(match.cluster["token"])


def without_unused_defaults(addresses: Sequence[str]) -> list[str]:
    """A local cluster of one or two coordinators leaves default ports free, and any user could listen on those."""
    match = _find(7401) if tuple(addresses) == DEFAULT_ADDRESSES else None
    servers = match.cluster["servers"] if match else []
    used = {server["address"] for server in servers if server["role"] == "coordinator"}
    return [address for address in addresses if address in used] or list(addresses)


def _find(port: int) -> _Match | None:
    """Find the cluster that has this gRPC or HTTP port. A cluster without any running process has none."""
    matches = [
        _Match(cluster, _is_running(server.get("process")))
        for cluster in _read_clusters()
        for server in cluster["servers"]
        if f"{HOST}:{port}" in (server["address"], server.get("httpAddress"))
    ]
    serving = next((match for match in matches if match.is_serving), None)
    return serving or next((match for match in matches if _has_running_process(match.cluster)), None)


def _read_clusters() -> list[dict[str, Any]]:
    files: list[Path] = []
    for folder in (_own_folder(), *test_folders):
        with _unless_unreadable():
            files += [file for file in folder.iterdir() if file.suffix == ".json"]
    clusters = []
    for file in files:
        with _unless_unreadable():
            clusters.append(json.loads(file.read_bytes()))
    return [cluster for cluster in clusters if isinstance(cluster, dict) and isinstance(cluster.get("servers"), list)]


def _own_folder() -> Path:
    config = os.environ.get("XDG_CONFIG_HOME") or os.path.expanduser("~/.config")
    return Path(os.environ.get("SYNOD_LOCAL_DIR") or os.path.join(config, "synod", "local"))


@contextmanager
def _unless_unreadable() -> Iterator[None]:
    """Most programs have no local cluster, and some have no home directory. Only a lack of descriptors is an error."""
    try:
        yield
    except (OSError, ValueError) as error:
        if getattr(error, "errno", None) in (errno.EMFILE, errno.ENFILE):
            raise


def _has_running_process(cluster: dict[str, Any]) -> bool:
    processes = [cluster.get("supervisor"), *(server.get("process") for server in cluster["servers"])]
    return any(map(_is_running, processes))


def _is_running(process: dict[str, Any] | None) -> bool:
    if process is None:
        return False
    with _unless_unreadable():
        return identify_process(process["pid"]) == (process["bootId"], process["startTime"])
    return False
