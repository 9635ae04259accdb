"""The operations of revision 1 with a real daemon. The conformance kit covers their conflicts."""

from __future__ import annotations

import asyncio
import copy
import json
import pickle
from collections.abc import Callable
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

import pytest

import miso
from miso import aio
from pytest_miso import Function

#: Two of these fill a page.
LARGE = [letter * 30_000 for letter in "abcde"]


@dataclass(frozen=True)
class Job:
    id: int


def test_scans_continue_across_pages_in_both_directions_up_to_their_limit(node: miso.Miso) -> None:
    shop = node.stateful_object()
    board, jobs, log, tags = shop.sorted_set("a"), shop.list_("b"), shop.log("c"), shop.or_set("d")
    for each in LARGE:
        board.put(each, 1)
        jobs.push_back(each)
        log.append(each)
        tags.add(each)
    for reverse, limit in [(False, None), (False, 3), (False, 4), (True, 3), (True, 2**32)]:
        expected = sorted(LARGE, reverse=reverse)[:limit]
        assert [member for member, _ in board.scan(reverse=reverse, limit=limit)] == expected
        assert list(jobs.scan(reverse=reverse, limit=limit)) == expected
        assert [entry.value for entry in log.scan(reverse=reverse, limit=limit)] == expected
        assert list(tags.scan(reverse=reverse, limit=limit)) == expected
    assert (jobs.value(), jobs.value().size) == (LARGE[:2], 5)
    with shop.batch() as batch:
        fitting, too_many = batch.list_("b").last(2), batch.list_("b").last(3)
    assert fitting.result() == LARGE[3:]
    with pytest.raises(miso.LimitExceeded, match="only 2 of 3"):
        too_many.result()


def test_names_and_objects_are_listed_across_pages(
    node: miso.Miso, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("miso._listings.PAGE_LIMIT", 2)
    names = [f"many/{number}" for number in range(5)]
    for name in [*names, "other"]:
        node.stateful_object("names").g_counter(name).add()
        node.stateful_object(name).g_counter("n").add()
    assert [entry.name for entry in node.stateful_object("names").scan_names("many/")] == names
    assert sorted(node.scan_objects("many/")) == names


def test_a_pipeline_has_the_new_operations(node: miso.Miso) -> None:
    with node.pipeline() as pipeline:
        shop = pipeline.stateful_object()
        board, jobs, feed = shop.sorted_set("a"), shop.list_("b", Job), shop.log("c", 1)
        visitors, tags, seats = shop.hyper_log_log("d"), shop.or_set("e"), shop.bounded_counter("f")
        ids = [feed.append("old"), feed.append("new")]
        expected: list[tuple[miso.Outcome[Any], Any]] = [
            (board.put("ann", 2), True),
            (board.add("bob", 2.5), 2.5),
            (board.score("ann"), 2),
            (board.rank("ann"), 0),
            (board.reverse_rank("ann"), 1),
            (board.top(1), [("bob", 2.5)]),
            (board.bottom(1), [("ann", 2)]),
            (board.pop_max(), ("bob", 2.5)),
            (board.remove("ann"), True),
            (board.pop_min(), None),
            (jobs.push_back(Job(2)), 1),
            (jobs.push_front(Job(1)), 2),
            (jobs.first(5), [Job(1), Job(2)]),
            (jobs.pop_back(), Job(2)),
            (jobs.pop_front(), Job(1)),
            (feed.size(), 1),
            (feed.ttl(), None),
            (visitors.add("ann"), None),
            (visitors.count(), 1),
            (visitors.get_and_renew(60), 1),
            (tags.add_if_absent("x"), True),
            (tags.pop(), "x"),
            (shop.lww_register("g").assign_if_absent("x"), True),
            (seats.add(4), 4),
            (seats.spread(), 4),
            (seats.spread_continuously(), 4),
            (seats.stop_spreading(), None),
            (seats.rights(), 4),
        ]
        latest = feed.latest(2)
    assert [outcome.result() for outcome, _ in expected] == [value for _, value in expected]
    assert latest.result() == [(ids[1].result(), "new")]


def test_pages_can_be_serialized_copied_and_converted(node: miso.Miso) -> None:
    shop = node.stateful_object()
    shop.sorted_set("board").put("ann", 1.5)
    entry_id = shop.log("feed", of=Job).append(Job(1))
    page = shop.sorted_set("board").value()
    assert json.dumps(page) == '[["ann", 1.5]]'
    for same in (copy.deepcopy(page), pickle.loads(pickle.dumps(page))):
        assert (same, same.size, same[0].member) == (page, 1, "ann")
    with shop.watch("feed") as changes:
        assert changes.next(10).value_as(Job) == [miso.LogEntry(entry_id, Job(1))]


def test_a_popped_element_of_another_type_is_named_in_the_error(node: miso.Miso) -> None:
    node.stateful_object().list_("jobs").push_back("text")
    with pytest.raises(miso.WrongType, match="'text' was put back"):
        node.stateful_object().list_("jobs", Job).pop_front()


def test_an_invalid_argument_is_rejected_and_changes_nothing(node: miso.Miso) -> None:
    shop: Any = node.stateful_object()
    board = shop.sorted_set("board")
    calls: list[tuple[str, Callable[[], object]]] = [
        ("score", lambda: board.put("ann", float("nan"))),
        ("score", lambda: board.put("ann", 10**400)),
        ("score", lambda: board.add("ann", "1")),
        ("member", lambda: board.put(5, 1)),
        ("limit", lambda: board.top(0)),
        ("limit", lambda: board.scan(limit=1.5)),
        ("min_score", lambda: board.scan(True)),
        ("reverse", lambda: shop.g_set("tags").scan(reverse="yes")),
        ("max_length", lambda: shop.log("feed", -1)),
        ("max_length", lambda: shop.log("feed", Job)),
        ("after", lambda: shop.log("feed").scan("")),
        ("after_ms", lambda: board.get_and_renew(0)),
        ("prefix", lambda: shop.scan_names(5)),
    ]
    for field, call in calls:
        with pytest.raises(miso.InvalidRequest) as raised:
            call()
        assert raised.value.field == field
    assert shop.list() == []


def test_ttl_batch_and_delivery_combine_in_any_order(node: miso.Miso) -> None:
    shop = node.stateful_object()
    first, second, third = shop.delivery(), shop.with_ttl(60).delivery(), shop.delivery()
    with first.with_ttl(60).batch() as batch:
        batch.list_("a").push_back("x")
    with second.batch() as batch:
        batch.list_("b").push_back("x")
    with shop.with_ttl(1).batch() as batch:
        batch.with_ttl(60).list_("c").push_back("x")
    with shop.batch().with_ttl(60).delivery() as batch:
        batch.list_("d").push_back("x")
    assert batch.report().enough
    for name in "abcd":
        assert timedelta(seconds=30) < shop.list_(name).ttl() <= timedelta(seconds=60)
    assert first.report().enough
    assert second.report().enough
    with pytest.raises(miso.WrongType), third.batch() as batch:
        batch.g_counter("a").add()
    with pytest.raises(miso.WrongType):
        third.report()


def test_asyncio(miso_function: Function) -> None:  # noqa: ARG001
    async def use() -> None:
        async with aio.connect() as node:
            shop = node.stateful_object("shop")
            delivery = shop.with_ttl(60).delivery()
            async with delivery.batch() as batch:
                for each in LARGE:
                    batch.list_("jobs").push_back(each)
            await delivery.sorted_set("board").add("ann")
            assert (await delivery.report()).enough
            assert await shop.list_("jobs").last(3) == LARGE[2:]
            assert await shop.sorted_set("board").ttl() is not None
            assert await shop.sorted_set("board").get_and_renew(60) == [("ann", 1)]
            assert [entry.name async for entry in shop.scan_names("j")] == ["jobs"]
            assert [each async for each in node.scan_objects()] == ["shop"]
            async with shop.or_map("absent").watch_changes() as changes:
                assert await anext(changes) == {"changed": {}, "removed": []}

    asyncio.run(use())


def test_try_subtract_hides_only_missing_rights(miso_function: Function) -> None:  # noqa: ARG001
    async def try_twice() -> list[bool]:
        async with aio.connect() as node:
            seats = node.stateful_object().bounded_counter("seats")
            return [await seats.try_subtract(), await seats.try_subtract()]

    with miso.connect() as node:
        seats = node.stateful_object().bounded_counter("seats")
        seats.add(3)
        assert [seats.try_subtract(2), seats.try_subtract(2)] == [True, False]
        assert asyncio.run(try_twice()) == [True, False]
        with pytest.raises(miso.InvalidRequest):
            seats.try_subtract(0)
