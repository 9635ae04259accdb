"""The operations on a document; see ``Operation.patch`` in the session protocol."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from typing import Any

from ._core.encoding import delimited
from ._numpy import native
from ._places import DOCUMENT, Ask, Place
from ._scalars import ListParts, LocalParts, SetParts, TupleParts
from ._settings import well_formed
from ._wire import session_pb2 as wire
from .elements import ANY, ElementType, Plain, decode, element_type, encode, identity, serialize
from .errors import InvalidRequest

_PATCH = b"\xe2\x01"  # the tag of Operation.patch
_BAD_ESCAPE = re.compile("~(?![01])")
_MAX_TOKENS = 32
_SCALARS = (str, int, float, bool, bytes, bytearray, memoryview, type(None))


def _pointer(path: str) -> str:
    """Returns the path if it is a JSON pointer."""
    if not isinstance(path, str) or path[:1] not in ("", "/") or _BAD_ESCAPE.search(path):
        raise InvalidRequest(
            "path",
            "path: must be a JSON pointer, such as '/owner/name', with ~0 for '~' and ~1 for '/'"
            " in a name",
        )
    if path.count("/") > _MAX_TOKENS:
        raise InvalidRequest("path", f"path: can have at most {_MAX_TOKENS} parts")
    return well_formed("path", path)


def plain_part(part: Any, depth: int = 0) -> Plain:
    """Converts a part by the classes of its values, such as dataclasses and datetime."""
    part = native(part)
    if part.__class__ in _SCALARS or depth > _MAX_TOKENS:  # serialize() refuses that depth
        return part
    if isinstance(part, dict):
        return {name: plain_part(member, depth + 1) for name, member in part.items()}
    if isinstance(part, (list, tuple)) and not hasattr(part, "_fields"):
        return [plain_part(item, depth + 1) for item in part]
    return element_type(part.__class__)._for_write(part)


def _patch[T](
    place: Place, operations: list[dict[str, Plain]], read: Callable[[Any], T], result: str
) -> Ask[T]:
    return Ask(place.crdt, read, (result,), 0, delimited(_PATCH, serialize(operations)))


def _nothing(_told: object) -> None:
    return None


def edit(place: Place, op: str, path: str, part: Any) -> Ask[None]:
    operation = {"op": op, "path": _pointer(path), "value": plain_part(part)}
    return _patch(place, [operation], _nothing, "done")


def assign(place: Place, op: str, of: ElementType[Any], value: Any) -> Ask[None]:
    return _patch(place, [{"op": op, "path": "", "value": copy_of(of, value)}], _nothing, "done")


def increment(place: Place, path: str, amount: float) -> Ask[Any]:
    operation = {"op": "increment", "path": _pointer(path), "value": amount}
    return _patch(place, [operation], lambda told: DOCUMENT.read(told, ANY), "values")


def insert(place: Place, path: str, index: int, part: Any) -> Ask[None]:
    if (index := native(index)).__class__ is not int or index < 0:
        raise InvalidRequest("index", "index: must be an int from 0 to the length of the list")
    return edit(place, "insert", f"{_pointer(path)}/{index}", part)


def read_at(place: Place, path: str, of: ElementType[Any]) -> Ask[Any]:
    read = wire.Read(at=_pointer(path))
    return place.query(read, lambda told: DOCUMENT.read(told, of), ("values",))


def copy_of(of: ElementType[Any], value: Any) -> Plain:
    """Encodes a whole document, as a copy that shares no list or dict with the value."""
    return decode(encode(of._for_write(value)))


def change(place: Place, of: ElementType[Any], stored: Plain, old: Plain, result: Any) -> Ask[None]:
    """Returns the patch that writes a program's change.

    :param stored: the document as it was read; None to create it from the old value
    :param old: the encoding of the decoded document
    """
    encoded = of._for_write(result)
    new = decode(encode(encoded))
    operations = [{"op": "default", "path": "", "value": old}] if stored is None else []
    if identity(old) != identity(new):
        old, new = _pruned(old if stored is None else stored, old, new)
        operations.append({"op": "change", "path": "", "old": old, "value": new})
        for path, array in _arrays(new, encoded, ""):
            _mark(operations[-1], path, array)
    return _patch(place, operations, _nothing, "done")


def _mark(operation: dict[str, Plain], path: str, array: Plain) -> None:
    """Tells the node the declared type of an array."""
    if isinstance(array, LocalParts):
        # By index, 31 January and 15 February would give 31 February.
        operation.setdefault("whole", []).append(path)
    elif isinstance(array, (TupleParts, tuple)):
        operation.setdefault("shapes", {})[path] = "tuple"
    elif isinstance(array, SetParts):
        operation.setdefault("shapes", {})[path] = "orderedSet"  # it is sorted
    elif isinstance(array, ListParts) and array and isinstance(array[0], (int, float)):
        operation.setdefault("shapes", {})[path] = "list"  # it might look like a date


def _arrays(changed: Plain, encoded: Plain, path: str) -> Iterator[tuple[str, Plain]]:
    """Yields the path and the encoding of each array in the changed members."""
    if isinstance(changed, list):
        yield path, encoded
        for index, item in enumerate(changed):
            yield from _arrays(item, encoded[index], f"{path}/{index}")
    elif isinstance(changed, dict):
        for name, member in changed.items():
            token = name.replace("~", "~0").replace("/", "~1")
            yield from _arrays(member, encoded[name], f"{path}/{token}")


def _pruned(stored: Plain, old: Plain, new: Plain) -> tuple[Plain, Plain]:
    """Drops the equal members of two dicts.

    The node assigns the new value if it stores no object there, so that one stays whole.
    """
    if not all(isinstance(each, dict) for each in (stored, old, new)):
        return old, new
    before, after = dict(old), dict(new)
    for name in old.keys() & new.keys():
        if identity(old[name]) == identity(new[name]):
            del before[name], after[name]
        else:
            before[name], after[name] = _pruned(stored.get(name), old[name], new[name])
    return before, after
