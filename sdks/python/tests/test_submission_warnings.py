import pytest

import synod
from synod.client._submission_warnings import warn_of_submission

CONFLICT = {"uniqueKey": "user:42", "handler": "charge", "pendingHandler": "mail", "replaced": False}


def test_a_single_job_that_an_older_cluster_has_dropped_for_another_handler_is_refused() -> None:
    with pytest.raises(synod.errors.ConflictError) as caught:
        warn_of_submission({"jobId": "j1", "handlerConflict": CONFLICT})
    assert caught.value.reason == "HANDLER_CONFLICT"


def test_a_batch_in_which_an_older_cluster_has_dropped_such_a_job_gets_a_warning() -> None:
    with pytest.warns(synod.SynodWarning, match="'user:42'"):
        warn_of_submission({"jobIds": ["j1", "j2"], "handlerConflict": CONFLICT})


def test_a_job_that_has_replaced_a_job_of_another_handler_gets_a_warning() -> None:
    with pytest.warns(synod.SynodWarning, match="'user:42'"):
        warn_of_submission({"jobId": "j1", "handlerConflict": CONFLICT | {"replaced": True}})
