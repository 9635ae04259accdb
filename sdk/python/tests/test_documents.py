"""Documents as dataclasses, pydantic models and dicts."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime, time
from typing import Any, NamedTuple

import pydantic
import pytest

import miso
from miso import _patches as patches
from miso import aio
from miso._places import DOCUMENT, Place
from miso._wire import session_pb2 as wire
from miso.elements import ANY, decode, element_type
from pytest_miso import Function

AT = datetime(2027, 1, 2, tzinfo=UTC)


@dataclass
class Alarm:
    text: str
    at: datetime


@dataclass
class Device:
    online: bool = True
    restarts: int = 0
    alarms: list[Alarm] = field(default_factory=list)


class AlarmModel(pydantic.BaseModel):
    text: str
    at: datetime


class DeviceModel(pydantic.BaseModel):
    online: bool = True
    restarts: int = 0
    alarms: list[AlarmModel] = []


def test_an_update_sends_only_the_members_that_differ() -> None:
    stored = {"same": "x", "inner": {"same": 1, "n": 1, "gone": 1}}
    old = stored | {"fresh": {"a": 1, "b": 1}}
    new = {"same": "x", "inner": {"same": 1.0, "n": True}, "fresh": {"a": 1, "b": 2}}
    ask = patches.change(Place.of("", "d", DOCUMENT), ANY, stored, old, new)
    [operation] = decode(wire.Operation.FromString(ask.encoded()).patch)
    assert operation["old"] == {"inner": {"n": 1, "gone": 1}, "fresh": {"a": 1, "b": 1}}
    assert operation["value"] == {"inner": {"n": True}, "fresh": {"a": 1, "b": 2}}


@dataclass
class Shift:
    day: date
    breaks: dict[str, list[time]]
    desks: list[int]


class ShiftModel(pydantic.BaseModel):
    day: date
    breaks: dict[str, list[time]]
    desks: list[int]


@pytest.mark.parametrize("of", [Shift, ShiftModel])
def test_an_update_tells_local_times_from_lists_of_numbers(of: Any) -> None:
    old = {"day": [2027, 1, 15], "breaks": {"a/b": [[8, 0]]}, "desks": [8, 0]}
    result = of(day=date(2027, 1, 31), breaks={"a/b": [time(9)]}, desks=[9, 0])
    ask = patches.change(Place.of("", "d", DOCUMENT), element_type(of), old, old, result)
    [operation] = decode(wire.Operation.FromString(ask.encoded()).patch)
    assert sorted(operation["whole"]) == ["/breaks/a~1b/0", "/day"]
    assert operation["shapes"] == {"/desks": "list"}


def test_an_untyped_update_declares_no_list_because_it_may_be_a_date() -> None:
    old, result = {"day": [2027, 1, 15]}, {"day": [2027, 1, 31]}
    of = element_type(dict[str, Any])
    ask = patches.change(Place.of("", "d", DOCUMENT), of, old, old, result)
    [operation] = decode(wire.Operation.FromString(ask.encoded()).patch)
    assert "shapes" not in operation


class Leg(NamedTuple):
    start: str
    end: str


@dataclass
class Trip:
    leg: tuple[str, str] | None
    legs: list[tuple[str, str]]
    stops: tuple[str, ...]
    seats: set[int]


class TripModel(pydantic.BaseModel):
    leg: Leg | None
    legs: list[tuple[str, str]]
    stops: tuple[str, ...]
    seats: set[int]


@pytest.mark.parametrize("of", [Trip, TripModel])
def test_an_update_marks_sets_and_tuples_of_a_fixed_length(of: Any) -> None:
    old = {"leg": None, "legs": [], "stops": [], "seats": []}
    result = of(leg=("a", "b"), legs=[("a", "b")], stops=("a", "b"), seats={1})
    ask = patches.change(Place.of("", "d", DOCUMENT), element_type(of), old, old, result)
    [operation] = decode(wire.Operation.FromString(ask.encoded()).patch)
    assert operation["shapes"] == {"/leg": "tuple", "/legs/0": "tuple", "/seats": "orderedSet"}


@pytest.mark.parametrize(("of", "alarm"), [(Device, Alarm), (DeviceModel, AlarmModel)])
def test_an_update_keeps_the_fields_that_its_type_lacks(
    node: miso.Miso, of: Any, alarm: Any
) -> None:
    shop = node.stateful_object()
    plain, device = shop.document("state"), shop.document("state", of)
    plain.set({"online": True, "firmware": "2"})
    device.append("/alarms", alarm(text="hot", at=AT))
    plain.set_at("/alarms/0/level", 3)

    def cool_down(value: Any) -> Any:
        value.online = False
        value.alarms.insert(0, alarm(text="cold", at=AT))
        return value

    assert device.update(cool_down) == device.value()
    paths = ["/online", "/firmware", "/alarms/0/text", "/alarms/1/level", "/restarts"]
    assert [plain.get_at(path) for path in paths] == [False, "2", "cold", 3, None]
    assert plain.get_at("/alarms/1", alarm) == alarm(text="hot", at=AT)


def test_concurrent_updates_lose_nothing(miso_function: Function) -> None:  # noqa: ARG001
    async def run() -> None:
        async with aio.connect() as node:
            shop = node.stateful_object()
            device = shop.with_ttl(60).document("state", Device)
            assert await device.update(lambda _: pytest.fail("called")) is None
            assert await shop.list() == []
            await asyncio.gather(
                *(
                    device.update(lambda d: replace(d, restarts=d.restarts + 1), Device())
                    for _ in range(8)
                )
            )
            assert await device.value() == Device(restarts=8)
            assert await device.ttl() is not None
            assert await shop.list() == [miso.CrdtEntry("state", "Document")]

    asyncio.run(run())


def test_an_update_that_always_loses_gives_up(node: miso.Miso) -> None:
    document = node.stateful_object().document("state")
    document.set({"n": 0})
    with pytest.raises(miso.ConditionFailed, match="100 attempts"):
        document.update(lambda d: d | {"lost": document.increment("/n")})
    with pytest.raises(miso.InvalidRequest, match="must return the new value"):
        document.update(lambda d: d.update(lost=True))
    assert document.value() == {"n": 100}


def test_a_default_is_written_only_where_nothing_is(node: miso.Miso) -> None:
    shop = node.stateful_object()
    document = shop.document("state")
    with pytest.raises(miso.InvalidRequest):
        document.set_default_at("/n", 0)
    document.set({"n": 1})
    document.set_default_at("/n", 0)
    document.set_default_at("/default", Alarm("hot", AT))
    document.set_at("/assigned", Alarm("hot", AT))
    with shop.batch() as batch:
        batch.document("state").set_default_at("/n", 0)
        batch.document("state").set_default_at("/m", 2)
    alarm = document.get_at("/assigned")
    assert document.value() == {"n": 1, "m": 2, "default": alarm, "assigned": alarm}


def test_paths_are_edited_in_a_batch_that_a_watch_sees_as_one_change(node: miso.Miso) -> None:
    shop = node.stateful_object()
    document, before = shop.document("state"), {"n": 1, "tags": ["b"], "old": True}
    document.set(before)
    with document.watch() as watch:
        assert watch.next(30) == before
        with shop.batch().require_equal(document, before) as batch:
            state = batch.document("state")
            total = state.increment("/n", 1.5)
            state.append("/tags", "c")
            state.insert("/tags", 0, "a")
            state.set_at("/a~1b", None)
            state.remove("/old")
        assert total.result() == 2.5
        assert watch.next(30) == {"n": 2.5, "tags": ["a", "b", "c"], "a/b": None}

    for bad in (
        lambda: document.set_at("n", 1),
        lambda: document.get_at("/~2"),
        lambda: document.set_at("/n", object()),
        lambda: document.insert("/tags", -1, 1),
        lambda: document.set_at("/no/such", 1),
        lambda: document.set(None),
    ):
        with pytest.raises(miso.InvalidRequest):
            bad()
