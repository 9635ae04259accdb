"""Encodes the protobuf messages of the per-call path.

Concatenating bytes is several times faster than building message objects. Each tag below is
``field number << 3 | wire type``; the tests compare the output with the generated classes.
"""

from __future__ import annotations

#: Object id, name and type number.
_Name = tuple[str, str, int]

_MAX_CACHED = 16_384
_MAX_CACHED_BYTES = 128


class _Varints(dict[int, bytes]):
    """Maps a non-negative number to its varint, and caches the result."""

    def __missing__(self, number: int) -> bytes:
        digits, rest = bytearray(), number
        while rest > 0x7F:
            digits.append(rest & 0x7F | 0x80)
            rest >>= 7
        digits.append(rest)
        if len(self) >= _MAX_CACHED:
            self.clear()
        encoded = self[number] = bytes(digits)
        return encoded


VARINTS = _Varints()


class _Slots(dict[int, bytes]):
    """Maps a slot to Group.crdt. The node limits the number of slots."""

    def __missing__(self, slot: int) -> bytes:
        encoded = self[slot] = b"\x08" + VARINTS[slot]
        return encoded


class _Objects(dict[str, bytes]):
    """Maps an object id to Group.object_id and the tag of Group.name, and caches short ones."""

    def __missing__(self, object_id: str) -> bytes:
        encoded = delimited(b"\x32", object_id.encode()) + b"\x3a"
        if len(encoded) <= _MAX_CACHED_BYTES:
            if len(self) >= _MAX_CACHED:
                self.clear()
            self[object_id] = encoded
        return encoded


_SLOTS = _Slots()
_OBJECTS = _Objects()

# Group.first, up to the low seven bits of a number that has more.
_FIRST_LOW = [bytes((0x10, low | 0x80)) for low in range(128)]

# Group.type
_TYPES = [bytes((0x40, number)) for number in range(128)]

_ADD_ONE = b"\x22\x01\x02"


def delimited(tag: bytes, payload: bytes) -> bytes:
    """Returns a length-delimited field."""
    return tag + VARINTS[len(payload)] + payload


def addition(amount: int) -> bytes:
    """Returns the Operation that adds an amount."""
    return b"\x10" + VARINTS[amount << 1 ^ amount >> 63]


def group(slot: int, number: int, crdt: _Name, amount: int, operation: bytes | None) -> bytes:
    """Returns an entry of Operations.groups, with the operation or else with the addition."""
    varints = VARINTS
    if operation is not None:
        payload = b"\x2a" + varints[len(operation)] + operation
    elif amount == 1:
        payload = _ADD_ONE
    else:
        payload = delimited(b"\x22", varints[amount << 1 ^ amount >> 63])
    if number > 0x7F:  # in two parts, so that consecutive numbers share a cache entry
        first = _FIRST_LOW[number & 0x7F] + varints[number >> 7]
    else:
        first = b"\x10" + varints[number]
    object_id, name, kind = crdt
    raw = name.encode()
    body = b"".join(
        (
            _SLOTS[slot],
            first,
            _OBJECTS[object_id],
            varints[len(raw)],
            raw,
            _TYPES[kind],
            payload,
        )
    )
    return b"\x12" + varints[len(body)] + body


def operations_frame(groups: bytes, confirmed: int) -> bytes:
    """Returns a ClientFrame with Operations."""
    if confirmed:
        groups += b"\x20" + VARINTS[confirmed]
    return b"\x12" + VARINTS[len(groups)] + groups
