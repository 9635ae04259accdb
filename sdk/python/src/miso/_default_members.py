"""Finds the members that an older version of a record may lack. See ADR 0054."""

from __future__ import annotations

from collections.abc import Callable, Container, Hashable
from itertools import combinations, islice
from typing import Any

from ._comparison import identity

_MAX_MEMBERS = 64
_MAX_OMISSIONS = 16
_MAX_COMBINED = 4
_MAX_CACHED = 1_000

#: The names that lead to a member. It has no list indexes, because one version wrote all items.
_Path = tuple[str, ...]


class DefaultMembers:
    """Learns the value that a class gives each missing member."""

    def __init__(self, reread: Callable[[Any], Any]) -> None:
        #: Decodes and encodes an element; returns None if the class refuses it.
        self._reread = reread
        #: Empty for a required member. A stale entry can only hide an omission.
        self._defaults: dict[Hashable, set[Hashable]] = {}

    def omissions(self, plain: Any) -> list[tuple[_Path, ...]]:
        """Returns sets of members without which the element has the same value."""
        members = islice(_members(plain).items(), _MAX_MEMBERS)
        optional = tuple(path for path, values in members if values == self._default(plain, path))
        count = len(optional)
        sizes = (count, 1) if count > _MAX_COMBINED else range(1, count + 1)
        subsets = (paths for size in sizes for paths in combinations(optional, size))
        key = identity(plain)
        return [
            paths
            for paths in islice(subsets, _MAX_OMISSIONS - 1)
            if identity(self._reread(without(plain, paths))) == key
        ]

    def _default(self, plain: Any, path: _Path) -> set[Hashable]:
        # The top-level names distinguish the choices of a union.
        key = path, tuple(islice(plain, _MAX_MEMBERS)) if isinstance(plain, dict) else ()
        values = self._defaults.get(key)
        if values is None:
            try:
                values = _members(self._reread(without(plain, [path]))).get(path, set())
            except Exception:  # a user's class may refuse the guess with any exception
                values = set()
            if len(self._defaults) >= _MAX_CACHED:
                self._defaults.clear()
            self._defaults[key] = values
        return values


def without(plain: Any, omitted: Container[_Path], path: _Path = ()) -> Any:
    if isinstance(plain, list):
        return [without(item, omitted, path) for item in plain]
    if isinstance(plain, dict):
        kept = (name for name in plain if (*path, name) not in omitted)
        return {name: without(plain[name], omitted, (*path, name)) for name in kept}
    return plain


def _members(plain: Any) -> dict[_Path, set[Hashable]]:
    """Returns the identities of the values at each path, outermost members first."""
    found: dict[_Path, set[Hashable]] = {}
    parts: list[tuple[_Path, Any]] = [((), plain)]
    for path, part in parts:
        if isinstance(part, list):
            parts.extend((path, item) for item in part)
        elif isinstance(part, dict):
            for name, member in part.items():
                found.setdefault((*path, name), set()).add(identity(member))
                parts.append(((*path, name), member))
    return found
