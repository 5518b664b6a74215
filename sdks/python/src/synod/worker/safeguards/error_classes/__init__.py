"""`except` and `isinstance` recognize a replayed error even if its module doesn't hold its class by name.

Some libraries create their exception classes at run time, and put them into no module.
"""

from collections.abc import Iterator


def search_class(path: str) -> type[Exception] | None:
    """Returns the exception class whose module and qualified name are `path`, if the process has exactly one."""
    matches = {cls for cls in _subclasses_of(Exception) if f"{cls.__module__}.{cls.__qualname__}" == path}
    # A class that has its base's name was derived for an earlier replay.
    matches = {cls for cls in matches if matches.isdisjoint(cls.__bases__)}
    return matches.pop() if len(matches) == 1 else None


def _subclasses_of(cls: type[Exception]) -> Iterator[type[Exception]]:
    for subclass in type.__subclasses__(cls):
        yield subclass
        yield from _subclasses_of(subclass)
