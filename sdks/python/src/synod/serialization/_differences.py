"""Compares a value with what its receiver will get, and words the differences for the sender.

`==` is not enough for that. It doesn't name the field, classes can redefine it, and it would report conversions that
the annotation asks for, such as that of a dict to the declared dataclass.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Hashable, Iterable, Mapping, Set
from datetime import datetime
from decimal import Decimal
from types import CodeType
from typing import Any, Literal, NamedTuple

import msgspec

from synod._warnings import warn_once
from synod.serialization._other_types import ASTERISKS, is_secret, plain_type_of_numpy
from synod.serialization._records import field_names_by_alias, fields_of, is_left_out, is_record, unparameterized

Path = tuple[str | tuple[object], ...]
"""The way to a value: a field's name, or a tuple with a dict's key or a list's index, for each step."""

_JSON_SCALARS = frozenset({str, int, float, bool, type(None)})
_JSON_TYPES = _JSON_SCALARS | {list, dict}
_SEQUENCES = (list, tuple, deque)
_MAX_WARNINGS_PER_VALUE = 10
_MAX_NAME_CHARACTERS = 30


class Difference(NamedTuple):
    """One way in which a value changes. The texts never quote a value, which may be secret."""

    kind: Literal["content", "declared", "class"]
    """`content`: something is lost. `declared`: the type asks for the change, as with a validator or an excluded field.

    `class`: only the class changes.
    """
    path: Path
    problem: str
    """Continues a sentence that begins with the path, and ends with the remedy."""

    def describe(self, root: str, *, hide_keys: bool = False) -> str:
        steps = (
            f".{step}" if isinstance(step, str) else "[…]" if hide_keys else f"[{step[0]!r}]" for step in self.path
        )
        return f"{root}{''.join(steps)} {self.problem}"

    @property
    def cause(self) -> Hashable:
        """The same for all items of a list, and for all keys of a dict that look like data instead of names."""
        return self.problem, *(step for step in self.path if isinstance(step, str) or _is_name(step[0]))


def refuse_losses(differences: list[Difference], root: str) -> None:
    """Raises ValueError if a value would lose content. Never call it for a result, whose work is done."""
    for difference in differences:
        if difference.kind == "content":
            raise ValueError(difference.describe(root))


def warn_of(
    differences: list[Difference],
    sender: Hashable,
    root: str,
    *,
    hide_keys: bool = False,
    at: CodeType | None = None,
) -> None:
    """Warns once for each cause and sender. `root` names the whole value in the message."""
    for difference in differences[:_MAX_WARNINGS_PER_VALUE]:
        warn_once((sender, difference.cause), difference.describe(root, hide_keys=hide_keys), at=at)


def with_masked_secret(differences: list[Difference]) -> list[Difference]:
    """Makes sure that a masked secret is reported. A comparison doesn't find one everywhere, for example in a set."""
    masked = _masked_secret(())
    if any(difference.problem == masked.problem for difference in differences):
        return differences
    return [masked._replace(problem=f"holds a value that {masked.problem}"), *differences]


class Comparison:
    """Compares two values, without recursion, because JSON may be nested more deeply than Python calls."""

    def __init__(self, unions: Callable[[], list[set[type]]]) -> None:
        """`unions` returns the classes of each union in the annotation. It is called only if a class has changed."""
        self._unions = unions
        self._pending: deque[tuple[Path, Any, Any]] = deque()
        self._found: dict[Hashable, Difference] = {}

    def run(self, sent: object, arrived: object) -> list[Difference]:
        """Returns the differences. Of several in the same field of a collection's items, it returns the first."""
        self._pending.append(((), sent, arrived))
        while self._pending:
            self._compare(*self._pending.popleft())
        return list(self._found.values())

    def _add(self, difference: Difference) -> None:
        fields = (step for step in difference.path if isinstance(step, str))
        self._found.setdefault((difference.problem, *fields), difference)

    def _queue(self, path: Path, children: Iterable[tuple[Any, Any, Any]], *, are_fields: bool = False) -> None:
        for key, sent, arrived in children:
            if type(sent) is not type(arrived) or type(sent) not in _JSON_SCALARS or sent != arrived:
                self._pending.append(((*path, key if are_fields else (key,)), sent, arrived))

    def _compare(self, path: Path, sent: Any, arrived: Any) -> None:
        if type(sent) is type(arrived):
            self._compare_contents(path, sent, arrived)
        elif not isinstance(sent, msgspec.Raw):
            self._compare_classes(path, sent, arrived)

    def _compare_classes(self, path: Path, sent: Any, arrived: Any) -> None:
        if plain_type := plain_type_of_numpy(type(sent)):
            sent = plain_type(sent)
        change = f"is sent as {type(sent).__name__}, but arrives as {type(arrived).__name__}"
        if arrived is None and isinstance(sent, float) and not math.isfinite(sent):
            problem = "is NaN or infinite, which JSON can't hold, and arrives as None: send None or a str instead"
            self._add(Difference("content", path, problem))
        elif is_secret(sent):
            # A serializer may have revealed the secret on purpose.
            if arrived and arrived in (ASTERISKS, str(sent)):
                self._add(_masked_secret(path))
        elif self._is_other_member_of_union(sent, arrived):
            self._add(_mistaken_member(path, change, are_records=is_record(sent) and is_record(arrived)))
        elif _is_equivalent(sent, arrived):
            self._compare_contents(path, sent, arrived)
        elif _is_declared_conversion(sent, arrived):
            self._compare_converted(path, sent, arrived)
        elif is_record(sent) and is_record(arrived):
            missing = (name for name in fields_of(sent) if name not in fields_of(arrived))
            lost = ", ".join(name for name in missing if not is_left_out(type(sent), name))
            loss = f", without {lost}" if lost else ""
            remedy = f"annotate it as {type(sent).__name__}, or as a union of classes with a Literal field"
            self._add(Difference("content" if lost else "class", path, f"{change}{loss}: {remedy}"))
            if not lost:
                self._compare_fields(path, sent, fields_of(arrived))
        else:
            remedy = "declare the type in the receiver's annotation, or convert the value yourself"
            self._add(Difference("content" if _is_garbled(sent, arrived) else "class", path, f"{change}: {remedy}"))
            self._compare_converted(path, sent, arrived)

    def _is_other_member_of_union(self, sent: object, arrived: object) -> bool:
        for members in self._unions():
            own_member = next((cls for cls in type(sent).__mro__ if cls in members), type(arrived))
            if type(arrived) in members and own_member is not type(arrived):
                return True
        return False

    def _compare_converted(self, path: Path, sent: Any, arrived: Any) -> None:
        """Looks for losses inside a value whose class has changed."""
        if _is_root_model(sent) or _is_root_model(arrived):
            self._pending.append((path, _without_root_model(sent), _without_root_model(arrived)))
        elif is_record(sent) and isinstance(arrived, Mapping):
            self._compare_fields(path, sent, _by_field_name(arrived, type(sent)))
        elif isinstance(sent, Mapping) and is_record(arrived):
            self._compare_keys_with_fields(path, _by_field_name(sent, type(arrived)), fields_of(arrived))
        elif isinstance(sent, (*_SEQUENCES, Set)) and isinstance(arrived, (*_SEQUENCES, Set)):
            self._compare_items(path, sent, arrived)

    def _compare_contents(self, path: Path, sent: Any, arrived: Any) -> None:
        if type(sent) not in _JSON_TYPES and is_record(sent):
            self._compare_fields(path, sent, fields_of(arrived))
        elif isinstance(sent, _SEQUENCES):
            self._compare_items(path, sent, arrived)
        elif isinstance(sent, Mapping):
            self._compare_entries(path, sent, arrived)
        elif not _are_equal(sent, arrived):
            self._add(_masked_secret(path) if is_secret(sent) else _changed(path))

    def _compare_fields(self, path: Path, sent: Any, arrived: Mapping[str, Any]) -> None:
        """Compares the fields of a record with those that arrive."""
        kept = []
        for name, value in fields_of(sent).items():
            if name not in arrived:
                self._add(_missing((*path, name), "declared" if is_left_out(type(sent), name) else "content"))
            elif not is_left_out(type(sent), name):
                kept.append((name, value, arrived[name]))
            elif not _are_equal(value, arrived[name]):
                self._add(_changed((*path, name)))
        self._queue(path, kept, are_fields=True)

    def _compare_keys_with_fields(self, path: Path, sent: Mapping[str, Any], arrived: Mapping[str, Any]) -> None:
        """Compares a dict with the record that it has become, whose class may leave out keys."""
        for name in sent:
            if name not in arrived:
                self._add(_missing((*path, name), "declared"))
        self._queue(path, ((name, sent[name], arrived[name]) for name in sent if name in arrived), are_fields=True)

    def _compare_items(self, path: Path, sent: Any, arrived: Any) -> None:
        if len(sent) != len(arrived):
            self._add(_changed(path))
        elif not isinstance(arrived, Set):
            self._queue(path, zip(range(len(sent)), sent, arrived, strict=True))

    def _compare_entries(self, path: Path, sent: Mapping[Any, Any], arrived: Mapping[Any, Any]) -> None:
        missing = [key for key in sent if key not in arrived]
        if missing and len(sent) == len(arrived):
            # JSON keeps the order of the keys, so each key can be paired with what it has become.
            self._compare_keys(path, sent, arrived)
            self._queue(path, zip(sent, sent.values(), arrived.values(), strict=True))
            return
        for key in missing:
            problem = "is lost, because another key has the same text in JSON: use str keys"
            at = (*path, (key,))
            self._add(_missing(at, "declared") if isinstance(key, str) else Difference("content", at, problem))
        self._queue(path, ((key, item, arrived[key]) for key, item in sent.items() if key in arrived))
        if len(arrived) > len(sent):
            self._add(_changed(path))

    def _compare_keys(self, path: Path, sent: Iterable[Any], arrived: Iterable[Any]) -> None:
        for key, new_key in zip(sent, arrived, strict=True):
            if _are_equal(key, new_key) or _is_declared_conversion(key, new_key):
                continue
            if type(key) is type(new_key):
                self._add(_changed((*path, (key,))))
                continue
            change = f"has {type(key).__name__} keys, which arrive as {type(new_key).__name__}"
            self._add(Difference("class", path, f"{change}: declare their type in the annotation, or use str keys"))


def _changed(path: Path) -> Difference:
    remedy = (
        "make sure that it is not excluded or private, and that no validator, alias, serializer or rounding changes it"
    )
    return Difference("declared", path, f"arrives with another value: {remedy}")


def _missing(path: Path, kind: Literal["content", "declared"]) -> Difference:
    return Difference(kind, path, "does not arrive: make it a field of the declared type, or leave it out")


def _masked_secret(path: Path) -> Difference:
    remedy = "use a plain str, and hide a payload with secret_payload=True"
    return Difference("content", path, f"is a secret that pydantic writes as asterisks: {remedy}")


def _mistaken_member(path: Path, change: str, *, are_records: bool) -> Difference:
    problem = f"{change}, because JSON doesn't tell these members of the union apart"
    if are_records:
        return Difference("content", path, f'{problem}: give each a field such as `kind: Literal["a"] = "a"`')
    return Difference("class", path, f"{problem}: annotate it with one of them")


def _is_garbled(sent: Any, arrived: Any) -> bool:
    """Whether a change of class has rounded an int, or has taken a str for base64."""
    return (type(sent), type(arrived)) in ((int, float), (str, bytes), (str, bytearray))


def _is_equivalent(sent: Any, arrived: Any) -> bool:
    """Whether the class that arrives serves as well, as str does for its subclasses, and float for int."""
    if is_record(sent) or is_record(arrived):
        return unparameterized(type(sent)) is unparameterized(type(arrived))
    if isinstance(sent, Mapping):
        return isinstance(arrived, Mapping)
    if isinstance(sent, _SEQUENCES):
        return isinstance(sent, type(arrived))
    return isinstance(sent, bool) == isinstance(arrived, bool) and _are_equal(sent, arrived)


def _is_declared_conversion(sent: Any, arrived: Any) -> bool:
    """Whether a plain value has become a richer one, which only an annotation brings about."""
    # A str that is sent for bytes is taken for base64, which its sender hardly meant.
    is_plain = type(sent) in _JSON_TYPES or type(sent) is tuple
    return is_plain and type(arrived) not in _JSON_TYPES and not isinstance(arrived, bytes | bytearray)


def _are_equal(sent: Any, arrived: Any) -> bool:
    if sent is arrived:
        return True
    if isinstance(sent, datetime) and isinstance(arrived, datetime):
        # `==` is false for any two time zones during the hour that a change of clocks repeats.
        return sent.replace(tzinfo=None) == arrived.replace(tzinfo=None) and sent.utcoffset() == arrived.utcoffset()
    if type(sent) is type(arrived):
        if isinstance(sent, float | Decimal) and str(sent) == str(arrived):
            # This covers NaN, which is not equal to itself.
            return True
        compares_by_identity = not any("__eq__" in vars(cls) for cls in type(sent).__mro__ if cls is not object)
        if compares_by_identity and hasattr(sent, "__dict__"):
            sent, arrived = vars(sent), vars(arrived)
    try:
        return bool(sent == arrived)
    except Exception:
        # For example, numpy compares arrays item by item, and refuses to reduce that to one answer.
        return repr(sent) == repr(arrived)


def _by_field_name(entries: Mapping[Any, Any], record_class: type) -> dict[str, Any]:
    names = field_names_by_alias(record_class)
    return {names.get(key, str(key)): item for key, item in entries.items()}


def _is_root_model(value: object) -> bool:
    return bool(getattr(type(value), "__pydantic_root_model__", False))


def _without_root_model(value: Any) -> Any:
    return value.root if _is_root_model(value) else value


def _is_name(key: object) -> bool:
    return isinstance(key, str) and key.isidentifier() and len(key) <= _MAX_NAME_CHARACTERS
