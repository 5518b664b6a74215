"""What `celery synod-move` makes of its arguments and of saved revocations, before it connects to anything."""

import codecs
from types import SimpleNamespace

import pytest
from celery import Celery
from click.testing import CliRunner

from synod.celery._move.command import move
from synod.celery._move.errors import MoveError
from synod.celery._move.revoked_file import revoked_ids_in

TEXT = "->  celery@a: OK\n    * one\n    * two words\n->  celery@b: OK\n    - empty -\n\n2 nodes online.\n"
COLOURED = (
    "\x1b[37m\x1b[1m->\x1b[0m  \x1b[36m\x1b[1mcelery@a: \x1b[0m\x1b[32m\x1b[1mOK\x1b[0m\n"
    "    \x1b[37m*\x1b[0m one\n    \x1b[37m*\x1b[0m two words\n\n1 node online.\n"
)
JSON = '{"celery@a": ["one"], "celery@b": ["two words"]}\n'
URL = "redis://:s3cret@redis.invalid/0"


@pytest.mark.parametrize(
    "saved",
    [
        TEXT.encode(),
        COLOURED.encode(),
        JSON.encode(),
        JSON.replace(", ", ",\n  ").replace("{", "{\n  ").encode(),
        f'Loading settings\n{{"level": "info"}}\n{JSON}'.encode(),
        b" celery@a: OK\n    * one\n    * two words\n",
        b'{"celery@a": ["one"]}\n{"celery@b": ["two words"]}\n',
        TEXT.replace("\n", "\r\n").encode("utf-8-sig"),
        TEXT.replace("\n", "\r\n").encode("utf-16"),
        codecs.BOM_UTF16_BE + JSON.encode("utf-16-be"),
        JSON.encode("utf-16-le"),
    ],
)
def test_the_revoked_ids_are_read_however_the_output_was_saved(saved: bytes) -> None:
    assert revoked_ids_in(saved, "saved") == {"one", "two words"}


@pytest.mark.parametrize("saved", ['{"celery@a": []}', "->  celery@a: OK\n    - empty -\n\n1 node online.\n"])
def test_a_worker_that_knows_no_revocations_is_evidence(saved: str) -> None:
    assert revoked_ids_in(saved.encode(), "saved") == set()


@pytest.mark.parametrize(
    ("saved", "problem"),
    [
        ("", "no worker's reply"),
        ("{}", "no worker's reply"),
        ("one\ntwo\n", "no worker's reply"),
        ("Error: No nodes replied within time constraint\n", "no worker has replied"),
        (TEXT + "Error: No nodes replied within time constraint\n", "no worker has replied"),
        (TEXT[:30], "cut off"),
        (JSON[:30], "cut off"),
        ("->  celery@a: OK\n        pong\n\n1 node online.\n", "not a list of task ids"),
        ("->  celery@a: ERROR\n        failed\n\n1 node online.\n", "not a list of task ids"),
        ("->  celery@a: OK\n    * {'id': 'one'}\n\n1 node online.\n", "not a list of task ids"),
        ('{"celery@a": [{"id": "one"}]}', "not a list of task ids"),
        ('{"celery@a": {"error": "failed"}}', "not a list of task ids"),
    ],
)
def test_any_other_output_is_refused(saved: str, problem: str) -> None:
    with pytest.raises(MoveError, match=problem):
        revoked_ids_in(saved.encode(), "saved")


@pytest.mark.parametrize(
    ("arguments", "status", "message"),
    [
        ([], 2, "either --from or --to"),
        ([URL], 2, "either --from or --to"),
        (["--from", URL, "--to", URL], 2, "either --from or --to"),
        (["--to", URL, "--no-revoked"], 2, "--no-revoked works only with --from"),
        (["--from", URL, "--include-paused"], 2, "--include-paused works only with --to"),
        (["--to", URL, "-Q", ""], 2, "-Q has an empty name"),
        (["--from", URL, "--no-revoked", "--revoked", __file__], 2, "either --revoked or --no-revoked"),
        (["--from", URL, "--no-revoked", "--revoked-stamp", "batch"], 2, "HEADER=VALUE"),
        (["--from", URL], 1, "--revoked FILE"),
        (["--from", "amqp://guest:s3cret@rabbit.invalid//"], 1, "keep a worker for the old broker"),
        (["--to", "synod://"], 1, "Give the URL of Redis"),
        (["--to", ":s3cret@redis.invalid"], 1, "The URL is invalid"),
        (["--to", "redis://:s3cret/x@redis.invalid"], 1, "The URL is invalid"),
        (["--to", "redis://redis.invalid:1/s3cret@redis.invalid"], 1, "The URL is invalid"),
        (["--to", "redis://:x;s3cret@redis.invalid"], 1, "The URL is invalid"),
        (["--to", "redis://:x?s3cret@redis.invalid"], 1, "The URL is invalid"),
        (["--to", f"{URL}?global_key_prefix=a"], 1, "unknown parameter"),
        (["--to", f"{URL}?priority_steps=high"], 1, "a list of digits"),
        (["--to", "sentinel://:s3cret@redis.invalid"], 1, "master_name"),
    ],
)
def test_bad_arguments_are_refused_without_the_password(arguments: list[str], status: int, message: str) -> None:
    result = CliRunner().invoke(move, arguments, obj=SimpleNamespace(app=Celery(set_as_current=False)))
    assert result.exit_code == status
    assert message in result.output
    assert "s3cret" not in result.output
