"""Converts set elements, register values and map keys between Python and the node."""

from __future__ import annotations

import dataclasses
import math
import types
import typing
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Set
from enum import Enum, Flag
from functools import cache
from typing import Any, Generic, TypeVar, Union

from ._core.encoding import VARINTS
from ._readonly import ReadOnlyList
from ._wire import session_pb2 as wire
from .errors import InvalidRequest, WrongType

E = TypeVar("E")
T = TypeVar("T")

#: An element in the form that nodes store: str, int, float, bool, bytes, list or dict. Lists and
#: dicts contain the same types, or None.
Plain = Any

#: The exceptions with which a decoder rejects its input. Others may come from a signal handler.
DECODE_ERRORS = (WrongType, ValueError, TypeError, LookupError, AttributeError, ArithmeticError)

_MAX_DEPTH = 32
_KINDS: dict[type, str] = {
    str: "a str",
    int: "an int",
    float: "a float",
    bool: "a bool",
    bytes: "bytes",
    list: "a list",
    dict: "a dict",
}


class ElementType(Generic[E]):
    """A pair of functions that convert your type to a stored element and back.

    ``encode`` must return equal elements for equal values, or lookups will not find them.
    ``decode`` must accept everything that ``encode`` returns; a whole float such as 5.0 is read
    back as an int, and a tuple as a list. Example::

        DURATION = ElementType(timedelta.total_seconds, lambda seconds: timedelta(seconds=seconds))
    """

    #: Whether decoding runs no code of the user.
    _is_builtin = False

    def __init__(self, encode: Callable[[E], Plain], decode: Callable[[Plain], E]) -> None:
        #: Should raise :class:`InvalidRequest` if it cannot convert the value.
        self.encode = encode
        #: Should raise :class:`WrongType` if the stored element has another type.
        self.decode = decode

    def _for_write(self, value: E) -> Plain:
        """Encodes a value that is about to be stored."""
        return self.encode(value)


def _itself(value: Any) -> Any:
    return value


#: Elements of any stored type, without conversion.
ANY: ElementType[Any] = ElementType(_itself, _itself)
ANY._is_builtin = True


def element_type(of: type[E] | ElementType[E] | None) -> ElementType[E]:
    """Returns the element type for str, int, float, bool, bytes, list, dict, enum or dataclass."""
    if of is None:
        return ANY
    return of if isinstance(of, ElementType) else _type_of(of)  # type: ignore[arg-type]


@cache
def _type_of(of: Any) -> ElementType[Any]:
    return _DerivedType(of)


class _DerivedType(ElementType[Any]):
    """An element type that is derived from a class or a type annotation."""

    def __init__(self, of: Any) -> None:
        super().__init__(self._encoded, self._decoded)
        self._of = of
        self._to_plain, self._from_plain = _converters(of)
        self._is_builtin = of in _KINDS

    def __reduce__(self) -> tuple[Any, ...]:
        return element_type, (self._of,)

    def _encoded(self, value: Any) -> Plain:
        try:
            return self._to_plain(value)
        except _Mismatch as mismatch:
            raise InvalidRequest("value", str(mismatch)) from None

    def _decoded(self, plain: Plain) -> Any:
        try:
            return self._from_plain(plain)
        except _Mismatch as mismatch:
            raise WrongType(
                f"a stored value does not have the requested type: {mismatch}"
            ) from None

    def _for_write(self, value: Any) -> Plain:
        """Rejects a value that would not be read back as written.

        One unreadable element would make every later read of its set fail.
        """
        plain = self._encoded(value)
        if self._is_builtin:
            return plain
        advice = "change the type, or pass an ElementType"
        stored = _as_stored(plain)
        try:
            back = self._from_plain(stored)
        except (_Mismatch, *DECODE_ERRORS) as error:
            raise _invalid(
                "value", f"{value!r:.80} could not be read back ({error}); {advice}"
            ) from error
        if not _is_same(value, back):
            raise _invalid("value", f"{value!r:.80} would be read back as {back!r:.80}; {advice}")
        return plain


def _as_stored(plain: Plain) -> Plain:
    """Returns an element as a node would return it; raises InvalidRequest if it has no encoding."""

    def normalized(each: Plain) -> Plain:
        if isinstance(each, float) and each.is_integer() and -(2**63) <= each < 2**63:
            return int(each)
        if isinstance(each, list):
            return [normalized(item) for item in each]
        if isinstance(each, dict):
            return {name: normalized(member) for name, member in each.items()}
        return each

    return normalized(decode(encode(plain)))


def _is_same(written: Any, read: Any) -> bool:
    """Compares by content: a dataclass need not define equality, and NaN equals NaN."""
    if dataclasses.is_dataclass(read):
        fields = dataclasses.fields(written) if isinstance(written, type(read)) else None
        return fields is not None and all(
            hasattr(read, field.name)
            and (
                not field.compare
                or _is_same(getattr(written, field.name), getattr(read, field.name))
            )
            for field in fields
            if field.init
        )
    if isinstance(read, (list, tuple)) and isinstance(written, (list, tuple)):
        return len(written) == len(read) and all(map(_is_same, written, read))
    if isinstance(read, dict) and isinstance(written, dict):
        return written.keys() == read.keys() and all(_is_same(written[k], read[k]) for k in read)
    return bool(written == read or (written != written and read != read))


class _Mismatch(Exception):
    """A value is of another type than its place."""

    def __init__(self, reason: str, path: str = "") -> None:
        super().__init__(reason, path)
        self.reason = reason
        self.path = path

    def inside(self, place: str) -> _Mismatch:
        return _Mismatch(self.reason, place + self.path)

    def __str__(self) -> str:
        return f"value{self.path}: {self.reason}"


_Converter = Callable[[Any], Any]


def _converters(of: Any) -> tuple[_Converter, _Converter]:
    """To the plain form of a type, and back; both raise :class:`_Mismatch`."""
    origin, arguments = typing.get_origin(of), typing.get_args(of)
    if of is Any or of is object:
        return _itself, _itself
    if of in (None, type(None)):
        return _only(type(None), "None"), _only(type(None), "None")
    if of is float:
        return _float, _float
    if of in _KINDS:
        same = _only(of, _KINDS[of])
        return same, same
    if origin in (Union, types.UnionType):
        choices = sorted(arguments, key=lambda each: each is not type(None))  # None first
        return _either([_converters(each) for each in choices])
    if origin in (list, tuple) and (origin is list or arguments[1:] == (...,)):
        return _sequence(origin, *_converters(arguments[0]))
    if origin is dict and arguments[0] is str:
        return _mapping(*_converters(arguments[1]))
    if isinstance(of, type) and issubclass(of, Flag):
        return _flag(of)
    if isinstance(of, type) and issubclass(of, Enum):
        return _enum(of)
    if isinstance(of, type) and dataclasses.is_dataclass(of):
        return _dataclass(of)
    raise TypeError(f"{of!r} is not a supported element type; pass an ElementType that converts it")


def _only(kind: type, words: str) -> _Converter:
    def same(value: Any) -> Any:
        if isinstance(value, kind) and (kind is bool or not isinstance(value, bool)):
            return value
        raise _Mismatch(f"{type(value).__name__} {value!r:.40} is not {words}")

    return same


def _float(value: Any) -> float:
    if isinstance(value, float):
        return value
    is_int = isinstance(value, int) and not isinstance(value, bool)
    if is_int and value.bit_length() < 1024 and float(value) == value:
        return float(value)
    raise _Mismatch(f"{type(value).__name__} {value!r:.40} is not a float")


def _either(choices: list[tuple[_Converter, _Converter]]) -> tuple[_Converter, _Converter]:
    def first(converters: list[_Converter]) -> _Converter:
        def convert(value: Any) -> Any:
            for converter in converters:
                try:
                    return converter(value)
                except _Mismatch as mismatch:
                    last = mismatch
            raise last

        return convert

    return first([encode for encode, _ in choices]), first([decode for _, decode in choices])


def _sequence(kind: Any, encode: _Converter, decode: _Converter) -> tuple[_Converter, _Converter]:
    def each(converter: _Converter, values: Collection[Any]) -> Iterator[Any]:
        for index, value in enumerate(values):
            try:
                yield converter(value)
            except _Mismatch as mismatch:
                raise mismatch.inside(f"[{index}]") from None

    given, stored = _only(kind, f"a {kind.__name__}"), _only(list, "a list")
    return (
        lambda value: list(each(encode, given(value))),
        lambda plain: kind(each(decode, stored(plain))),
    )


def _mapping(encode: _Converter, decode: _Converter) -> tuple[_Converter, _Converter]:
    def every(converter: _Converter, members: Mapping[str, Any]) -> dict[str, Any]:
        return {name: _member(converter, f"[{name!r}]", value) for name, value in members.items()}

    given = _only(dict, "a dict")
    return (
        lambda value: every(encode, given(value)),
        lambda plain: every(decode, given(plain)),
    )


def _member(converter: _Converter, place: str, value: Any) -> Any:
    try:
        return converter(value)
    except _Mismatch as mismatch:
        raise mismatch.inside(place) from None


def _enum(of: type[Enum]) -> tuple[_Converter, _Converter]:
    """An enum is stored by its names, as the Java SDK does."""

    def decode(plain: Any) -> Enum:
        if isinstance(plain, str) and plain in of.__members__:
            return of[plain]
        raise _Mismatch(f"{plain!r:.40} is not a member of {of.__name__}")

    given = _only(of, f"a {of.__name__}")
    return (lambda value: given(value).name), decode


def _flag(of: type[Flag]) -> tuple[_Converter, _Converter]:
    """Stores a combination of flags as their names joined by ``|``, as Python 3.11 names it."""
    given = _only(of, f"a {of.__name__}")
    single = [
        each for each in dict.fromkeys(of.__members__.values()) if each.value.bit_count() == 1
    ]

    def encode(value: Any) -> str:
        if given(value).name is not None:
            return str(value.name)
        names = [str(each.name) for each in single if each.value & value.value]
        unnamed = value.value & ~sum(each.value for each in single)
        return "|".join([*names, str(unnamed)] if unnamed else names)

    def decode(plain: Any) -> Flag:
        if plain is None or plain == "":  # release 0.2 stored None in a dataclass
            return of(0)
        try:
            number = 0
            for name in str.split(plain, "|"):
                number |= of[name].value if name in of.__members__ else int(name, 0)
            return of(number)
        except (TypeError, ValueError):
            raise _Mismatch(f"{plain!r:.40} is not a member of {of.__name__}") from None

    return encode, decode


def _dataclass(of: Any) -> tuple[_Converter, _Converter]:
    """An object with a member for each field that ``__init__`` takes."""
    hints = typing.get_type_hints(of)
    fields = {field.name: field for field in dataclasses.fields(of) if field.init}
    converters = {name: _converters(hints[name]) for name in fields}
    given, stored = _only(of, f"a {of.__name__}"), _only(dict, f"the dict of a {of.__name__}")

    def encode(value: Any) -> dict[str, Any]:
        given(value)
        return {
            name: _member(converter, f".{name}", getattr(value, name))
            for name, (converter, _) in converters.items()
        }

    def decode(plain: Any) -> Any:
        members = stored(plain)
        unknown = [name for name in members if name not in fields]
        if unknown:
            raise _Mismatch(f"{of.__name__} has no field {unknown[0]!r}")
        values = {
            name: _member(converters[name][1], f".{name}", member)
            for name, member in members.items()
        }
        try:
            return of(**values)
        except TypeError as missing:
            raise _Mismatch(str(missing)) from None

    return encode, decode


def encode(value: Plain) -> wire.Value:
    """Returns the wire form of an element."""
    return _encode(value, "value", 0)


def serialize(value: Plain) -> bytes:
    """Returns the wire form of an element as bytes."""
    if value.__class__ is str and value.isascii():
        text: bytes = value.encode()
        return b"\x22" + VARINTS[len(text)] + text
    return _encode(value, "value", 0).SerializeToString()


def _encode(value: Plain, path: str, depth: int) -> wire.Value:
    try:
        if isinstance(value, str):
            return wire.Value(text=value)
        if isinstance(value, bool):
            return wire.Value(boolean=value)
        if isinstance(value, int):
            return wire.Value(whole=value)
    except UnicodeEncodeError:
        raise _invalid(
            path, "the text contains a lone surrogate, which is not valid Unicode"
        ) from None
    except ValueError:
        raise _invalid(path, "the int does not fit in 64 bits; store it as a str") from None
    if isinstance(value, float):
        return wire.Value(real=value)
    if isinstance(value, (bytes, bytearray, memoryview)):
        return wire.Value(bytes=bytes(value))
    if value is None and depth:
        return wire.Value(null=wire.NullValue())
    if depth >= _MAX_DEPTH and isinstance(value, (list, tuple, dict)):
        raise _invalid(path, f"lists and dicts must not be nested deeper than {_MAX_DEPTH} levels")
    if isinstance(value, (list, tuple)):
        items = [_encode(item, f"{path}[{i}]", depth + 1) for i, item in enumerate(value)]
        return wire.Value(array=wire.ArrayValue(elements=items))
    if isinstance(value, dict):
        members = {}
        for name, member in value.items():
            if not isinstance(name, str):
                raise _invalid(path, f"dict keys must be str, not {name!r}")
            members[name] = _encode(member, f"{path}[{name!r}]", depth + 1).SerializeToString()
        try:
            return wire.Value(object=wire.ObjectValue(members=members))
        except UnicodeEncodeError:
            raise _invalid(
                path, "a key contains a lone surrogate, which is not valid Unicode"
            ) from None
    if value is None:
        raise _invalid(path, "None can be stored only inside a list or a dict")
    raise _invalid(
        path,
        f"cannot store a value of type {type(value).__name__}; pass its class or an ElementType"
        " when you get the CRDT, as in or_set(name, Order)",
    )


def _invalid(path: str, reason: str) -> InvalidRequest:
    return InvalidRequest("value", f"{path}: {reason}")


def decode(value: wire.Value) -> Plain:
    """Returns the element for its wire form."""
    kind = value.WhichOneof("kind")
    if kind == "array":
        return [decode(item) for item in value.array.elements]
    if kind == "object":
        members = sorted(value.object.members.items())
        return {name: decode(wire.Value.FromString(member)) for name, member in members}
    if kind == "null":
        return None
    if kind is None:
        raise WrongType(
            "the node returned an element of an unknown type; upgrade the SDK to the version of"
            " the node"
        )
    return getattr(value, kind)


def identity(plain: Plain) -> Hashable:
    """Returns a key that is equal for equal stored elements: 5 and 5.0, but not 1 and True."""
    if isinstance(plain, str):
        return plain
    if isinstance(plain, float):
        return ("nan",) if math.isnan(plain) else (plain,)
    if isinstance(plain, (list, tuple)):
        return "list", tuple(identity(item) for item in plain)
    if isinstance(plain, dict):
        return "dict", frozenset((name, identity(member)) for name, member in plain.items())
    if isinstance(plain, (bytes, bytearray, memoryview)):
        return "bytes", bytes(plain)
    if isinstance(plain, (bool, type(None))):
        return type(plain).__name__, plain
    return (plain,) if type(plain).__hash__ is not None else ("object", id(plain))


def order(plain: Plain) -> tuple[Any, ...]:
    """Returns the node's sort key: None, bools, numbers, text by UTF-16, bytes, lists, dicts."""
    if plain is None:
        return (0,)
    if isinstance(plain, bool):
        return 1, plain
    if isinstance(plain, (int, float)):
        return (2, 1) if plain != plain else (2, 0, plain)  # NaN is the greatest number
    if isinstance(plain, str):
        return 3, plain.encode("utf-16-be")
    if isinstance(plain, bytes):
        return 4, plain
    if isinstance(plain, dict):  # names and members in turns: equal names stand in equal places
        members = sorted((order(name), order(member)) for name, member in plain.items())
        return 6, [each for member in members for each in member]
    return 5, [order(item) for item in plain]


class Elements(ReadOnlyList[E], Set[E]):
    """The elements of a set, as a read-only ``list`` that also supports set operations.

    Because it is a list, ``json`` and web frameworks accept it. ``in``, ``|``, ``&``, ``<=`` and
    comparison with a ``set`` work as for a set. Unlike a ``set``, it can contain lists and dicts,
    and both 1 and True.

    If a stored element does not have the requested type, iterating raises :class:`WrongType`.
    """

    __slots__ = ("_is_decoded", "_items", "_type")

    def __init__(self, plain: Iterable[Plain], of: ElementType[E] = ANY) -> None:
        self._fill({identity(each): each for each in plain}, of)

    def _fill(self, items: dict[Hashable, Plain], of: ElementType[E]) -> None:
        self._type = of
        self._items = items
        self._is_decoded = True
        values: Iterable[Any] = items.values()
        if of is not ANY:
            try:
                values = [of.decode(each) for each in values]
            except DECODE_ERRORS:  # raised again on iteration; len() and "in" still work
                self._is_decoded = False
        list.__init__(self, values)

    @classmethod
    def told(cls, items: Mapping[Hashable, Plain], of: ElementType[T]) -> Elements[T]:
        """Returns the elements of a mapping whose keys are their :func:`identity`."""
        elements = Elements((), of)
        elements._fill(dict(items), of)
        return elements

    def typed(self, of: ElementType[T]) -> Elements[T]:
        """Returns the same elements, converted to another type."""
        return Elements.told(self._items, of)

    @classmethod
    def _from_iterable(cls, it: Any) -> Any:  # builds the results of | and &
        return set(it)

    def __contains__(self, element: object) -> bool:
        try:
            return identity(self._type.encode(element)) in self._items  # type: ignore[arg-type]
        except (InvalidRequest, TypeError):
            return False

    def __iter__(self) -> Iterator[E]:
        if self._is_decoded:
            return super().__iter__()
        return map(self._type.decode, self._items.values())

    def __reversed__(self) -> Iterator[E]:
        return reversed(list(self))

    def __getitem__(self, index: Any) -> Any:
        return super().__getitem__(index) if self._is_decoded else list(self)[index]

    def __eq__(self, other: object) -> bool:
        if isinstance(other, Set):
            return len(self) == len(other) and all(element in self for element in other)
        return list(self) == other if isinstance(other, list) else NotImplemented

    def __ne__(self, other: object) -> bool:
        return not self == other

    # Subset tests, not the lexicographic comparisons of a list.
    __le__, __lt__ = Set.__le__, Set.__lt__  # type: ignore[assignment]
    __ge__, __gt__ = Set.__ge__, Set.__gt__  # type: ignore[assignment]

    def __reduce__(self) -> tuple[Any, ...]:
        return Elements, (list(self._items.values()), self._type)
