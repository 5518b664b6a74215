"""A real cluster on this machine, for tests."""

from __future__ import annotations

import contextlib
import json
import os
import random
import shlex
import shutil
import socket
import sys
import tempfile
import uuid
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from typing_extensions import Self

from synod._local_cluster import test_folders
from synod.client import Client
from synod.testing.process import BackgroundProcess, StartError

# These ports lie below the range from which the system picks the ports of outgoing connections.
_BASE_PORTS = range(12_000, 32_000)
_HTTP_PORT_OFFSET = 100
_START_TRIES = 5


class LocalCluster:
    """Runs `synod dev` on free ports, with its data in a temporary directory. Use it in a `with` statement.

    `args` are further options of `synod dev`, such as `["--access", "open"]`. The `synod` command is taken from the
    variable SYNOD_TEST_COMMAND, the nearest `node_modules/.bin`, or the PATH.

    The cluster requires a token. This process's clients find it by themselves, and other processes need `env`.
    """

    directory: Path
    """The cluster's data and logs. The directory exists while the cluster runs."""

    def __init__(self, *, coordinators: int = 1, agents: int = 1, args: Sequence[str] = ()) -> None:
        self._coordinators = coordinators
        self._args = ["--coordinators", str(coordinators), "--agents", str(agents), *args]
        self._cleanup = contextlib.ExitStack()

    def __enter__(self) -> Self:
        command = _find_command()
        tries_left = _START_TRIES
        while True:
            try:
                self._start(command)
                return self
            except StartError as error:
                # Another process may take a port between our check and the cluster's start.
                tries_left -= 1
                if tries_left == 0 or "in use" not in str(error):
                    raise

    def __exit__(self, *_exception: object) -> None:
        self._cleanup.close()

    @property
    def addresses(self) -> list[str]:
        """The coordinators' gRPC addresses, as `host:port`."""
        return [f"127.0.0.1:{port}" for port in self._coordinator_ports()]

    @property
    def http_urls(self) -> list[str]:
        """The URLs of the coordinators' HTTP API and console, in the same order as `addresses`."""
        return [f"http://127.0.0.1:{port + _HTTP_PORT_OFFSET}" for port in self._coordinator_ports()]

    @property
    def pids(self) -> dict[str, int]:
        """The process ids by node id. Coordinators are `c1`, `c2` and so on, and agents `w1`, `w2`."""
        return {process["id"]: process["pid"] for process in self._listing()["processes"]}

    @property
    def token(self) -> str | None:
        """The admin token, unless the cluster was started with `--access open`."""
        token: str | None = self._listing().get("adminToken")
        return token

    @property
    def env(self) -> dict[str, str]:
        """The environment variables that lead clients, workers and the `synod` command to this cluster."""
        env = {"SYNOD_ADDRESS": ",".join(self.addresses)}
        if token := self.token:
            env["SYNOD_TOKEN"] = token
        return env

    def client(self) -> Client:
        """Creates a client of this cluster, whatever the environment says."""
        return Client(self.http_urls, token=self.token or "", tls_ca="", tls_cert="", tls_key="")

    @contextlib.contextmanager
    def worker(self, *modules: str, args: Sequence[str] = ()) -> Iterator[str]:
        """Runs a worker for the modules' handlers during a `with` block, and yields its id once it is online.

        The worker can import whatever this process can. It has one process, unless `args` has `--processes`.
        """
        worker_id = f"test-{uuid.uuid4().hex[:8]}"
        process = BackgroundProcess(
            [sys.executable, "-m", "synod", "worker", *modules, "--processes", "1", *args, "--id", worker_id],
            {**_neutral_environment(), **self.env, "PYTHONPATH": os.pathsep.join(sys.path)},
            self.directory / f"{worker_id}.log",
        )
        try:
            with self.client() as client:
                process.wait_until_ready(
                    "the worker", lambda: any(worker.worker_id == worker_id for worker in client.workers())
                )
            yield worker_id
        finally:
            process.stop()

    def _start(self, command: Sequence[str]) -> None:
        with contextlib.ExitStack() as cleanup:
            self.directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="synod-")))
            self._base_port = _free_base_port(self._coordinators)
            listings = self.directory / "local"
            test_folders.add(listings)
            cleanup.callback(test_folders.discard, listings)
            dev = BackgroundProcess(
                [*command, "dev", "--data", str(self.directory), "--base-port", str(self._base_port), *self._args],
                {**_neutral_environment(), "SYNOD_LOCAL_DIR": str(listings)},
                self.directory / "dev.log",
            )
            cleanup.callback(dev.stop)
            dev.wait_until_ready("synod dev", lambda: "ready" in dev.output().splitlines())
            self._cleanup = cleanup.pop_all()

    def _coordinator_ports(self) -> range:
        return range(self._base_port + 1, self._base_port + 1 + self._coordinators)

    def _listing(self) -> Any:
        return json.loads((self.directory / "cluster.json").read_text())


def is_setting(variable: str) -> bool:
    """Whether an environment variable configures Synod, and so may point to a cluster that tests must not touch."""
    return variable.startswith("SYNOD_") and not variable.startswith("SYNOD_TEST_")


def _neutral_environment() -> dict[str, str]:
    return {name: value for name, value in os.environ.items() if not is_setting(name)}


def _find_command() -> list[str]:
    if given := shlex.split(os.environ.get("SYNOD_TEST_COMMAND", "")):
        if shutil.which(given[0]) is None:
            raise StartError(f"SYNOD_TEST_COMMAND starts with {given[0]}, which is not an executable")
        return given
    local_folders = [str(folder / "node_modules/.bin") for folder in (Path.cwd(), *Path.cwd().parents)]
    if found := shutil.which("synod", path=os.pathsep.join([*local_folders, *os.get_exec_path()])):
        return [found]
    raise StartError(
        "the synod command was not found: put it on the PATH, or set SYNOD_TEST_COMMAND, "
        "for example to 'node CHECKOUT/apps/cli/bin/synod.cjs'"
    )


def _free_base_port(coordinators: int) -> int:
    # The system's generator is used because parallel test processes often give `random` the same seed.
    for base in random.SystemRandom().sample(_BASE_PORTS, 100):
        ports = range(base, base + coordinators + 1)
        if all(_is_free(port) and _is_free(port + _HTTP_PORT_OFFSET) for port in ports):
            return base
    raise StartError(f"there are no free ports between {_BASE_PORTS.start} and {_BASE_PORTS.stop}")


def _is_free(port: int) -> bool:
    with socket.socket() as probe:
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True
