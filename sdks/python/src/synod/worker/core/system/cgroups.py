"""Reads the CPU quota from Linux's control groups."""

import math
import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path, PurePosixPath

_OWN_FOLDER = Path("/proc/self")


def cpu_quota(process_folder: Path = _OWN_FOLDER) -> float:
    """The lowest quota of a process's control groups and their ancestors, in processors. Infinite if there is none."""
    try:
        return min(map(_quota_of, _control_groups(process_folder)), default=math.inf)
    except (OSError, ValueError):
        return math.inf


def _control_groups(process_folder: Path) -> Iterator[Path]:
    group_by_file_system = {}
    for line in os.fsdecode((process_folder / "cgroup").read_bytes()).splitlines():
        _, controllers, path = line.split(":", 2)
        if not controllers or "cpu" in controllers.split(","):
            group_by_file_system["cgroup" if controllers else "cgroup2"] = PurePosixPath(path)
    for line in os.fsdecode((process_folder / "mountinfo").read_bytes()).splitlines():
        mount, _, source = line.partition(" - ")
        if group := group_by_file_system.get(source.partition(" ")[0]):
            # Spaces and backslashes in these paths are octal escapes.
            root, mount_point = (_unescape(field) for field in mount.split(" ")[3:5])
            # In a container, the mount may begin at the container's own group.
            below_root = group.relative_to(root) if group.is_relative_to(root) else PurePosixPath()
            for folder in (below_root, *below_root.parents):
                yield Path(mount_point, folder)


def _unescape(path: str) -> str:
    return path.replace("\\040", " ").replace("\\134", "\\")


def _quota_of(group: Path) -> float:
    """Without a limit, version 2 has the quota `max`, and version 1 has -1."""
    for names in (["cpu.max"], ["cpu.cfs_quota_us", "cpu.cfs_period_us"]):
        with suppress(OSError, ValueError):
            quota, period = map(int, " ".join((group / name).read_text() for name in names).split())
            if quota > 0 and period > 0:
                return quota / period
    return math.inf
