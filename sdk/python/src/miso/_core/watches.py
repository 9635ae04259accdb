"""What a session watches, from one stream to the next."""

from __future__ import annotations

from collections import deque
from typing import Protocol

from .._wire import session_pb2 as wire
from ..errors import MisoError
from .calls import LATEST_REVISION, revision_of_type
from .differences import Differences
from .parts import joined
from .rules import FRAME_BYTES, Endings, refused


class Watcher(Protocol):
    """Who watches; must neither block nor call the session."""

    def changed(self, change: wire.Change) -> None:
        """A value, which may have been told before; a done where it was deleted."""

    def differs(self, change: wire.Change, differences: Differences) -> None:
        """What changed in a large set or map, told from its beginning where some was missed."""

    def complete(self) -> None:
        """Everything that there was has been told; once."""

    def ended(self, why: MisoError) -> None:
        """The watch is over; once, and nothing after it."""


class Watching:
    """One watch."""

    def __init__(self, watch: wire.Watch, watcher: Watcher) -> None:
        self.watch = watch
        self.watcher = watcher
        self.is_sent = False
        #: What was told to have content.
        self._told: dict[tuple[str, wire.CrdtType], None] = {}
        #: What the present stream has told; None once it has told everything.
        self._seen: set[tuple[str, wire.CrdtType]] | None = set()
        self._parts: list[wire.Result] = []
        #: Of sets and maps of which it is told what changed, until they are those of one moment.
        self._unfinished: dict[tuple[str, wire.CrdtType], Differences] = {}
        #: The last page of each log. The node omits their entries from the next page.
        self._pages: dict[str, wire.Items] = {}
        self._is_complete = False

    def lost(self) -> None:
        """The stream is gone; the next one tells all values again."""
        self._parts.clear()
        self._unfinished.clear()
        self._pages.clear()
        self._seen = set()
        self.is_sent = False

    def changes(self, told: wire.Changes) -> None:
        for change in told.changes:
            if change.HasField("difference"):
                self._differs(change)
                continue
            self._parts.append(change.value)
            if change.unfinished:
                continue
            if len(self._parts) > 1:
                change = wire.Change(name=change.name, type=change.type, value=joined(self._parts))
            self._parts.clear()
            self._changed(self._with_known_entries(change))
        if told.complete and self._seen is not None:
            seen, self._seen = self._seen, None
            for name, kind in [key for key in self._told if key not in seen]:
                # Deleted while nobody could tell.
                gone = wire.Result(done=wire.Done())
                self._changed(wire.Change(name=name, type=kind, value=gone))
        if told.complete and not self._is_complete:
            self._is_complete = True
            self.watcher.complete()

    def _with_known_entries(self, change: wire.Change) -> wire.Change:
        if change.type != wire.APPEND_LOG:
            return change
        before = self._pages.pop(change.name, wire.Items()).items
        if not change.value.HasField("items"):
            return change
        news = change.value.items
        items = list(news.items)
        for run in change.known:
            items[run.at : run.at] = before[run.start : run.start + run.count]
        page = self._pages[change.name] = wire.Items(items=items, more=news.more, size=news.size)
        return wire.Change(name=change.name, type=change.type, value=wire.Result(items=page))

    def _differs(self, change: wire.Change) -> None:
        key = change.name, change.type
        differences = self._unfinished.setdefault(key, Differences())
        differences.add(change.difference)
        if change.unfinished:
            return
        del self._unfinished[key]
        if self._seen is not None:
            self._seen.add(key)
        self._told[key] = None
        self.watcher.differs(change, differences)

    def _changed(self, change: wire.Change) -> None:
        key = change.name, change.type
        self._unfinished.pop(key, None)
        if self._seen is not None:
            self._seen.add(key)
        if not change.value.HasField("done"):
            self._told[key] = None
        elif key in self._told:
            del self._told[key]
        else:
            return
        self.watcher.changed(change)


class Watches:
    def __init__(self, endings: Endings) -> None:
        self._endings = endings
        self._by_number: dict[int, Watching] = {}
        self._to_begin: deque[Watching] = deque()
        self._to_end: deque[int] = deque()
        #: How many the node has.
        self._sent = 0

    @property
    def is_empty(self) -> bool:
        return not self._by_number and not self._to_end

    def add(self, watching: Watching) -> None:
        self._by_number[watching.watch.watch] = watching
        self._to_begin.append(watching)

    def remove(self, number: int) -> None:
        """Nothing is told of it any more."""
        removed = self._by_number.pop(number, None)
        if removed is not None and removed.is_sent:
            self._to_end.append(number)
        elif removed is not None:
            self._to_begin.remove(removed)

    def lost(self) -> None:
        self._sent = 0
        self._to_end.clear()
        for watching in self._by_number.values():
            watching.lost()
        self._to_begin = deque(self._by_number.values())

    def next_frame(
        self, most: int, frame_bytes: int, revision: int = LATEST_REVISION
    ) -> wire.ClientFrame | None:
        """:param revision: that of the node"""
        if self._to_end:
            self._sent -= 1
            return wire.ClientFrame(unwatch=wire.Unwatch(watch=self._to_end.popleft()))
        while self._to_begin:
            watching = self._to_begin.popleft()
            size = watching.watch.ByteSize()
            kind = wire.DOCUMENT if watching.watch.HasField("query") else watching.watch.crdt.type
            if revision_of_type(kind) > revision:
                refusal = self._endings.unsupported()
            elif self._sent >= most:
                refusal = self._endings.too_many_watches(most)
            elif size > frame_bytes - FRAME_BYTES:
                refusal = self._endings.too_large(size, frame_bytes - FRAME_BYTES)
            else:
                self._sent += 1
                watching.is_sent = True
                return wire.ClientFrame(watch=watching.watch)
            del self._by_number[watching.watch.watch]
            watching.watcher.ended(refusal)
        return None

    def changes(self, changes: wire.Changes) -> None:
        watching = self._by_number.get(changes.watch)
        if watching is None or not watching.is_sent:
            return  # its user has ended it
        try:
            watching.changes(changes)
        except MisoError as unreadable:  # a type of element that this SDK does not know
            self.remove(changes.watch)
            watching.watcher.ended(unreadable)
            return
        if changes.HasField("refusal"):
            del self._by_number[changes.watch]
            self._sent -= 1
            watching.watcher.ended(refused(changes.refusal))

    def end(self, reason: str) -> None:
        """The session is over for good."""
        watches, self._by_number = self._by_number, {}
        self._to_begin.clear()
        for watching in watches.values():
            watching.watcher.ended(self._endings.no_answer(False, reason))
