"""Ends that are set for more than one operation, or more than one CRDT."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import Any

from ._conditions import PREFIXES
from ._durations import Duration
from ._ends import after, lasting
from ._places import TYPES, Ask, Place, Planned
from .results import CrdtEntry

_EXPIRING = {kind.name: kind for kind in TYPES.values() if kind.can_expire}


class Renewal:
    """Sets with each change of content when the CRDT is over."""

    def __init__(self, ttl: Duration) -> None:
        self._end = after(ttl)

    def ask(self, ask: Ask[Any]) -> None:
        """Has an operation do so as well, if it is such a change."""
        if isinstance(ask, Planned):
            ask.adjustments.append(self.ask)
        elif ask.changes:
            ask.operation = lasting(ask.encoded(), self._end)


def all_over(object_id: str, entries: Iterable[CrdtEntry], end: bytes) -> Sequence[Ask[bool]]:
    """Sets the end of those CRDTs of an object that can have one."""
    return [place.expire(end) for place in _expiring(object_id, _ordinary(entries))]


def all_ends(object_id: str, entries: Sequence[CrdtEntry]) -> Sequence[Ask[datetime | None]]:
    """Reads the ends of the CRDTs of an object; of none where one of them cannot have any."""
    entries = _ordinary(entries)
    places = _expiring(object_id, entries)
    return [place.end() for place in places] if len(places) == len(entries) else []


def latest(moments: Sequence[datetime | None]) -> datetime | None:
    """The end of an object whose CRDTs have these."""
    return None if None in moments else max(filter(None, moments), default=None)


def _ordinary(entries: Iterable[CrdtEntry]) -> Sequence[CrdtEntry]:
    """Leaves out locks and the ids of ``once``, which keep their own TTLs."""
    return [entry for entry in entries if not entry.name.startswith(PREFIXES)]


def _expiring(object_id: str, entries: Iterable[CrdtEntry]) -> Sequence[Place]:
    return [
        Place.of(object_id, entry.name, _EXPIRING[entry.type])
        for entry in entries
        if entry.type in _EXPIRING
    ]
