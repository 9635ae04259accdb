"""Queries, indexes and live queries."""

from __future__ import annotations

import asyncio
from dataclasses import dataclass
from datetime import date

import pytest

import miso
from miso import Match, MatchChange, QueryPage, aio, field
from miso._feeds import Mark
from miso._queries import MatchFeed
from miso._wire import session_pb2 as wire
from miso.elements import ANY, encode


@dataclass
class Sensor:
    site: str | None
    restarts: int


def put(client: miso.Miso, id: str, site: str | None, restarts: int) -> None:
    client.stateful_object(id).document("state", Sensor).set(Sensor(site, restarts))


@dataclass
class Task:
    due: date


@pytest.mark.usefixtures("miso_function")
def test_dates_have_an_order_and_ranges() -> None:
    with miso.connect() as client:
        for n, month in enumerate((10, 9, 2)):
            client.stateful_object(f"t{n}").document("task", Task).set(Task(date(2027, month, 1)))
        late = client.documents("task", Task).where(field("/due").at_least(date(2027, 3, 1)))

        assert [match.object_id for match in late.order_by("/due").list()] == ["t1", "t0"]


@pytest.mark.usefixtures("miso_function")
def test_a_query_filters_sorts_and_continues() -> None:
    with miso.connect() as client:
        for n in range(5):
            put(client, f"s{n}", None if n % 2 else "a", n)
        sensors = client.documents("state", Sensor)
        worst = sensors.where(field("/site").is_("a")).order_by("/restarts", descending=True)

        scanned = worst.limit(2).page()
        assert [match.object_id for match in scanned.matches] == ["s4", "s2"]
        assert scanned.cursor is not None
        assert not scanned.index
        while not sensors.create_index("/site", "-/restarts"):
            pass
        assert worst.after(scanned.cursor).page() == QueryPage(
            [Match("s0", Sensor("a", 0))], None, ("/site", "-/restarts"), 1
        )
        either = field("/site").is_(None) | ~field("/restarts").at_least(1)
        assert sensors.where(either).count() == 3
        sensors.drop_index("/site", "-/restarts")
        assert sensors.indexes() == []
        with pytest.raises(miso.InvalidRequest):
            sensors.order_by("site").list()
        with pytest.raises(miso.WrongType, match="'s0'"):
            client.documents("state", str).list()


@pytest.mark.usefixtures("miso_function")
def test_a_live_query_yields_what_enters_changes_and_leaves() -> None:
    async def run() -> None:
        async with aio.connect() as client:
            document = client.stateful_object("s").document("state", Sensor)
            await document.set(Sensor("a", 1))
            query = client.documents("state", Sensor).where(field("/site").in_(["a", "c"]))
            assert await query.list() == [Match("s", Sensor("a", 1))]
            async with query.watch() as changes:
                assert await anext(changes) == MatchChange("entered", "s", Sensor("a", 1))
                await document.set(Sensor("a", 2))
                assert await anext(changes) == MatchChange("changed", "s", Sensor("a", 2))
                await document.set(Sensor("b", 3))
                assert await anext(changes) == MatchChange("left", "s", Sensor("a", 2))

    asyncio.run(run())


def test_an_unreadable_document_leaves_a_live_query(
    node: miso.Miso, caplog: pytest.LogCaptureFixture
) -> None:
    put(node, "s", "a", 1)
    with node.documents("state", Sensor).watch() as changes:
        assert next(changes).kind == "entered"
        node.stateful_object("s").document("state").set({"site": "a", "restarts": "many"})
        assert next(changes) == MatchChange("left", "s", Sensor("a", 1))
        assert "object 's'" in caplog.text
        put(node, "s", "a", 2)
        assert next(changes) == MatchChange("entered", "s", Sensor("a", 2))


def test_a_slow_reader_holds_nothing_of_a_document_that_entered_and_left() -> None:
    feed = MatchFeed(ANY, lambda: None, None)
    value = wire.Result(values=wire.ArrayValue(elements=[encode(1)]))
    for result in (value, wire.Result(done=wire.Done())):
        feed.changed(wire.Change(name="unseen", type=wire.DOCUMENT, value=result))
    assert not feed._waiting
    assert feed.take() is Mark.NOTHING


def test_filters_refuse_the_boolean_keywords() -> None:
    with pytest.raises(TypeError, match="&"):
        _ = field("/a").exists() and field("/b").exists()
