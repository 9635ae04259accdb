"""When CRDTs are over, as a node is asked for it and tells it."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta, timezone
from typing import Any

import pytest

import miso
from miso import _ends as ends
from miso import _places as places
from miso._lasting import Renewal, all_over
from miso._places import Ask, Place
from miso._wire import session_pb2 as wire

PLACE = Place.of("o", "n", places.PN_COUNTER)
END = wire.Expire(after_ms=500)


def parsed(operation: bytes | None) -> wire.Operation:
    assert operation is not None
    return wire.Operation.FromString(operation)


@pytest.mark.parametrize(("seconds", "after_ms"), [(0.001, 1), (0.029, 29), (60, 60_000)])
def test_times(seconds: float, after_ms: int) -> None:
    assert wire.Expire.FromString(ends.after(seconds)) == wire.Expire(after_ms=after_ms)


@pytest.mark.parametrize("seconds", [0, -1, 0.0005, float("nan"), float("inf"), 2**63])
def test_times_that_cannot_be(seconds: float) -> None:
    with pytest.raises(miso.InvalidRequest) as refused:
        ends.after(seconds)
    assert refused.value.field == "after_ms"


def test_moments_come_back() -> None:
    moment = datetime(2100, 1, 1, 2, 0, 0, 1_000, timezone(timedelta(hours=2)))
    assert wire.Expire.FromString(ends.at(moment)) == wire.Expire(at_ms=4_102_444_800_001)
    assert ends.moment(4_102_444_800_001) == moment
    assert ends.moment(0) is None
    latest = ends.moment(2**63 - 1)
    assert latest is not None
    assert latest.year == 9999


@pytest.mark.parametrize("moment", [datetime(2100, 1, 1), datetime(1970, 1, 1, tzinfo=UTC)])
def test_moments_that_cannot_be(moment: datetime) -> None:
    with pytest.raises(miso.InvalidRequest) as refused:
        ends.at(moment)
    assert refused.value.field == "at_ms"


def test_a_change_sets_the_end() -> None:
    map_place = Place.of("o", "n", places.OR_MAP)
    for make in (lambda: PLACE.subtract(2), lambda: map_place.remove_key("milk")):
        ask: Ask[Any] = make()
        Renewal(0.5).ask(ask)
        assert parsed(ask.operation) == wire.Operation(
            lasting=wire.Lasting(operation=parsed(make().encoded()), end=END)
        )


@pytest.mark.parametrize(
    "ask",
    [
        PLACE.size(),
        PLACE.rights(),
        PLACE.transfer("0" * 32, 1),
        PLACE.expire(ends.NEVER),
        PLACE.end(),
    ],
)
def test_nothing_else_does(ask: Ask[Any]) -> None:
    before = ask.operation
    Renewal(0.5).ask(ask)
    assert ask.operation is before


def test_a_field_has_an_end_of_its_own() -> None:
    visits = Place.of("o", "n", places.OR_MAP)
    ann = visits.lasting(ends.after(0.5)).field("ann", places.PN_COUNTER)
    added = wire.Operation(add=1)
    assert parsed(ann.add(1).operation) == wire.Operation(
        update_field=wire.UpdateField(
            field=ann.path[0],
            operation=wire.Operation(lasting=wire.Lasting(operation=added, end=END)),
        )
    )
    read = ann.end()
    assert parsed(read.operation) == wire.Operation(read_end=wire.ReadEnd(path=ann.path))
    assert not read.changes


def test_all_of_an_object_but_bounded_counters() -> None:
    entries = [miso.CrdtEntry(kind.name, kind.name) for kind in places.TYPES.values()]
    asks = all_over("o", entries, ends.after(0.5))
    assert {ask.crdt[2] for ask in asks} == set(places.TYPES) - {wire.BOUNDED_COUNTER}
    assert all(parsed(ask.operation) == wire.Operation(expire=END) for ask in asks)
