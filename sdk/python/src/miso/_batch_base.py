"""The base class of the CRDTs in a batch or a pipeline."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any

from . import _ends as ends
from ._conditions import Versioned, read_versioned
from ._durations import Duration
from ._places import Outcome, Place
from ._requests import Collector
from .elements import ElementType


class _Gathered:
    __slots__ = ("_gathering", "_of", "_place")

    def __init__(self, gathering: Collector, place: Place, of: ElementType[Any]) -> None:
        self._gathering = gathering
        self._place = place
        self._of = of

    def value(self) -> Outcome[Any]:
        """Reads the value as part of the batch or the pipeline."""
        kind, of = self._place.kind, self._of
        return self._gathering.add(self._place.value(lambda told: kind.read(told, of)))

    def versioned(self) -> Outcome[Versioned[Any]]:
        """Reads the value together with its version. A pipeline rejects this operation."""
        kind, of = self._place.kind, self._of
        return read_versioned(self._gathering, self._place, lambda told: kind.read(told, of))

    def expire_after(self, seconds: Duration) -> Outcome[bool]:
        """Sets the TTL. A BoundedCounter rejects this operation."""
        return self._gathering.add(self._place.expire(ends.after(seconds)))

    def expire_at(self, moment: datetime) -> Outcome[bool]:
        return self._gathering.add(self._place.expire(ends.at(moment)))

    def persist(self) -> Outcome[bool]:
        return self._gathering.add(self._place.expire(ends.NEVER))

    def expires_at(self) -> Outcome[datetime | None]:
        return self._gathering.add(self._place.end())

    def ttl(self) -> Outcome[timedelta | None]:
        return self._gathering.add(self._place.ttl())

    def get_and_renew(self, ttl: Duration) -> Outcome[Any]:
        return self._gathering.add(self._place.renew(ends.after(ttl), self._of))
