"""What is told of large sets and maps, of which the node says what changed."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from random import Random
from typing import Any

import pytest
from scale import seeds

import miso
from miso import _places as places
from miso._core.rules import Endings
from miso._core.watches import Watches
from miso._feeds import Feed, Mark, ObjectFeed, value_feed, watching_value
from miso._places import Place
from miso._wire import session_pb2 as wire
from miso.elements import ANY, encode

PLACE = Place.of("o", "s", places.OR_SET)


class Node:
    """Tells one watch of a set."""

    def __init__(self, feed: Feed[Any]) -> None:
        self.feed = feed
        self._watches = Watches(Endings("node:1"))
        self._watches.add(watching_value(1, PLACE, feed))
        self._watches.next_frame(1, 1_000)

    def lost(self) -> None:
        self._watches.lost()
        self._watches.next_frame(1, 1_000)

    def differs(
        self,
        added: Iterable[Any] = (),
        removed: Iterable[Any] = (),
        beginning: bool = False,
        unfinished: bool = False,
    ) -> None:
        difference = wire.Difference(
            beginning=beginning, added=map(encode, added), removed=map(encode, removed)
        )
        self._tell(wire.Change(difference=difference, unfinished=unfinished))

    def value(self, *elements: Any) -> None:
        values = wire.ArrayValue(elements=map(encode, elements))
        self._tell(wire.Change(value=wire.Result(values=values)))

    def refuse(self) -> None:
        refusal = wire.Refusal(reason=wire.Refusal.LIMIT)
        self._tell(wire.Change(value=wire.Result(refusal=refusal)))

    def _tell(self, change: wire.Change) -> None:
        change.name, change.type = "s", wire.OR_SET
        self._watches.changes(wire.Changes(watch=1, changes=[change]))

    def told(self) -> Any:
        """All that there is, or what came and what went."""
        value = self.feed.take()
        if isinstance(value, miso.SetChange):
            return list(value.added), list(value.removed)
        if isinstance(value, miso.Change):
            value = value.value
        return value if isinstance(value, Mark) else list(value)


@pytest.fixture
def changes() -> Node:
    return Node(value_feed(PLACE, ANY, lambda: None, None, True))


def test_a_set_is_told_once_its_elements_are_of_one_moment(changes: Node) -> None:
    changes.differs(["a", 5], beginning=True, unfinished=True)
    assert changes.told() is Mark.NOTHING
    changes.differs(["b"], ["a"])
    assert changes.told() == ([5, "b"], [])


def test_who_is_slow_is_told_what_became_of_each(changes: Node) -> None:
    changes.differs([5, "b"], beginning=True)
    changes.told()
    changes.differs(["c"], [5])
    changes.differs([5.0, [1]], ["c", "b", "never"])
    changes.differs([], [[1]])
    assert changes.told() == ([], ["b"])
    changes.differs([5], ["c"])
    assert changes.told() is Mark.NOTHING


def test_what_was_not_finished_when_the_stream_broke_is_void(changes: Node) -> None:
    changes.differs(["a", "b"], beginning=True)
    changes.told()
    changes.differs(["lost"], unfinished=True)
    changes.lost()
    changes.differs(["a"], beginning=True, unfinished=True)
    changes.differs(["c"])
    assert changes.told() == (["c"], ["b"])


def test_a_beginning_and_a_value_replace_what_waits_from_before(changes: Node) -> None:
    changes.differs(["a"], beginning=True)
    changes.differs(["b"], beginning=True)
    assert changes.told() == (["b"], [])
    changes.differs(["c"])
    changes.differs(["d"], unfinished=True)
    changes.value("b", "e")
    changes.differs(["b", "e"], beginning=True)
    changes.differs(["f"])
    assert changes.told() == (["e"], [])
    assert changes.told() == (["f"], [])


def test_what_a_new_stream_tells_again_is_not_told_again() -> None:
    node = Node(ObjectFeed(lambda: None))
    node.value("a")
    assert node.told() == ["a"]
    node.lost()
    node.value("a")
    assert node.told() is Mark.NOTHING
    node.differs(["a", "b"], beginning=True)
    assert node.told() == ["a", "b"]
    node.value("a")
    assert node.told() == ["a"]


def test_after_a_refusal_all_elements_are_told_again() -> None:
    node = Node(value_feed(PLACE, ANY, lambda: None, None, False))
    node.differs(["a"], beginning=True)
    assert node.told() == ["a"]
    node.refuse()
    with pytest.raises(miso.LimitExceeded):
        node.told()
    node.feed.complete()
    assert node.told() is Mark.NOTHING
    node.differs(["a"], beginning=True)
    assert node.told() == ["a"]


@pytest.mark.parametrize(
    "feed", [value_feed(PLACE, ANY, lambda: None, None, False), ObjectFeed(lambda: None)]
)
def test_others_are_told_all_elements(feed: Feed[Any]) -> None:
    node = Node(feed)
    node.differs(["a", "b"], beginning=True)
    assert node.told() == ["a", "b"]
    node.differs(["c"], ["a"])
    assert node.told() == ["b", "c"]
    node.differs(["b", "c"], beginning=True)
    assert node.told() is Mark.NOTHING


MAP = Place.of("o", "m", places.OR_MAP)


class MapNode:
    """Tells one watch of a map of counters."""

    def __init__(self, place: Place, changes: bool = False) -> None:
        self.feed = value_feed(place, ANY, lambda: None, None, changes)
        self._watches = Watches(Endings("node:1"))
        self._watches.add(watching_value(1, place, self.feed))
        self._watches.next_frame(1, 1_000)

    def differs(
        self, changed: Mapping[Any, int], removed: Iterable[Any] = (), beginning: bool = False
    ) -> None:
        entries = [
            wire.Entry(field=_field(key), value=wire.Result(count=count))
            for key, count in changed.items()
        ]
        gone = [_field(key) for key in removed]
        self.tell(wire.Difference(beginning=beginning, changed_fields=entries, removed_fields=gone))

    def tell(self, difference: wire.Difference, unfinished: bool = False) -> None:
        change = wire.Change(
            name="m", type=wire.OR_MAP, difference=difference, unfinished=unfinished
        )
        self._watches.changes(wire.Changes(watch=1, changes=[change]))


def _field(key: Any, kind: wire.CrdtType = wire.PNCOUNTER) -> wire.Field:
    return wire.Field(key=encode(key), type=kind)


@pytest.mark.parametrize("seed", seeds(4))
def test_who_watches_a_map_knows_it_after_all_differences(seed: int) -> None:
    random = Random(seed)
    whole, changes = MapNode(MAP), MapNode(MAP, changes=True)
    held: dict[Any, int] = {}
    known: dict[Any, int] = {}
    for step in range(100):
        beginning = step == 0 or random.random() < 0.1
        changed = {random.randrange(40): random.randrange(3) for _ in range(random.randrange(5))}
        removed = {random.randrange(40) for _ in range(random.randrange(3))} - changed.keys()
        changed[-1] = step
        held = {
            key: count for key, count in held.items() if key not in removed and not beginning
        } | changed
        for node in (whole, changes):
            node.differs(changed, removed, beginning)
        if random.random() < 0.5:
            change = changes.feed.take()
            known = {key: known[key] for key in known if key not in change.removed}
            known |= change.changed
            assert known == held
            assert list(whole.feed.take().items()) == sorted(held.items())


def test_a_field_that_fits_no_part_is_told_whole() -> None:
    node = MapNode(MAP, changes=True)
    for place, element in enumerate("xyz"):
        values = wire.ArrayValue(elements=[encode(element)])
        entry = wire.Entry(field=_field("a", wire.OR_SET), value=wire.Result(values=values))
        isnt_last = place < 2
        part = wire.Difference(changed_fields=[entry], field_unfinished=isnt_last)
        node.tell(part, unfinished=isnt_last)
    assert node.feed.take() == miso.MapChange({"a": {"x", "y", "z"}}, set())


def test_who_watches_one_field_of_a_large_map_is_told_of_no_other() -> None:
    node = MapNode(MAP.field({"b": 1, "a": 2}, places.PN_COUNTER))
    node.tell(
        wire.Difference(
            beginning=True,
            changed_fields=[
                wire.Entry(field=_field({"a": 2, "b": 1}), value=wire.Result(count=1)),
                wire.Entry(field=_field("other"), value=wire.Result(count=7)),
            ],
        )
    )
    assert node.feed.take() == 1
    node.differs({"other": 8})
    assert node.feed.take() is Mark.NOTHING
    node.differs({"other": 8}, beginning=True)
    assert node.feed.take() == 0
