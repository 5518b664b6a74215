"""The right side of a comparison is always text, so `source.rows != copy.rows` is valid but always true."""

import re
from collections.abc import Mapping

from synod.models import Step

_QUOTED_OR_COMPARISON = re.compile(
    r""""[^"]*"|'[^']*'|(?<![\w.-])([\w.-]+)\s*[!=]?=\s*([\w-]+(?:\.[\w-]+)*)(?![\w./:@-])""", re.ASCII
)
"""Matches a quoted text, to pass over its content, or a comparison whose right side has the form of a path."""
_NUMBER = re.compile(r"-?\d+(?:\.\d+)?")


def compared_path_problem(name: str, steps: Mapping[str, Step]) -> str | None:
    """Say what is wrong if the `when` of a step compares with an unquoted path. `steps` are those of its workflow."""
    when = steps[name].get("when")
    # A value of another type is reported when the spec is encoded.
    for left, right in _QUOTED_OR_COMPARISON.findall(when) if isinstance(when, str) else ():
        if right and not _NUMBER.fullmatch(right) and (meant := _meaning_of(left, right, name, steps)):
            return (
                f'compares {left} with the text "{right}", not with {meant}: compare the two values in a step, and '
                "read that step's result. If you mean the text, put it in quotes"
            )
    return None


def _meaning_of(left: str, right: str, name: str, steps: Mapping[str, Step]) -> str | None:
    root, _, fields = right.partition(".")
    named = None if root == name else steps.get(root)
    if not fields:
        # In `pick == full`, a step has returned the name of a branch, and a branch has a `when` of its own.
        compares_whole_results = named is not None and not named.get("when") and left in steps
        return f"the result of {root}" if compares_whole_results else None
    if named is not None:
        return f"a result of {root}"
    if root == "params":
        return "a parameter"
    has_items = "for_each" in steps[name] or "items" in steps[name]
    return "a field of the item" if root == "item" and has_items else None
