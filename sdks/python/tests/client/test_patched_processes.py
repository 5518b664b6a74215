"""TLS in processes where gevent, eventlet or truststore has replaced parts of the standard library."""

import json
import os
import shlex
import socket
import ssl
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest

from synod.client._tls import check_role

PROGRAMS = Path(__file__).with_name("programs")
PATCHINGS = [
    ("nothing", "before"),
    *((library, when) for library in ("gevent", "eventlet", "truststore") for when in ("before", "after")),
]


class Server(ThreadingHTTPServer):
    """Answers like a coordinator, and records the request lines that it gets."""

    def __init__(self, certificates: Path, name: str) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificates / name / f"{name}.pem", certificates / name / f"{name}.key")
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.requests: list[str] = []
        self.has_stalled_a_call = threading.Event()
        self.url = f"https://127.0.0.1:{self.server_port}"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Server

    def parse_request(self) -> bool:
        is_valid = super().parse_request()
        self.server.requests.append(self.requestline)
        return is_valid

    def do_GET(self) -> None:
        if self.path.startswith("/v1/events"):
            self.answer(200, b"event: end\ndata: {}\n\n", {"Content-Type": "text/event-stream"})
        elif self.path == "/v1/cluster/stamp":
            self.answer(200, b'{"stamp": "1"}', {})
        elif self.path.startswith("/v1/jobs/limited"):
            self.answer(429, b"", {"Retry-After": "1000"})
            self.server.has_stalled_a_call.set()
        else:
            self.answer(200, b'{"state": "succeeded"}', {})

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.answer(200, b"{}", {})

    def answer(self, status: int, body: bytes, headers: dict[str, str]) -> None:
        self.send_response(status)
        for name, value in {**headers, "Content-Length": str(len(body))}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)


@pytest.fixture(scope="module")
def certificates(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("tls")
    for args in (
        "init --out ca",
        "issue --ca ca --role coordinator --name c1 --host 127.0.0.1 --out c1",
        "issue --ca ca --role registry --name r1 --host 127.0.0.1 --out r1",
    ):
        subprocess.run([*shlex.split(os.environ["SYNOD_TEST_COMMAND"]), "tls", *args.split()], cwd=folder, check=True)
    return folder


def client_env(certificates: Path) -> dict[str, str]:
    return {"SYNOD_TLS_CA": str(certificates / "ca/ca.pem"), "SYNOD_TOKEN": "secret"}


@contextmanager
def serve(certificates: Path, name: str) -> Iterator[Server]:
    with Server(certificates, name) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        try:
            yield server
        finally:
            server.shutdown()


@pytest.mark.parametrize(("library", "when"), PATCHINGS)
def test_every_kind_of_call_reaches_a_coordinator_and_none_reaches_a_registry(
    certificates: Path, library: str, when: str
) -> None:
    with serve(certificates, "c1") as coordinator, serve(certificates, "r1") as registry:
        command = [sys.executable, str(PROGRAMS / "call_with_patches.py"), library, when, coordinator.url, registry.url]
        accepted, refused = json.loads(subprocess.check_output(command, env=client_env(certificates)))
    assert set(accepted.values()) == {"ok"}
    assert refused.keys() == accepted.keys()
    for outcome in refused.values():
        assert outcome.startswith("UnauthenticatedError")
        assert "synod://registry/r1 is not a coordinator" in outcome
    assert registry.requests == []


def test_gevent_does_not_warn_when_it_patches_after_a_client_was_created() -> None:
    program = "import synod; synod.Client(); from gevent import monkey; monkey.patch_all()"
    assert subprocess.check_output([sys.executable, "-c", program], stderr=subprocess.STDOUT) == b""


def with_uris(*uris: str) -> dict[str, Any]:
    return {"subjectAltName": [("DNS", "host"), *(("URI", uri) for uri in uris)]}


@pytest.mark.parametrize(
    "certificate",
    [
        None,
        {},
        with_uris("synod://agent/w1"),
        with_uris("SYNOD://agent/w1"),
        with_uris("synod:agent"),
        with_uris("synod://coordinator/"),
        with_uris("synod://coordinator/c1", "synod://coordinator/c2"),
    ],
)
def test_a_missing_certificate_or_an_unclear_role_is_refused(certificate: dict[str, Any] | None) -> None:
    with pytest.raises(ssl.SSLCertVerificationError):
        check_role(certificate)


def test_a_proxys_certificate_needs_no_role() -> None:
    check_role(with_uris("spiffe://mesh/proxy"))


def test_a_preloaded_gevent_worker_of_gunicorn_serves_requests_while_a_call_waits_to_retry(certificates: Path) -> None:
    with serve(certificates, "c1") as server, socket.create_server(("127.0.0.1", 0)) as listener:
        options = ["--preload", "--worker-class=gevent", "--timeout=0", "--graceful-timeout=0", "--no-control-socket"]
        gunicorn = subprocess.Popen(
            [sys.executable, "-m", "gunicorn", *options, f"--bind=fd://{listener.fileno()}", "preloaded_app:app"],
            cwd=PROGRAMS,
            env={**client_env(certificates), "SYNOD_ADDRESS": server.url},
            pass_fds=[listener.fileno()],
        )
        limited, other = (HTTPConnection(*listener.getsockname()) for _ in range(2))
        try:
            other.request("GET", "/j1")
            assert other.getresponse().read() == b"succeeded"
            limited.request("GET", "/limited")
            server.has_stalled_a_call.wait()
            other.close()
            other.request("GET", "/j2")
            assert other.getresponse().read() == b"succeeded"
        finally:
            limited.close()
            other.close()
            gunicorn.terminate()
            gunicorn.wait()
