"""The row type of the generated table in `_schema`."""

from typing import NamedTuple


class Field(NamedTuple):
    """How a field of a model appears in the JSON of the HTTP API."""

    json_name: str
    kind: str
    """A scalar kind such as `duration`, or the name of a model or an enum."""
    is_list: bool = False
    is_map: bool = False
    has_presence: bool = False
    """Whether an empty or zero value means something other than an absent one."""
