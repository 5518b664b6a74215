"""How a secret payload is masked. The worker conformance suite has the cases that both libraries share."""

import base64
import json
import shlex
from collections.abc import Callable
from urllib.parse import quote, quote_plus

import pydantic
import pytest

import synod
from synod._progress_values import last_progress_value
from synod._secret_mask import MASK, SecretMask, combine_masks
from synod.testing import TestClient
from synod.worker.core.output.masked_stream import MaskedStream, mask_lines

KEY = "sk-4eC39HqLyjWDarjtT1zdp7dc"


def mask_of(payload: object) -> SecretMask:
    return SecretMask(json.dumps(payload).encode())


def streamed(mask: SecretMask, *chunks: bytes) -> bytes:
    stream = MaskedStream(mask)
    return b"".join(map(stream.push, chunks)) + stream.flush()


@pytest.mark.parametrize("secret", ['it\'s "a"\tb', "C:\\temp", "a+b c%20", "größe🙂"])
def test_a_secret_is_masked_however_python_quotes_it(secret: str) -> None:
    forms = [
        repr(secret)[1:-1],
        repr(secret.encode())[2:-1],
        json.dumps(secret)[1:-1],
        quote(secret),
        quote_plus(secret),
    ]
    assert [mask_of(secret).apply(f"<{form}>") for form in forms] == [f"<{MASK}>"] * len(forms)


def test_a_secret_is_masked_where_pydantic_shortens_it() -> None:
    with pytest.raises(pydantic.ValidationError) as raised:
        pydantic.TypeAdapter(int).validate_python(KEY * 4)
    assert f"input_value='{MASK}...{MASK}'" in mask_of(KEY * 4).apply(str(raised.value))


def test_a_payload_that_is_not_json_counts_as_one_string() -> None:
    assert SecretMask(b"open sesame\n").apply(shlex.join(["say", "open sesame"])) == f"say '{MASK}'"


def test_a_binary_payload_is_masked_in_its_repr() -> None:
    payload = bytes(range(200, 232))
    assert SecretMask(payload).apply(repr(payload)) == f"b'{MASK}'"


def test_a_combined_mask_hides_a_secret_that_contains_the_secret_of_another_payload() -> None:
    mask = combine_masks([mask_of(2024), None, mask_of("pw-2024-x")])
    assert mask is not None
    assert mask.apply("use pw-2024-x") == f"use {MASK}"


def test_overlapping_secrets_become_one_mask_which_a_second_pass_leaves_alone() -> None:
    mask = mask_of(["top secret", "secret plan", "synod"])
    assert mask.apply(mask.apply("a top secret plan")) == f"a {MASK}"


def test_a_mask_never_splits_a_character() -> None:
    assert mask_of("012345678ä").apply("012345678ö!") == f"{MASK}!"


def test_a_payload_with_many_values_leaves_other_text_readable() -> None:
    assert mask_of([f"id-{index}-x" for index in range(20_000)]).apply("row id-19999-x") == f"row {MASK}"


def test_a_secret_is_masked_wherever_two_chunks_divide_it_and_other_bytes_stay_exact() -> None:
    output = b"\xff one " + KEY.encode() + b"\r\xfe two " + KEY.encode()
    expected = output.replace(KEY.encode(), MASK.encode())
    assert {streamed(mask_of(KEY), output[:at], output[at:]) for at in range(len(output))} == {expected}


def test_a_line_is_passed_on_as_soon_as_it_ends() -> None:
    assert MaskedStream(mask_of(KEY)).push(b"one\ntwo\rsk-") == b"one\ntwo\r"


@pytest.mark.parametrize("bytes_after", [0, 250])
def test_a_very_long_line_is_passed_on_before_it_ends_without_a_part_of_a_secret(bytes_after: int) -> None:
    stream = MaskedStream(mask_of("hunter2"))
    start, end = b"." * 70_000, b"." * bytes_after
    line = start + b"hunter2" + end + b"!\nhunter2"
    at = len(start) + 3 + bytes_after
    early = stream.push(line[:at])
    assert len(early) > 60_000
    output = early + stream.push(line[at:]) + stream.flush()
    assert output.replace(MASK.encode(), b"") == start + end + b"!\n"


def test_a_progress_line_keeps_its_form_although_the_payload_has_its_words() -> None:
    line = b'[progress 12.5%] in progress \t[value] {"done":true,"pin":1234}\n'
    masked = mask_lines(line, mask_of(["progress", "value", "true", 12.5, 1234]))
    assert masked.decode() == f'[progress 12.5%] in {MASK} \t[value] {{"done":true,"pin":"{MASK}"}}\n'


def test_a_progress_value_that_its_masks_make_too_large_becomes_one_mask() -> None:
    line = f"[progress 1%] \t[value] {json.dumps([1234] * 500)}\n".encode()
    assert last_progress_value(mask_lines(line, mask_of(1234))) == json.dumps(MASK)


def test_the_test_client_masks_the_log_the_message_and_the_traceback() -> None:
    @synod.handler("pay", secret_payload=True)
    def pay(key: str, context: synod.Context) -> None:
        context.log(f"using {key}")
        raise ValueError(f"{key} has expired")

    client = TestClient(pay)
    [attempt] = client.wait(client.submit(pay.job(KEY))).attempts
    assert attempt.stdout_tail.decode() == f"using {MASK}\n"
    assert attempt.message == f"ValueError: {MASK} has expired"
    assert attempt.stderr_tail.decode().endswith(f"{attempt.message}\n")


def test_the_test_client_gives_no_details_of_an_invalid_secret_payload() -> None:
    @synod.handler("count")
    def count(number: int) -> None:
        pass

    client = TestClient(count)
    job_id = client.submit({"handler": {"handler": "count", "payload": b'{"pin": 123}', "secret_payload": True}})
    assert client.wait(job_id).attempts[0].message == "InvalidPayload: the secret payload is not what count takes"


@pytest.mark.parametrize("encode", [base64.b64encode, base64.urlsafe_b64encode])
def test_bytes_that_travel_as_base64_are_masked_as_the_handler_sees_them(encode: Callable[[bytes], bytes]) -> None:
    key = b"made-up-\xfb\xff\xfe-signing-key"
    mask = SecretMask(json.dumps({"key": encode(key).decode()}).encode())
    assert mask.apply(f"bad key {key!r}") == "bad key b'[synod:secret]'"
