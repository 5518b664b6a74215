from synod._journal import fingerprints


def test_a_called_job_whose_description_was_reworded_is_the_same_job_in_a_replay() -> None:
    spec = {"handler": {"handler": "mail"}}
    assert fingerprints.of_spec({**spec, "description": "Sends the invoice"}) == fingerprints.of_spec(spec)
