"""What a watch was told, on its way to whoever iterates over it."""

from __future__ import annotations

import threading
from collections.abc import Callable, Hashable
from enum import Enum
from typing import Any

from ._core.differences import (
    Delta,
    Differences,
    Fields,
    Items,
    Told,
    ToldMap,
    ToldSet,
)
from ._core.rules import checked
from ._core.watches import Watching
from ._places import OR_MAP, SETS, Place, kind_of, map_value, told_change, told_value
from ._wire import session_pb2 as wire
from .elements import ANY, DECODE_ERRORS, Elements, ElementType
from .errors import MisoError
from .results import Change, MapChange, SetChange

INHERITED = "this watch belongs to the parent process; start a new watch after the fork"


class Mark(Enum):
    #: Everything that there was has been told.
    COMPLETE = 1
    #: Nothing waits to be told.
    NOTHING = 2
    #: Nothing will be told any more.
    OVER = 3


_Event = wire.Change | tuple[wire.Change, Differences] | MisoError | Mark

#: How a CRDT reads that was deleted or never written.
_ABSENT = wire.Result(done=wire.Done())


class _Taken:
    """An event that is being turned into a value."""

    def __init__(self, event: _Event) -> None:
        self.event = event
        #: Whether an earlier attempt was interrupted, possibly after it recorded the value as read.
        self.is_retry = False
        #: What the event changes in a set or map, compared before the first attempt applied it.
        self.delta: Delta[Any] | None = None
        #: Whether the event gives the first value of a set or map, which is yielded even if empty.
        self.is_first = False


class Feed[T]:
    """Keeps the latest of each CRDT until it is taken: one who is slow is told fewer values.

    A session tells it, from a thread of its own; one other takes from it.

    If a signal handler interrupts :meth:`take`, the next call processes the same event again, so
    the reader still gets the latest value and every difference.
    """

    _of: ElementType[Any] = ANY

    def __init__(
        self, ready: Callable[[], object], complete: Callable[[], object] | None = None
    ) -> None:
        """Begins empty.

        :param ready: called whenever there is something to take
        :param complete: called from :meth:`take` once all that there was has been taken
        """
        self._ready = ready
        self._complete = complete
        self._lock = threading.Lock()
        self._waiting: dict[object, _Event] = {}
        self._is_over = False
        self._reading = threading.RLock()
        self._taken: _Taken | None = None

    def changed(self, change: wire.Change) -> None:
        key = change.name, change.type
        with self._lock:
            self._waiting.pop((key, Differences), None)  # from what was before this value
        self._put(key, change)

    def differs(self, change: wire.Change, differences: Differences) -> None:
        key = (change.name, change.type), Differences
        with self._lock:
            untaken = self._waiting.get(key)
            if isinstance(untaken, tuple):
                untaken[1].join(differences)
                return
        self._put(key, (change, differences))

    def complete(self) -> None:
        self._put(Mark.COMPLETE, Mark.COMPLETE)

    def ended(self, why: MisoError) -> None:
        self._put(MisoError, why)

    def close(self) -> None:
        """Nothing is told any more."""
        self._is_over = True
        self._ready()

    def _put(self, key: object, event: _Event) -> None:
        with self._lock:
            self._waiting[key] = event
        self._ready()

    def take(self) -> T | Mark:
        """The next value, NOTHING or OVER; raises why one cannot be told, or the watch ended."""
        returning = None
        try:
            with self._reading:
                while not self._is_over:
                    if self._taken is not None:
                        self._taken.is_retry = True
                    elif not self._take_event():
                        return Mark.NOTHING
                    value = self._read_taken()
                    if value is not Mark.NOTHING:
                        returning, self._taken = self._taken, None
                        return value
                    self._taken = None
                return Mark.OVER
        except BaseException:
            if returning is not None:  # interrupted while releasing the lock
                self._taken = returning
            raise

    def _take_event(self) -> bool:
        with self._lock:
            for key, event in self._waiting.items():
                self._taken = _Taken(event)
                del self._waiting[key]
                return True
        return False

    def _read_taken(self) -> T | Mark:
        assert self._taken is not None
        event = self._taken.event
        if isinstance(event, MisoError):
            self._is_over = True
            raise event
        try:
            if isinstance(event, Mark):
                return self._completed()
            if isinstance(event, tuple):
                return self._difference(*event)
            return self._value(event)
        except MisoError:  # this event is unreadable, but later ones may be readable
            self._taken = None
            raise
        except Exception as error:
            # It comes from a signal handler, or from the user's decoder, which would fail for ever.
            if not self._of._is_builtin and (self._is_retry or isinstance(error, DECODE_ERRORS)):
                self._taken = None
            raise

    @property
    def _is_retry(self) -> bool:
        return self._taken is not None and self._taken.is_retry

    def _apply[I](self, content: Told[I], differences: Differences) -> Delta[I]:
        """Applies differences to a set or map; returns what changed, also in a retry."""
        taken = self._taken
        assert taken is not None
        if taken.delta is None:
            taken.delta = content.compare(differences)
        content.apply(differences)
        return taken.delta

    def _completed(self) -> T | Mark:
        complete, self._complete = self._complete, None
        if complete is not None:
            complete()
        return Mark.NOTHING

    def _value(self, change: wire.Change) -> T | Mark:
        raise NotImplementedError

    def _difference(self, change: wire.Change, differences: Differences) -> T | Mark:
        """Of a large set or map."""
        raise NotImplementedError


class ObjectFeed(Feed[Any]):
    """Of everything in an object, or under names that begin alike."""

    def __init__(
        self, ready: Callable[[], object], complete: Callable[[], object] | None = None
    ) -> None:
        super().__init__(ready, complete)
        self._last: dict[tuple[str, int], wire.Result] = {}
        #: Sets and maps of which the node tells what changed.
        self._large: dict[tuple[str, int], ToldSet | ToldMap] = {}

    def _value(self, change: wire.Change) -> Any:
        key = change.name, change.type
        self._large.pop(key, None)
        before = self._last.pop(key, None)
        if not change.value.HasField("done"):
            self._last[key] = change.value
        if change.value == before and not self._is_retry:
            return Mark.NOTHING
        return told_change(change)

    def _difference(self, change: wire.Change, differences: Differences) -> Any:
        key = change.name, change.type
        self._last.pop(key, None)
        told = self._large.get(key) or (ToldMap() if change.type == wire.OR_MAP else ToldSet())
        self._large[key] = told
        if not any(self._apply(told, differences)):
            return Mark.NOTHING
        value = (
            map_value(told.in_order(), ANY)
            if isinstance(told, ToldMap)
            else Elements.told(told.items, ANY)
        )
        return Change(change.name, kind_of(change.type).name, value)


class _PlaceFeed[T](Feed[T]):
    """Of what is at a place."""

    def __init__(
        self,
        place: Place,
        of: ElementType[Any],
        ready: Callable[[], object],
        complete: Callable[[], object] | None = None,
    ) -> None:
        super().__init__(ready, complete)
        self._of = of
        self._place = place
        #: The form of the outermost field that was last reported. Its removal has no entry.
        self._key: Hashable = None

    def _difference(self, _change: wire.Change, differences: Differences) -> T | Mark:
        """Of a large map that this is in: nobody is told of its other fields."""
        keys = self._place.field_keys(0, filter(None, differences.fields.values()))
        key = self._key = next((each for each in keys if each in differences.fields), self._key)
        if not differences.is_beginning and key not in differences.fields:
            return Mark.NOTHING
        entry = differences.fields.get(key)
        told = wire.MapContent(entries=[] if entry is None else [entry])
        return self._value(wire.Change(value=wire.Result(map=told)))


class ValueFeed[T](_PlaceFeed[T]):
    """Of one value, which is told where it differs from the last one."""

    def __init__(
        self,
        place: Place,
        of: ElementType[Any],
        ready: Callable[[], object],
        complete: Callable[[], object] | None = None,
    ) -> None:
        super().__init__(place, of, ready, complete)
        self._last: wire.Result | None = None

    def _completed(self) -> T | Mark:
        if self._last is None or (self._is_retry and self._last == _ABSENT):
            # Never written: report the empty value first, and queue the mark again.
            self._put(Mark.COMPLETE, Mark.COMPLETE)
            return self._told(_ABSENT)
        return super()._completed()

    def _value(self, change: wire.Change) -> T | Mark:
        return self._told(self._place.told(change))

    def _told(self, result: wire.Result) -> T | Mark:
        if result == self._last and not self._is_retry:
            return Mark.NOTHING
        self._last = result
        kind = self._place.kind
        value: T = (
            kind.read(result, self._of) if result == _ABSENT else told_value(kind, result, self._of)
        )
        return value


class ContentFeed[T](_PlaceFeed[T]):
    """Of one set or map: ``read`` makes a value of what came, what went, and all there is."""

    def __init__[I](
        self,
        place: Place,
        of: ElementType[Any],
        content: Told[I],
        read: Callable[[dict[Hashable, I], dict[Hashable, I], dict[Hashable, I]], T | Mark],
        ready: Callable[[], object],
        complete: Callable[[], object] | None = None,
        changes: bool = False,
    ) -> None:
        """:param changes: whether ``read`` returns only what changed"""
        super().__init__(place, of, ready, complete)
        self._read = read
        self._changes = changes
        self._content = content
        #: None until there is something to tell, False after what cannot be told.
        self._is_told: bool | None = None

    def _completed(self) -> T | Mark:
        if self._is_told is None or (self._is_retry and not self._content.items):
            # Never written: report the empty value first, and queue the mark again.
            self._put(Mark.COMPLETE, Mark.COMPLETE)
            return self._told(Differences.all(_ABSENT))
        return super()._completed()

    def _value(self, change: wire.Change) -> T | Mark:
        value = self._place.told(change)
        try:
            checked(value, (self._place.kind.result, "done"))
        except MisoError:
            self._is_told = False
            raise
        return self._told(Differences.all(value))

    def _difference(self, change: wire.Change, differences: Differences) -> T | Mark:
        if self._place.path:
            return super()._difference(change, differences)
        return self._told(differences)

    def _told(self, differences: Differences) -> T | Mark:
        added, removed = self._apply(self._content, differences)
        if self._is_told and not added and not removed and not self._is_retry:
            return Mark.NOTHING
        taken = self._taken
        assert taken is not None
        taken.is_first = taken.is_first or self._is_told is None
        self._is_told = True
        if self._changes and not (added or removed or taken.is_first):
            return Mark.NOTHING
        return self._read(added, removed, self._content.items)


def value_feed(
    place: Place,
    of: ElementType[Any],
    ready: Callable[[], object],
    complete: Callable[[], object] | None,
    changes: bool,
) -> Feed[Any]:
    """Of what is at a place.

    :param changes: of a set or map: tells only what came, changed and went
    """
    fields = ToldMap()

    def whole(_added: Items, _removed: Items, items: Items) -> Any:
        return Elements.told(items, of)

    def change(added: Items, removed: Items, _items: Items) -> Any:
        return SetChange(Elements.told(added, of), Elements.told(removed, of))

    def whole_map(_changed: Fields, _removed: Fields, _all: Fields) -> Any:
        return map_value(fields.in_order(), of)

    def map_change(changed: Fields, removed: Fields, _all: Fields) -> Any:
        here, gone = fields.under([*changed.values(), *removed.values()])
        return MapChange(map_value(here, of), Elements(gone, of))

    if place.kind in SETS:
        read_set = change if changes else whole
        return ContentFeed(place, of, ToldSet(), read_set, ready, complete, changes)
    if place.kind == OR_MAP:
        read_map = map_change if changes else whole_map
        return ContentFeed(place, of, fields, read_map, ready, complete, changes)
    return ValueFeed(place, of, ready, complete)


def watching_value(number: int, place: Place, feed: Feed[Any]) -> Watching:
    object_id, name, kind = place.crdt
    crdt = wire.CrdtName(name=name, type=kind)
    return Watching(wire.Watch(watch=number, object_id=object_id, crdt=crdt), feed)


def watching_object(number: int, object_id: str, prefix: str, feed: Feed[Any]) -> Watching:
    watch = wire.Watch(watch=number, object_id=object_id)
    if prefix:
        watch.prefix = prefix
    else:
        watch.everything.SetInParent()
    return Watching(watch, feed)
