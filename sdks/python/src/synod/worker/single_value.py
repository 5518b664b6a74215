"""Warns of a flag that has one value and is given twice."""

import argparse
import sys
from collections.abc import Sequence
from typing import Any


class SingleValue(argparse.Action):
    """Stores a flag's value as argparse does by default. The warning has no values, which may be secret."""

    def __call__(
        self,
        parser: argparse.ArgumentParser,
        namespace: argparse.Namespace,
        values: str | Sequence[Any] | None,
        option_string: str | None = None,
    ) -> None:
        given = vars(namespace).setdefault("given_flags", set())
        if self.dest in given:
            sys.stderr.write(f"warning: {option_string} is given more than once, and only the last one counts\n")
        given.add(self.dest)
        setattr(namespace, self.dest, values)
