import math
import os
from pathlib import Path

import pytest

from synod.worker.core.system import cgroups
from synod.worker.options import parse_options

V1 = {"cpu.cfs_period_us": "100000\n"}


@pytest.mark.parametrize(
    ("groups", "root", "files", "quota"),
    [
        ("0::/", "/", {"cpu.max": "150000 100000\n"}, 1.5),
        ("0::/", "/", {"cpu.max": "max 100000\n"}, math.inf),
        ("0::/a/b", "/", {"a/cpu.max": "50000 100000\n", "a/b/cpu.max": "400000 100000\n"}, 0.5),
        ("3:cpuset:/x\n2:cpu,cpuacct:/docker/1", "/docker/1", V1 | {"cpu.cfs_quota_us": "200000\n"}, 2),
        ("2:cpu:/", "/", V1 | {"cpu.cfs_quota_us": "-1\n"}, math.inf),
        ("unreadable", "/", {}, math.inf),
    ],
)
def test_the_lowest_quota_of_a_control_group_and_its_ancestors_counts(
    tmp_path: Path, groups: str, root: str, files: dict[str, str], quota: float
) -> None:
    file_system = "cgroup2" if groups.startswith("0") else "cgroup"
    (tmp_path / "cgroup").write_text(f"{groups}\n")
    (tmp_path / "mountinfo").write_text(f"37 36 0:33 {root} {tmp_path}/mount rw shared:9 - {file_system} none rw\n")
    for name, text in files.items():
        (tmp_path / "mount" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "mount" / name).write_text(text)
    assert cgroups.cpu_quota(tmp_path) == quota


@pytest.mark.parametrize(("quota", "processes"), [(0.1, 1), (2.5, 3), (16, 4), (math.inf, 4)])
def test_the_default_number_of_processes_follows_quota_and_affinity(
    monkeypatch: pytest.MonkeyPatch, quota: float, processes: int
) -> None:
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: {0, 1, 6, 7})
    monkeypatch.setattr(cgroups, "cpu_quota", lambda: quota)
    assert parse_options(["worker", "tasks"], {}).processes == processes
