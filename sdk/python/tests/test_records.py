"""Elements that another version of a class, another SDK or release 0.5 has stored."""

from __future__ import annotations

import asyncio
import json
import random
from dataclasses import dataclass, field, make_dataclass, replace
from datetime import UTC, date, datetime, time, timedelta, timezone
from decimal import Decimal
from enum import Enum
from itertools import product
from pathlib import Path
from typing import Any, Literal, NotRequired, TypedDict
from uuid import UUID, uuid4

import numpy
import pydantic
import pytest

import miso
import miso.aio
from miso._places import MAX_REGISTER, OR_SET, Place, Planned
from miso._seen_forms import MAX_RECENT
from miso._wire import session_pb2 as wire
from miso.elements import decode, element_type

AT = datetime(2027, 1, 2, 8, tzinfo=UTC)
STORED_AT, SECONDS = "2027-01-02T08:00:00.000000000Z", 1798876800
VECTORS = json.loads((Path(__file__).parents[3] / "conformance/stored-forms.json").read_text())
PARSERS = {
    "time": lambda text: datetime.fromisoformat(text.replace("Z", "+00:00")),
    "decimal": Decimal,
    "uuid": UUID,
    "bytes": bytes.fromhex,
    "date": date.fromisoformat,
    "local time": time.fromisoformat,
    "local date and time": datetime.fromisoformat,
    "duration": lambda text: timedelta(seconds=float(text)),
}


class Colour(Enum):
    RED = "red"


@dataclass
class Line:
    at: datetime


@dataclass
class Priced:
    at: datetime
    price: Decimal


@dataclass
class Order:
    state: Literal["new", "paid"]
    lines: list[Line]
    tags: set[str]
    note: str | None
    key: UUID = field(default_factory=uuid4)


@dataclass
class Job:
    at: datetime
    tries: int = 0
    done: bool = False
    queue: str = "main"


class OrderDict(TypedDict):
    lines: list[Line]
    note: str | None


class OrderModel(pydantic.BaseModel):
    lines: list[Line]
    note: str | None
    parent: OrderModel | None = None


class Page(pydantic.BaseModel, use_enum_values=True):
    seen_at: pydantic.AwareDatetime = pydantic.Field(alias="seenAt")
    url: pydantic.HttpUrl
    colour: Colour
    views: pydantic.PositiveInt


@pytest.mark.parametrize("vector", VECTORS, ids=lambda vector: vector["value"])
def test_values_have_the_forms_that_all_sdks_share(node, vector):
    value, stored = PARSERS[vector["type"]](vector["value"]), vector["stored"]
    stored = bytes.fromhex(stored["hex"]) if isinstance(stored, dict) else stored
    raw, typed = node.stateful_object().or_set("s"), node.stateful_object().or_set("s", type(value))
    typed.add(value)
    assert raw.pop() == stored
    for form in (stored, *vector["older"]):
        raw.add(form)
        assert not typed.add_if_absent(value)
        assert typed.value() == [value]
        typed.remove(value)
        assert raw.size() == 0


def test_times_come_back_equal_and_sort_by_time():
    rng, of = random.Random(1), element_type(datetime)
    times = sorted(
        AT + timedelta(microseconds=rng.randrange(-99, 99) * 10 ** rng.randrange(15))
        for _ in range(500)
    )
    stored = [
        of.encode(each.astimezone(timezone(timedelta(hours=rng.randrange(12))))) for each in times
    ]
    assert list(map(of.decode, sorted(stored))) == times


@pytest.mark.parametrize("of", [datetime, date, time, timedelta, Decimal, UUID, Order, OrderModel])
def test_another_type_is_refused(of):
    for plain in (True, "text", b"abc", [], [1] * 9, {"unrelated": 1}):
        with pytest.raises(miso.WrongType):
            element_type(of).decode(plain)


def test_a_missing_field_is_reported_with_the_stored_names():
    with pytest.raises(miso.WrongType, match=r"value.at is missing: .*\(placedAt, price\)"):
        element_type(Priced).decode({"placedAt": STORED_AT, "price": 1})


def test_a_null_reads_as_the_default_of_a_field_that_cannot_be_none():
    @dataclass
    class Ticket:
        title: str
        owner: str = "nobody"
        note: str | None = "none yet"

    class TicketDict(TypedDict):
        title: str
        owner: NotRequired[str]
        note: NotRequired[str | None]

    class TicketModel(pydantic.BaseModel):
        title: str
        assignee: str = pydantic.Field("nobody", alias="owner")
        note: str | None = "none yet"

    stored = {"title": "t", "owner": None, "note": None}
    assert element_type(Ticket).decode(stored) == Ticket("t", "nobody", None)
    assert element_type(TicketDict).decode(stored) == {"title": "t", "note": None}
    assert element_type(TicketModel).decode(stored) == TicketModel(title="t", note=None)
    for of in (Ticket, TicketDict, TicketModel):
        with pytest.raises(miso.WrongType, match="title"):
            element_type(of).decode(stored | {"title": None})


def test_a_model_may_convert_a_null_itself():
    class Ticket(pydantic.BaseModel):
        owner: str = "nobody"
        url: pydantic.HttpUrl = pydantic.HttpUrl("https://example.org/")

        @pydantic.field_validator("owner", mode="before")
        @classmethod
        def name_null(cls, owner):
            return owner or "unassigned"

    assert element_type(Ticket).decode({"owner": None, "url": None}) == Ticket(owner="unassigned")


def test_a_union_prefers_the_record_that_keeps_a_null():
    named = make_dataclass("Named", [("owner", str, "nobody")])
    unnamed = make_dataclass("Unnamed", [("owner", str | None)])
    assert element_type(named | unnamed).decode({"owner": None, "unknown": 1}) == unnamed(None)


def test_an_update_keeps_a_null_that_it_has_read_as_a_default(node):
    shop = node.stateful_object()
    shop.document("job").set({"at": STORED_AT, "tries": None, "queue": None})
    shop.document("job", Job).update(lambda job: replace(job, tries=job.tries + 1))
    assert shop.document("job").value() == {"at": STORED_AT, "tries": 1, "queue": None}


def test_a_decimal_is_never_rounded():
    with pytest.raises(miso.InvalidRequest, match="store it as a str"):
        element_type(Decimal).encode(Decimal("0.12345678901234567890"))


def test_a_union_takes_the_record_that_loses_least():
    stored = {"at": SECONDS, "price": 1.5, "unknown": 1}
    assert element_type(Line | Priced).decode(stored) == Priced(AT, Decimal("1.5"))


@pytest.mark.parametrize("of", [Order, OrderDict, OrderModel])
def test_a_record_finds_and_removes_what_it_has_read(node, of):
    shop = node.stateful_object()
    line = {"at": "2027-01-02T08:00:00.123456789Z[Europe/Berlin]", "unknown": 1}
    shop.or_set("orders").add({"state": "new", "lines": [line], "tags": ["b", "a"]})
    orders = shop.or_set("orders", of)
    [order] = snapshot = orders.value()
    assert order in snapshot
    assert (orders.contains(order), orders.add_if_absent(order)) == (True, False)
    orders.remove(order)
    assert orders.size() == 0


def test_a_reachable_value_keeps_the_form_that_it_was_read_from(node):
    shop = node.stateful_object()
    shop.or_set("lines").add({"at": -5, "unknown": 1})
    [line] = shop.or_set("lines", Line).scan()
    for second in range(MAX_RECENT + 1):
        element_type(Line).decode({"at": second})
    assert shop.or_set("lines", Line).contains(line)


def test_a_model_has_the_shared_forms_and_is_validated():
    page = Page(seenAt=AT, url="https://example.org/", colour=Colour.RED, views=1)
    stored = {"seenAt": STORED_AT, "url": "https://example.org/", "colour": "RED", "views": 1}
    assert element_type(Page).encode(page) == stored
    assert element_type(Page).decode(stored) == page
    with pytest.raises(miso.WrongType, match="views"):
        element_type(Page).decode(stored | {"views": 0})


def test_numpy_numbers_are_numbers(node):
    shop = node.stateful_object()
    assert [shop.pn_counter("sum").add(each) for each in numpy.array([0, -5, 7])] == [0, -5, 2]
    assert shop.sorted_set("board").add("a", numpy.float32(0.5)) == 0.5
    shop.or_set("ints", int).add(numpy.uint8(3))
    assert shop.or_set("ints", numpy.int32).pop().dtype == numpy.int32
    shop.lww_register("any").assign({"ok": numpy.bool_(True), "xs": numpy.arange(2)})
    assert shop.lww_register("any").value() == {"ok": True, "xs": [0, 1]}
    with pytest.raises(miso.InvalidRequest):
        shop.or_set("ints").add(numpy.timedelta64(1, "ns"))


def test_keys_and_members_in_an_older_form_keep_their_values(node):
    shop = node.stateful_object()
    shop.sorted_set("board").put("2027-01-02T08:00:00.000Z", 5)
    assert shop.sorted_set("board", datetime).add(AT) == 6
    shop.or_map("hits").pn_counter(SECONDS).add(5)

    def counter(crdts):
        return crdts.or_map("hits", datetime).pn_counter(AT)

    async def add_asynchronously():
        async with miso.aio.Miso() as other:
            return await counter(other.stateful_object().with_ttl(60)).add()

    assert counter(shop.delivery()).add() == 6
    with shop.batch() as batch:
        in_batch = counter(batch.with_ttl(60)).add()
    assert shop.or_map("hits").ttl() is not None
    with node.pipeline() as pipeline:
        in_pipeline = counter(pipeline.stateful_object()).add()
    assert (in_batch.result(), in_pipeline.result(), asyncio.run(add_asynchronously())) == (7, 8, 9)
    with counter(shop).watch() as values:
        assert next(values) == shop.or_map("hits", datetime).value()[AT] == 9
    shop.or_map("hits", datetime).remove(AT)
    assert shop.or_map("hits").size() == 0


def test_a_failed_lookup_fails_its_batch_but_not_its_pipeline(node):
    shop = node.stateful_object()
    shop.pn_counter("n").add()
    batch, pipeline = shop.batch(), node.pipeline()
    for crdts, run in ((batch, batch.apply), (pipeline.stateful_object(), pipeline.execute)):
        failed = crdts.or_set("n", datetime).add(AT)
        crdts.pn_counter("n").add()
        for call in (run, failed.result):
            with pytest.raises(miso.WrongType):
                call()
    assert shop.pn_counter("n").value() == 2


def test_a_pop_that_cannot_decode_its_element_puts_it_back(node):
    shop = node.stateful_object()
    for each in "abc":
        shop.list_("list").push_back(each)
    shop.or_set("set").add("a")
    shop.sorted_set("board").put("a", 7)
    with shop.batch() as batch:
        outcomes = [batch.list_("list", int).pop_front() for _ in range(2)]
    with node.pipeline() as pipeline:
        outcomes.append(pipeline.stateful_object().or_set("set", int).pop())
    pops = [shop.list_("list", int).pop_back, shop.sorted_set("board", UUID).pop_min]
    for pop in (*pops, *(outcome.result for outcome in outcomes)):
        with pytest.raises(miso.WrongType, match="was put back"):
            pop()
    assert shop.list_("list").first(4) == ["a", "b", "c"]
    assert (shop.or_set("set").value(), shop.sorted_set("board").score("a")) == (["a"], 7)


def test_a_pop_that_is_put_back_keeps_the_ttl_of_the_collection_that_it_emptied(node):
    shop = node.stateful_object()
    shop.with_ttl(3600).list_("list").push_back("a")
    shop.with_ttl(3600).sorted_set("board").put("a", 7)
    jobs, board = shop.list_("list", int), shop.sorted_set("board", UUID)
    expiries = jobs.expires_at(), board.expires_at()
    with shop.batch() as batch:
        in_batch = batch.list_("list", int).pop_front()
    for pop in (
        in_batch.result,
        jobs.pop_back,
        board.pop_min,
        shop.delivery().list_("list", int).pop_back,
    ):
        with pytest.raises(miso.WrongType, match="was put back"):
            pop()
    assert (jobs.expires_at(), board.expires_at()) == expiries


def test_an_unread_element_that_lacks_members_with_defaults_gets_no_duplicate(node):
    node.stateful_object().or_set("jobs").add({"at": SECONDS, "tries": 0})
    jobs = node.stateful_object().or_set("jobs", Job)
    assert not jobs.contains(Job(AT, queue="other"))
    assert not jobs.add_if_absent(Job(AT))
    jobs.remove(Job(AT))
    assert jobs.size() == 0


@pytest.mark.parametrize(
    ("of", "per_second", "make"),
    [
        (datetime, 1, lambda i, time: time(i)),
        (datetime, 1000, lambda i, time: time(i)),
        (Priced, 1, lambda i, time: {"at": time(i // 3), "price": i}),
        (
            tuple[int, Line, datetime],
            1,
            lambda i, time: [i // 8, {"at": time(i % 8 // 2)}, time(i)],
        ),
    ],
)
def test_scans_and_registers_order_times_in_any_form_by_time(node, of, per_second, make):
    rng, shop = random.Random(1), node.stateful_object()

    def any_form(second):
        text = f"2027-01-02T08:00:{second:02}.000"
        return rng.choice([(SECONDS + second) * per_second, text + "Z", text + "000000Z"])

    stored = [make(i, any_form) for i in range(32)]
    values = list(map(element_type(of).decode, stored))
    for each in stored:
        shop.g_set("set").add(each)
    scan = shop.g_set("set", of).scan
    for n in range(1, 9):
        first, end = sorted(rng.sample(range(32), 2))
        some = {"from_": values[first], "until": values[end]}
        for bounds, selected in (({}, values), (some, values[first:end])):
            assert list(scan(**bounds, limit=n)) == selected[:n]
            assert list(scan(**bounds, limit=n, reverse=True)) == selected[::-1][:n]
        for get, step in ((shop.max_register, 1), (shop.min_register, -1)):
            get(f"{n * step}").assign(stored[n])
            register = get(f"{n * step}", of)
            register.assign(values[n - step])
            assert register.value() == values[n]
            register.assign(values[n + step])
            assert register.value() == values[n + step]


def test_scans_order_times_with_offsets_by_time(node):
    shop = node.stateful_object()
    for local in ("13:00+05", "01:00-08", "23:00+13", "12:00+01", "02:00-10"):
        shop.g_set("set").add(f"2027-01-02T{local}:00")
    values = [datetime(2027, 1, 2, hour, tzinfo=UTC) for hour in range(8, 13)]
    scan = shop.g_set("set", datetime).scan
    for bounds, selected in (({}, values), ({"from_": values[1], "until": values[3]}, values[1:3])):
        assert list(scan(**bounds, limit=2)) == selected[:2]
        assert list(scan(**bounds, limit=2, reverse=True)) == selected[::-1][:2]


@pytest.mark.parametrize("stored", ["2027-03-02T16:45+11:45", "2027-03-01T18:00-11:00"])
def test_one_time_with_an_offset_among_times_in_utc_is_found_and_sorted(
    node: miso.Miso, stored: str
) -> None:
    node.stateful_object().g_set("set").add(stored)
    times = node.stateful_object().g_set("set", datetime)
    values = [datetime(2027, 3, 2, hour, tzinfo=UTC) for hour in range(12)]
    for each in values:
        times.add(each)
    for first, end, selected in ((None, None, values), (values[4], values[7], values[4:7])):
        assert list(times.scan(from_=first, until=end, limit=7)) == selected[:7]
        assert list(times.scan(from_=first, until=end, limit=7, reverse=True)) == selected[::-1][:7]


def test_an_unread_element_with_some_of_many_defaults_gets_no_duplicate(node: miso.Miso) -> None:
    shop, stored = node.stateful_object(), {"id": "a", "f1": 0, "f30": 0, "f68": 0}
    shop.or_set("set").add(stored)
    shop.or_map("map").pn_counter(stored).add(5)
    of: type = make_dataclass("Wide", [("id", str), *((f"f{i}", int, 0) for i in range(80))])
    wide = of("a")
    shop.or_set("set", of).add(wide)
    assert (shop.or_set("set", of).add_if_absent(wide), shop.or_set("set").size()) == (False, 1)
    shop.or_set("set", of).remove(wide)
    assert shop.or_set("set").size() == 0
    assert shop.or_map("map", of).pn_counter(wide).add() == 6
    with shop.or_map("map", of).pn_counter(wide).watch() as values:
        assert next(values) == 6
        shop.or_map("map", of).remove(wide)
        assert values.next(10) == 0


@dataclass
class Task:
    id: int
    tries: int = 0
    queue: str = "main"
    due: datetime = AT
    limit: int | None = 5


class TaskModel(pydantic.BaseModel):
    id: int
    tries: int = 0
    queue: str = "main"
    due: datetime = AT
    limit: int | None = 5


def assert_found(shop: Any, of: Any, value: Any, stored: dict[str, Any]) -> None:
    """Stores an element and a key, and finds both without reading them."""
    shop.or_set("set").add(stored)
    shop.or_map("map").pn_counter(stored).add(5)
    elements, keys = shop.or_set("set", of), shop.or_map("map", of)
    elements.add(value)
    assert (elements.contains(value), elements.add_if_absent(value)) == (True, False), stored
    assert (elements.size(), keys.pn_counter(value).add(), keys.size()) == (1, 6, 1), stored
    elements.remove(value)
    keys.remove(value)
    assert (elements.size(), keys.size()) == (0, 0), stored


@pytest.mark.parametrize("of", [Task, TaskModel])
def test_an_unread_element_is_found_with_any_mix_of_null_absent_and_default_members(
    node: miso.Miso, of: Any
) -> None:
    defaults = {"tries": 0, "queue": "main", "due": SECONDS, "limit": 5}
    choices = [
        [{}, {name: default}] + ([] if name == "limit" else [{name: None}])
        for name, default in defaults.items()
    ]
    for i, members in enumerate(product(*choices)):
        stored = {"id": i} | {name: each[name] for each in members for name in each}
        assert_found(node.stateful_object(), of, of(id=i), stored)


def test_nulls_are_found_in_nested_and_wide_records(node: miso.Miso) -> None:
    shop = node.stateful_object()
    tasks = [{"id": 1, "queue": None}, {"id": 2, "queue": "main", "tries": None}]
    assert_found(shop, dict[str, list[Task]], {"tasks": [Task(1), Task(2)]}, {"tasks": tasks})
    fields = [(f"f{i:02}", int | None if i == 70 else int, 0) for i in range(80)]
    of: type = make_dataclass("Wide", fields)
    value, stored = of(), {"f01": None, "f30": 0, "f68": None, "f79": None}
    assert_found(shop, of, value, stored)
    shop.or_set("set").add(stored | {"f70": None})
    assert not shop.or_set("set", of).contains(value)


@pytest.mark.parametrize("of", [Task, TaskModel])
def test_a_null_that_reads_as_another_value_is_not_found(node: miso.Miso, of: Any) -> None:
    node.stateful_object().or_set("set").add({"id": -1, "queue": None, "limit": None})
    tasks = node.stateful_object().or_set("set", of)
    assert not tasks.contains(of(id=-1))
    assert not tasks.contains(of(id=-1, queue="other", limit=None))
    assert tasks.contains(of(id=-1, limit=None))


def test_a_null_that_selects_another_record_of_a_union_is_not_found(node: miso.Miso) -> None:
    full: Any = make_dataclass("Full", [("id", int), *((name, int, 0) for name in "xyz")])
    brief: Any = make_dataclass("Brief", [("id", int), ("x", int | None)])
    stored = [{"id": 1, "x": None}, {"id": 1, "x": None, "y": None, "z": None}]
    for each in stored:
        node.stateful_object().or_set("set").add(each)
    records = node.stateful_object().or_set("set", full | brief)
    assert not records.contains(full(1))
    assert list(records.value()) == [brief(1, None)] * 2


def test_a_watch_and_a_snapshot_find_a_key_with_a_null(node: miso.Miso) -> None:
    shop = node.stateful_object()
    for i in (-2, -3):
        shop.or_map("map").pn_counter({"id": i, "queue": None}).add(5)
    with shop.or_map("map", Task).pn_counter(Task(-2)).watch() as values:
        assert next(values) == 5
    assert shop.or_map("map", Task).value()[Task(-3)] == 5


class Note(TypedDict):
    id: int
    author: NotRequired[str]
    due: NotRequired[datetime]
    text: NotRequired[str]
    limit: NotRequired[int | None]


@dataclass
class Folder:
    notes: list[Note]
    size: int = 0


def test_an_unread_element_is_found_with_any_mix_of_dropped_nulls(node: miso.Miso) -> None:
    choices = [[{}, {name: None}] for name in ("author", "due", "text")]
    for i, members in enumerate(product(*choices)):
        stored = {"id": i} | {name: None for each in members for name in each}
        assert_found(node.stateful_object(), Note, Note(id=i), stored)
    older = {"id": 9, "due": SECONDS, "text": None, "limit": None}
    assert_found(node.stateful_object(), Note, Note(id=9, due=AT, limit=None), older)


def test_dropped_nulls_are_found_in_nested_and_wide_records(node: miso.Miso) -> None:
    shop = node.stateful_object()
    value = Folder([Note(id=1), Note(id=2, text="a")])
    notes = [{"id": 1, "text": None}, {"id": 2, "text": "a", "author": None}]
    assert_found(shop, Folder, value, {"notes": notes, "size": None})
    fields = {f"f{i:02}": int | None if i == 70 else int for i in range(80)}
    of: Any = TypedDict("Wide", fields, total=False)  # type: ignore[misc]
    stored = {name: None for name in fields if name != "f70"} | {"f30": 1}
    assert_found(shop, of, {"f30": 1}, stored)
    shop.or_set("set").add(stored | {"f70": None})
    assert not shop.or_set("set", of).contains({"f30": 1})


def test_many_mixes_of_dropped_nulls_do_not_hide_an_element(node: miso.Miso) -> None:
    shop, names = node.stateful_object(), [f"f{i:02}" for i in range(13)]
    of: Any = TypedDict("Sparse", dict.fromkeys([*names, "id"], int), total=False)  # type: ignore[misc]
    with node.pipeline() as pipeline:
        others = pipeline.stateful_object().or_set("sparse")
        for mask in range(1, 1 << len(names)):
            others.add({name: None for i, name in enumerate(names) if mask >> i & 1} | {"id": 2})
    shop.or_set("sparse").add({"id": 1})
    assert shop.or_set("sparse", of).contains({"id": 1})


def test_a_new_element_gets_no_nulls_and_differs_from_one_with_a_kept_null(node: miso.Miso) -> None:
    shop, kept = node.stateful_object(), {"id": -1, "limit": None}
    shop.or_set("set").add(kept)
    assert shop.or_set("set", Note).add_if_absent(Note(id=-1))
    assert shop.or_set("set").value() == miso.Elements([kept, {"id": -1}])


def test_a_key_that_is_also_stored_with_a_dropped_null_keeps_its_values(node: miso.Miso) -> None:
    shop, keys = node.stateful_object(), node.stateful_object().or_map("map", Note)
    shop.or_map("map").pn_counter({"id": -2, "author": None, "due": None, "text": None}).add(5)
    shop.or_map("map").pn_counter({"id": -2}).add(7)
    assert keys.pn_counter(Note(id=-2)).add() == 8
    keys.remove(Note(id=-2))
    assert keys.size() == 0


class Level(Enum):
    LOW = 3
    MEDIUM = 2
    HIGH = 1


@dataclass(frozen=True)
class Alert:
    levels: frozenset[Level]


class AlertModel(pydantic.BaseModel, use_enum_values=True):
    levels: set[Level]


@pytest.mark.parametrize("of", [Alert, AlertModel])
def test_an_unread_set_of_enum_members_is_found_in_the_order_of_java(
    node: miso.Miso, of: Any
) -> None:
    shop, value = node.stateful_object(), of(levels=frozenset(Level))
    assert_found(shop, of, value, {"levels": ["LOW", "MEDIUM", "HIGH"]})
    shop.or_set("set", of).add(value)
    assert shop.or_set("set").value() == [{"levels": ["HIGH", "LOW", "MEDIUM"]}]


@dataclass(frozen=True)
class NewerAlert:
    levels: frozenset[Level]
    at: datetime
    muted: bool = False


def test_the_order_of_java_is_found_together_with_other_differences(node: miso.Miso) -> None:
    value = NewerAlert(frozenset(Level), datetime.fromtimestamp(10, UTC))
    stored = {"levels": ["LOW", "MEDIUM", "HIGH"], "at": 10}
    assert_found(node.stateful_object(), NewerAlert, value, stored)


class SparseAlert(TypedDict):
    levels: frozenset[Level]
    author: NotRequired[str]


def test_the_order_of_java_is_found_together_with_nulls_and_offsets(node: miso.Miso) -> None:
    shop, levels = node.stateful_object(), ["LOW", "MEDIUM", "HIGH"]
    sparse = SparseAlert(levels=frozenset(Level))
    assert_found(shop, SparseAlert, sparse, {"levels": levels, "author": None})
    stored = {"levels": levels, "at": "2027-01-02T13:00+05:00", "muted": None}
    assert_found(shop, NewerAlert, NewerAlert(frozenset(Level), AT), stored)


def test_a_set_of_records_is_found_in_the_order_of_their_enum_sets(node: miso.Miso) -> None:
    value = {Alert(frozenset({Level.MEDIUM, Level.HIGH})), Alert(frozenset({Level.LOW}))}
    stored = [{"levels": ["LOW"]}, {"levels": ["MEDIUM", "HIGH"]}]
    assert_found(node.stateful_object(), dict[str, set[Alert]], {"all": value}, {"all": stored})


@pytest.mark.parametrize(
    ("of", "value"),
    [
        (set[Level], {Level.LOW, Level.MEDIUM}),
        (list[Level], [Level.HIGH, Level.LOW]),
        (set[Level] | list[Level], {Level.HIGH, Level.LOW}),
    ],
)
def test_the_order_of_java_is_tried_only_if_it_is_another_form(of: Any, value: Any) -> None:
    assert element_type(of)._forms(element_type(of).encode(value)) is None


def test_a_min_register_gets_no_dropped_null(node: miso.Miso) -> None:
    shop = node.stateful_object()
    # The unknown member sorts before the known ones, and after a null author.
    shop.min_register("min").assign({"by": 1, "due": SECONDS + 60, "id": 1})
    shop.min_register("min", Note).assign(Note(id=1, due=AT))
    assert None not in shop.min_register("min").value().values()


def test_the_node_compares_a_value_whose_only_other_forms_have_dropped_nulls() -> None:
    of = element_type(Note)
    call = Place.of("o", "max", MAX_REGISTER).assign(of.encode(Note(id=1)), of)
    assert not isinstance(call, Planned)


def test_a_watch_finds_a_key_with_a_dropped_null(node: miso.Miso) -> None:
    shop = node.stateful_object()
    shop.or_map("map").pn_counter({"id": -3, "text": None}).add(5)
    with shop.or_map("map", Note).pn_counter(Note(id=-3)).watch() as values:
        assert next(values) == 5


def test_an_unread_sorted_set_member_with_an_offset_keeps_its_score(node: miso.Miso) -> None:
    node.stateful_object().sorted_set("due").add("1970-01-03T05:45+05:45", 5)
    due = node.stateful_object().sorted_set("due", datetime)
    at = datetime(1970, 1, 3, tzinfo=UTC)
    assert (due.add(at, 1), due.remove(at), due.size()) == (6, True, 0)


@pytest.mark.parametrize(
    ("of", "value", "stored"),
    [
        (Job, Job(datetime.fromtimestamp(4321, UTC)), {"at": 4321, "tries": 0}),
        (Note, Note(id=-4), {"id": -4, "author": None, "due": None, "text": None}),
    ],
)
def test_a_node_that_ignores_variants_is_asked_for_the_likely_forms(
    of: Any, value: Any, stored: dict[str, Any]
) -> None:
    call = Place.of("o", "set", OR_SET).adding(Place.add_element, element_type(of), value)
    assert isinstance(call, Planned)
    while lookups := call.next_lookups(finds_variants=False):
        for lookup in lookups:
            asked = wire.Operation.FromString(lookup.encoded()).read.contains
            lookup.told = wire.Result(flag=decode(asked) == stored)
    [step] = call.steps
    assert decode(wire.Operation.FromString(step.encoded()).add_element) == stored


def test_an_addition_needs_no_lookup_so_it_sees_a_form_from_the_same_batch(node: miso.Miso) -> None:
    shop = node.stateful_object()
    assert shop.g_set("set").size() == 0
    with shop.batch() as batch:
        batch.g_set("set").add({"at": 77})
        batch.g_set("set", Job).add(Job(datetime.fromtimestamp(77, UTC)))
    assert shop.g_set("set").size() == 1


def test_a_max_register_compares_a_time_with_an_offset_by_time(node):
    shop = node.stateful_object()
    shop.max_register("max").assign("2027-01-02T12:00+05:00")
    shop.max_register("max", datetime).assign(AT)
    assert shop.max_register("max", datetime).value() == AT


@pytest.mark.parametrize("amount", [0, -1])
def test_only_a_pn_counter_takes_amounts_below_one(node, amount):
    shop = node.stateful_object()
    assert shop.pn_counter("sum").subtract(amount) == -amount
    for counter in (shop.g_counter("views"), shop.bounded_counter("stock")):
        with pytest.raises(miso.InvalidRequest):
            counter.add(amount)
