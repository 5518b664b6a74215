"""Downloads what an attempt needs from the value store before its handler starts."""

from collections import defaultdict
from collections.abc import Mapping
from concurrent.futures import Future

import msgspec

from synod._journal.entries import ValueProblem, ValueRef
from synod._journal.runtimes import Runtime
from synod._masked_results import split_masked, with_masked
from synod.context import Context
from synod.worker.core.child.process import Call
from synod.worker.core.child.value_link import ValueLink


async def load_inputs(call: Call, values: ValueLink, runtime: Runtime) -> BaseException | None:
    """Fills in the payload and the results of earlier steps. Returns the exception that ends the attempt instead."""
    run, context = call.run, call.context
    try:
        if run.payload_ref is not None:
            ref = ValueRef(*run.payload_ref)
            payload = await _arrival(call, values.download(run.key, ref), "the payload", ref, runtime)
            call.run = run._replace(payload=payload)
            context.payload_text = payload.decode(errors="replace")
        if run.stored_results:
            texts, masked_steps = split_masked(context.result_texts)
            context.result_texts = with_masked(await _with_stored_results(texts, call, values, runtime), masked_steps)
        await _read_journal_ahead(context, runtime)
    except BaseException as error:
        return error
    return None


async def _with_stored_results(
    inline: Mapping[str, str], call: Call, values: ValueLink, runtime: Runtime
) -> dict[str, str]:
    texts = dict(inline)
    items: dict[str, dict[int, str]] = defaultdict(dict)
    wanted = [(step, index, ValueRef(*ref)) for step, index, ref in call.run.stored_results]
    downloads = [values.download(call.run.key, ref) for _, _, ref in wanted]
    for step, index, ref in wanted:
        subject = f"the result of step {step!r}" if index is None else f"the result of item {index} of step {step!r}"
        text = (await _arrival(call, downloads.pop(0), subject, ref, runtime)).decode(errors="replace")
        if index is None:
            texts[step] = text
        else:
            items[step][index] = text
    return texts | {step: with_items(texts[step], stored) for step, stored in items.items()}


def with_items(list_text: str, items: Mapping[int, str]) -> str:
    """Puts results into a step's list as the cluster does: JSON stays exactly as it is, and other text is a string."""
    members = [member.decode() for member in _members_of(list_text)]
    for index, text in items.items():
        members[index] = _as_json(text.strip())
    return f"[{','.join(members)}]"


def _members_of(list_text: str) -> list[bytes]:
    # msgspec refuses half a surrogate pair, which JavaScript may write. Hiding the escapes keeps all positions.
    data = list_text.encode()
    members = msgspec.json.decode(_without_escapes(data), type=list[msgspec.Raw])
    exact, position = [], data.index(b"[") + 1
    for member in members:
        while data[position] in b", \t\r\n":
            position += 1
        exact.append(data[position : position + len(member)])
        position += len(member)
    return exact


def _as_json(text: str) -> str:
    try:
        msgspec.json.decode(_without_escapes(text.encode()), type=msgspec.Raw)
    except (msgspec.DecodeError, RecursionError):
        return msgspec.json.encode(text or None).decode()
    return text


def _without_escapes(data: bytes) -> bytes:
    return data.replace(b"\\ud", b"\\u0").replace(b"\\uD", b"\\u0")


async def _read_journal_ahead(context: Context, runtime: Runtime) -> None:
    """A replay that finds its first results in memory runs like any other, and doesn't start during an outage."""
    results = context._journal and context._journal.store.stored_results
    for loading in results.read_ahead() if results else ():
        await runtime.wait(loading)
        # A lost result fails the job only if the handler still asks for it.
        if isinstance(problem := loading.result(), ValueProblem) and not problem.is_final:
            context._open_journal().leave_for(problem)


async def _arrival(
    call: Call, download: Future[bytes | ValueProblem], subject: str, ref: ValueRef, runtime: Runtime
) -> bytes:
    await runtime.wait(download)
    outcome = download.result()
    if isinstance(outcome, ValueProblem):
        call.context._open_journal().leave_for(outcome.of_reading(subject, ref))
    return outcome
