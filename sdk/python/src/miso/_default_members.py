"""Finds the members that an older version of a record may lack. See ADR 0054."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from typing import Any

from ._comparison import identity
from ._variants import Part, Path, by_path

#: Bounds the members that are decoded one by one, because an element can contain a large dict.
_MAX_PROBED = 64
_MAX_CACHED = 1_000


class DefaultMembers:
    """Learns the value that a class gives each missing member."""

    def __init__(self, reread: Callable[[Any], Any]) -> None:
        #: Decodes and encodes an element; returns None if the class refuses it.
        self._reread = reread
        #: Empty for a required member. A stale entry can only hide an omission.
        self._defaults: dict[Hashable, set[Hashable]] = {}

    def optional(self, root: Part, is_same: Callable[[Any], bool]) -> list[Part]:
        """Returns the members without which an element has the same value."""
        # The top-level names distinguish the choices of a union.
        record = frozenset([part.path for part in root.inner[:_MAX_PROBED]])
        probed: set[Path] = set()

        def has_default(member: Part) -> bool:
            if len(probed) < _MAX_PROBED:
                probed.add(member.path)
            if member.value is None or member.path not in probed:
                return not member.assemble()
            default = self._default(root, record, member.path)
            return bool(default) and identity(member.assemble()) in default

        optional: list[Part] = []
        level = root.inner
        while level:  # depth by depth, because an omitted member hides those within it
            candidates = [part for part in level if part.is_member and has_default(part)]
            optional += verified(candidates, lambda some: is_same(root.assemble(some)))
            level = [inner for part in level for inner in part.inner]
        return optional

    def _default(self, root: Part, record: Hashable, path: Path) -> set[Hashable]:
        values = self._defaults.get((record, path))
        if values is None:
            completed = Part(self._reread(root.assemble(_members_at(root, path))))
            values = {identity(member.assemble()) for member in _members_at(completed, path)}
            if len(self._defaults) >= _MAX_CACHED:
                self._defaults.clear()
            self._defaults[record, path] = values
        return values


def verified(candidates: list[Part], can_vary: Callable[[set[Part]], bool]) -> list[Part]:
    """Tests the candidates together, which usually succeeds, and otherwise path by path."""
    if not candidates or can_vary(set(candidates)):
        return candidates
    groups = by_path(candidates)[:_MAX_PROBED]
    return [part for group in groups if can_vary(set(group)) for part in group]


def _members_at(root: Part, path: Path) -> set[Part]:
    return {part for part in root.flat() if part.is_member and part.path == path}
