from datetime import timedelta

import pytest

import synod
from synod.models import Step


def test_a_workflow_with_more_items_than_it_can_keep_results_for_warns(client: synod.Client) -> None:
    steps: list[Step] = [
        {"name": "a", "job": {"exec": {"command": "true"}, "array": {"size": 8_000}}},
        {"name": "b", "job": {"exec": {"command": "true"}}, "for_each": "a"},
        {"name": "c", "job": {"exec": {"command": "true"}}, "needs": {"b": "succeeded"}},
    ]
    with pytest.warns(synod.SynodWarning, match="16000 items"):
        job_id = client.submit({"workflow": {"steps": steps}, "delay": timedelta(hours=1)})
    client.cancel(job_id)
