import json
from pathlib import Path
from typing import Any

import pytest

import synod
from synod.client._shell_lines import ignores_failed_lines
from synod.errors import InvalidArgumentError

SHELL_TEXTS = json.loads((Path(__file__).parents[3] / "libs/wire/testdata/shell-lines.json").read_text())
JOB: Any = {"handler": {"handler": "work"}}
SEVERAL_LINES: Any = {"exec": {"command": "sh", "args": ["-c", "cp a b\nrm a"]}}


def flow(**options: Any) -> synod.Workflow:
    return synod.Workflow(**options).step("create", JOB).step("check", JOB, needs=["create"])


@pytest.mark.parametrize("text", [*SHELL_TEXTS["goesOn"], *SHELL_TEXTS["isSafe"]])
def test_a_shell_text_is_judged_as_in_a_job_file(text: str) -> None:
    assert ignores_failed_lines("sh", ["-c", text]) == (text in SHELL_TEXTS["goesOn"])


@pytest.mark.parametrize(("options", "goes_on"), [("-c --", True), ("-c -x", True), ("-c -e", False), ("a -c", False)])
def test_the_options_of_a_shell_count_on_both_sides_of_its_c(options: str, goes_on: bool) -> None:
    assert ignores_failed_lines("bash", [*options.split(), "a\nb"]) == goes_on


@pytest.mark.parametrize(
    ("words", "goes_on"),
    [("/bin/bash -lc", True), ("bash -o pipefail -c", True), ("bash -ec", False), ("python3 -c", False)],
)
def test_only_a_shell_without_errexit_goes_on_after_a_failed_line(words: str, goes_on: bool) -> None:
    command, *options = words.split()
    assert ignores_failed_lines(command, [*options, "a\nb"]) == goes_on


def test_a_step_with_always_and_no_needs_is_refused_also_in_a_nested_workflow() -> None:
    mistaken = flow().step("destroy", JOB, always=True)
    for workflow in (mistaken, synod.Workflow().step("nested", mistaken)):
        with pytest.raises(InvalidArgumentError, match=r"add needs=\['check'\] to run it last, or needs=\[\]"):
            _ = workflow.spec


@pytest.mark.parametrize(
    "options", [{"needs": []}, {"needs": ["check"]}, {"when": "check.rows > 0"}, {"for_each": "check.names"}]
)
def test_a_step_with_always_is_accepted_if_it_says_when_it_runs(options: Any) -> None:
    assert len(flow().step("destroy", JOB, always=True, **options).spec["workflow"]["steps"]) == 3


def test_a_nested_step_with_always_is_accepted_if_it_reads_a_result() -> None:
    inner = flow(params=[{"name": "vm"}])
    assert len(flow().step("destroy", inner, always=True, with_={"vm": "check.vm"}).spec["workflow"]["steps"]) == 3


def test_a_step_with_always_is_accepted_if_all_other_steps_wait_for_it() -> None:
    workflow = synod.Workflow().step("prepare", JOB, always=True).step("work", JOB, needs=["prepare"])
    assert workflow.spec["workflow"]["steps"][0]["needs"] == {}


@pytest.mark.parametrize(
    ("key", "job", "options"),
    [
        ("exec", SEVERAL_LINES, {}),
        ("retry", {**JOB, "retry": {"max_attempts": 0}}, {}),
        ("needs", JOB, {"needs": {"create": "failed", "check": "succeeded"}}),
        ("needs", JOB, {"needs": {"create": "failed"}, "when": "create.code == 3"}),
        ("for_each", JOB, {"for_each": "many"}),
    ],
)
def test_a_mistake_is_refused_unless_the_step_ignores_its_key(key: Any, job: Any, options: Any) -> None:
    many: Any = {**JOB, "array": {"size": 10_001}}
    with pytest.raises(InvalidArgumentError, match=rf"give the step ignore=\['{key}'\]"):
        _ = flow().step("many", many).step("last", job, **options).spec
    assert len(flow().step("many", many).step("last", job, ignore=[key], **options).spec["workflow"]["steps"]) == 4


def test_several_lines_in_an_on_failure_job_are_refused() -> None:
    with pytest.raises(InvalidArgumentError, match="gives a shell several lines"):
        _ = flow(on_failure=SEVERAL_LINES).spec
