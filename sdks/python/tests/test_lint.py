"""Lint keeps internals and patches inside the safeguards, the safeguards out of the core, and Linux in its module."""

import subprocess
import sys
from pathlib import Path

import pytest

PROJECT = Path(__file__).parents[1]
CORE = "worker/core/example.py"
SAFEGUARD = "worker/safeguards/example/in_child.py"


def run_module(*arguments: str, source: str = "") -> str:
    """Returns the output if the module fails, and otherwise nothing."""
    command = [sys.executable, "-m", *arguments]
    done = subprocess.run(command, cwd=PROJECT, input=source, text=True, capture_output=True)
    return done.stdout + done.stderr if done.returncode else ""


@pytest.mark.parametrize(
    "source",
    [
        "import sys\n\nsys._getframe()\n",
        "from inspect import currentframe\n\ncurrentframe()\n",
        "import gc\n\ngc.collect()\n",
        "import dis\n\ndis.dis(print)\n",
        "import ctypes\n\nctypes.string_at(0)\n",
        "import sys\n\nsys.addaudithook(print)\n",
        "from synod.worker.safeguards import leftovers\n\nprint(leftovers)\n",
    ],
)
def test_ruff_refuses_internals_and_imports_of_safeguards_in_the_core(source: str) -> None:
    def check(path: str) -> str:
        return run_module("ruff", "check", f"--stdin-filename=src/synod/{path}", source=source)

    assert "Only " in check(CORE)
    assert check(SAFEGUARD) == ""


@pytest.mark.parametrize(
    ("source", "problem"),
    [
        ("import os\nos.putenv = print", "patches os.putenv"),
        ("from threading import Thread\nsetattr(Thread, 'start', print)", "patches Thread.start"),
        ("def is_stopping(loop): return loop._stopping", "private attribute loop._stopping"),
        ("def is_awaited(task): return getattr(task, '_callbacks')", "private attribute task._callbacks"),
    ],
)
def test_patches_and_private_attributes_are_refused_outside_the_safeguards(
    source: str, problem: str, tmp_path: Path
) -> None:
    for path in (CORE, SAFEGUARD):
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text(source)
    [line] = run_module("lint.check_internals", str(tmp_path)).splitlines()
    assert CORE in line
    assert problem in line


@pytest.mark.parametrize(
    ("source", "name"),
    [
        ("import os\nos.pidfd_open(1)", "os.pidfd_open"),
        ("from signal import sigtimedwait", "signal.sigtimedwait"),
        ("def status(pid): return open(f'/proc/{pid}/status')", "/proc/"),
    ],
)
def test_calls_that_macos_lacks_are_refused_outside_the_module_for_linux(
    source: str, name: str, tmp_path: Path
) -> None:
    for path in (SAFEGUARD, "worker/core/system/linux.py"):
        (tmp_path / path).parent.mkdir(parents=True)
        (tmp_path / path).write_text(source)
    [line] = run_module("lint.check_portability", str(tmp_path)).splitlines()
    assert SAFEGUARD in line
    assert f"only Linux has {name}" in line
