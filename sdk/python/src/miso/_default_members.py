"""Finds the members that a stored record may lack, or have as null. See ADR 0054."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from itertools import chain, groupby, islice
from typing import Any

from ._comparison import identity
from ._variants import Part, Path, by_path

#: Bounds the members that are decoded one by one, because an element can contain a large dict.
_MAX_PROBED = 64
_MAX_CACHED = 1_000
#: Bounds the size of a lookup, because an element can contain a long list of records.
_MAX_DROPPED = 1_000


class DefaultMembers:
    """Learns the value that a class gives each missing member."""

    def __init__(self, reread: Callable[[Any], Any]) -> None:
        #: Decodes and encodes an element; returns None if the class refuses it.
        self._reread = reread
        #: Empty for a required member. A stale entry can only hide an omission.
        self._defaults: dict[Hashable, set[Hashable]] = {}
        #: Whether a null reads as the default. A stale entry can only hide a null.
        self._nulls_as_default: dict[Hashable, bool] = {}

    def optional(self, root: Part, is_same: Callable[[Any], bool]) -> list[Part]:
        """Returns the members without which an element has the same value."""
        record = _record(root)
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

    def nullable(
        self, root: Part, optional: list[Part], is_same: Callable[[Any], bool]
    ) -> list[Part]:
        """Returns those of the optional members that have the same value if they are null."""
        groups = by_path(part for part in optional if part.value is not None)
        if not groups:
            return []
        record = _record(root)

        def is_null_default(group: list[Part]) -> bool:
            return self._null_reads_as_missing(
                record, group[0].path, lambda: is_same(root.assemble(nulls=set(group)))
            )

        def can_be_null(some: list[Part]) -> bool:
            # The form with the fewest values is the likeliest to read as another choice of a union.
            depth, nulls = len(some[0].path), set(some)
            omitted = {part for part in optional if len(part.path) == depth} - nulls
            return is_same(root.assemble(omitted, nulls=nulls))

        probed, others = list(filter(is_null_default, groups[:_MAX_PROBED])), groups[_MAX_PROBED:]
        levels: dict[int, list[Part]] = {}
        for candidates in (probed, others):
            for depth, level in groupby(candidates, lambda group: len(group[0].path)):
                levels[depth] = _extended(levels.get(depth, []), list(level), can_be_null)
        return list(chain(*levels.values()))

    def add_dropped(self, root: Part, is_same: Callable[[Any], bool]) -> set[Part]:
        """Adds a null for each absent field whose null the class drops, and returns these members.

        The caller must verify each form that it finds with them.
        """
        absent = ((owner, name) for owner in root.flat() for name in owner.absent)
        owners = {
            Part(None, (*owner.path, name), True): owner
            for owner, name in islice(absent, _MAX_DROPPED)
        }
        if not owners:
            return set()
        record = _record(root)

        def add(nulls: list[Part]) -> None:
            for owner, members in groupby(nulls, owners.__getitem__):
                owner.add_members(members)

        def is_dropped(group: list[Part]) -> bool:
            def probe() -> bool:
                originals = {owners[null]: owners[null].inner for null in group}
                add(group)
                form = root.assemble()
                for owner, inner in originals.items():
                    owner.inner = inner
                return is_same(form)

            return self._null_reads_as_missing(record, group[0].path, probe)

        groups = by_path(owners)
        dropped = list(chain(*filter(is_dropped, groups[:_MAX_PROBED]), *groups[_MAX_PROBED:]))
        add(dropped)
        return set(dropped)

    def _null_reads_as_missing(
        self, record: Hashable, path: Path, probe: Callable[[], bool]
    ) -> bool:
        result = self._nulls_as_default.get((record, path))
        if result is None:
            result = probe()
            if len(self._nulls_as_default) >= _MAX_CACHED:
                self._nulls_as_default.clear()
            self._nulls_as_default[record, path] = result
        return result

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


def _extended(
    accepted: list[Part], groups: list[list[Part]], can_be_null: Callable[[list[Part]], bool]
) -> list[Part]:
    """Adds the groups that can be null with the accepted members: all, or else one by one."""
    if can_be_null(together := list(chain(accepted, *groups))):
        return together
    for group in groups[:_MAX_PROBED]:
        if can_be_null(accepted + group):
            accepted = accepted + group
    return accepted


def _record(root: Part) -> Hashable:
    """Returns the top-level names, which distinguish the choices of a union."""
    return frozenset([part.path for part in root.inner[:_MAX_PROBED]])


def _members_at(root: Part, path: Path) -> set[Part]:
    return {part for part in root.flat() if part.is_member and part.path == path}
