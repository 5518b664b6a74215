"""A refusal for size is recognized by its code, or by the wording of a coordinator that gives none."""

import pickle

import pytest

from synod.client._problems import error_of_problem
from synod.client._surplus_payloads import is_size_refusal
from synod.errors import SynodError


def refusal(**violation: str) -> SynodError:
    violations = [{"field": "jobs", **violation}]
    return error_of_problem({"status": 400, "code": "INVALID_REQUEST", "detail": "No.", "violations": violations})


@pytest.mark.parametrize(
    ("violation", "expected"),
    [
        ({"description": "are too large", "reason": "JOBS_TOO_LARGE"}, True),
        ({"description": "take 5000000 bytes as stored", "reason": "OTHER"}, False),
        ({"description": "is empty"}, False),
    ],
)
def test_the_wording_counts_only_without_a_code(violation: dict[str, str], expected: bool) -> None:
    assert is_size_refusal(refusal(**violation)) is expected


def test_a_violation_with_a_reason_is_a_pair_that_can_be_pickled() -> None:
    [violation] = pickle.loads(pickle.dumps(refusal(description="are too large", reason="JOBS_TOO_LARGE"))).violations
    assert violation == ("jobs", "are too large")
    assert violation.reason == "JOBS_TOO_LARGE"
