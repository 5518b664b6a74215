"""The cluster's rules for names, which the system checks apply without a cluster."""

import re
from dataclasses import dataclass


@dataclass(frozen=True)
class NameRule:
    max_characters: int
    punctuation: str

    def accepts(self, name: object) -> bool:
        pattern = f"[A-Za-z0-9][A-Za-z0-9{re.escape(self.punctuation)}]*"
        return isinstance(name, str) and len(name) <= self.max_characters and re.fullmatch(pattern, name) is not None

    @property
    def hint(self) -> str:
        return (
            f"Use up to {self.max_characters} ASCII letters, digits and characters of {self.punctuation!r}, "
            "and start with a letter or digit."
        )


QUEUE_NAME = NameRule(64, "._-")
HANDLER_NAME = NameRule(128, "._-:/")
