"""Expiry times, as encoded Expire messages."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

from ._core.encoding import VARINTS
from ._durations import Duration, seconds_of
from .errors import InvalidRequest

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_MILLISECOND = timedelta(milliseconds=1)
#: That a datetime can tell; nodes have later ones.
_LATEST = (datetime.max.replace(tzinfo=UTC) - _EPOCH) // _MILLISECOND

#: Removes the expiry time.
NEVER = b""

#: The tags of the writes that change no content (the first byte of each): Operation.transfer,
#: expire, lasting, renewing, spread and condition.
_WITHOUT_TTL = b"\x4a\x62\x6a\x92\xc2\xd2"


def lasting(operation: bytes, end: bytes) -> bytes:
    """Adds an expiry time to an encoded write, if that changes content."""
    if operation[0] in _WITHOUT_TTL:
        return operation
    body = b"".join((b"\x0a", VARINTS[len(operation)], operation, b"\x12", VARINTS[len(end)], end))
    return b"\x6a" + VARINTS[len(body)] + body


def after(ttl: Duration) -> bytes:
    seconds = seconds_of("after_ms", ttl)
    if not 0.001 <= seconds < 2**63 / 1000:
        raise InvalidRequest(
            "after_ms", f"after_ms: the TTL must be from 0.001 s to 2**63 ms, not {seconds} s"
        )
    return b"\x08" + VARINTS[round(seconds * 1000)]


def at(moment: datetime) -> bytes:
    if not isinstance(moment, datetime):
        raise InvalidRequest(
            "at_ms", f"at_ms: expected a datetime, not {moment!r}; use expire_after() for a TTL"
        )
    if moment.utcoffset() is None:
        raise InvalidRequest(
            "at_ms", f"at_ms: {moment} has no time zone; add one, such as tzinfo=timezone.utc"
        )
    at_ms = (moment - _EPOCH) // _MILLISECOND
    if at_ms <= 0:
        raise InvalidRequest("at_ms", f"at_ms: the expiry time must be after 1970, not {moment}")
    return b"\x10" + VARINTS[at_ms]


def remaining(at_ms: int) -> timedelta | None:
    """Returns the time until an expiry time by this machine's clock."""
    end = moment(at_ms)
    return None if end is None else max(end - datetime.now(UTC), timedelta())


def moment(at_ms: int) -> datetime | None:
    """What a node tells as the end."""
    return _EPOCH + min(at_ms, _LATEST) * _MILLISECOND if at_ms else None
