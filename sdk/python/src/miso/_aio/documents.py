"""Documents, whose fields merge."""

from __future__ import annotations

import copy
from collections.abc import Callable
from typing import Any, overload

from .. import _conditions as conditions
from .. import _patches as patches
from .._aio_calls import Watch, _Complete
from .._conditions import Versioned
from ..elements import ANY, ElementType, element_type
from ..errors import ConditionFailed, InvalidRequest
from . import plans
from .base import _Typed

_MAX_UPDATE_ATTEMPTS = 100


class Document[T](_Typed[T, T | None]):
    """A JSON value, usually a dataclass, a pydantic model or a dict, whose fields merge.

    Concurrent writes of different fields both stay, and of the same field the later one. Increments
    add up, and all insertions into a list stay. An edit is dropped if another node concurrently
    deletes or replaces a value around it.

    A path is a JSON pointer (RFC 6901), such as ``/alarms/0/text``. A write to a path raises
    :class:`InvalidRequest` if the document or the value around the path is missing, or has another
    kind. Its part is converted by its own class; the document's type does not check it.
    """

    __slots__ = ()

    async def value(self) -> T | None:
        """Returns the value on this node, or None if the document is absent."""
        return await self._value()

    @overload
    async def get_at(self, path: str) -> Any: ...
    @overload
    async def get_at[V](self, path: str, of: type[V] | ElementType[V]) -> V | None: ...
    async def get_at(self, path: str, of: Any = None) -> Any:
        """Returns the part at a path, or None if it is missing or null."""
        return await self._way.ask(patches.read_at(self._place, path, element_type(of)))

    def watch(self, complete: _Complete | None = None) -> Watch[T | None]:
        """Watches the value; see :meth:`GCounter.watch`."""
        return self._way.watch(self._place, self._of, complete)

    async def set(self, value: T) -> None:
        """Creates or replaces the document.

        That removes the fields that the value lacks, and drops concurrent edits; :meth:`update`
        does neither.
        """
        await self._way.ask(patches.assign(self._place, "set", self._of, value))

    async def set_default(self, value: T) -> None:
        """Creates the document if this node does not have it.

        The fields lose against every concurrent assignment, even an earlier one.
        """
        await self._way.ask(patches.assign(self._place, "default", self._of, value))

    async def set_at(self, path: str, part: Any) -> None:
        """Creates or replaces a field, or replaces an element of a list."""
        await self._way.ask(patches.edit(self._place, "set", path, part))

    async def set_default_at(self, path: str, part: Any) -> None:
        """Writes a part if this node has nothing at the path.

        The part loses against every concurrent assignment, even an earlier one.
        """
        await self._way.ask(patches.edit(self._place, "default", path, part))

    async def remove(self, path: str) -> None:
        """Removes a field or an element of a list, if it exists."""
        await self._way.ask(patches.edit(self._place, "unset", path, None))

    async def increment(self, path: str, amount: float = 1) -> float:
        """Adds to a number, and returns its new value on this node. A missing field counts as 0."""
        number: float = await self._way.ask(patches.increment(self._place, path, amount))
        return number

    async def append(self, path: str, part: Any) -> None:
        """Adds an element at the end of the list at a path. A missing field counts as empty."""
        await self._way.ask(patches.edit(self._place, "append", path, part))

    async def insert(self, path: str, index: int, part: Any) -> None:
        """Inserts an element into the list at a path, at an index from 0 to its length."""
        await self._way.ask(patches.insert(self._place, path, index, part))

    @overload
    async def update(self, change: Callable[[T], T]) -> T | None: ...
    @overload
    async def update(self, change: Callable[[T], T], initial: T) -> T: ...
    async def update(self, change: Callable[[T], T], initial: T | None = None) -> T | None:
        """Reads the document, and writes the fields that a function changes.

        Fields that the type lacks stay. A changed number is an assignment, so use
        :meth:`increment` to count on several nodes. Without a primary, another node can change the
        document concurrently, and the changes merge.

        :param change: returns the new value, and may change its argument. It runs again if the
            document changes on this node in between, so it must have no other side effects.
        :param initial: creates a missing document, as :meth:`set_default` does
        :return: the function's result; None if there is neither a document nor an initial value
        :raises ConditionFailed: after 100 attempts; nothing was written
        """
        place, of = self._place, self._of
        start = None if initial is None else patches.copy_of(of, initial)
        for _ in range(_MAX_UPDATE_ATTEMPTS):
            stored: Versioned[Any] = await self._versioned(ANY)
            if stored.value is None and start is None:
                return None
            value = of.decode(copy.deepcopy(start if stored.value is None else stored.value))
            old = patches.copy_of(of, value)
            result = change(value)
            if result is None:
                raise InvalidRequest(
                    "value", "value: the function of an update must return the new value, not None"
                )
            batch, collector = self._way.new_batch(place.crdt[0])
            batch.add(conditions.unchanged(place, stored.version))
            collector.add(patches.change(place, of, stored.value, old, result))
            if await plans.try_batch(self._way.direct, batch):
                return result
        raise ConditionFailed(
            "unchanged",
            place.crdt[1],
            f"{place!r} changed during each of {_MAX_UPDATE_ATTEMPTS} attempts to update it;"
            " try again, or write its paths instead",
        )
