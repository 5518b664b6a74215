from datetime import timedelta

from synod.client._request import submission


def test_a_generated_key_is_marked() -> None:
    headers = submission({}, "", None, None).headers
    assert headers["Idempotency-Key"].startswith("synod-auto-")
    assert headers["Idempotency-Key-Lifetime-Ms"] == "3600000"


def test_a_callers_key_of_one_hour_does_not_look_generated() -> None:
    headers = submission({}, "", "invoice-17", timedelta(hours=1)).headers
    assert headers == {"Idempotency-Key": "invoice-17", "Idempotency-Key-Lifetime-Ms": "3600001"}
