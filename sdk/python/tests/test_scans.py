"""Scans of a node of an earlier release, which answers with everything."""

from __future__ import annotations

from itertools import pairwise
from typing import Any

import pytest

from miso import _places as places
from miso._places import Place
from miso._scans import scan_of
from miso._wire import session_pb2 as wire
from miso.elements import ANY, encode, order

#: In their order.
VALUES: list[Any] = [
    *(False, True, float("-inf"), -1, 0.5, 2**60, 2**60 + 1, float("inf"), float("nan")),
    *("", "a", "ab", "\U0001f600", "\uffff", b"\1", b"\1\0", b"\xff"),
    *([], [None], [1], [1, 2], [2], {}, {"a": 1}, {"b": 0, "a": 1}, {"a": 2}, {"b": 0}),
]


def test_elements_have_one_order() -> None:
    assert all(order(one) < order(other) for one, other in pairwise(VALUES))
    assert order(5) == order(5.0)


def scanned(place: Place, told: wire.Result, *bounds: Any) -> list[Any]:
    scan = scan_of(place, ANY, *bounds)
    ask = scan.next()
    assert ask is not None
    elements = list(ask.answer(told))
    assert scan.next() is None
    return elements


@pytest.mark.parametrize(
    ("bounds", "expected"),
    [
        ((None, None, ""), VALUES),
        (("a", "b", ""), ["a", "ab"]),
        (("aa", None, "a"), ["ab"]),
        ((None, 0, ""), [False, True, float("-inf"), -1]),
    ],
)
def test_of_a_set_it_takes_its_part(bounds: Any, expected: list[Any]) -> None:
    told = wire.Result(values=wire.ArrayValue(elements=map(encode, VALUES)))
    elements = scanned(Place.of("o", "n", places.OR_SET), told, *bounds)
    assert list(map(order, elements)) == list(map(order, expected))


def test_of_a_map_each_key_comes_once() -> None:
    told = wire.Result()
    for key, kind in (("a", wire.GCOUNTER), ("b", wire.GCOUNTER), ("b", wire.PNCOUNTER)):
        field = wire.Field(key=encode(key), type=kind)
        told.map.entries.add(field=field, value=wire.Result(count=1))
    assert scanned(Place.of("o", "n", places.OR_MAP), told, "b", None, "") == ["b"]
