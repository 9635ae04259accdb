"""The parts of the API for conditions that the conformance driver does not use."""

from __future__ import annotations

import pickle
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, datetime

import pytest
from mock_node import MockNode

import miso
from miso import _patches as patches
from miso._conditions import absent
from miso._places import DOCUMENT, PN_COUNTER, Place
from miso._requests import Gathering, Reporting
from miso.elements import ANY


@dataclass(frozen=True)
class Due:
    at: datetime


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
