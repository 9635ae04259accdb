"""Converts set elements, register values and map keys between Python and the node."""

from __future__ import annotations

import copy
import dataclasses
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Set
from datetime import UTC, datetime
from functools import cache
from typing import Any

from ._comparison import identity as identity
from ._comparison import order as order
from ._converters import KINDS, Mismatch, converters_of, is_model, itself
from ._core.encoding import VARINTS
from ._default_members import DefaultMembers, verified
from ._numpy import native
from ._readonly import ReadOnlyList
from ._scalars import EnumName, TimeText, as_older_java
from ._seen_forms import SeenForms
from ._variants import (
    ANY_OFFSET,
    DROPPED,
    MILLISECONDS,
    NULL,
    OPTIONAL,
    SECONDS,
    Forms,
    Part,
    in_declaration_order,
)
from ._wire import session_pb2 as wire
from .errors import InvalidRequest, WrongType

#: An element in the form that nodes store: str, int, float, bool, bytes, list or dict. Lists and
#: dicts contain the same types, or None.
Plain = Any

#: The exceptions with which a decoder rejects its input. Others may come from a signal handler.
DECODE_ERRORS = (WrongType, ValueError, TypeError, LookupError, AttributeError, ArithmeticError)

_MAX_DEPTH = 32


class ElementType[E]:
    """A pair of functions that convert your type to a stored element and back.

    ``encode`` must return equal elements for equal values, or lookups will not find them.
    ``decode`` must accept everything that ``encode`` returns; a whole float such as 5.0 is read
    back as an int, and a tuple as a list. Example::

        DURATION = ElementType(timedelta.total_seconds, lambda seconds: timedelta(seconds=seconds))
    """

    #: Whether decoding runs no code of the user.
    _is_builtin = False
    #: Whether a value may be stored in several forms.
    _is_evolving = False

    def __init__(self, encode: Callable[[E], Plain], decode: Callable[[Plain], E]) -> None:
        #: Should raise :class:`InvalidRequest` if it cannot convert the value.
        self.encode = encode
        #: Should raise :class:`WrongType` if the stored element has another type.
        self.decode = decode

    def _for_write(self, value: E) -> Plain:
        """Encodes a value that is about to be stored."""
        return self.encode(value)

    def _forms(self, _plain: Plain, /) -> Forms | None:
        """Returns the forms in which an encoded value may be stored, or None if it has only one."""
        return None

    def _identities(self, plain: Plain) -> list[Hashable]:
        """Returns the identities of an encoded value, and of the forms from which it was read."""
        return [identity(plain)]

    def _reread(self, plain: Plain) -> Plain:
        """Returns the current form of a stored element, or None if it has another type."""
        return plain

    def _decode_held(self, plain: Plain, _held: list[object]) -> E:
        """Decodes an element, and remembers its stored form for as long as the list exists."""
        return self.decode(plain)


#: Elements of any stored type, without conversion.
ANY: ElementType[Any] = ElementType(itself, itself)
ANY._is_builtin = True


def element_type[E](of: type[E] | ElementType[E] | None) -> ElementType[E]:
    """Returns the element type for a class or a type annotation."""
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
        self._to_plain, self._from_plain = converters_of(of)
        self._is_builtin = of in KINDS
        self._is_evolving = not self._is_builtin
        self._defaults = DefaultMembers(self._reread_guess)
        self._seen = SeenForms()

    def __reduce__(self) -> tuple[Any, ...]:
        return element_type, (self._of,)

    def _encoded(self, value: Any) -> Plain:
        try:
            return self._to_plain(value)
        except Mismatch as mismatch:
            raise InvalidRequest("value", str(mismatch)) from None

    def _decoded(self, plain: Plain) -> Any:
        return self._decode_held(plain, [])

    def _decode_held(self, plain: Plain, held: list[object]) -> Any:
        value = self._converted(plain)
        if self._is_builtin:
            return value
        try:
            key, form_key = identity(self._to_plain(value)), identity(plain)
        except Mismatch:
            return value  # a write or lookup of this value reports the error
        if key != form_key:  # copied, because the value may share a list or dict with the form
            held.append(self._seen.add(value, key, form_key, copy.deepcopy(plain)))
        return value

    def _forms(self, plain: Plain, /) -> Forms | None:
        if self._is_builtin:
            return None
        key, root = identity(plain), Part(plain)

        def is_same(form: Plain) -> bool:
            return identity(self._reread_guess(form)) == key

        forms = self._described(root, list(self._seen.of(key).values()), is_same)
        if any(isinstance(part.value, EnumName) for part in root.flat()):
            declared = in_declaration_order(plain)
            # In a union, the other order may read as a list.
            if identity(declared) != key and is_same(_copied(declared)):
                forms.reordered = self._described(Part(declared), [], is_same)
        return forms if forms.variants or forms.read or forms.reordered else None

    def _described(self, root: Part, others: list[Any], is_same: Callable[[Plain], bool]) -> Forms:
        """Marks the parts whose stored form may differ."""
        optional = self._defaults.optional(root, is_same)
        for member in optional:
            member.bits = OPTIONAL
        for member in self._defaults.nullable(root, optional, is_same):
            member.bits |= NULL
        _mark_times(root, is_same)
        dropped = self._defaults.add_dropped(root, is_same)
        for member in dropped:
            member.bits = OPTIONAL | DROPPED
        return Forms(root, others, dropped, is_same)

    def _identities(self, plain: Plain) -> list[Hashable]:
        key = identity(plain)
        return [key] if self._is_builtin else [key, *self._seen.of(key)]

    def _reread_guess(self, guess: Plain) -> Plain:
        try:
            return self._to_plain(self._from_plain(guess))
        except Exception:  # a user's class may refuse a guess with any exception
            return None

    def _reread(self, plain: Plain) -> Plain:
        return self._reread_guess(_copied(plain))  # a class may change its arguments

    def _converted(self, plain: Plain) -> Any:
        try:
            return self._from_plain(plain)
        except Mismatch as mismatch:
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
        except (Mismatch, *DECODE_ERRORS) as error:
            raise _invalid(
                "value", f"{value!r:.80} could not be read back ({error}); {advice}"
            ) from error
        if not _is_same(value, back):
            raise _invalid("value", f"{value!r:.80} would be read back as {back!r:.80}; {advice}")
        return plain


def _mark_times(root: Part, is_same: Callable[[Plain], bool]) -> None:
    """Sets the bits of the times. A number is no form of a time in a field that takes numbers."""

    def can_be_numbers(some: set[Part]) -> bool:
        return is_same(
            root.assemble((), lambda p: as_older_java(p.value) if p in some else p.value)
        )

    times = [part for part in root.flat() if isinstance(part.value, TimeText)]
    for time in times:
        time.bits |= ANY_OFFSET
    for time in verified(times, can_be_numbers):
        # The milliseconds of an earlier time could be read as seconds.
        time.bits |= SECONDS | (MILLISECONDS if time.value > "1974" else 0)


def _copied(plain: Plain) -> Plain:
    if isinstance(plain, list):
        return [_copied(item) for item in plain]
    if isinstance(plain, dict):
        return {name: _copied(member) for name, member in plain.items()}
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
    written = native(written)
    if is_model(type(read)):
        return isinstance(written, type(read)) and _is_same(dict(written), dict(read))
    if isinstance(read, datetime) and isinstance(written, datetime) and read.tzinfo:
        # In the hour that a zone repeats, a time is unequal to every time of another zone.
        return written.astimezone(UTC) == read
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
        return len(written) == len(read) and all(map(_is_same, written, read, strict=True))
    if isinstance(read, dict) and isinstance(written, dict):
        return written.keys() == read.keys() and all(_is_same(written[k], read[k]) for k in read)
    return bool(written == read or (written != written and read != read))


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
    if (number := native(value)) is not value:
        return _encode(number, path, depth)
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


class Elements[E](ReadOnlyList[E], Set[E]):
    """The elements of a set, as a read-only ``list`` that also supports set operations.

    Because it is a list, ``json`` and web frameworks accept it. ``in``, ``|``, ``&``, ``<=`` and
    comparison with a ``set`` work as for a set. Unlike a ``set``, it can contain lists and dicts,
    and both 1 and True.

    If a stored element does not have the requested type, iterating raises :class:`WrongType`.
    """

    __slots__ = ("_held", "_is_decoded", "_items", "_type")

    def __init__(self, plain: Iterable[Plain], of: ElementType[E] = ANY) -> None:
        self._fill({identity(each): each for each in plain}, of)

    def _fill(self, items: dict[Hashable, Plain], of: ElementType[E]) -> None:
        self._type = of
        self._items = items
        self._is_decoded = True
        self._held: list[object] = []
        values: Iterable[Any] = items.values()
        if of is not ANY:
            try:
                values = [of._decode_held(each, self._held) for each in values]
            except DECODE_ERRORS:  # raised again on iteration; len() and "in" still work
                self._is_decoded = False
        list.__init__(self, values)

    @classmethod
    def told[T](cls, items: Mapping[Hashable, Plain], of: ElementType[T]) -> Elements[T]:
        """Returns the elements of a mapping whose keys are their :func:`identity`."""
        elements = Elements((), of)
        elements._fill(dict(items), of)
        return elements

    def typed[T](self, of: ElementType[T]) -> Elements[T]:
        """Returns the same elements, converted to another type."""
        return Elements.told(self._items, of)

    @classmethod
    def _from_iterable(cls, it: Any) -> Any:  # builds the results of | and &
        return set(it)

    def __contains__(self, element: object) -> bool:
        try:
            plain = self._type.encode(element)  # type: ignore[arg-type]
            if any(key in self._items for key in self._type._identities(plain)):
                return True
            # Decoding stops at an element of another type, so the later forms are unknown.
            forms = None if self._is_decoded else self._type._forms(plain)
            return forms is not None and any(map(forms.is_variant, self._items.values()))
        except InvalidRequest, TypeError:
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
