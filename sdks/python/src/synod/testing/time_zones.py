"""Reads the time zones that a coordinator accepts: offsets, and names of the IANA database in upper or lower case."""

import contextlib
import functools
import re
from datetime import datetime, timezone, tzinfo
from typing import cast
from zoneinfo import ZoneInfo, available_timezones

from synod.testing.validation import invalid


def read_time_zone(name: str) -> tzinfo:
    if name.upper() in ("", "UTC"):
        return timezone.utc
    if re.fullmatch(r"[-+]\d\d(:?\d\d)?", name):
        with contextlib.suppress(ValueError):
            return cast(tzinfo, datetime.strptime(name.ljust(len("+0000"), "0"), "%z").tzinfo)
    if name.lower() not in _zone_names():
        advice = "give a name such as Europe/Berlin or an offset such as +05:30, or install the package tzdata"
        raise invalid("spec.time_zone", f"is {name!r}, which this system doesn't know: {advice}")
    return ZoneInfo(_zone_names()[name.lower()])


def check_time_zone(name: str) -> None:
    """Leaves the check to the cluster on a system without a database of time zones, such as Windows."""
    if name and _zone_names():
        read_time_zone(name)


@functools.cache
def _zone_names() -> dict[str, str]:
    return {name.lower(): name for name in available_timezones()}
