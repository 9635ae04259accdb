"""What can be asked of a CRDT, wherever it is: in an object, or under keys of maps."""

from __future__ import annotations

import copy
import re
from collections.abc import Callable, Container, Generator, Hashable, Iterable, Iterator
from datetime import datetime, timedelta
from functools import partial
from typing import Any, NamedTuple

from ._converters import itself
from ._core.calls import Call, Crdt, Told
from ._core.differences import field_key
from ._core.encoding import addition, delimited
from ._core.rules import checked, unexpected
from ._ends import at, lasting, moment, remaining
from ._extremum import extremum_form
from ._items import list_element, log_entry, page_reader, scored_member
from ._numpy import native
from ._settings import named
from ._variants import Forms, distinct
from ._wire import session_pb2 as wire
from .elements import (
    ANY,
    DECODE_ERRORS,
    Elements,
    ElementType,
    Plain,
    decode,
    encode,
    identity,
    serialize,
)
from .errors import InvalidRequest, MisoError, WrongType
from .results import Change, MapValue

_NODE_ID = re.compile("[0-9a-f]{32}")
_MOST = 2**63 - 1

#: In more nested maps than this, a write can exceed the nesting limit of protobuf.
_SAFE_DEPTH = 8

# The types of results that operations expect.
_COUNT, _FLAG, _DONE, _VALUES = ("count",), ("flag",), ("done",), ("values",)

# The tags of Operation's fields.
_ADD_ELEMENT, _REMOVE_ELEMENT, _ASSIGN = b"\x1a", b"\x22", b"\x2a"
_UPDATE_FIELD, _REMOVE_KEY, _EXPIRE = b"\x3a", b"\x42", b"\x62"
_ADD_NEW_ELEMENT, _ASSIGN_IF_ABSENT, _RENEWING = b"\x82\x01", b"\x8a\x01", b"\x92\x01"
_PUSH = b"\xb2\x01"

_READ_WHOLE = wire.Operation(read=wire.Read()).SerializeToString()
_READ_RIGHTS = wire.Operation(read_rights=wire.ReadRights()).SerializeToString()
_DELETE = wire.Operation(delete=wire.Delete()).SerializeToString()


class Outcome[T]:
    """The result of one operation in a batch or a pipeline, available after its ``with`` block."""

    __slots__ = ()

    def result(self) -> T:
        """Returns the result of the operation, or raises its error."""
        raise NotImplementedError


class Ask[T](Call, Outcome[T]):
    """An operation, and how to decode its result.

    It is its own :class:`Outcome`, so that a queued operation allocates no second object.
    """

    __slots__ = ("expected", "read")

    is_planned = False

    def __init__(
        self,
        crdt: Crdt,
        read: Callable[[Any], T],
        expected: Container[str | None],
        amount: int = 0,
        operation: bytes | None = None,
        changes: bool = True,
    ) -> None:
        # Repeats Call.__init__, because calling it would double the cost of this constructor.
        self.crdt = crdt
        self.amount = amount
        self.operation = operation
        self.changes = changes
        self.reply = self.told = self.report = self.parts = None
        self.read = read
        self.expected = expected

    def result(self) -> T:
        if self.told is None:
            raise RuntimeError(
                "the operation has not been applied yet; call result() after the 'with' block of"
                " its batch or pipeline"
            )
        return self.answer(self.told)

    def answer(self, told: Told) -> T:
        """The answer, or the error raised."""
        if told.__class__ is int and self.read is read_count:
            return told  # type: ignore[return-value]
        error = self.error(told)
        if error is not None:
            raise error
        return self.read(told)

    def error(self, told: Told) -> MisoError | None:
        """Returns the error if the operation failed, without decoding its result."""
        kind: str | None
        if isinstance(told, int):
            kind = "count"
        elif isinstance(told, MisoError):
            return told
        else:
            kind = told.WhichOneof("kind")
        return None if kind in self.expected else unexpected(kind, self.changes)

    def encoded(self) -> bytes:
        return self.operation or addition(self.amount)


class _Revision1Ask[T](Ask[T]):
    """An operation that revision 1 of the protocol introduced."""

    __slots__ = ()

    @property
    def revision(self) -> int:
        return max(1, super().revision)


class Revision3Ask[T](Ask[T]):
    """An operation that revision 3 of the protocol introduced."""

    __slots__ = ()

    @property
    def revision(self) -> int:
        return 3


#: Yields lookups, continues once they have results, and returns what it has found.
type Plan[T] = Generator[list[Ask[Any]], None, T]


class Planned[T](Ask[T]):
    """A call that takes several operations: lookups, the steps that depend on them, and an undo.

    It is never sent itself. Its result is that of its first step.
    """

    __slots__ = ("_failure", "_plan", "_shortcut", "_value", "adjustments", "prelude", "steps")

    is_planned = True

    def __init__(
        self, crdt: Crdt, plan: Plan[list[Ask[T]]], shortcut: Ask[T] | None = None
    ) -> None:
        super().__init__(crdt, itself, ())
        self._plan: Plan[list[Ask[T]]] | None = plan
        #: Replaces the plan if the node finds variants itself.
        self._shortcut = shortcut
        self._value: list[T] = []
        self._failure: Exception | None = None
        self.steps: list[Ask[Any]] = []
        #: Reads for the undo. They precede the steps, which do not wait for them.
        self.prelude: list[Ask[Any]] = []
        #: Applied to each step, for example to add a TTL.
        self.adjustments: list[Callable[[Ask[Any]], None]] = []

    def next_lookups(self, finds_variants: bool) -> list[Ask[Any]]:
        """Returns no lookups once the steps are known, or a lookup has failed."""
        if self._plan is None:
            return []
        if finds_variants and self._shortcut is not None:
            self._take([self._shortcut])
        else:
            try:
                return next(self._plan)
            except MisoError as error:
                self.told = error
            except StopIteration as end:
                self._take(end.value)
        self._plan = None
        return []

    def _take(self, steps: list[Ask[T]]) -> None:
        self.steps = steps
        self.read = steps[0].read
        for step in self.steps:
            step.read = itself
            for adjust in self.adjustments:
                adjust(step)

    def decode(self) -> Ask[Any] | None:
        """Decodes the result; returns the operation that puts an undecodable element back."""
        if self.steps:
            try:
                results = [step.result() for step in self.steps]
                self._value = [self.read(results[0])]
            except (_Undecodable, MisoError, *DECODE_ERRORS) as failure:
                self._failure = failure
        return self._failure.undo if isinstance(self._failure, _Undecodable) else None

    def result(self) -> T:
        if not self._value and self._failure is None:
            self.decode()
        if isinstance(self._failure, _Undecodable):
            raise self._failure.error() from self._failure.__cause__
        if self._failure is not None:
            raise self._failure
        return self._value[0] if self._value else super().result()


def expanded(asks: Iterable[Ask[Any]]) -> list[Ask[Any]]:
    """Replaces each planned call by its steps."""
    return [step for ask in asks for step in (ask.steps if isinstance(ask, Planned) else (ask,))]


class _Undecodable(Exception):
    """A popped element does not have the requested type."""

    def __init__(self, element: Plain, undo: Ask[Any]) -> None:
        self.element = element
        self.undo = undo

    def error(self) -> WrongType:
        [undo] = expanded([self.undo]) or [self.undo]  # no step if its lookup has failed
        subject = f"{self.__cause__}; the element {self.element!r:.200}"
        failure = "interrupted" if undo.told is None else undo.error(undo.told)
        if failure is None:
            return WrongType(f"{subject} was put back; pop it without a type to remove it")
        error = WrongType(f"{subject} was removed, and putting it back failed: {failure}")
        error.removed = self.element
        return error


def read_count(told: int | wire.Result) -> int:
    return told if isinstance(told, int) else told.count


def read_flag(told: wire.Result) -> bool:
    return told.flag


def _read_nothing(_told: object) -> None:
    return None


def _values[E](told: wire.Result, of: ElementType[E]) -> Elements[E]:
    return Elements([decode(value) for value in told.values.elements], of)


def _single[E](told: wire.Result, of: ElementType[E]) -> E | None:
    elements = told.values.elements
    return of.decode(decode(elements[0])) if elements else None


#: Adds the former expiry time to the operation that puts a popped element back.
Restoring = Callable[[Ask[Any]], Ask[Any]]


def popped[E](
    element: wire.Value, of: ElementType[E], undo: Callable[[Plain], Ask[Any]], restoring: Restoring
) -> E:
    """Decodes a removed element for a :class:`Planned` call, which applies ``undo`` on failure."""
    try:
        return of.decode(decode(element))
    except Exception as error:
        plain = decode(element)  # again, because the decoder may have changed its argument
        raise _Undecodable(plain, restoring(undo(plain))) from error


def _map[K](told: wire.Result, of: ElementType[K]) -> MapValue[K]:
    return map_value(told.map.entries, of)


def map_value[K](told: Iterable[wire.Entry], of: ElementType[K]) -> MapValue[K]:
    entries: dict[Hashable, tuple[Plain, dict[str, Any]]] = {}
    for entry in told:
        key, kind = decode(entry.field.key), kind_of(entry.field.type)
        _, values = entries.setdefault(identity(key), (key, {}))
        values[kind.name] = told_value(kind, entry.value)
    return MapValue(entries.values(), of)


class Kind(NamedTuple):
    """A type of CRDT."""

    #: That of its class.
    name: str
    type: wire.CrdtType
    #: Its value, from the result of a read; nothing reads as what was never written.
    read: Callable[[wire.Result, ElementType[Any]], Any]
    #: The type of that result.
    result: str
    can_expire: bool = True


def _count(told: int | wire.Result, _of: ElementType[Any]) -> int:
    return read_count(told)


def _flag(told: wire.Result, _of: ElementType[Any]) -> bool:
    return told.flag


G_COUNTER = Kind("GCounter", wire.GCOUNTER, _count, "count")
PN_COUNTER = Kind("PNCounter", wire.PNCOUNTER, _count, "count")
BOUNDED_COUNTER = Kind("BoundedCounter", wire.BOUNDED_COUNTER, _count, "count", can_expire=False)
G_SET = Kind("GSet", wire.GSET, _values, "values")
OR_SET = Kind("ORSet", wire.OR_SET, _values, "values")
RW_SET = Kind("RWSet", wire.RW_SET, _values, "values")
MV_REGISTER = Kind("MVRegister", wire.MV_REGISTER, _values, "values")
LWW_REGISTER = Kind("LWWRegister", wire.LWW_REGISTER, _single, "values")
MAX_REGISTER = Kind("MaxRegister", wire.MAX_REGISTER, _single, "values")
MIN_REGISTER = Kind("MinRegister", wire.MIN_REGISTER, _single, "values")
EW_FLAG = Kind("EWFlag", wire.EW_FLAG, _flag, "flag")
DW_FLAG = Kind("DWFlag", wire.DW_FLAG, _flag, "flag")
OR_MAP = Kind("ORMap", wire.OR_MAP, _map, "map")
SORTED_SET = Kind("SortedSet", wire.SORTED_SET, page_reader(scored_member), "items")
LIST = Kind("List", wire.LIST, page_reader(list_element), "items")
LOG = Kind("Log", wire.APPEND_LOG, page_reader(log_entry), "items")
HYPER_LOG_LOG = Kind("HyperLogLog", wire.HYPER_LOG_LOG, _count, "count")
DOCUMENT = Kind("Document", wire.DOCUMENT, _single, "values")

_COUNTERS = (G_COUNTER, PN_COUNTER, BOUNDED_COUNTER)
SETS = (G_SET, OR_SET, RW_SET)
_REGISTERS = (MV_REGISTER, LWW_REGISTER, MAX_REGISTER, MIN_REGISTER)
_COLLECTIONS = (SORTED_SET, LIST, LOG, HYPER_LOG_LOG)

TYPES: dict[int, Kind] = {
    kind.type: kind
    for kind in (*_COUNTERS, *SETS, *_REGISTERS, EW_FLAG, DW_FLAG, OR_MAP, *_COLLECTIONS, DOCUMENT)
}


def kind_of(number: int) -> Kind:
    kind = TYPES.get(number)
    if kind is None:
        raise WrongType(
            f"the node returned a CRDT of unknown type {number}; upgrade the SDK to the version of"
            " the node"
        )
    return kind


def told_value(kind: Kind, told: wire.Result, of: ElementType[Any] = ANY) -> Any:
    """The value of a CRDT, or the reason why it cannot be told raised."""
    return kind.read(checked(told, (kind.result,)), of)


def told_change(change: wire.Change) -> Change:
    kind = kind_of(change.type)
    if change.value.HasField("done"):
        return Change(change.name, kind.name, None, deleted=True)
    return Change(change.name, kind.name, told_value(kind, change.value))


class Place:
    """Where a CRDT is, and what can be asked of it there."""

    __slots__ = ("crdt", "kind", "path", "renewal")

    def __init__(
        self,
        crdt: Crdt,
        kind: Kind,
        path: tuple[wire.Field, ...] = (),
        renewal: tuple[int, bytes] | None = None,
    ) -> None:
        self.crdt = crdt
        self.kind = kind
        #: The way into maps, outermost first.
        self.path = path
        #: Where in the path is the field of which each change sets an end, and that end.
        self.renewal = renewal

    @classmethod
    def of(cls, object_id: str, name: str, kind: Kind) -> Place:
        return cls((object_id, named("name", name), kind.type), kind)

    def field(self, key: Plain, kind: Kind, of: ElementType[Any] = ANY) -> Place:
        """Returns the place of a CRDT under an encoded key of this map."""
        path = (*self.path, wire.Field(key=encode(key), type=kind.type))
        forms = of._forms(key)
        if forms is None and self.__class__ is Place:
            return Place(self.crdt, kind, path, self.renewal)
        return _UnresolvedPlace(self, forms, kind, path)

    def key_forms(self) -> list[Forms | None]:
        """Returns the forms of each key of the path; None for a key with only one."""
        return [None] * len(self.path)

    def field_keys(self, level: int, entries: Iterable[wire.Entry]) -> Iterator[Hashable]:
        """Yields the known forms of a field of the path, and then its variants among entries."""
        field, forms = self.path[level], self.key_forms()[level]
        yield field_key(field)
        if forms is not None:
            for form in forms.read:
                yield field_key(wire.Field(key=encode(form), type=field.type))
            for entry in entries:
                if entry.field.type == field.type and forms.is_variant(decode(entry.field.key)):
                    yield field_key(entry.field)

    def resolve(self) -> Plan[Place]:
        """Finds this place with each key in its stored form."""
        yield from ()
        return self

    def stored(self, forms: Forms) -> Plan[list[Plain]]:
        """Finds the forms that this collection has, followed by the current one if it lacks that.

        An earlier operation of a batch or pipeline may add the current form.
        """
        searches = [self._search(each) for each in forms.orders() if each.variants]
        found = yield from self._present(forms.undescribed(), *searches)
        results = [search.result() for search in searches]
        if any(told.HasField("flag") for told in results):  # release 0.5 ignores the variants
            found = forms.confirmed((yield from self._present(forms.guesses())))
        variants = (decode(form) for told in results for form in told.values.elements)
        return distinct([*forms.confirmed(variants), *found, forms.current()])

    def _search(self, forms: Forms) -> Ask[wire.Result]:
        read = wire.Read(
            contains=encode(forms.root.assemble()),
            variants=forms.variants,
            more_variants=forms.more_variants,
        )
        return self._read(read, itself, _VALUES + _FLAG)

    def _present(self, forms: list[Plain], *other_lookups: Ask[Any]) -> Plan[list[Plain]]:
        if self.kind is SORTED_SET:
            forms = [form for form in forms if isinstance(form, (str, bytes))]
        lookups = [self.contains(form) for form in forms]
        yield [*other_lookups, *lookups]
        return [form for form, lookup in zip(forms, lookups, strict=True) if lookup.result()]

    def planned[T](self, make: Callable[[Place], Ask[T]]) -> Planned[T]:
        """Returns a call whose operation is made for the resolved place."""

        def plan() -> Plan[list[Ask[T]]]:
            return [make((yield from self.resolve()))]

        return Planned(self.crdt, plan())

    def with_element[T](
        self,
        make: Callable[[Place, Plain], Ask[T]],
        of: ElementType[Any],
        element: Plain,
        *,
        every_form: bool = False,
    ) -> Ask[T]:
        """Returns an operation on an encoded element or key, in the form in which it is stored."""
        ask = make(self, element)  # also validates the arguments
        forms = of._forms(element)
        return ask if forms is None else Planned(self.crdt, self._plan(make, forms, every_form))

    def adding[T](self, make: Callable[..., Ask[T]], of: ElementType[Any], value: Any) -> Ask[T]:
        """Returns an addition to a set. If possible, the node finds the stored form itself."""
        element = of._for_write(value)
        forms = of._forms(element)
        if forms is None:
            return make(self, element)
        if forms.dropped:  # the variants describe an element with nulls, which the node would add
            make(self, element)  # validates the arguments
            return Planned(self.crdt, self._plan(make, forms, every_form=False))
        variants = wire.Operation(variants=forms.variants, more_variants=forms.more_variants)
        ask = make(self, element, variants.SerializeToString())
        shortcut = None if forms.read or forms.reordered or ask.is_planned else ask
        return Planned(self.crdt, self._plan(make, forms, every_form=False), shortcut)

    def _plan[T](
        self, make: Callable[[Place, Plain], Ask[T]], forms: Forms, every_form: bool
    ) -> Plan[list[Ask[T]]]:
        place = yield from self.resolve()
        found = yield from place.stored(forms)
        return [make(place, form) for form in (found if every_form else found[:1])]

    def lasting(self, end: bytes) -> Place:
        """This map, of which each field that is changed is over at an end."""
        place = copy.copy(self)
        place.renewal = (len(self.path), end)
        return place

    def add(self, amount: int) -> Ask[int]:
        if amount.__class__ is int and 0 < amount <= _MOST and not self.path:
            return Ask(self.crdt, read_count, _COUNT, amount)
        return self._count(_amount("value", amount, is_signed=self.kind is PN_COUNTER))

    def subtract(self, amount: int) -> Ask[int]:
        return self._count(-_amount("value", amount, is_signed=self.kind is PN_COUNTER))

    def _count(self, amount: int) -> Ask[int]:
        if not amount:  # nodes refuse an amount of 0, which changes nothing
            return self.value(read_count)
        if not self.path:
            return Ask(self.crdt, read_count, _COUNT, amount)
        return self._change(addition(amount), read_count, _COUNT)

    def transfer(self, node: str, amount: int) -> Ask[None]:
        given = wire.Transfer(
            to_node_id=named("to_node_id", node), amount=_amount("amount", amount)
        )
        operation = wire.Operation(transfer=given).SerializeToString()
        make = self._change if _NODE_ID.fullmatch(node) else self.write
        return make(operation, _read_nothing, _COUNT + _DONE)

    def spread(self, *, continuously: bool) -> Ask[int]:
        mode = wire.Spread.CONTINUOUSLY if continuously else wire.Spread.ONCE
        operation = wire.Operation(spread=wire.Spread(mode=mode)).SerializeToString()
        return self.write(operation, read_count, _COUNT)

    def stop_spreading(self) -> Ask[None]:
        operation = wire.Operation(spread=wire.Spread(mode=wire.Spread.STOP)).SerializeToString()
        return self.write(operation, _read_nothing, _COUNT + _DONE)

    def rights(self) -> Ask[int]:
        return Ask(self.crdt, read_count, _COUNT, operation=_READ_RIGHTS, changes=False)

    def add_element(self, element: Plain, variants: bytes = b"") -> Ask[None]:
        return self._change(
            delimited(_ADD_ELEMENT, serialize(element)) + variants, _read_nothing, _DONE
        )

    def add_if_absent(self, element: Plain, variants: bytes = b"") -> Ask[bool]:
        return self.write(
            delimited(_ADD_NEW_ELEMENT, serialize(element)) + variants, read_flag, _FLAG
        )

    def pop[E](self, of: ElementType[E], *, last: bool = False) -> Ask[E | None]:
        """Removes an element of a set or a list."""

        def read(place: Place, told: wire.Result, restoring: Restoring) -> E | None:
            undo = partial(place.push, front=not last) if self.kind is LIST else place.add_element
            for element in told.values.elements:
                return popped(element, of, undo, restoring)
            return None

        return self.pop_with(of, read, _VALUES, last=last)

    def pop_with[T](
        self,
        of: ElementType[Any],
        read: Callable[[Place, wire.Result, Restoring], T],
        expected: Container[str | None],
        *,
        last: bool,
    ) -> Ask[T]:
        operation = wire.Operation(pop=wire.Pop(last=last)).SerializeToString()

        def pop(restoring: Restoring, place: Place) -> Ask[T]:
            return place.write(operation, lambda told: read(place, told, restoring), expected)

        if of is ANY:  # needs no undo
            return pop(itself, self)
        if self.kind in SETS:
            return self.planned(partial(pop, itself))
        expiry = self.end()  # a list or sorted set loses its TTL with its last element
        call = self.planned(partial(pop, partial(self._restoring, expiry)))
        call.prelude.append(expiry)
        return call

    def _restoring(self, expiry: Ask[datetime | None], undo: Ask[Any]) -> Ask[Any]:
        """Makes an undo restore the expiry time, if it is known and the collection is empty."""
        end = None if expiry.told is None or expiry.error(expiry.told) else expiry.result()
        if end is None:
            return undo

        def plan() -> Plan[list[Ask[Any]]]:
            size = self.size()
            yield [size]
            if size.result() == 0:
                undo.operation = lasting(undo.encoded(), at(end))
            return [undo]

        return Planned(self.crdt, plan())

    def push(self, element: Plain, *, front: bool) -> Ask[int]:
        body = delimited(b"\x0a", serialize(element)) + (b"\x10\x01" if front else b"")
        return self.write(delimited(_PUSH, body), read_count, _COUNT)

    def remove_element(self, element: Plain) -> Ask[None]:
        return self._change(delimited(_REMOVE_ELEMENT, serialize(element)), _read_nothing, _DONE)

    def assign(self, value: Plain, of: ElementType[Any] = ANY) -> Ask[None]:
        """Assigns a register. A max or min register is read first if it may hold another form."""
        is_max = self.kind is MAX_REGISTER
        forms = of._forms(value) if is_max or self.kind is MIN_REGISTER else None
        if forms is None or forms.is_single_without_nulls():
            return self._change(delimited(_ASSIGN, serialize(value)), _read_nothing, _DONE)
        likely = forms.likely()

        def plan() -> Plan[list[Ask[None]]]:
            place = yield from self.resolve()
            stored = place.value(partial(_single, of=ANY))
            yield [stored]
            return [place.assign(extremum_form(of, likely, stored.result(), is_max=is_max))]

        return Planned(self.crdt, plan())

    def assign_if_absent(self, value: Plain) -> Ask[bool]:
        return self.write(delimited(_ASSIGN_IF_ABSENT, serialize(value)), read_flag, _FLAG)

    def enable(self, enabled: bool) -> Ask[None]:
        enabled = native(enabled)
        if not isinstance(enabled, bool):
            raise InvalidRequest("value", f"value: expected a bool, not {enabled!r}")
        operation = wire.Operation(enable=enabled).SerializeToString()
        return self._change(operation, _read_nothing, _DONE)

    def remove_key(self, key: Plain) -> Ask[None]:
        return self._change(delimited(_REMOVE_KEY, serialize(key)), _read_nothing, _DONE)

    def contains(self, element: Plain) -> Ask[bool]:
        if self.kind is SORTED_SET:
            member = wire.Read(member=wire.Member(member=encode(element)))
            return self.query(member, lambda told: bool(told.items.items), ("items",))
        return self._read(wire.Read(contains=encode(element)), read_flag, _FLAG)

    def size(self) -> Ask[int]:
        return self._read(wire.Read(count=wire.Count()), read_count, _COUNT)

    def range[T](self, asked: wire.Range, read: Callable[[wire.Result], T]) -> Ask[T]:
        """Some elements of a set, or keys of a map."""
        if asked.reverse or asked.limit:
            return self.query(wire.Read(range=asked), read, ("range",))
        return self._read(wire.Read(range=asked), read, ("range", self.kind.result))

    def delete(self) -> Ask[bool]:
        return self._change(_DELETE, read_flag, _FLAG)

    def expire(self, end: bytes) -> Ask[bool]:
        return self._change(delimited(_EXPIRE, end), read_flag, _FLAG)

    def end(self) -> Ask[datetime | None]:
        return self._end(moment)

    def ttl(self) -> Ask[timedelta | None]:
        return self._end(remaining)

    def _end[T](self, convert: Callable[[int], T]) -> Ask[T]:
        operation = wire.Operation(read_end=wire.ReadEnd(path=self.path)).SerializeToString()
        return Ask(
            self.crdt,
            lambda told: convert(read_count(told)),
            _COUNT,
            operation=operation,
            changes=False,
        )

    def value[T](self, read: Callable[[wire.Result], T]) -> Ask[T]:
        if not self.path:
            return Ask(self.crdt, read, (self.kind.result,), 0, _READ_WHOLE, False)
        return self._read(wire.Read(), read, (self.kind.result,))

    def renew(self, end: bytes, of: ElementType[Any]) -> Ask[Any]:
        """Reads the value, and sets its expiry time."""
        kind = self.kind
        read = wire.Read(path=self.path).SerializeToString()
        operation = delimited(_RENEWING, delimited(b"\x0a", read) + delimited(b"\x12", end))
        return _Revision1Ask(
            self.crdt, lambda told: kind.read(told, of), (kind.result,), 0, operation
        )

    def write[T](
        self, operation: bytes, read: Callable[[Any], T], expected: Container[str | None]
    ) -> Ask[T]:
        """Returns a write of revision 1, from an encoded Operation."""
        if self.path:
            operation = self._in_maps(operation)
        return _Revision1Ask(self.crdt, read, expected, 0, operation)

    def query[T](
        self, read: wire.Read, answer: Callable[[Any], T], expected: Container[str | None]
    ) -> Ask[T]:
        """Returns a read of revision 1."""
        operation = self._read(read, answer, expected).operation
        return _Revision1Ask(self.crdt, answer, expected, 0, operation, False)

    def told(self, change: wire.Change) -> wire.Result:
        """The value here, from a change that tells all of the CRDT."""
        value = change.value
        for level in range(len(self.path)):
            if not value.HasField("map"):
                return value
            entries = value.map.entries
            keys = self.field_keys(level, entries)  # equal keys can differ in encoding: 5 and 5.0
            inside = (
                each.value for key in keys for each in entries if field_key(each.field) == key
            )
            value = next(inside, wire.Result(done=wire.Done()))
        return value

    def _change[T](
        self, operation: bytes, read: Callable[[Any], T], expected: Container[str | None]
    ) -> Ask[T]:
        if self.path:
            operation = self._in_maps(operation)
        return Ask(self.crdt, read, expected, 0, operation)

    def _in_maps(self, operation: bytes) -> bytes:
        """Wraps a write in one UpdateField per level of the path."""
        for level, key in reversed(list(enumerate(self.path))):
            if self.renewal and self.renewal[0] == level:
                operation = lasting(operation, self.renewal[1])
            update = delimited(b"\x0a", key.SerializeToString()) + delimited(b"\x12", operation)
            operation = delimited(_UPDATE_FIELD, update)
        if len(self.path) > _SAFE_DEPTH:
            wire.Operation.FromString(operation)  # fails in the caller, and not in the session
        return operation

    def _read[T](
        self, read: wire.Read, answer: Callable[[Any], T], expected: Container[str | None]
    ) -> Ask[T]:
        read.path.extend(self.path)
        operation = wire.Operation(read=read).SerializeToString()
        return Ask(self.crdt, answer, expected, operation=operation, changes=False)

    def __repr__(self) -> str:
        keys = "".join(f" / {decode(field.key)!r}" for field in self.path)
        return f"{self.kind.name} {self.crdt[1]!r}{keys}"


def _once_resolved(method: Callable[..., Ask[Any]]) -> Any:
    return lambda self, *arguments: self.planned(lambda place: method(place, *arguments))


class _UnresolvedPlace(Place):
    """A field of a map, with a key in its path that may be stored in another form."""

    __slots__ = ("_forms", "_map")

    def __init__(
        self, map_: Place, forms: Forms | None, kind: Kind, path: tuple[wire.Field, ...]
    ) -> None:
        super().__init__(map_.crdt, kind, path, map_.renewal)
        self._map = map_
        self._forms = forms

    def key_forms(self) -> list[Forms | None]:
        return [*self._map.key_forms(), self._forms]

    def resolve(self) -> Plan[Place]:
        map_ = yield from self._map.resolve()
        if self._forms is None:
            return Place(self.crdt, self.kind, (*map_.path, self.path[-1]), self.renewal)
        found = yield from map_.stored(self._forms)
        return Place(self.crdt, self.kind, map_.field(found[0], self.kind).path, self.renewal)

    # All methods that put the path into an operation.
    _change = _once_resolved(Place._change)
    _end = _once_resolved(Place._end)
    _read = _once_resolved(Place._read)
    query = _once_resolved(Place.query)
    renew = _once_resolved(Place.renew)
    write = _once_resolved(Place.write)


def _amount(field: str, amount: int, *, is_signed: bool = False) -> int:
    amount = native(amount)
    if not isinstance(amount, int) or isinstance(amount, bool):
        raise InvalidRequest(field, f"{field}: the amount must be an int, not {amount!r}")
    if not (-_MOST if is_signed else 1) <= amount <= _MOST:
        least = "1 - 2**63" if is_signed else "1"
        raise InvalidRequest(
            field, f"{field}: the amount must be from {least} to 2**63 - 1, not {amount}"
        )
    return amount
