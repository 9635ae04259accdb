"""Describes the forms in which a value may be stored. See ADR 0054."""

from __future__ import annotations

from codecs import utf_16_be_encode
from collections.abc import Callable, Container, Iterable, Sequence
from copy import copy, deepcopy
from itertools import chain, combinations, product
from typing import Any

from ._comparison import identity, order
from ._numpy import native
from ._scalars import (
    EnumName,
    SetParts,
    SparseMembers,
    as_older_java,
    as_older_typescript,
    read_datetime,
)

#: The bits of ``Operation.variants`` in the session protocol, followed by ``more_variants``.
OPTIONAL, SECONDS, MILLISECONDS, ANY_OFFSET, NULL, DROPPED = 1, 2, 4, 8, 16, 32

_MAX_OMISSIONS = 16
_MAX_COMBINED = 4

#: The names that lead to a part. It has no list indexes, because one version wrote all items.
Path = tuple[str, ...]


class Part:
    """A copy of an element, or of an item or member within it, and how its stored form may vary."""

    __slots__ = ("absent", "bits", "inner", "is_member", "path", "value")

    def __init__(self, value: Any, path: Path = (), is_member: bool = False) -> None:
        self.path = path
        self.is_member = is_member
        self.bits = 0
        #: The fields that the record declares and lacks.
        self.absent: Sequence[str] = ()
        #: Items, or members in the node's order.
        self.inner: list[Part] = []
        #: A scalar, or the class ``list`` or ``dict``.
        self.value: Any = value
        if value is None or isinstance(value, (str, int, float)):
            return
        value = self.value = native(value)
        if isinstance(value, dict):
            names = sorted(value, key=_code_units)
            self.value, self.inner = dict, [Part(value[n], (*path, n), True) for n in names]
            if isinstance(value, SparseMembers):
                self.absent = value.absent
        elif isinstance(value, (list, tuple)):
            self.value, self.inner = list, [Part(item, path) for item in value]
        elif isinstance(value, (bytearray, memoryview)):
            self.value = bytes(value)

    def flat(self) -> list[Part]:
        """Returns this part and those within it, depth first."""
        parts = [self]
        for part in self.inner:
            parts += part.flat() if part.inner else (part,)
        return parts

    def add_members(self, members: Iterable[Part]) -> None:
        self.inner = sorted([*self.inner, *members], key=lambda part: _code_units(part.path[-1]))

    def assemble(
        self,
        omitted: Container[Part] = (),
        scalar: Callable[[Part], Any] | None = None,
        nulls: Container[Part] = (),
    ) -> Any:
        """Returns a form with some members omitted or null, and with converted scalars."""
        if self.value is dict:
            return {
                p.path[-1]: None if p in nulls else p.assemble(omitted, scalar, nulls)
                for p in self.inner
                if p not in omitted
            }
        if self.value is list:
            return [item.assemble(omitted, scalar, nulls) for item in self.inner]
        return scalar(self) if scalar else self.value

    def matches(self, stored: Any) -> bool:
        """Returns True if a stored part is a variant of this one."""
        if stored is None and self.bits & NULL:
            return True
        if self.value is dict and isinstance(stored, dict):
            kept = {
                p.path[-1]: p for p in self.inner if p.path[-1] in stored or not p.bits & OPTIONAL
            }
            return kept.keys() == stored.keys() and all(kept[n].matches(stored[n]) for n in kept)
        if self.value is list and isinstance(stored, list):
            return len(stored) == len(self.inner) and all(
                map(Part.matches, self.inner, stored, strict=True)
            )
        if self.bits & (ANY_OFFSET if isinstance(stored, str) else SECONDS):
            try:
                return read_datetime(stored) == read_datetime(self.value)
            except ValueError, TypeError, ArithmeticError:
                return False
        return identity(stored) == identity(self.value)


class Forms:
    """The forms of an encoded value. They do not change if the caller changes its value."""

    __slots__ = ("_is_same", "dropped", "more_variants", "read", "reordered", "root", "variants")

    def __init__(
        self, root: Part, read: list[Any], dropped: set[Part], is_same: Callable[[Any], bool]
    ) -> None:
        #: The element that the variants describe: the current form, with the dropped nulls.
        self.root = root
        #: The null members of the root that the current form lacks.
        self.dropped = dropped
        self._is_same = is_same
        #: The other forms from which this value was decoded.
        self.read = read
        #: The forms with Java's order of enum members, if that is another one.
        self.reordered: Forms | None = None
        bits = [part.bits for part in root.flat()]
        #: As ``Operation.variants``; empty if all forms are known.
        self.variants = _hex_digits([each & 0xF for each in bits])
        #: As ``Operation.more_variants``; None if no such bit is set.
        self.more_variants = _hex_digits([each >> 4 for each in bits]) or None

    def current(self) -> Any:
        return self.root.assemble(self.dropped)

    def known(self) -> list[Any]:
        """Returns the current form, and then those of :attr:`read`."""
        return [self.current(), *self.read]

    def orders(self) -> list[Forms]:
        """Returns the forms that each take one search."""
        return [self, self.reordered] if self.reordered else [self]

    def undescribed(self) -> list[Any]:
        """Returns the known forms of all orders that no search for variants finds."""
        lists = (each.read if each.variants else each.known() for each in self.orders())
        return list(chain(*lists))

    def is_single_without_nulls(self) -> bool:
        """Returns True if the value has no other forms than those with dropped nulls."""
        varying = (part for part in self.root.flat() if part.bits)
        return not self.read and not self.reordered and self.dropped.issuperset(varying)

    def is_variant(self, stored: Any) -> bool:
        is_match = any(each.root.matches(stored) for each in self.orders())
        return is_match and self._is_confirmed(stored)

    def confirmed(self, found: Iterable[Any]) -> list[Any]:
        """Returns those variants that have this value, the current form first."""
        if not self.dropped:
            return list(found)
        known = [identity(form) for form in self.known()]
        same = (form for form in found if identity(form) in known or self._is_confirmed(form))
        return sorted(same, key=lambda form: identity(form) != known[0])

    def _is_confirmed(self, variant: Any) -> bool:
        """Decodes a variant, because the dropped nulls were not verified for this value."""
        return not self.dropped or self._is_same(deepcopy(variant))  # a class may change it

    def likely(self) -> list[Any]:
        """Adds the likeliest variants. These have no dropped nulls, so a caller may store them."""
        return distinct(chain(*(each._with_variants([each.dropped]) for each in self.orders())))

    def guesses(self) -> list[Any]:
        """Also adds those with the dropped nulls, for a caller that cannot let the node search.

        It must confirm those that it finds.
        """
        lists = (
            each._with_variants([each.dropped, set()] if each.dropped else [set()])
            for each in self.orders()
        )
        return distinct(chain(*lists))

    def _with_variants(self, selections: list[set[Part]]) -> Iterable[Any]:
        """Appends the variants that lack each selection of members to the known forms."""
        times = (None, _older_java, _older_typescript)
        variants = (
            self.root.assemble(selection | omitted, time)
            for selection, omitted, time in product(selections, self._omissions(), times)
        )
        return chain(self.known(), variants)

    def _omissions(self) -> list[set[Part]]:
        """Returns all subsets of a few members; of more, none, all, single ones and the nulls."""
        optional = [p for p in self.root.flat() if p.bits & OPTIONAL and p not in self.dropped]
        groups = by_path(optional)[: _MAX_OMISSIONS - 2]
        sizes = range(2 if len(groups) > _MAX_COMBINED else len(groups))
        subsets = [set(chain(*some)) for size in sizes for some in combinations(groups, size)]
        return [*subsets, set(optional), {part for part in optional if part.value is None}]


def in_declaration_order(plain: Any) -> Any:
    """Returns a copy in which sets of enum members have the order in which Java stores them."""
    if isinstance(plain, dict):
        members = copy(plain)  # keeps the absent fields of a record
        members.update({name: in_declaration_order(member) for name, member in plain.items()})
        return members
    if not isinstance(plain, (list, tuple)):
        return bytes(plain) if isinstance(plain, (bytearray, memoryview)) else plain
    items = [in_declaration_order(item) for item in plain]
    if isinstance(plain, SetParts):  # also a set of records, whose order depends on their sets
        items.sort(key=lambda item: order(item.position if isinstance(item, EnumName) else item))
    return items


def distinct(forms: Iterable[Any]) -> list[Any]:
    return list({identity(form): form for form in forms}.values())


def by_path(parts: Iterable[Part]) -> list[list[Part]]:
    groups: dict[Path, list[Part]] = {}
    for part in parts:
        groups.setdefault(part.path, []).append(part)
    return list(groups.values())


def _hex_digits(bits: list[int]) -> str:
    return "".join(["0123456789abcdef"[each] for each in bits]) if any(bits) else ""


def _code_units(name: object) -> bytes:
    return utf_16_be_encode(str(name), "surrogatepass")[0]


def _older_java(part: Part) -> Any:
    return as_older_java(part.value) if part.bits & SECONDS else part.value


def _older_typescript(part: Part) -> Any:
    return as_older_typescript(part.value) if part.bits & ANY_OFFSET else part.value
