"""A result of an unknown or wrong type is an error, never a success or an empty value."""

from __future__ import annotations

from typing import Any

import pytest

import miso
from miso import _ends as ends
from miso import _places as places
from miso import _requests as requests
from miso._core.parts import joined
from miso._core.rules import Endings
from miso._core.watches import Watches
from miso._feeds import Feed, ObjectFeed, value_feed, watching_value
from miso._places import Ask, Place
from miso._scans import scan_of
from miso._wire import session_pb2 as wire
from miso.elements import ANY, encode

#: Field 99, a varint: a case that a later release might add to a oneof.
FUTURE = b"\x98\x06\x01"
UNKNOWN = wire.Result.FromString(FUTURE)
COUNTER = Place.of("o", "n", places.BOUNDED_COUNTER)
SET = Place.of("o", "n", places.OR_SET)
MAP = Place.of("o", "n", places.OR_MAP)


@pytest.mark.parametrize("result", [UNKNOWN, wire.Result(map=wire.MapContent())])
@pytest.mark.parametrize(
    "change",
    [
        COUNTER.add(1),
        COUNTER.transfer("0" * 32, 1),
        SET.add_element("a"),
        SET.remove_element("a"),
        SET.expire(ends.NEVER),
        MAP.remove_key("a"),
        MAP.field("a", places.LWW_REGISTER).assign(1),
        MAP.field("a", places.EW_FLAG).enable(True),
    ],
)
def test_a_change_is_unconfirmed(change: Ask[Any], result: wire.Result) -> None:
    with pytest.raises(miso.Unconfirmed, match="upgrade the SDK"):
        change.answer(result)


@pytest.mark.parametrize("result", [UNKNOWN, wire.Result(done=wire.Done())])
@pytest.mark.parametrize(
    "read",
    [
        COUNTER.value(places.read_count),
        COUNTER.rights(),
        SET.contains("a"),
        SET.size(),
        SET.end(),
        scan_of(SET, ANY, None, None, "").next(),
    ],
)
def test_a_read_is_unavailable(read: Ask[Any], result: wire.Result) -> None:
    with pytest.raises(miso.Unavailable, match="upgrade the SDK"):
        read.answer(result)


@pytest.mark.parametrize(
    ("inquiry", "error"),
    [
        (requests.delete_name("o", "n", 1), miso.Unconfirmed),
        (requests.delete_object("o", 1), miso.Unconfirmed),
        (requests.register(1), miso.Unconfirmed),
        (requests.unregister(1), miso.Unconfirmed),
        (requests.list_object("o", 1), miso.Unavailable),
        (requests.sync("o", 1, "site", 1), miso.Unavailable),
    ],
)
def test_a_request_fails(inquiry: requests.Inquiry[Any], error: type[Exception]) -> None:
    with pytest.raises(error):
        inquiry.answer(wire.Response.FromString(FUTURE))


@pytest.mark.parametrize("results", [[UNKNOWN], []])
def test_a_batch_is_unconfirmed(results: list[wire.Result]) -> None:
    gathering = requests.Gathering("o")
    gathering.add(SET.add_element("a"))
    inquiry = gathering.inquiry(1)
    assert inquiry is not None
    with pytest.raises(miso.Unconfirmed):
        inquiry.answer(wire.Response(batch=wire.BatchResults(results=results)))


def test_a_batch_fails_if_all_its_operations_are_rejected() -> None:
    gathering = requests.Gathering("o")
    gathering.add(SET.add_element("a"))
    gathering.add(SET.add_element("b"))
    inquiry = gathering.inquiry(1)
    assert inquiry is not None
    rejected = wire.Result(refusal=wire.Refusal(reason=wire.Refusal.UNAVAILABLE))
    with pytest.raises(miso.Unavailable):
        inquiry.answer(wire.Response(batch=wire.BatchResults(results=[rejected, rejected])))


def test_an_unknown_part_of_a_large_value_is_not_left_out() -> None:
    last = wire.Result(values=wire.ArrayValue(elements=[encode("a")]))
    with pytest.raises(miso.Unavailable):
        places.told_value(places.OR_SET, joined([UNKNOWN, last]))


def test_an_unknown_type_of_crdt_or_element_is_not_left_out() -> None:
    listed = wire.Response()
    listed.list.crdts.add(name="n", type=99)
    with pytest.raises(miso.WrongType):
        requests.list_object("o", 1).answer(listed)
    with pytest.raises(miso.WrongType):
        places.map_value([wire.Entry(field=wire.Field(key=encode("a"), type=99))], ANY)
    field = wire.Field(key=encode("a"), type=wire.GCOUNTER)
    with pytest.raises(miso.Unavailable):
        places.map_value([wire.Entry(field=field, value=UNKNOWN)], ANY)
    values = wire.ArrayValue(elements=[wire.Value.FromString(FUTURE)])
    with pytest.raises(miso.WrongType):
        places.OR_SET.read(wire.Result(values=values), ANY)


@pytest.mark.parametrize("place", [COUNTER, SET, MAP, MAP.field("a", places.G_COUNTER), None])
def test_a_watch_reports_no_value(place: Place | None) -> None:
    feed: Feed[Any] = ObjectFeed(list)
    if place is not None:
        feed = value_feed(place, ANY, list, None, False)
    feed.changed(wire.Change(name="n", type=wire.OR_SET, value=UNKNOWN))
    with pytest.raises(miso.Unavailable):
        feed.take()


def test_an_unknown_element_ends_only_its_watch() -> None:
    feed, watches = value_feed(SET, ANY, list, None, True), Watches(Endings("node:1"))
    watches.add(watching_value(1, SET, feed))
    watches.next_frame(1, 1_000)
    difference = wire.Difference(added=[wire.Value.FromString(FUTURE)])
    watches.changes(wire.Changes(watch=1, changes=[wire.Change(difference=difference)]))
    with pytest.raises(miso.WrongType):
        feed.take()
    assert watches.next_frame(1, 1_000) == wire.ClientFrame(unwatch=wire.Unwatch(watch=1))
