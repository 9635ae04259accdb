"""The parts of the API for conditions that the conformance driver does not use."""

from __future__ import annotations

import asyncio
import pickle
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Any

import pytest
from mock_node import MockNode

import miso
from miso import _patches as patches
from miso import aio
from miso._conditions import absent, equal
from miso._places import DOCUMENT, LWW_REGISTER, OR_SET, PN_COUNTER, Place, Planned
from miso._requests import Gathering, Reporting
from miso._wire import session_pb2 as wire
from miso.elements import ANY, element_type
from pytest_miso import Function


@dataclass(frozen=True)
class Due:
    at: datetime


@dataclass(frozen=True)
class Item:
    id: int
    count: int = 0


def holds(order: Any, crdt: Any, value: Any) -> bool:
    return order.batch().require_equal(crdt, value).try_apply()


def test_concurrent_read_modify_writes_lose_nothing(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    text = order.lww_register("text", str)

    def append(_: int) -> None:
        while True:
            read = text.versioned()
            batch = order.batch().require_unchanged(text, read.version)
            batch.lww_register("text").assign((read.value or "") + "x")
            if batch.try_apply():
                return

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(append, range(20)))
    assert text.value() == "x" * 20


def test_expected_values_and_keys_are_encoded_by_their_types(node: miso.Miso) -> None:
    order, due = node.stateful_object("order"), Due(datetime(2027, 1, 2, tzinfo=UTC))
    register, field = order.lww_register("r", Due), order.or_map("m", Due).or_set(due, Due)
    register.assign(due)
    field.add(due)

    batch = order.with_ttl(60).batch().require_equal(register, due).require_equal(field, {due})
    assert batch.try_apply()
    assert not order.batch().require_absent(field).try_apply()
    assert field.versioned() == miso.Versioned({due}, order.or_map("m").versioned().version)
    assert order.with_ttl(60).lww_register("r", Due).versioned().value == due
    assert register.ttl() is None


@pytest.mark.parametrize("kind", ["lww_register", "max_register", "min_register", "document"])
@pytest.mark.parametrize("stored", [{"id": 1}, {"id": 1, "count": 0, "gone": True}])
def test_a_record_of_another_version_is_equal(node: miso.Miso, kind: str, stored: Any) -> None:
    order = node.stateful_object("order")
    raw, typed = getattr(order, kind)("r"), getattr(order, kind)("r", Item)
    assert not holds(order, typed, Item(1))
    (raw.set if kind == "document" else raw.assign)(stored)
    assert holds(order, typed, Item(1))
    assert not holds(order, typed, Item(1, 1))
    assert not holds(order, raw, {"id": 1, "count": 0})


def test_a_time_in_another_form_is_equal_with_asyncio(miso_function: Function) -> None:  # noqa: ARG001
    async def run() -> None:
        async with aio.connect() as node:
            order, at = node.stateful_object("order"), datetime(2027, 1, 2, 8, tzinfo=UTC)
            for stored in (at.timestamp(), "2027-01-02T13:00+05:00"):
                await order.lww_register("r").assign(stored)
                batch = order.batch()
                assert await batch.require_equal(batch.lww_register("r", datetime), at).try_apply()

    asyncio.run(run())


def test_the_forms_of_a_set_match_in_any_order_and_count_once(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    raw, typed = order.or_set("s"), order.or_set("s", Item)
    for stored in ({"id": 1}, {"id": 1, "gone": True}, {"id": 2}):
        raw.add(stored)
    assert holds(order, typed, [Item(2), Item(1)])
    assert not holds(order, typed, [Item(1)])
    raw.add("undecodable")
    assert not holds(order, typed, [Item(2), Item(1)])
    assert not holds(order, order.or_set("s", Item | None), [Item(2), Item(1), None])

    order.mv_register("mv").assign({"id": 1})
    assert holds(order, order.mv_register("mv", Item), [Item(1)])


@dataclass(frozen=True)
class Positive:
    count: int

    def __post_init__(self) -> None:
        assert self.count > 0


def test_a_stored_record_that_its_class_refuses_fails_the_condition(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    order.lww_register("r").assign({"count": 0})
    assert not holds(order, order.lww_register("r", Positive), Positive(1))


def test_the_forms_of_a_list_or_log_match_in_order(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    for id in (1, 1, 2):
        order.list_("list").push_back({"id": id})
        order.log("log").append({"id": id})
    for typed in (order.list_("list", Item), order.log("log", of=Item)):
        assert holds(order, typed, [Item(1), Item(1), Item(2)])
        assert not holds(order, typed, [Item(2), Item(1), Item(1)])
        assert not holds(order, typed, [Item(1), Item(2)])


def test_only_an_earlier_write_of_the_crdt_prevents_the_lookup(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    order.or_map("m").lww_register({"id": 7}).assign({"id": 1})
    field = order.or_map("m", Item).lww_register(Item(7), Item)

    batch = order.with_ttl(60).batch().require_unchanged(field, field.versioned().version)
    items = batch.or_map("m", Item)
    batch.pn_counter("other").add()
    items.contains(Item(7))
    items.lww_register(Item(7)).value()
    items.lww_register(Item(7)).ttl()
    batch.require_equal(field, Item(1)).require_equal(field, Item(1))
    items.lww_register(Item(7), Item).assign(Item(1))
    assert batch.require_equal(field, Item(1)).try_apply()


@pytest.mark.parametrize(("of", "value"), [(str, "a"), (int | str, 1), (None, {"id": 1})])
def test_a_value_with_one_form_is_compared_without_a_read(of: Any, value: Any) -> None:
    place = Place.of("", "r", LWW_REGISTER)
    assert not equal(place, element_type(of), value, is_written=False).is_planned


@pytest.mark.parametrize(("size", "is_read"), [(10_000, True), (10_001, False)])
def test_a_large_set_is_not_read(size: int, is_read: bool) -> None:
    call = equal(Place.of("", "s", OR_SET), element_type(Item), [Item(1)], is_written=False)
    assert isinstance(call, Planned)
    [count] = call.next_lookups(finds_variants=True)
    count.told = wire.Result(count=size)
    assert bool(call.next_lookups(finds_variants=True)) == is_read


def test_a_failed_condition_leaves_the_with_block(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    with pytest.raises(miso.ConditionFailed) as raised, order.batch() as batch:
        batch.require_equal(batch.pn_counter("sum"), 1).pn_counter("sum").add()
    copy = pickle.loads(pickle.dumps(raised.value))
    assert (copy.condition, copy.name) == ("equal", "sum")

    with pytest.raises(miso.InvalidRequest, match="must belong to the batch's object"):
        order.batch().require_absent(node.stateful_object("other").pn_counter("sum"))
    assert order.list() == []


def test_an_older_node_gets_no_condition(mock_node: MockNode) -> None:
    with miso.connect("f", host="127.0.0.1", port=mock_node.port) as client:
        shop = client.stateful_object()
        for call in (shop.batch().once("id", 1).try_apply, shop.pn_counter("n").versioned):
            with pytest.raises(miso.InvalidRequest, match="upgrade the node"):
                call()


def test_documents_need_revision_3() -> None:
    place = Place.of("", "d", DOCUMENT)
    asks = [place.expire(b""), place.renew(b"", ANY), patches.read_at(place, "", ANY)]
    assert {ask.revision for ask in asks} == {3}


def test_a_condition_raises_the_revision_of_any_batch() -> None:
    place = Place.of("", "n", PN_COUNTER)
    batch = Gathering("", Reporting(None, 1, "parent"))
    batch.add(place.stop_spreading())
    batch.add(absent(place))
    inquiry = batch.inquiry(1)
    assert inquiry is not None
    assert inquiry.revision == 3
