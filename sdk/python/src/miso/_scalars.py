"""The stored forms of times, decimals and UUIDs, which all SDKs share. See ADR 0054."""

from __future__ import annotations

import math
import re
from collections.abc import Callable
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from fractions import Fraction
from typing import Any
from uuid import UUID

EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MICROSECOND = timedelta(microseconds=1)

#: A greater number counts milliseconds. This is the year 5138 in seconds, and 1973 in milliseconds.
MAX_SECONDS = 10**11

_STORED_TIME = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}000Z", re.ASCII)
_ISO_TIME = re.compile(r"([\d-]{10}T[\d:]{5,8})(?:\.(\d{1,9}))?(Z|[+-][\d:]{5,8})?(?:\[.+\])?")
_ISO_DURATION = re.compile(r"PT(?=.)(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?[\d.]+)S)?")


class TimeText(str):
    """An encoded point in time, as distinct from a str that only looks like one."""

    __slots__ = ()


class EnumName(str):
    """An encoded member of an enum."""

    __slots__ = ("position",)

    #: In the order of declaration.
    position: int


class ListParts(list[Any]):
    """An encoded list of a declared type, as distinct from a local date that was read untyped."""

    __slots__ = ()


class TupleParts(list[Any]):
    """An encoded tuple of a fixed length, as distinct from a list."""

    __slots__ = ()


class SetParts(list[Any]):
    """An encoded set, as distinct from a list."""

    __slots__ = ()


class LocalParts(list[int]):
    """An encoded local date or time, as distinct from a list of numbers."""

    __slots__ = ()


class SparseMembers(dict[str, Any]):
    """An encoded record that lacks some of its declared fields."""

    __slots__ = ("absent",)

    absent: list[str]


def _store_datetime(value: datetime) -> str | list[int]:
    if value.utcoffset() is None:
        return LocalParts(_store_date(value.date()) + _store_time(value.time()))
    utc = value.astimezone(UTC).replace(tzinfo=None)
    return TimeText(utc.isoformat(timespec="microseconds") + "000Z")


def read_datetime(plain: Any) -> datetime:
    if isinstance(plain, list):
        return datetime.combine(_read_date(plain[:3]), _read_time(plain[3:]))
    if not isinstance(plain, str):
        seconds = Fraction(repr(plain))
        return EPOCH + _duration(seconds if abs(seconds) < MAX_SECONDS else seconds / 1000)
    match = _ISO_TIME.fullmatch(plain)
    if match is None:
        raise ValueError("expected a time such as 2027-01-02T08:00:00Z")
    local, digits, offset = match.groups("")
    value = datetime.fromisoformat(local + offset)
    return value.replace(microsecond=int(digits.ljust(6, "0")[:6]))


def _store_date(value: date) -> list[int]:
    if isinstance(value, datetime):
        raise ValueError("the time of day would be lost")
    return LocalParts([value.year, value.month, value.day])


def _read_date(plain: Any) -> date:
    return date(*plain) if isinstance(plain, list) else date.fromisoformat(plain)


def _store_time(value: time) -> list[int]:
    if value.tzinfo is not None:
        raise ValueError("the time zone would be lost")
    parts = [value.hour, value.minute, value.second, value.microsecond * 1000]
    return LocalParts(parts[: 4 if value.microsecond else 3 if value.second else 2])


def _read_time(plain: Any) -> time:
    if not isinstance(plain, list):
        return time.fromisoformat(plain)
    hour, minute, second, nanosecond = plain + [0] * min(2, 4 - len(plain))
    return time(hour, minute, second, nanosecond // 1000)


def _store_duration(value: timedelta) -> int | float:
    return _store_decimal(Decimal(f"{value // _MICROSECOND}e-6"))


def _read_duration(plain: Any) -> timedelta:
    match = _ISO_DURATION.fullmatch(plain) if isinstance(plain, str) else None
    if match is None:
        return _duration(Fraction(repr(plain)))
    hours, minutes, seconds = map(Fraction, match.groups("0"))
    return _duration(hours * 3600 + minutes * 60 + seconds)


def _duration(seconds: Fraction) -> timedelta:
    return timedelta(microseconds=math.floor(seconds * 10**6))


def _store_decimal(value: Decimal) -> int | float:
    if value.is_finite():
        if -(2**63) <= value < 2**63 and value == value.to_integral_value():
            return int(value)
        if Decimal(repr(float(value))) == value:
            return float(value)
    raise ValueError("neither a 64-bit int nor a float has exactly this value; store it as a str")


#: The encoder and decoder of each class. They raise ValueError, TypeError or ArithmeticError.
SCALARS: dict[type, tuple[Callable[[Any], Any], Callable[[Any], Any]]] = {
    datetime: (_store_datetime, read_datetime),
    date: (_store_date, _read_date),
    time: (_store_time, _read_time),
    timedelta: (_store_duration, _read_duration),
    Decimal: (_store_decimal, lambda plain: Decimal(str(plain))),
    UUID: (str, lambda plain: UUID(str(plain))),
}


def as_older_typescript(text: str) -> str:
    """Returns a time as the TypeScript SDK of release 0.5 stored it, and other text unchanged."""
    return text.replace("000000Z", "Z") if _STORED_TIME.fullmatch(text) else text


def as_older_java(text: str) -> str | int | float:
    """Returns a time as the Java SDK of release 0.5 stored it, and other text unchanged."""
    if not _STORED_TIME.fullmatch(text):
        return text
    try:
        return _store_duration(read_datetime(text) - EPOCH)
    except ValueError:  # no number is exact
        return text.replace("000Z", "Z")
