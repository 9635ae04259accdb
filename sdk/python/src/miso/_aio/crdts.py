"""Counters, sets, registers, flags and maps."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import AsyncIterator
from typing import Any, overload

from .. import _ends as ends
from .. import _places as places
from .._aio_calls import Watch, _Complete, _Way
from .._durations import Duration
from .._places import Kind, Place
from .._scans import scan_of
from ..elements import ANY, Elements, ElementType, element_type
from ..errors import InsufficientRights
from ..results import (
    MapChange,
    MapValue,
    SetChange,
)
from .base import _Expiring, _scanned, _Typed


class _Counter(_Expiring[int]):
    __slots__ = ()

    async def add(self, amount: int = 1) -> int:
        """Adds an amount, and returns the new value on this node.

        Only a PNCounter takes a negative amount, or 0, which just reads the value.
        """
        way, ask = self._way, self._place.add(amount)
        if ask.is_planned:
            return await way.ask(ask)
        # With many calls in flight, each object that outlives the wait costs cache misses and
        # collections. So this releases the counter, and does not create the coroutine of way.ask.
        del self
        return ask.answer(await way.send(ask))

    async def value(self) -> int:
        """Returns the value on this node, or 0 if the counter was never written."""
        return await self._way.ask(self._place.value(places.read_count))

    def watch(self, complete: _Complete | None = None) -> Watch[int]:
        """Watches the value: yields the current value, and then each new one.

        :param complete: called during iteration, after the initial value has been yielded
        """
        return self._way.watch(self._place, ANY, complete)


class GCounter(_Counter):
    """A grow-only counter."""

    __slots__ = ()


class PNCounter(_Counter):
    """A counter that can be incremented and decremented."""

    __slots__ = ()

    async def subtract(self, amount: int = 1) -> int:
        """Subtracts an amount, and returns the new value on this node; see :meth:`add`."""
        return await self._way.ask(self._place.subtract(amount))


class BoundedCounter(PNCounter):
    """A counter that refuses to go below 0, even during a network partition.

    Each node may subtract as much as it holds rights for, and asks other nodes for more rights if
    necessary. ``subtract`` raises :class:`InsufficientRights` if they have too few or are
    unreachable. A BoundedCounter cannot expire: setting a TTL raises :class:`InvalidRequest`.
    The bound can fail if a node runs on a rolled-back or cloned data directory.
    """

    __slots__ = ()

    async def try_subtract(self, amount: int = 1) -> bool:
        """Like :meth:`subtract`, but returns False if the rights do not suffice."""
        try:
            await self.subtract(amount)
        except InsufficientRights:
            return False
        return True

    async def rights(self) -> int:
        """Returns how much this node may subtract without asking other nodes."""
        return await self._way.ask(self._place.rights())

    async def transfer(self, node_id: str, amount: int) -> None:
        """Transfers rights from this node to another node.

        :param node_id: the name of the node, or its id of 32 hex digits; ``sync`` returns both
        """
        await self._way.ask(self._place.transfer(node_id, amount))

    async def spread(self) -> int:
        """Divides the rights evenly among the nodes that run the function.

        Each node can then subtract during a network partition.

        :return: this node's rights afterwards
        """
        return await self._way.ask(self._place.spread(continuously=False))

    async def spread_continuously(self) -> int:
        """Like :meth:`spread`; the nodes then restore the balance as rights are added and spent."""
        return await self._way.ask(self._place.spread(continuously=True))

    async def stop_spreading(self) -> None:
        """Ends :meth:`spread_continuously` on all nodes. Each node keeps its rights."""
        await self._way.ask(self._place.stop_spreading())


class GSet[E](_Typed[E, Elements[E]]):
    """A grow-only set."""

    __slots__ = ()

    async def add(self, element: E) -> None:
        """Adds an element."""
        await self._way.ask(self._place.adding(Place.add_element, self._of, element))

    async def add_if_absent(self, element: E) -> bool:
        """Adds an element; returns whether it was new on this node.

        Concurrent calls on different nodes can both return True.
        """
        return await self._way.ask(self._place.adding(Place.add_if_absent, self._of, element))

    async def contains(self, element: E) -> bool:
        """Returns whether the set contains the element, without reading the whole set."""
        return await self._way.ask(
            self._place.with_element(Place.contains, self._of, self._of.encode(element))
        )

    async def size(self) -> int:
        """Returns the number of elements, without reading them."""
        return await self._way.ask(self._place.size())

    async def value(self) -> Elements[E]:
        """Returns all elements on this node."""
        return await self._value()

    def scan(
        self,
        from_: E | None = None,
        until: E | None = None,
        *,
        starting_with: str = "",
        reverse: bool = False,
        limit: int | None = None,
    ) -> AsyncIterator[E]:
        """Iterates over the elements on this node in order, and fetches them page by page.

        A scan is not a snapshot. An element that is in the set during the whole scan is returned
        once; one that is added or removed meanwhile may or may not be returned. The order is:
        bools, numbers, text (by UTF-16 code units), bytes, lists, dicts.

        :param from_: the inclusive lower bound, which need not be in the set
        :param until: the exclusive upper bound
        :param starting_with: returns only strings with this prefix
        :param reverse: iterates over the same range in descending order
        :param limit: the maximum number of elements
        """
        scan = scan_of(self._place, self._of, from_, until, starting_with, reverse, limit)
        return _scanned(self._way, scan)

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        """Watches the set: yields all elements now and after each change.

        :param complete: called during iteration, after the initial value has been yielded
        """
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[SetChange[E]]:
        """Watches the set: yields only the elements that were added and removed.

        The first change adds all current elements, and is empty if there are none.

        :param complete: called during iteration, after the initial content has been yielded
        """
        return self._way.watch(self._place, self._of, complete, changes=True)


class ORSet[E](GSet[E]):
    """A set in which an addition wins over a concurrent removal."""

    __slots__ = ()

    async def remove(self, element: E) -> None:
        """Removes an element. Does nothing if the set does not contain it."""
        await self._way.ask(
            self._place.with_element(
                Place.remove_element, self._of, self._of.encode(element), every_form=True
            )
        )

    async def pop(self) -> E | None:
        """Removes and returns the first element in scan order, if any.

        Nodes that pop concurrently can return the same element.
        """
        return await self._way.ask(self._place.pop(self._of))


class RWSet[E](ORSet[E]):
    """A set in which a removal wins over a concurrent addition."""

    __slots__ = ()


class _Register[E, V](_Typed[E, V]):
    __slots__ = ()

    async def assign_if_absent(self, value: E) -> bool:
        """Assigns a value if the register has none on this node; returns whether it did.

        This is not a distributed lock: concurrent calls on different nodes can both return True.
        """
        return await self._way.ask(self._place.assign_if_absent(self._of._for_write(value)))


class MVRegister[E](_Register[E, Elements[E]]):
    """A multi-value register, which keeps all values that were assigned concurrently."""

    __slots__ = ()

    async def assign(self, value: E) -> None:
        """Replaces all values that this node has seen."""
        await self._way.ask(self._place.assign(self._of._for_write(value), self._of))

    async def value(self) -> Elements[E]:
        """Returns the values: none if never written, several after concurrent assignments."""
        return await self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[Elements[E]]:
        """Watches the values; see :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)


class LWWRegister[E](_Register[E, E | None]):
    """A last-writer-wins register: the latest assignment wins, by the clocks of the nodes."""

    __slots__ = ()

    async def assign(self, value: E) -> None:
        """Assigns a value. A MaxRegister ignores a smaller one, a MinRegister a greater one."""
        await self._way.ask(self._place.assign(self._of._for_write(value), self._of))

    async def value(self) -> E | None:
        """Returns the value, or None if the register was never written."""
        return await self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[E | None]:
        """Watches the value; see :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)


class MaxRegister[E](LWWRegister[E]):
    """A register that keeps the greatest value ever assigned."""

    __slots__ = ()


class MinRegister[E](LWWRegister[E]):
    """A register that keeps the smallest value ever assigned."""

    __slots__ = ()


class EWFlag(_Expiring[bool]):
    """An enable-wins flag: True wins over a concurrent False."""

    __slots__ = ()

    async def assign(self, enabled: bool) -> None:
        """Enables or disables the flag."""
        await self._way.ask(self._place.enable(enabled))

    async def value(self) -> bool:
        """Returns the value, or False if the flag was never written."""
        return await self._way.ask(self._place.value(lambda told: told.flag))

    def watch(self, complete: _Complete | None = None) -> Watch[bool]:
        """Watches the value; see :meth:`GCounter.watch`."""
        return self._way.watch(self._place, ANY, complete)


class DWFlag(EWFlag):
    """A disable-wins flag: False wins over a concurrent True."""

    __slots__ = ()


class Crdts[K](ABC):
    """Gives access to CRDTs by name in an object, or by key in a map.

    Getting a CRDT sends nothing to the node; the first write creates it. The parameter ``of`` is
    the type of the elements (or of a map's keys): str, int, float, bool, bytes, list, dict, an
    enum, a dataclass, a TypedDict, a pydantic model, datetime, Decimal, UUID, or an
    :class:`ElementType`. Without it, elements of any stored type are accepted
    and returned unconverted.
    """

    _way: _Way

    @abstractmethod
    def _at(self, key: K, kind: Kind) -> Place: ...

    def g_counter(self, key: K) -> GCounter:
        return GCounter(self._way, self._at(key, places.G_COUNTER))

    def pn_counter(self, key: K) -> PNCounter:
        return PNCounter(self._way, self._at(key, places.PN_COUNTER))

    @overload
    def g_set(self, key: K) -> GSet[Any]: ...
    @overload
    def g_set[E](self, key: K, of: type[E] | ElementType[E]) -> GSet[E]: ...
    def g_set(self, key: K, of: Any = None) -> GSet[Any]:
        return GSet(self._way, self._at(key, places.G_SET), element_type(of))

    @overload
    def or_set(self, key: K) -> ORSet[Any]: ...
    @overload
    def or_set[E](self, key: K, of: type[E] | ElementType[E]) -> ORSet[E]: ...
    def or_set(self, key: K, of: Any = None) -> ORSet[Any]:
        return ORSet(self._way, self._at(key, places.OR_SET), element_type(of))

    @overload
    def rw_set(self, key: K) -> RWSet[Any]: ...
    @overload
    def rw_set[E](self, key: K, of: type[E] | ElementType[E]) -> RWSet[E]: ...
    def rw_set(self, key: K, of: Any = None) -> RWSet[Any]:
        return RWSet(self._way, self._at(key, places.RW_SET), element_type(of))

    @overload
    def mv_register(self, key: K) -> MVRegister[Any]: ...
    @overload
    def mv_register[E](self, key: K, of: type[E] | ElementType[E]) -> MVRegister[E]: ...
    def mv_register(self, key: K, of: Any = None) -> MVRegister[Any]:
        return MVRegister(self._way, self._at(key, places.MV_REGISTER), element_type(of))

    @overload
    def lww_register(self, key: K) -> LWWRegister[Any]: ...
    @overload
    def lww_register[E](self, key: K, of: type[E] | ElementType[E]) -> LWWRegister[E]: ...
    def lww_register(self, key: K, of: Any = None) -> LWWRegister[Any]:
        return LWWRegister(self._way, self._at(key, places.LWW_REGISTER), element_type(of))

    @overload
    def max_register(self, key: K) -> MaxRegister[Any]: ...
    @overload
    def max_register[E](self, key: K, of: type[E] | ElementType[E]) -> MaxRegister[E]: ...
    def max_register(self, key: K, of: Any = None) -> MaxRegister[Any]:
        return MaxRegister(self._way, self._at(key, places.MAX_REGISTER), element_type(of))

    @overload
    def min_register(self, key: K) -> MinRegister[Any]: ...
    @overload
    def min_register[E](self, key: K, of: type[E] | ElementType[E]) -> MinRegister[E]: ...
    def min_register(self, key: K, of: Any = None) -> MinRegister[Any]:
        return MinRegister(self._way, self._at(key, places.MIN_REGISTER), element_type(of))

    def ew_flag(self, key: K) -> EWFlag:
        return EWFlag(self._way, self._at(key, places.EW_FLAG))

    def dw_flag(self, key: K) -> DWFlag:
        return DWFlag(self._way, self._at(key, places.DW_FLAG))

    @overload
    def or_map(self, key: K) -> ORMap[Any]: ...
    @overload
    def or_map[E](self, key: K, of: type[E] | ElementType[E]) -> ORMap[E]: ...
    def or_map(self, key: K, of: Any = None) -> ORMap[Any]:
        return ORMap(self._way, self._at(key, places.OR_MAP), element_type(of))


class ORMap[K](_Typed[K, MapValue[K]], Crdts[K]):
    """A map from keys to counters (except bounded ones), sets, registers, flags and maps.

    Use its CRDTs like those of an object. A key is in the map while a CRDT under it has content.
    Removing a key removes the content that this node has seen; concurrent writes on other nodes
    survive.
    """

    def _at(self, key: K, kind: Kind) -> Place:
        return self._place.field(self._of._for_write(key), kind, self._of)

    def with_ttl(self, ttl: Duration) -> Crdts[K]:
        """Returns a view in which every write also sets the TTL of the field that it changes.

        Each field expires on its own, and the map remains.

        :param ttl: in seconds or as a ``timedelta``
        """
        return ORMap(self._way, self._place.lasting(ends.after(ttl)), self._of)

    def lasting(self, seconds: Duration) -> Crdts[K]:
        """Alias of :meth:`with_ttl`."""
        return self.with_ttl(seconds)

    async def remove(self, key: K) -> None:
        """Removes a key with all CRDTs under it."""
        await self._way.ask(
            self._place.with_element(
                Place.remove_key, self._of, self._of.encode(key), every_form=True
            )
        )

    async def contains(self, key: K) -> bool:
        """Returns whether the map contains the key, without reading the whole map."""
        return await self._way.ask(
            self._place.with_element(Place.contains, self._of, self._of.encode(key))
        )

    async def size(self) -> int:
        """Returns the number of keys, without reading them."""
        return await self._way.ask(self._place.size())

    async def keys(self) -> Elements[K]:
        """Returns the keys. This reads the whole map; use :meth:`scan_keys` for a large one."""
        return (await self.value()).elements()

    def scan_keys(
        self,
        from_: K | None = None,
        until: K | None = None,
        *,
        starting_with: str = "",
        reverse: bool = False,
        limit: int | None = None,
    ) -> AsyncIterator[K]:
        """Iterates over the keys in order, without reading the values; see :meth:`GSet.scan`."""
        scan = scan_of(self._place, self._of, from_, until, starting_with, reverse, limit)
        return _scanned(self._way, scan)

    async def value(self) -> MapValue[K]:
        """Returns a snapshot of the whole map."""
        return await self._value()

    def watch(self, complete: _Complete | None = None) -> Watch[MapValue[K]]:
        """Watches the map: yields a snapshot now and after each change.

        :param complete: called during iteration, after the initial value has been yielded
        """
        return self._way.watch(self._place, self._of, complete)

    def watch_changes(self, complete: _Complete | None = None) -> Watch[MapChange[K]]:
        """Watches the map: yields only the keys that were changed or removed.

        The first change contains the whole map, even if it is empty. Prefer this method to
        :meth:`watch` for a large map.

        :param complete: called during iteration, after the initial content has been yielded
        """
        return self._way.watch(self._place, self._of, complete, changes=True)
