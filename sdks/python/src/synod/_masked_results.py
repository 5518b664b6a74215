"""A result in which a secret was masked differs from what its job produced, so reading it raises an error."""

from collections.abc import Iterator, Mapping, Sequence
from typing import TypeVar

from synod.errors import ConflictError

Value = TypeVar("Value")


def masked_result_error(owner: str) -> ConflictError:
    """Return the error for a read of the result of `owner`, which is a job or a step."""
    advice = "keep secrets out of results, or use a secret that doesn't occur in the data"
    message = f"{owner} has succeeded, but a secret was masked in its result: {advice}"
    return ConflictError(message, reason="RESULT_MASKED")


class PartlyMaskedResults(Mapping[str, Value]):
    """The results of earlier steps, if the cluster has withheld some. Those must not pass for skipped steps."""

    def __init__(self, intact: Mapping[str, Value], masked_steps: Sequence[str]) -> None:
        self.intact = intact
        self.masked_steps = masked_steps

    def __getitem__(self, step: str) -> Value:
        if step in self.masked_steps:
            raise masked_result_error(f"the step {step}")
        return self.intact[step]

    def __contains__(self, step: object) -> bool:
        return step in self.intact or step in self.masked_steps

    def __iter__(self) -> Iterator[str]:
        return iter([*self.intact, *self.masked_steps])

    def __len__(self) -> int:
        return len(self.intact) + len(self.masked_steps)

    def __repr__(self) -> str:
        return f"PartlyMaskedResults({self.intact!r}, masked_steps={self.masked_steps!r})"


def split_masked(results: Mapping[str, Value]) -> tuple[Mapping[str, Value], Sequence[str]]:
    """Return the results that can be read, and the names of the other steps."""
    return (results.intact, results.masked_steps) if isinstance(results, PartlyMaskedResults) else (results, ())


def with_masked(intact: Mapping[str, Value], masked_steps: Sequence[str]) -> Mapping[str, Value]:
    return PartlyMaskedResults(intact, tuple(masked_steps)) if masked_steps else intact
