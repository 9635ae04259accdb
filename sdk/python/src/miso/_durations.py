"""Durations, which the API accepts as seconds or as ``timedelta``."""

from __future__ import annotations

from datetime import timedelta
from typing import SupportsFloat

from .errors import InvalidRequest

#: A number of seconds, or a ``timedelta``.
Duration = float | timedelta

#: Locks and sockets reject infinite timeouts, and ``poll`` those above 24 days.
LONGEST_TIMEOUT = 2_000_000.0


def seconds_of(field: str, duration: Duration) -> float:
    if isinstance(duration, timedelta):
        return duration.total_seconds()
    if isinstance(duration, int):
        return duration
    if isinstance(duration, SupportsFloat):
        return float(duration)
    raise InvalidRequest(
        field, f"{field}: expected a number of seconds or a timedelta, not {duration!r}"
    )
