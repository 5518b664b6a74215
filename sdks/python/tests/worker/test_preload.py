import os
import shutil
import signal
from pathlib import Path
from typing import Any

import pytest

import synod

from .harness import Harness, exit_status, until

describe: synod.HandlerDefinition[None, Any] = synod.remote_handler("describe")(lambda _: None)
outlive: synod.HandlerDefinition[None, Any] = synod.remote_handler("outlive")(lambda _: None)


def test_children_come_from_one_import_and_outlive_their_fork_server(harness: Harness) -> None:
    shutil.copy(Path(__file__).with_name("preloaded.py"), harness.directory)
    worker = harness.start("preloaded", "--preload", "--max-jobs-per-process=1")
    importers, children, folders = zip(*(harness.run(describe.job()) for _ in range(4)), strict=True)
    assert len(set(importers)) == 1
    assert len({*importers, *children, worker.pid}) == 6
    assert harness.wait(harness.submit(describe.job())).attempts[-1].stdout_tail == b"described\n"

    running = harness.submit_and_await_start(outlive.job())
    os.kill(importers[0], signal.SIGKILL)
    shutil.rmtree(folders[0])
    harness.release()
    assert harness.outcomes(running) == ["succeeded"]
    importer, _, folder = harness.run(describe.job())
    assert importer != importers[0]

    worker.terminate()
    assert exit_status(worker) == 0
    assert not Path(f"/proc/{importer}").exists()
    shutil.rmtree(folder, ignore_errors=True)


@pytest.mark.parametrize(
    ("source", "cause"),
    [("raise KeyError('DATABASE')", "KeyError: 'DATABASE'"), ("raise SystemExit(3)", "exited with status 3")],
)
def test_a_failed_import_stops_the_worker_with_its_cause(
    harness: Harness, capfd: pytest.CaptureFixture[str], source: str, cause: str
) -> None:
    (harness.directory / "broken.py").write_text(source)
    assert exit_status(harness.spawn("broken", "--preload", "--processes=2")) == 1
    assert cause in capfd.readouterr().err


def test_a_worker_stops_while_its_import_hangs(harness: Harness) -> None:
    (harness.directory / "hanging.py").write_text("import time\nopen('started', 'w')\ntime.sleep(600)")
    worker = harness.spawn("hanging", "--preload")
    until((harness.directory / "started").exists)
    worker.terminate()
    assert exit_status(worker) == 0


def test_an_exiting_child_flushes_inherited_files_and_destroys_nothing_that_it_shares(harness: Harness) -> None:
    shutil.copy(Path(__file__).with_name("inheriting.py"), harness.directory)
    (harness.directory / "settings.py").write_text("import tempfile\nCERTIFICATE = tempfile.NamedTemporaryFile()")
    worker = harness.start("inheriting", "--preload", "--max-jobs-per-process=1")
    child, _, certificate = harness.run(describe.job())
    until(lambda: not Path(f"/proc/{child}").exists())
    _, answer, _ = harness.run(describe.job())
    seen = {"answer": answer, "has_certificate": Path(certificate).exists()}

    worker.terminate()
    assert exit_status(worker) == 0
    seen["rows"] = (harness.directory / "rows").read_text().split()
    assert seen == {"answer": "ping", "has_certificate": True, "rows": ["header", "row", "row"]}
    assert not Path(certificate).exists()


def test_a_worker_warns_once_of_the_threads_that_its_children_lack(
    harness: Harness, capfd: pytest.CaptureFixture[str]
) -> None:
    shutil.copy(Path(__file__).with_name("with_threads.py"), harness.directory)
    worker = harness.start("with_threads", "--preload", "--max-jobs-per-process=1")
    assert harness.run(describe.job()) != harness.run(describe.job())
    worker.terminate()
    assert exit_status(worker) == 0
    [warning] = [line for line in capfd.readouterr().err.splitlines() if "SynodWarning" in line]
    assert "run jobs: mail-sender. " in warning
