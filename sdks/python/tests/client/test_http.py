import gzip
import zlib
from collections.abc import Callable

import pytest

from synod import errors
from synod.client._http import Response, TransportError
from synod.client._large_payloads import PayloadRefs
from synod.client._request import Request
from synod.client._settings import resolve_settings

HEAD = b"HTTP/1.1 201 Created\r\nContent-Type: a/b\r\n"


def encoded(request: Request, url: str = "http://localhost") -> bytes:
    settings = resolve_settings(url, token="", tls_ca="", tls_cert="", tls_key="", insecure=True)
    return request.build(settings.endpoints[0], "", 1, request.encode_body(PayloadRefs())).data


def parsed(*parts: bytes) -> Response:
    """Feeds the parts, and then closes the connection if the response is not complete."""
    response = Response()
    for part in filter(None, parts):
        response.feed(part)
    if not response.is_complete:
        response.feed(b"")
    return response


@pytest.mark.parametrize(
    ("url", "start"),
    [
        ("http://Localhost:80", b"GET /v1/jobs HTTP/1.1\r\nHost: localhost\r\n"),
        ("http://[::1]:7501/", b"GET /v1/jobs HTTP/1.1\r\nHost: [::1]:7501\r\n"),
        ("http://bücher.invalid/é/a%20b", b"GET /%C3%A9/a%20b/v1/jobs HTTP/1.1\r\nHost: xn--bcher-kva.invalid\r\n"),
    ],
)
def test_a_url_gives_the_host_header_and_the_start_of_the_path(url: str, start: bytes) -> None:
    assert encoded(Request("GET", "/v1/jobs"), url).startswith(start)


def test_a_host_name_that_python_would_turn_into_another_is_refused() -> None:
    with pytest.raises(errors.InvalidArgumentError, match="xn--"):
        encoded(Request("GET", "/"), "http://straße.invalid")


def test_a_query_has_the_notation_of_the_api() -> None:
    query = {"text": "a b&é+", "list": ["x", "y"], "empty": [], "none": None, "flag": False, "number": 0}
    target = encoded(Request("GET", "/", query=query)).split()[1]
    assert target == b"/?text=a+b%26%C3%A9%2B&list=x&list=y&flag=false&number=0"


def test_a_post_without_a_body_states_its_length() -> None:
    assert encoded(Request("POST", "/")).endswith(b"\r\nContent-Length: 0\r\n\r\n")


def test_a_header_with_a_line_break_is_refused() -> None:
    with pytest.raises(errors.InvalidArgumentError, match="Last-Event-ID"):
        encoded(Request("GET", "/", headers={"Last-Event-ID": "7\r\n"}))


@pytest.mark.parametrize(
    ("data", "keeps_connection"),
    [
        (HEAD + b"Content-Length: 4\r\n\r\nbody", True),
        (HEAD + b"Content-Length: 4\r\nConnection: close\r\n\r\nbody", False),
        (HEAD + b"Transfer-Encoding: chunked\r\n\r\n1\r\nb\r\n3\r\nody\r\n0\r\nTrailer: x\r\n\r\n", True),
        (HEAD + b"\r\nbody", False),
        (b"HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n" + HEAD + b"Content-Length: 4\r\n\r\nbody", True),
    ],
)
def test_a_response_is_parsed_wherever_its_bytes_are_split(data: bytes, keeps_connection: bool) -> None:
    for position in range(len(data)):
        response = parsed(data[:position], data[position:])
        assert (response.status, response.reason, response.take_body()) == (201, "Created", b"body")
        assert (response.header("Content-Type"), response.header("Link")) == ("a/b", "")
        assert response.keeps_connection == keeps_connection


@pytest.mark.parametrize(
    ("data", "message"),
    [
        (b"", "without an answer"),
        (HEAD, "without an answer"),
        (HEAD + b"Content-Length: 5\r\n\r\nbody", "in the middle"),
        (HEAD + b"Transfer-Encoding: chunked\r\n\r\n4\r\nbody\r\n", "in the middle"),
        (2 * (HEAD + b"Content-Length: 4\r\n\r\nbody"), "two responses"),
        (b"SSH-2.0-OpenSSH\r\n", "not valid HTTP"),
        pytest.param(HEAD + b"Long: " + b"x" * 200_000, "too long", id="endless header"),
    ],
)
def test_an_incomplete_or_malformed_response_is_a_failure_of_its_connection(data: bytes, message: str) -> None:
    with pytest.raises(TransportError, match=message):
        parsed(data)


@pytest.mark.parametrize(("encoding", "compress"), [(b"gzip", gzip.compress), (b"deflate", zlib.compress)])
def test_a_compressed_body_is_decompressed_as_it_arrives(encoding: bytes, compress: Callable[[bytes], bytes]) -> None:
    head = HEAD + b"Content-Encoding: " + encoding + b"\r\n\r\n"
    response = Response()
    body = b""
    for byte in head + compress(b"body"):
        response.feed(bytes([byte]))
        body += response.take_body()
    assert body == b"body"
    with pytest.raises(TransportError, match="decompressed"):
        parsed(head + b"body").take_body()


class InterruptedResponse(Response):
    def on_header(self, name: bytes, value: bytes) -> None:
        raise KeyboardInterrupt


def test_an_interrupt_during_parsing_reaches_the_caller() -> None:
    with pytest.raises(KeyboardInterrupt):
        InterruptedResponse().feed(HEAD + b"\r\n")


def test_an_interrupt_during_parsing_also_ends_a_call_in_an_except_block() -> None:
    try:
        raise ValueError
    except ValueError:
        with pytest.raises((KeyboardInterrupt, InterruptedError)):
            InterruptedResponse().feed(HEAD + b"\r\n")
