"""Remembers the stored elements that differ from the encoding of the values decoded from them."""

from __future__ import annotations

import weakref
from collections import OrderedDict
from collections.abc import Hashable
from contextlib import suppress
from enum import Enum
from typing import Any

MAX_RECENT = 1_000
MAX_FORMS_PER_VALUE = 64


class Seen(OrderedDict[Hashable, Any]):
    """The stored forms of one value, by their identities."""


class SeenForms:
    """An entry lasts while its value or a snapshot holds it, or while it is among the recent ones.

    This takes no lock, so that it works in signal handlers and after a fork.
    """

    #: The recent entries to keep for values without weak references, such as a dict or datetime.
    MAX_UNTRACKED = 20_000

    def __init__(self) -> None:
        self._entries: weakref.WeakValueDictionary[Hashable, Seen] = weakref.WeakValueDictionary()
        self._recent: OrderedDict[Hashable, Seen] = OrderedDict()

    def add(self, value: object, key: Hashable, form_key: Hashable, form: Any) -> Seen:
        """Returns the entry. ``key`` is the identity of the value's encoding."""
        entry = self._entries.setdefault(key, Seen())
        _set_last(entry, form_key, form, MAX_FORMS_PER_VALUE)
        # A member of an enum is never freed, so each read would add a finalizer for good.
        is_tracked = type(value).__weakrefoffset__ != 0 and not isinstance(value, Enum)
        _set_last(self._recent, key, entry, MAX_RECENT if is_tracked else self.MAX_UNTRACKED)
        if is_tracked:
            weakref.finalize(value, id, entry).atexit = False  # only holds its argument
        return entry

    def of(self, key: Hashable) -> dict[Hashable, Any]:
        return dict(self._entries.get(key) or {})


def _set_last(items: OrderedDict[Hashable, Any], key: Hashable, item: Any, limit: int) -> None:
    items[key] = item
    with suppress(KeyError):  # another thread has evicted the key
        items.move_to_end(key)
    if len(items) > limit:
        items.popitem(last=False)
