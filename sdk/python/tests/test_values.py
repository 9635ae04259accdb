"""Accepted values can be read back, and results are ordinary lists and dicts."""

import copy
import dataclasses
import enum
import json
import pickle
from collections.abc import Mapping, Set
from dataclasses import InitVar, dataclass
from datetime import UTC, datetime, timedelta
from random import Random
from typing import Any

import pytest
from scale import seeds

import miso
from miso.elements import decode, encode, identity


class Right(enum.Flag):
    READ = 1
    WRITE = 2
    ADMIN = 4
    ALL = 7


class Mode(enum.IntFlag):
    X = 1
    W = 2


class Size(enum.Enum):
    SMALL = 1


@dataclass(frozen=True)
class Grant:
    who: str
    right: Right
    before: Right | None = None


@dataclass(frozen=True)
class TimedGrant(Grant):
    days: int = 0


@dataclass
class Label:
    size: str | Size


@dataclass
class Salted:
    name: str
    salt: InitVar[str]


@dataclass
class Prefixed:
    name: str

    def __post_init__(self) -> None:
        self.name = f"user/{self.name}"


@dataclass(eq=False)
class Reading:
    value: float
    extra: Any = None


@pytest.mark.parametrize(
    ("value", "stored"),
    [
        (Right.READ, "READ"),
        (Right.ALL, "ALL"),
        (Right.WRITE | Right.READ, "READ|WRITE"),
        (Right(0), ""),
        (Mode(8), "8"),
        (Mode(9), "X|8"),
        (Grant("x", Right(0)), {"who": "x", "right": "", "before": None}),
        (Grant("x", Right.ADMIN, Right(0)), {"who": "x", "right": "ADMIN", "before": ""}),
    ],
)
def test_combined_flags_are_read_back(node: miso.Miso, value: Any, stored: Any) -> None:
    target = node.stateful_object()
    target.or_set("s", type(value)).add(value)
    assert target.or_set("s", type(value)).value() == [value]
    assert target.or_set("s").value() == [stored]


def test_the_empty_flag_that_release_0_2_stored_is_read() -> None:
    assert miso.element_type(Grant).decode({"who": "x", "right": None}) == Grant("x", Right(0))


@pytest.mark.parametrize("stored", ["READ|NONE", "64", 3])
def test_other_text_is_not_a_flag(stored: Any) -> None:
    with pytest.raises(miso.WrongType):
        miso.element_type(Right).decode(stored)


@pytest.mark.parametrize(
    ("of", "value"),
    [
        (Label, Label(Size.SMALL)),  # would come back as the str "SMALL"
        (Salted, Salted("ann", "salt")),  # cannot be constructed from its fields
        (Prefixed, Prefixed("ann")),  # would get a second prefix
        (Grant, TimedGrant("ann", Right.READ, days=3)),  # would lose a field
        (float, 10**400),
    ],
)
def test_a_value_that_cannot_be_read_back_is_rejected(node: miso.Miso, of: Any, value: Any) -> None:
    target = node.stateful_object()
    for write in (
        target.or_set("set", of).add,
        target.lww_register("last", of).assign,
        target.mv_register("all", of).assign,
        target.or_map("map", of).pn_counter,
        target.batch().or_set("set", of).add,
    ):
        with pytest.raises(miso.InvalidRequest) as rejected:
            write(value)
        assert rejected.value.field == "value"
    assert target.list() == []


def test_a_dataclass_needs_no_equality_of_its_own(node: miso.Miso) -> None:
    register = node.stateful_object().lww_register("r", Reading)
    register.assign(Reading(float("nan"), (1, 2.0)))
    assert repr(register.value()) == "Reading(value=nan, extra=[1, 2])"


def random_value(random: Random, depth: int = 0) -> Any:
    leaves = [True, False, 0, -1, 2**63 - 1, -(2**63), 0.5, 5.0, -0.0, 2.0**63, float("nan")]
    leaves += ["", "a\0", "\U0001f600", b"", b"\xff", *([None] if depth else [])]
    kind, size = random.randrange(4 if depth < 4 else 1), random.randrange(4)
    if kind == 1:
        return [random_value(random, depth + 1) for _ in range(size)]
    if kind == 2:
        return {name: random_value(random, depth + 1) for name in random.sample(["", *"abé"], size)}
    return random.choice(leaves)


@pytest.mark.parametrize("seed", seeds(1))
def test_random_values_are_read_back(node: miso.Miso, seed: int) -> None:
    random = Random(seed)
    values = [random_value(random) for _ in range(200)]
    assert [identity(decode(encode(each))) for each in values] == list(map(identity, values))
    with node.stateful_object().batch() as batch:
        for value in values:
            batch.or_set("set").add(value)
            batch.or_map("map").ew_flag(value).assign(True)
    expected = set(map(identity, values))
    assert set(map(identity, node.stateful_object().or_set("set").value())) == expected
    snapshot = node.stateful_object().or_map("map").value()
    assert set(map(identity, snapshot)) == expected
    assert all(snapshot[value] is True for value in values)


@pytest.mark.parametrize("key", [5.0, {"z": {"b": 1, "a": 2.0, "c": 3}}])
def test_a_field_is_watched_under_any_spelling_of_its_key(node: miso.Miso, key: Any) -> None:
    counter = node.stateful_object().or_map("m").pn_counter(key)
    counter.add(3)
    with counter.watch() as values:
        assert values.next(10) == 3


def test_results_are_json_and_can_be_copied(node: miso.Miso) -> None:
    target = node.stateful_object()
    cart = target.or_map("cart")
    cart.pn_counter("milk").add(2)
    cart.or_set("notes").add({"a": [1]})
    cart.or_map("address").mv_register("street").assign("Main")
    content = {"address": {"street": ["Main"]}, "milk": 2, "notes": [{"a": [1]}]}
    nobody: dict[str, Any] = {"acknowledged": [], "missing": [], "unreachable": []}
    delivery = target.delivery(timeout=timedelta(seconds=1))
    delivery.or_set("tags").add("new")
    with (
        target.watch("cart") as changes,
        cart.watch_changes() as keys,
        target.or_set("tags").watch_changes() as tags,
    ):
        results = [
            (cart.value(), content),
            (cart.keys(), list(content)),
            (target.or_set("tags", str).value(), ["new"]),
            (target.or_set("none").value(), []),
            (target.or_map("none").value(), {}),
            (target.list(), [{"name": "cart", "type": "ORMap"}, {"name": "tags", "type": "ORSet"}]),
            (target.sync(timedelta(seconds=1)), nobody),
            (delivery.report(), {"enough": True, **nobody}),
            (miso.Node("0", "one", "a:1"), {"node_id": "0", "name": "one", "address": "a:1"}),
            (keys.next(timedelta(seconds=10)), {"changed": content, "removed": []}),
            (tags.next(10), {"added": ["new"], "removed": []}),
            (changes.next(10), dict(name="cart", type="ORMap", value=content, deleted=False)),  # noqa: C408
        ]
    for result, expected in results:
        assert json.loads(json.dumps(result)) == expected
        assert json.loads(json.dumps(result, indent=1, sort_keys=True)) == expected
        for same in (copy.copy(result), copy.deepcopy(result), pickle.loads(pickle.dumps(result))):
            assert same == result
            assert type(same) is type(result)
        if dataclasses.is_dataclass(result):
            assert dataclasses.asdict(result) == expected


def test_elements_are_still_a_set() -> None:
    tags = miso.Elements(["b", "a"])
    assert isinstance(tags, Set)
    assert tags == {"a", "b"} == miso.Elements(["a", "b"]) == tags
    assert (tags != {"a", "b"}, tags != {"a"}) == (False, True)
    assert (tags | {"c"}, tags & {"a"}, tags - {"a"}) == ({"a", "b", "c"}, {"a"}, {"b"})
    assert ({"a", "c"} - tags, tags ^ {"a", "c"}) == ({"c"}, {"b", "c"})
    assert {"a"} < tags <= miso.Elements(["a", "b", "c"])
    assert not tags > miso.Elements(["a", "c"])
    assert tags.isdisjoint({"c"})
    assert len(miso.Elements([1, True, 1.0])) == 2
    assert True not in miso.Elements([1])


def test_an_element_of_another_type_fails_only_when_it_is_read() -> None:
    mixed = miso.Elements([5, "a"], miso.element_type(int))
    assert (len(mixed), 5 in mixed, next(iter(mixed))) == (2, True, 5)
    for read in (list, json.dumps, reversed, lambda each: each[1]):
        with pytest.raises(miso.WrongType):
            read(mixed)


def test_a_map_keeps_keys_that_a_dict_could_not() -> None:
    entries: list[tuple[Any, dict[str, Any]]] = [
        (True, {"GCounter": 1}),
        (1, {"GCounter": 2}),
        ([1], {"GCounter": 3}),
        ("both", {"GCounter": 4, "EWFlag": True}),
    ]
    snapshot = miso.MapValue(entries, miso.element_type(None))
    assert isinstance(snapshot, Mapping)
    assert list(snapshot) == [True, 1, [1], "both"]
    assert (snapshot[True], snapshot[1], snapshot.get([1]), snapshot.get([2])) == (1, 2, 3, None)
    assert snapshot.under("both") == {"GCounter": 4, "EWFlag": True}
    with pytest.raises(miso.WrongType, match="under"):
        snapshot["both"]


def test_results_are_read_only_and_their_copies_are_plain() -> None:
    tags = miso.Elements(["a"])
    snapshot = miso.MapValue([("a", {"GCounter": 1})], miso.element_type(str))
    for change in (lambda: tags.append("b"), snapshot.clear, miso.CrdtEntry("a", "GSet").clear):
        with pytest.raises(TypeError, match="copy"):
            change()
    assert (type(tags.copy()), tags.copy()) == (list, ["a"])
    assert (type(snapshot.copy()), snapshot.copy()) == (dict, {"a": 1})
    assert len({miso.CrdtEntry("a", "GSet"), miso.CrdtEntry("a", "GSet")}) == 1


def test_a_ttl_is_seconds_or_a_timedelta_under_both_names(node: miso.Miso) -> None:
    target, hour = node.stateful_object(), timedelta(hours=1)
    counters = [
        target.with_ttl(hour).pn_counter("a"),
        target.with_ttl(ttl=3_600).pn_counter("b"),
        target.lasting(seconds=3_600).pn_counter("c"),
        target.or_map("m").with_ttl(hour).pn_counter("d"),
        target.or_map("m").lasting(seconds=hour).pn_counter("e"),
        target.pn_counter("f"),
        target.pn_counter("g"),
    ]
    for counter in counters:
        counter.add()
    target.pn_counter("f").expire_after(hour)
    with target.batch() as batch:
        batch.pn_counter("g").expire_after(hour)
    for counter in counters:
        expiry = counter.expires_at()
        assert expiry is not None
        assert hour - timedelta(minutes=1) < expiry - datetime.now(UTC) <= hour
    assert isinstance(target.with_ttl(hour), miso.Lasting)
    with pytest.raises(miso.InvalidRequest, match="seconds or a timedelta"):
        target.with_ttl("1h")  # type: ignore[arg-type]
    with pytest.raises(miso.InvalidRequest, match="expire_after"):
        target.expire_at(hour)  # type: ignore[arg-type]


def test_the_id_0_is_not_the_default_object(node: miso.Miso) -> None:
    with pytest.raises(miso.InvalidRequest, match="object_id"):
        node.stateful_object(0)  # type: ignore[arg-type]
