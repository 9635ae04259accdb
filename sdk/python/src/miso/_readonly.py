"""Bases for results that are read-only, but are lists and dicts to ``json`` and web frameworks."""

from __future__ import annotations

from typing import Any, NoReturn


def _reject(self: object, *_args: Any, **_kwargs: Any) -> NoReturn:
    raise TypeError(
        f"{type(self).__name__} is a read-only result; call copy() to get one that you can modify"
    )


class ReadOnlyList[V](list[V]):
    __slots__ = ()

    append = clear = extend = insert = pop = remove = reverse = sort = _reject
    __setitem__ = __delitem__ = __iadd__ = __imul__ = _reject

    def copy(self) -> list[V]:
        """Returns a plain list."""
        return list(self)


class ReadOnlyDict[K, V](dict[K, V]):
    __slots__ = ()

    clear = pop = popitem = setdefault = update = _reject
    __setitem__ = __delitem__ = __ior__ = _reject

    def copy(self) -> dict[K, V]:
        """Returns a plain dict."""
        return dict(self)
