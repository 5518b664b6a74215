"""Warnings about calls that work, but probably don't do what their author meant."""

import os
import sys
import warnings
from collections.abc import Hashable
from types import CodeType, FrameType

#: How many causes `warn_once` remembers. Beyond that it forgets the oldest, which can then warn again.
MAX_REMEMBERED_CAUSES = 1000

_PACKAGE_FOLDER = os.path.dirname(__file__) + os.sep

# A dict keeps its keys in order. It has no lock, which a fork could inherit while it is held.
_reported_causes: dict[Hashable, None] = {}


class SynodWarning(UserWarning):
    """A call works, but probably doesn't do what was meant. The message names the field and the remedy.

    To raise it as an error: `warnings.simplefilter("error", synod.SynodWarning)`.
    """


def warn_once(key: Hashable, message: str, *, at: CodeType | None = None) -> None:
    """Warns at the line that called this package, unless the cause `key` has been reported before.

    `at` names a function to warn at instead, for when none of the user's code is on the stack.
    A warning that a filter turns into an error doesn't count as reported, so it is raised every time.
    """
    if key in _reported_causes:
        return
    if at is None:
        warnings.warn(message, SynodWarning, stacklevel=_level_of_caller())
    else:
        warnings.warn_explicit(message, SynodWarning, at.co_filename, at.co_firstlineno)
    _reported_causes[key] = None
    if len(_reported_causes) > MAX_REMEMBERED_CAUSES:
        _reported_causes.pop(next(iter(_reported_causes.copy())), None)


def forget_warnings() -> None:
    """Lets every cause warn again. This is for tests, which must not depend on the tests before them."""
    _reported_causes.clear()


def _level_of_caller() -> int:
    """The `stacklevel`, as seen from `warn_once`, of the nearest frame outside this package."""
    level = 1
    frame: FrameType | None = sys._getframe(1)  # noqa: TID251 (only for the line that a warning names)
    while frame is not None and frame.f_code.co_filename.startswith(_PACKAGE_FOLDER):
        frame = frame.f_back
        level += 1
    return level
