"""Whatever a handler raises becomes a readable failure."""

import builtins
import sys
from typing import NoReturn

import pytest

from synod.worker.core.child.errors import message_of, traceback_of


class Unprintable(Exception):
    def __str__(self) -> NoReturn:
        raise SystemExit


class Evasive(Exception):
    def __getattr__(self, name: str) -> NoReturn:
        raise RuntimeError(name)


def caused(error: BaseException, cause: BaseException | None) -> BaseException:
    try:
        try:
            raise LookupError("hidden")
        except LookupError:
            raise error from cause
    except BaseException:
        return error


def test_the_message_names_causes_but_not_a_suppressed_context() -> None:
    error = caused(RuntimeError("no invoice"), caused(KeyError("id"), None))
    assert message_of(error) == "RuntimeError: no invoice; caused by KeyError: 'id'"


@pytest.mark.skipif(sys.version_info < (3, 11), reason="exception groups need Python 3.11")
def test_the_message_names_the_inner_errors_of_a_group() -> None:
    group = vars(builtins)["BaseExceptionGroup"]("two", [ValueError("a"), KeyboardInterrupt()])
    assert message_of(group).endswith("; including ValueError: a; including KeyboardInterrupt")


def test_a_cycle_of_causes_is_described_once() -> None:
    first, second = ValueError("a"), ValueError("b")
    first.__context__, second.__context__ = second, first
    assert message_of(first) == "ValueError: a; while handling ValueError: b"
    assert traceback_of(first).count("ValueError") == 2


def test_a_huge_message_leaves_room_for_its_cause_and_its_frames() -> None:
    error = caused(ValueError("\udc80" + "\N{COLLISION SYMBOL}" * 1_000_000), OSError("disk full"))
    assert message_of(error).endswith("; caused by OSError: disk full")
    assert len(message_of(error).encode("utf-16-le")) <= 2 * 2_000
    assert "in caused" in traceback_of(error)[-2_000:]


@pytest.mark.parametrize("kind", [Unprintable, Evasive])
def test_an_exception_that_resists_inspection_still_has_a_type_and_frames(kind: type[Exception]) -> None:
    error = caused(kind(), OSError("disk full"))
    assert message_of(error) == f"{kind.__name__}; caused by OSError: disk full"
    assert "in caused" in traceback_of(error)
