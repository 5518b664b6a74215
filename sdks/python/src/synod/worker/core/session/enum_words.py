"""Names the values of protobuf's enums as the HTTP API does."""

from typing import Any


def enum_word(enum: Any, number: object) -> str:
    """Turns EXECUTION_MODE_AT_LEAST_ONCE into atLeastOnce."""
    if number not in enum.values_by_number:
        return "unknown"
    prefix = enum.values_by_number[0].name.removesuffix("UNSPECIFIED")
    first, *others = enum.values_by_number[number].name.removeprefix(prefix).lower().split("_")
    return "".join([first, *map(str.capitalize, others)])


def enum_number(enum: Any, word: object) -> int:
    """The inverse of `enum_word`."""
    numbers: dict[object, int] = {enum_word(enum, value.number): value.number for value in enum.values}
    return numbers[word]
