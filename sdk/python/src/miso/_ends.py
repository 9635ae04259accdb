"""When CRDTs are over."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone

from ._durations import Duration, seconds_of
from ._wire import session_pb2 as wire
from .errors import InvalidRequest

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_MILLISECOND = timedelta(milliseconds=1)
#: That a datetime can tell; nodes have later ones.
_LATEST = (datetime.max.replace(tzinfo=timezone.utc) - _EPOCH) // _MILLISECOND

#: It stays.
NEVER = wire.Expire()

#: No changes of content.
_OTHERS = {"expire", "lasting", "transfer"}


def lasting(operation: wire.Operation, end: wire.Expire) -> wire.Operation:
    """The change with an end, if it is one of content."""
    if operation.WhichOneof("kind") in _OTHERS:
        return operation
    return wire.Operation(lasting=wire.Lasting(operation=operation, end=end))


def after(ttl: Duration) -> wire.Expire:
    seconds = seconds_of("after_ms", ttl)
    if not 0.001 <= seconds < 2**63 / 1000:
        raise InvalidRequest(
            "after_ms", f"after_ms: the TTL must be from 0.001 s to 2**63 ms, not {seconds} s"
        )
    return wire.Expire(after_ms=round(seconds * 1000))


def at(moment: datetime) -> wire.Expire:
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
    return wire.Expire(at_ms=at_ms)


def moment(at_ms: int) -> datetime | None:
    """What a node tells as the end."""
    return _EPOCH + min(at_ms, _LATEST) * _MILLISECOND if at_ms else None
