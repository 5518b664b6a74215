import pytest

import synod
from synod.worker.options import parse_options

from .harness import Harness, exit_status


@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        ("app/tasks.py", "write app.tasks"),
        ("tasks --processes 0", "whole number from 1"),
        ("tasks --processes 2 --concurrency 6000", "at most 10000"),
        ("tasks --max-jobs-per-process 0", "whole number from 1"),
        ("tasks --max-memory 200000", "Celery's 200000 is 200000Ki"),
        ("tasks --max-memory 0Mi", "above 0"),
        ("tasks --max-memory much", "500Mi"),
        ("tasks --disable-safeguards leftovers,environ", "no safeguard 'environ': give all, or some of background-"),
        ("tasks --labels zone", "name=value"),
        ("tasks --resources memory=much", "8Gi"),
        ("tasks --stop-timeout 30", "30s"),
        ("tasks --address http://localhost:7501", "gRPC address"),
        ("tasks --address synod.invalid:7401", "--insecure"),
        ("tasks --token \N{HORIZONTAL ELLIPSIS}", "copy it again"),
        ("tasks --tls-cert worker.pem", "--tls-key"),
        ("tasks --tls-ca missing.pem", "No such file"),
    ],
)
def test_invalid_options_say_what_to_do(arguments: str, advice: str, capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit, match="2"):
        parse_options(["worker", *arguments.split()], {})
    assert advice in capsys.readouterr().err


@pytest.mark.parametrize(
    ("arguments", "advice"),
    [
        ("missing.tasks", "PYTHONPATH"),
        ("broken", 'broken.py", line 1'),
        ("json", "@synod.handler"),
        ("tasks --queues text", "default, texts"),
        ("tasks --id=", "refused the worker"),
    ],
)
def test_a_worker_that_cannot_start_says_why_once(
    harness: Harness, arguments: str, advice: str, capfd: pytest.CaptureFixture[str]
) -> None:
    (harness.directory / "broken.py").write_text("1 / 0")
    assert exit_status(harness.spawn(*arguments.split(), "--processes=2")) == 1
    assert capfd.readouterr().err.count(advice) == 1


def test_a_worker_and_a_sender_are_told_which_tasks_name_the_cluster_refuses(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    (harness.directory / "shop.py").write_text("import synod\n@synod.task\ndef größe(): ...", encoding="utf-8")
    assert exit_status(harness.spawn("shop")) == 1
    assert '"shop.größe" must be ASCII' in capfd.readouterr().err
    with pytest.raises(synod.InvalidArgumentError, match=r"shop\.größe"):
        harness.client.submit({"handler": {"handler": "shop.größe"}})


def test_the_cluster_sees_the_options(harness: Harness) -> None:
    harness.start("--processes=2", "--concurrency=3", "--queues=texts", "--labels=zone=a")
    [worker] = [worker for worker in harness.client.workers() if worker.labels.get("zone") == "a"]
    assert (worker.capacity, worker.handlers) == (6, ["length"])


def test_a_flag_with_one_value_that_is_given_twice_gets_a_warning(capsys: pytest.CaptureFixture[str]) -> None:
    arguments = "worker tasks --token=first --token=second --queues a --queues b --processes 1"
    assert parse_options(arguments.split(), {}).token == "second"
    assert capsys.readouterr().err == "warning: --token is given more than once, and only the last one counts\n"


@pytest.mark.parametrize(("arguments", "flag"), [("--celery=b", "--celery"), ("-n a --hostname=b", "--hostname")])
def test_celerys_flags_get_that_warning_too(arguments: str, flag: str, capsys: pytest.CaptureFixture[str]) -> None:
    parse_options(["worker", "--celery=a", *arguments.split()], {})
    assert capsys.readouterr().err == f"warning: {flag} is given more than once, and only the last one counts\n"
