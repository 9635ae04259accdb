"""The parts of the API for conditions that the conformance driver does not use."""

from __future__ import annotations

import asyncio
import pickle
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Any

import pytest
from mock_node import MockNode

import miso
from miso import _patches as patches
from miso import aio
from miso._conditions import absent
from miso._places import DOCUMENT, PN_COUNTER, Place
from miso._requests import Gathering, Reporting
from miso._wire import session_pb2 as wire
from miso.batches import BatchCrdts
from miso.elements import ANY, encode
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


def test_a_comparison_follows_reads_conditions_and_writes_of_its_batch(node: miso.Miso) -> None:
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


def test_a_comparison_follows_the_writes_of_its_batch_to_a_set(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    for stored in ({"id": 1}, {"id": 2}, {"id": 3, "gone": True}, {"id": 4}, {"id": 5}):
        order.or_set("s").add(stored)
    batch = order.with_ttl(60).batch()
    items = batch.or_set("s", Item)
    items.add(Item(6))
    items.add(Item(2))  # the node finds the stored form
    items.add(Item(3))  # it does not, so the set gets a second form
    items.remove(Item(4))
    items.remove(Item(5))
    items.add(Item(5))
    batch.require_equal(items, [Item(id) for id in (1, 2, 3, 5, 6)])
    assert batch.try_apply()

    order.or_set("popped").add({"id": 1})
    order.or_set("popped").add({"id": 2})
    for left, is_equal in ((Item(1), False), (Item(2), True)):
        batch = order.batch()
        batch.or_set("popped").pop()
        assert batch.require_equal(batch.or_set("popped", Item), [left]).try_apply() == is_equal


def test_a_comparison_follows_the_writes_of_its_batch_to_a_list_or_log(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    for stored in ({"id": 1}, {"id": 1, "gone": True}, {"id": 2}):
        order.list_("list").push_back(stored)
        order.log("log").append(stored)
    batch = order.batch()
    items, log = batch.list_("list", Item), batch.log("log", 3, Item)
    items.pop_front()
    items.push_front(Item(0))
    items.push_back(Item(1))
    log.append(Item(3))
    batch.require_equal(items, [Item(0), Item(1), Item(2), Item(1)])
    assert batch.require_equal(log, [Item(1), Item(2), Item(3)]).try_apply()


def test_a_comparison_follows_the_writes_of_its_batch_to_registers(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    for key in ("kept", "assigned", "removed"):
        order.or_map("m").lww_register(key).assign({"id": 1})
    order.max_register("max").assign({"id": 2})
    batch = order.batch()
    fields, greatest = batch.or_map("m"), batch.max_register("max", Item)
    fields.lww_register("kept", Item).assign_if_absent(Item(1))
    fields.lww_register("assigned", Item).assign(Item(1))
    fields.remove("removed")
    fields.lww_register("removed").assign_if_absent({"id": 1, "gone": True})
    greatest.assign(Item(1))
    for key in ("kept", "assigned", "removed"):
        batch.require_equal(fields.lww_register(key, Item), Item(1))
    assert batch.require_equal(greatest, Item(2)).try_apply()

    batch = order.batch()
    batch.or_map("m").lww_register("kept", Item).assign(Item(2))
    assert not batch.require_equal(
        order.or_map("m").lww_register("kept", Item), Item(1)
    ).try_apply()


@dataclass
class Cart:
    items: list[Item]
    total: int = 0
    note: str | None = None
    state: str = "new"


def test_a_comparison_follows_the_edits_of_its_batch_to_a_document(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    order.document("d").set({"items": [{"id": 1}, {"id": 2}], "note": None, "a/b": 1, "gone": 1})
    batch = order.batch()
    cart = batch.document("d", Cart)
    cart.increment("/total", 2)
    cart.remove("/items/0")
    cart.remove("/a~1b")
    cart.append("/items", Item(3))
    cart.insert("/items", 0, Item(4))
    cart.set_at("/items/1/count", 7)
    cart.set_default_at("/note", "ignored")
    cart.set_default_at("/state", "new")
    assert batch.require_equal(cart, Cart([Item(4), Item(2, 7), Item(3)], 2)).try_apply()

    batch = order.batch()
    batch.document("d").increment("/items")
    with pytest.raises(miso.InvalidRequest):
        batch.require_equal(order.document("d", Cart), Cart([])).apply()


def test_the_values_of_a_map_are_equal_as_their_type_reads_them(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    fields, of = order.or_map("m"), Item | set[Item] | dict[str, Item] | int
    fields.lww_register("register").assign({"id": 1})
    fields.or_set("set").add({"id": 1, "gone": True})
    fields.or_map("map").lww_register("inner").assign({"id": 1})
    fields.pn_counter("counter").add(2)
    values = {"register": Item(1), "set": {Item(1)}, "map": {"inner": Item(1)}, "counter": 2}
    assert order.batch().require_equal(fields, values, of).try_apply()
    for other in (values | {"register": Item(2)}, values | {"more": 1}, {"register": Item(1)}):
        assert not order.batch().require_equal(fields, other, of).try_apply()

    batch = order.batch()
    batch.or_map("m").or_set("set", Item).add(Item(2))
    batch.or_map("m").pn_counter("counter").add()
    batch.or_map("m").remove("map")
    values = {"register": Item(1), "set": {Item(1), Item(2)}, "counter": 3}
    assert batch.require_equal(fields, values, of).try_apply()
    with pytest.raises(miso.InvalidRequest, match="only for the values of a map"):
        order.batch().require_equal(order.lww_register("r"), Item(1), Item)


def test_keys_and_members_are_equal_in_another_form(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    first, second = (datetime(2027, 1, day, tzinfo=UTC) for day in (1, 2))
    order.sorted_set("due").put("2027-01-01T00:00:00.000Z", 1)
    order.or_map("m").pn_counter("2027-01-01T05:00+05:00").add()
    due, counts = order.sorted_set("due", datetime), order.or_map("m", datetime)
    for crdt in (due, counts):
        assert holds(order, crdt, {first: 1})
        assert not holds(order, crdt, {first: 2})
        assert not holds(order, crdt, {second: 1})

    batch = order.batch()
    batch.sorted_set("due", datetime).add(first, 1)
    batch.sorted_set("due", datetime).put(second, 5)
    batch.or_map("m", datetime).pn_counter(first).add()
    batch.require_equal(due, {first: 2, second: 5})
    assert batch.require_equal(counts, {first: 2}).try_apply()


def test_two_expected_forms_of_one_key_do_not_match_one_entry(node: miso.Miso) -> None:
    order, at = node.stateful_object("order"), datetime(2027, 1, 1, tzinfo=UTC)
    order.sorted_set("due").put("2027-01-01T00:00:00.000Z", 1)
    due = order.sorted_set("due", datetime)
    assert holds(order, due, {"2027-01-01T05:00+05:00": 1})
    assert not holds(order, due, {at: 2, "2027-01-01T05:00+05:00": 1})
    with pytest.raises(miso.InvalidRequest, match="two keys"):
        holds(order, due, {at: 2, "2027-01-01T00:00:00.000000000Z": 1})


@pytest.mark.parametrize(("year", "ids"), [(2000, [2]), (3000, [1, 2])])
def test_a_comparison_follows_an_expiry_time(node: miso.Miso, year: int, ids: list[int]) -> None:
    order = node.stateful_object("order")
    order.or_set("s").add({"id": 1})
    batch = order.batch()
    batch.or_set("s").expire_at(datetime(year, 1, 1, tzinfo=UTC))
    batch.or_set("s").add({"id": 2})
    assert batch.require_equal(batch.or_set("s", Item), [Item(id) for id in ids]).try_apply()


def test_an_element_that_its_batch_adds_in_two_forms_counts_once(node: miso.Miso) -> None:
    batch = node.stateful_object("order").batch()
    batch.or_set("s").add({"id": 1})
    items = batch.or_set("s", Item)
    items.add(Item(1))
    assert batch.require_equal(items, {Item(1)}).try_apply()


def test_the_writes_before_a_comparison_are_applied_once_or_not_at_all(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    items = order.list_("list", Item)
    for expected in (2, 1):
        batch = order.batch()
        batch.list_("list").push_back({"id": 1})
        assert batch.require_equal(items, [Item(expected)]).try_apply() == (expected == 1)
    assert order.list_("list").pop_front() == {"id": 1}
    assert items.size() == 0


def test_the_writes_before_a_comparison_keep_their_results(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    for id in (1, 2):
        order.list_("list").push_back({"id": id})
    batch = order.batch()
    items = batch.list_("list", Item)
    popped, renewed, size = items.pop_front(), items.get_and_renew(60), items.push_back(Item(3))
    batch.require_equal(items, [Item(2), Item(3)]).apply()
    assert (popped.result(), renewed.result(), size.result()) == (Item(1), [Item(2)], 2)


@pytest.mark.parametrize(("id", "error"), [(1, miso.InvalidRequest), (2, miso.ConditionFailed)])
def test_the_first_operation_that_fails_gives_the_error(
    node: miso.Miso, id: int, error: type[Exception]
) -> None:
    order = node.stateful_object("order")
    order.document("d").set({"id": 1})
    batch = order.batch()
    document = batch.document("d", Item)
    batch.require_equal(document, Item(id))
    document.append("/id", 1)
    with pytest.raises(error):
        batch.require_equal(document, Item(id)).apply()


def test_a_map_with_one_large_set_is_refused(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    for i in range(100):
        order.or_map("m").or_set("a").add(f"{i}{'x' * 1000}")
    with pytest.raises(miso.LimitExceeded, match="require its version"):
        order.batch().require_equal(order.or_map("m"), {"a": [Item(1)]}, list[Item]).apply()


def test_a_str_key_is_encoded_with_its_type_unless_that_rejects_it(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    prefixed = miso.ElementType("user:".__add__, lambda stored: stored.removeprefix("user:"))
    order.or_map("m", prefixed).pn_counter("ann").add()
    order.sorted_set("s", prefixed).put("ann", 1)
    for crdt in (order.or_map("m", prefixed), order.sorted_set("s", prefixed)):
        assert holds(order, crdt, {"ann": 1})
        assert not holds(order, crdt, {"user:ann": 1})

    days = order.sorted_set("days", miso.ElementType(date.isoformat, date.fromisoformat))
    days.put(date(2027, 1, 2), 1)
    assert holds(order, days, {"2027-01-02": 1})
    with pytest.raises(miso.InvalidRequest):
        holds(order, order.sorted_set("days", datetime), {1: 1})


def test_one_preview_has_the_earlier_writes_to_the_compared_names() -> None:
    batch = BatchCrdts("o").delivery().once("id", 60)
    items, register = batch.or_set("s", Item), batch.lww_register("r", Item)
    batch.or_set("s").add("earlier")
    batch.pn_counter("s").add()
    batch.pn_counter("other").add()
    items.size()
    batch.require_absent(items).require_equal(items, [Item(1)])
    batch.or_set("s").add("later")
    register.assign(Item(1))
    batch.require_equal(register, Item(1))

    preview = batch._batch.preview(1)
    assert preview is not None
    assert (preview.changes, preview.revision, preview.timeout) == (False, 3, 1)
    assert not preview.request.batch.HasField("delivery")
    request = wire.Operation(condition=wire.Condition(preview=True))
    assert [(each.name, each.operation) for each in preview.request.batch.operations] == [
        ("s", wire.Operation(add_element=encode("earlier"))),
        ("s", wire.Operation(add=1)),
        ("s", request),
        ("r", wire.Operation(assign=encode({"id": 1, "count": 0}))),
        ("r", request),
    ]


@pytest.mark.parametrize("count", [0, 1])
def test_a_failed_preview_is_never_unconfirmed(count: int) -> None:
    batch = BatchCrdts("o")
    preview = batch.require_equal(batch.lww_register("r", Item), Item(1))._batch.preview(1)
    assert preview is not None
    lost = wire.Result(refusal=wire.Refusal(reason=wire.Refusal.INTERNAL))
    with pytest.raises(miso.Unavailable, match="was not sent"):
        preview.answer(wire.Response(batch=wire.BatchResults(results=[lost] * count)))


def test_a_batch_that_is_cancelled_in_its_preview_is_not_sent(miso_function: Function) -> None:  # noqa: ARG001
    async def run() -> None:
        async with aio.connect() as node:
            order = node.stateful_object("order")
            batch = order.delivery().batch()
            assigned = batch.lww_register("r").assign({"id": 1})
            batch.require_equal(batch.lww_register("r", Item), Item(1))
            applying = asyncio.create_task(batch.apply())
            await asyncio.sleep(0)
            applying.cancel()
            await asyncio.wait([applying])
            with pytest.raises(miso.Unavailable, match="was not sent"):
                assigned.result()
            with pytest.raises(miso.Unavailable, match="was not sent"):
                await batch.report()
            assert await order.list() == []

    asyncio.run(run())


@pytest.mark.parametrize(("of", "value"), [(str, "a"), (int | str, 1), (None, {"id": 1})])
def test_a_value_with_one_form_is_compared_without_a_preview(of: Any, value: Any) -> None:
    batch = BatchCrdts("o")
    batch.require_equal(batch.lww_register("r", of), value)
    assert batch._batch.planned() == []
    assert batch._batch.preview(1) is None


def test_a_failed_condition_leaves_the_with_block(node: miso.Miso) -> None:
    order = node.stateful_object("order")
    with pytest.raises(miso.ConditionFailed) as raised, order.batch() as batch:
        batch.require_equal(batch.pn_counter("sum"), 1).pn_counter("sum").add()
    copy = pickle.loads(pickle.dumps(raised.value))
    assert (copy.condition, copy.name) == ("equal", "sum")

    with pytest.raises(miso.InvalidRequest, match="must belong to the batch's object"):
        order.batch().require_absent(node.stateful_object("other").pn_counter("sum"))
    assert order.list() == []


def test_a_batch_and_a_deletion_follow_the_calls_of_earlier_tasks(miso_function: Function) -> None:  # noqa: ARG001
    async def run() -> None:
        async with aio.connect() as node:
            order = node.stateful_object("order")
            tags = order.or_set("s")
            for count in (1, 2, 1, 3, 3000):
                batch = order.batch()
                size = batch.or_set("s").size()
                await asyncio.gather(*map(tags.add, range(count)), batch.apply())
                assert size.result() == count
                await asyncio.gather(tags.add("last"), order.delete())
                assert await tags.size() == 0

    asyncio.run(run())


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
