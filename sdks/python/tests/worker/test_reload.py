import os
from pathlib import Path

import pytest

from . import tasks
from .harness import HANG_LIMIT, Harness, exit_status, until


def save(path: Path, text: str) -> None:
    """Saves by renaming, and always with the same time, so that Python takes old bytecode of equal size as current."""
    draft = path.with_suffix(".tmp")
    draft.write_text(text)
    os.utime(draft, (1_000_000_000, 1_000_000_000))
    draft.replace(path)


def source_of(handler: str) -> str:
    return f"import synod\n@synod.handler('{handler}')\ndef run() -> str:\n    return '{handler}'\n"


def await_handlers(harness: Harness, present: str, absent: str) -> None:
    until(lambda: any(present in it.handlers and absent not in it.handlers for it in harness.client.workers()))


def test_a_save_changes_the_handlers_and_lets_running_attempts_finish(harness: Harness) -> None:
    module = harness.directory / "edited.py"
    save(module, source_of("old"))
    harness.start("edited", "--reload", "--concurrency=2")
    held = harness.submit_and_await_start(tasks.hold.job("a"))

    save(module, source_of("new"))

    await_handlers(harness, present="new", absent="old")
    assert harness.client.run({"handler": {"handler": "new"}}, timeout=HANG_LIMIT) == "new"
    harness.release()
    assert harness.outcomes(held) == ["succeeded"]


@pytest.mark.usefixtures("capfd")
def test_broken_code_is_shown_and_jobs_wait_for_the_next_save(harness: Harness) -> None:
    module = harness.directory / "edited.py"
    save(module, "")
    worker = harness.start("edited", "--reload")

    save(module, "def broken(:")
    harness.await_output("SyntaxError")
    job_id = harness.submit(tasks.length.job("abc"))
    save(module, "from added import run")
    harness.await_output("No module named 'added'")
    save(harness.directory / "added.py", source_of("added"))

    assert harness.outcomes(job_id) == ["succeeded"]
    await_handlers(harness, present="added", absent="old")
    save(module, "1 / 0")
    harness.await_output("ZeroDivisionError")
    worker.terminate()
    assert exit_status(worker) == 0
