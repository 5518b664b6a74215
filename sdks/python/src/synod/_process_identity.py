"""Tells a process apart from later ones that get the same pid, in the same way as `synod dev` does."""

import subprocess
from contextlib import suppress
from pathlib import Path

_PROC = Path("/proc")


def identify_process(pid: int) -> tuple[str, str] | None:
    """Return the host's boot id and the process's start time, or None if it has ended. Raises `OSError`."""
    return _identify_by_proc(pid) if (_PROC / "self/stat").exists() else _identify_by_ps(pid)


def _identify_by_proc(pid: int) -> tuple[str, str] | None:
    try:
        stat = (_PROC / f"{pid}/stat").read_bytes()
    except (FileNotFoundError, ProcessLookupError):
        return None
    # The program's name is in parentheses and may contain anything, so count the fields from the last parenthesis.
    fields = stat.rpartition(b")")[2].decode().split()
    boot_id = ""
    with suppress(FileNotFoundError, PermissionError):
        boot_id = (_PROC / "sys/kernel/random/boot_id").read_text().strip()
    return None if fields[0] in ("Z", "X") else (boot_id, fields[19])


def _identify_by_ps(pid: int) -> tuple[str, str] | None:
    """A host without /proc has no boot id. Its start times are dates, which every process must write alike."""
    command = ["/bin/ps", "-o", "state=", "-o", "lstart=", "-p", str(pid)]
    listed = subprocess.run(command, env={"LC_ALL": "C", "TZ": "UTC0"}, capture_output=True, text=True, check=False)
    state, _, start_time = listed.stdout.strip().partition(" ")
    return None if not state or state.startswith("Z") else ("", start_time.strip())
