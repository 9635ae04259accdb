"""Compares stored elements as nodes do."""

from __future__ import annotations

import math
from collections.abc import Hashable
from typing import Any

from ._numpy import native


def identity(plain: Any) -> Hashable:
    """Returns a key that is equal for equal stored elements: 5 and 5.0, but not 1 and True."""
    if isinstance(plain, str):
        return plain
    if isinstance(plain, float):
        return ("nan",) if math.isnan(plain) else (plain,)
    if isinstance(plain, (list, tuple)):
        return "list", tuple(identity(item) for item in plain)
    if isinstance(plain, dict):
        return "dict", frozenset((name, identity(member)) for name, member in plain.items())
    if isinstance(plain, (bytes, bytearray, memoryview)):
        return "bytes", bytes(plain)
    if isinstance(plain, (bool, type(None))):
        return type(plain).__name__, plain
    if (number := native(plain)) is not plain:
        return identity(number)
    return (plain,) if type(plain).__hash__ is not None else ("object", id(plain))


def order(plain: Any) -> tuple[Any, ...]:
    """Returns the node's sort key: None, bools, numbers, text by UTF-16, bytes, lists, dicts."""
    if plain is None:
        return (0,)
    if isinstance(plain, bool):
        return 1, plain
    if isinstance(plain, (int, float)):
        return (2, 1) if plain != plain else (2, 0, plain)  # NaN is the greatest number
    if isinstance(plain, str):
        return 3, plain.encode("utf-16-be")
    if isinstance(plain, bytes):
        return 4, plain
    if isinstance(plain, dict):  # names and members in turns: equal names stand in equal places
        members = sorted((order(name), order(member)) for name, member in plain.items())
        return 6, [each for member in members for each in member]
    return 5, [order(item) for item in plain]
