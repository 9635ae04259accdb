"""Derives the conversions of an element type from a class or a type annotation."""

from __future__ import annotations

import dataclasses
import sys
import types
import typing
from collections.abc import Callable, Collection, Iterator, Mapping
from enum import Enum, Flag
from functools import cache
from typing import Annotated, Any, Literal, NamedTuple, Union

from ._comparison import identity, order
from ._numpy import native
from ._scalars import SCALARS, EnumName, ListParts, SetParts, SparseMembers, TupleParts

KINDS: dict[type, str] = {
    str: "a str",
    int: "an int",
    float: "a float",
    bool: "a bool",
    bytes: "bytes",
    list: "a list",
    dict: "a dict",
}


def itself(value: Any) -> Any:
    return value


class Mismatch(Exception):
    """A value is of another type than its place."""

    def __init__(self, reason: str, path: str = "") -> None:
        super().__init__(reason, path)
        self.reason = reason
        self.path = path

    def inside(self, place: str) -> Mismatch:
        return Mismatch(self.reason, place + self.path)

    def __str__(self) -> str:
        return f"value{self.path}: {self.reason}"


_Converter = Callable[[Any], Any]


def converters_of(of: Any, enclosing: tuple[Any, ...] = ()) -> tuple[_Converter, _Converter]:
    """Returns the encoder and the decoder of a type; both raise :class:`Mismatch`.

    :param enclosing: the types that contain this one
    """
    if of in enclosing:  # a recursive type
        later = cache(lambda: converters_of(of))
        return (lambda value: later()[0](value)), (lambda plain: later()[1](plain))

    def inner(part: Any) -> tuple[_Converter, _Converter]:
        return converters_of(part, (*enclosing, of))

    origin, arguments = typing.get_origin(of), typing.get_args(of)
    if of is Any or of is object:
        return itself, itself
    if of in (None, type(None)):
        return _only(type(None), "None"), _only(type(None), "None")
    if of is float:
        return _float, _float
    if of in KINDS:
        same = _only(of, KINDS[of])
        return same, same
    if of in SCALARS:
        return _scalar(of)
    if origin is Annotated or getattr(origin, "_name", "") in (
        "Required",
        "NotRequired",
        "ReadOnly",
    ):
        return inner(arguments[0])
    if isinstance(of, typing.NewType):
        return inner(of.__supertype__)
    if origin is Literal:
        return _either([_constant(each) for each in arguments])
    if (origin or of) in (set, frozenset):
        return _set(origin or of, *inner(arguments[0] if arguments else Any))
    if origin in (Union, types.UnionType):
        choices = sorted(arguments, key=lambda each: each is not type(None))  # None first
        return _either([inner(each) for each in choices])
    if origin in (list, tuple) and (origin is list or arguments[1:] == (...,)):
        return _sequence(origin, *inner(arguments[0]))
    if origin is tuple:
        return _tuple([inner(each) for each in arguments])
    if origin is dict and arguments[0] is str:
        return _mapping(*inner(arguments[1]))
    if (
        isinstance(of, type)
        and issubclass(of, Enum)
        and any(is_model(each) and each.model_config.get("use_enum_values") for each in enclosing)
    ):
        to_name, from_name = converters_of(of)
        return _guarded(lambda value: to_name(of(value)), of), from_name
    if isinstance(of, type) and issubclass(of, Flag):
        return _flag(of)
    if isinstance(of, type) and issubclass(of, Enum):
        return _enum(of)
    if isinstance(of, type) and dataclasses.is_dataclass(of):
        return _dataclass(of, inner)
    if isinstance(of, type) and hasattr(of, "__required_keys__"):
        return _typed_dict(of, inner)
    if is_model(of):
        return _model(of, inner)
    if getattr(of, "__module__", "") == "numpy" and type(zero := native(of())) in KINDS:
        same, _ = inner(type(zero))
        return same, _guarded(lambda plain: of(same(plain)), of)
    if any(map(is_model, enclosing)):
        return _model_part(of)
    raise TypeError(f"{of!r} is not a supported element type; pass an ElementType that converts it")


def _only(kind: type, words: str) -> _Converter:
    def same(value: Any) -> Any:
        if isinstance(value, kind) and (kind is bool or not isinstance(value, bool)):
            return value
        if (number := native(value)) is not value:
            return same(number)
        raise Mismatch(f"{type(value).__name__} {value!r:.40} is not {words}")

    return same


def _float(value: Any) -> float:
    value = native(value)
    if isinstance(value, float):
        return value
    is_int = isinstance(value, int) and not isinstance(value, bool)
    if is_int and value.bit_length() < 1024 and float(value) == value:
        return float(value)
    raise Mismatch(f"{type(value).__name__} {value!r:.40} is not a float")


def _guarded(convert: _Converter, of: type) -> _Converter:
    def guarded(value: Any) -> Any:
        try:
            return convert(value)
        except (ValueError, TypeError, ArithmeticError) as error:
            raise Mismatch(f"cannot convert {value!r:.60} as {of.__name__}: {error}") from error

    return guarded


def _scalar(of: type) -> tuple[_Converter, _Converter]:
    given, (encode, decode) = _only(of, f"a {of.__name__}"), SCALARS[of]
    return _guarded(lambda value: encode(given(value)), of), _guarded(decode, of)


def _constant(constant: Any) -> tuple[_Converter, _Converter]:
    def same(value: Any) -> Any:
        if value != constant:
            raise Mismatch(f"{value!r:.40} is not one of the values of its Literal")
        return value

    encode, decode = converters_of(type(constant))
    return (lambda value: encode(same(value))), (lambda plain: same(decode(plain)))


def _either(choices: list[tuple[_Converter, _Converter]]) -> tuple[_Converter, _Converter]:
    def matches(value: Any, side: int) -> list[tuple[Any, _Converter]]:
        found = []
        for choice in choices:
            try:
                found.append((choice[side](value), choice[0]))
            except Mismatch as mismatch:
                last = mismatch
        if not found:
            raise last
        return found

    def decode(plain: Any) -> Any:
        """Takes the choice that loses least, because a record ignores unknown members."""

        def fidelity(match: tuple[Any, _Converter]) -> tuple[bool, int, int]:
            try:
                again = match[1](match[0])
            except Mismatch:
                return False, -1, 0
            are_dicts = isinstance(plain, dict) and isinstance(again, dict)
            kept = plain.keys() & again if are_dicts else ()
            defaulted = sum(plain[name] is None and again[name] is not None for name in kept)
            return identity(again) == identity(plain), len(kept) - defaulted, -defaulted

        found = matches(plain, 1)
        return (found[0] if len(found) == 1 else max(found, key=fidelity))[0]

    return (lambda value: matches(value, 0)[0][0]), decode


def _set(kind: Any, encode: _Converter, decode: _Converter) -> tuple[_Converter, _Converter]:
    """Stores a set as a sorted list, so that equal sets are equal elements."""
    to_list, from_list = _sequence(kind, encode, decode)
    return (
        _guarded(lambda value: SetParts(sorted(to_list(value), key=order)), kind),
        _guarded(from_list, kind),
    )


def _tuple(parts: list[tuple[_Converter, _Converter]]) -> tuple[_Converter, _Converter]:
    def each(values: Any, side: int) -> list[Any]:
        if not isinstance(values, (list, tuple)) or len(values) != len(parts):
            raise Mismatch(f"{values!r:.40} is not a tuple of {len(parts)} items")
        return [_member(parts[i][side], f"[{i}]", value) for i, value in enumerate(values)]

    return (lambda value: TupleParts(each(value, 0))), (lambda plain: tuple(each(plain, 1)))


def _sequence(kind: Any, encode: _Converter, decode: _Converter) -> tuple[_Converter, _Converter]:
    def each(converter: _Converter, values: Collection[Any]) -> Iterator[Any]:
        for index, value in enumerate(values):
            try:
                yield converter(value)
            except Mismatch as mismatch:
                raise mismatch.inside(f"[{index}]") from None

    given, stored = _only(kind, f"a {kind.__name__}"), _only(list, "a list")
    return (
        lambda value: ListParts(each(encode, given(value))),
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
    except Mismatch as mismatch:
        raise mismatch.inside(place) from None


def _enum(of: type[Enum]) -> tuple[_Converter, _Converter]:
    """An enum is stored by its names, as the Java SDK does."""

    def decode(plain: Any) -> Enum:
        if isinstance(plain, str) and plain in of.__members__:
            return of[plain]
        raise Mismatch(f"{plain!r:.40} is not a member of {of.__name__}")

    names: dict[str, EnumName] = {}
    for position, member in enumerate(of):
        names[member.name] = EnumName(member.name)
        names[member.name].position = position

    def encode(value: Any) -> str:
        name: str = given(value).name
        return names.get(name, name)  # _missing_ can create a member that is not declared

    given = _only(of, f"a {of.__name__}")
    return encode, decode


def _flag(of: type[Flag]) -> tuple[_Converter, _Converter]:
    """Stores a combination of flags as their names joined by ``|``."""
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
        except TypeError, ValueError:
            raise Mismatch(f"{plain!r:.40} is not a member of {of.__name__}") from None

    return encode, decode


_Derive = Callable[[Any], tuple[_Converter, _Converter]]


class _Field(NamedTuple):
    encode: _Converter
    decode: _Converter
    is_required: bool


def _encode_fields(fields: Mapping[str, _Field], values: Mapping[str, Any]) -> dict[str, Any]:
    return {name: _member(fields[name].encode, f".{name}", value) for name, value in values.items()}


def _decode_fields(of: type, fields: Mapping[str, _Field], plain: Any) -> dict[str, Any]:
    """Ignores unknown members. A missing member without a default is None, if its type allows.

    Java stores an unset field as null. It counts as missing if the field is optional and cannot
    be None.
    """
    members = _only(dict, f"the dict of a {of.__name__}")(plain)
    if members and fields and fields.keys().isdisjoint(members):
        raise Mismatch(f"{of.__name__} has none of the fields {', '.join(members)}")
    values = {}
    for name, field in fields.items():
        if name in members:
            try:
                values[name] = field.decode(members[name])
            except Mismatch as mismatch:
                if field.is_required or members[name] is not None:
                    raise mismatch.inside(f".{name}") from None
        elif field.is_required:
            values[name] = _missing(name, field, members)
    return values


def _missing(name: str, field: _Field, members: Collection[str]) -> Any:
    try:
        return field.decode(None)
    except Mismatch:
        reason = f"give the field a default, or one of the stored names ({', '.join(members):.200})"
        raise Mismatch(reason, f".{name} is missing") from None


def _dataclass(of: Any, derive: _Derive) -> tuple[_Converter, _Converter]:
    """Stores an object with a member for each field that ``__init__`` takes."""
    hints = typing.get_type_hints(of)
    fields = {
        field.name: _Field(
            *derive(hints[field.name]),
            field.default is field.default_factory is dataclasses.MISSING,
        )
        for field in dataclasses.fields(of)
        if field.init
    }
    given = _only(of, f"a {of.__name__}")

    def encode(value: Any) -> dict[str, Any]:
        given(value)
        return _encode_fields(fields, {name: getattr(value, name) for name in fields})

    return encode, _guarded(lambda plain: of(**_decode_fields(of, fields, plain)), of)


def _typed_dict(of: Any, derive: _Derive) -> tuple[_Converter, _Converter]:
    fields = {}
    for name, hint in typing.get_type_hints(of, include_extras=True).items():
        # __required_keys__ misses these markers if annotations are strings.
        marker = getattr(typing.get_origin(hint), "_name", "")
        is_required = marker == "Required" or (
            marker != "NotRequired" and name in of.__required_keys__
        )
        fields[name] = _Field(*derive(hint), is_required)
    given = _only(dict, "a dict")

    def encode(value: Any) -> dict[str, Any]:
        for name in given(value).keys() - fields.keys():
            raise Mismatch(f"{of.__name__} has no field {name!r}")
        members = _encode_fields(fields, value)
        if len(members) < len(fields):
            members = SparseMembers(members)
            members.absent = [name for name in fields if name not in members]
        return members

    return encode, lambda plain: _decode_fields(of, fields, plain)


def is_model(of: Any) -> bool:
    """Returns whether this is a model class of pydantic 2."""
    return isinstance(of, type) and hasattr(of, "model_fields") and hasattr(of, "model_validate")


def _model(of: Any, derive: _Derive) -> tuple[_Converter, _Converter]:
    """Stores a pydantic model like a dataclass, under the aliases of its fields."""
    of.model_rebuild()
    given, validate = _only(of, f"a {of.__name__}"), _guarded(of.model_validate, of)
    if issubclass(of, sys.modules["pydantic"].RootModel):
        to_plain, to_root = derive(of.model_fields["root"].annotation)
        return (lambda value: to_plain(given(value).root)), (lambda plain: validate(to_root(plain)))
    fields, attributes, inputs = {}, {}, {}
    for attribute, info in of.model_fields.items():
        if not info.exclude:
            name = info.serialization_alias or attribute
            to_plain, from_plain = derive(info.annotation)
            fields[name] = _Field(to_plain, _or_unchanged(from_plain), info.is_required())
            attributes[name] = attribute
            aliases = getattr(info.validation_alias, "choices", [info.validation_alias])
            inputs[name] = next((each for each in aliases if isinstance(each, str)), attribute)

    def encode(value: Any) -> dict[str, Any]:
        extra = given(value).model_extra or {}
        values = {name: getattr(value, attribute) for name, attribute in attributes.items()}
        return {**extra, **_encode_fields(fields, values)}

    def decode(plain: Any) -> Any:
        known = {
            inputs[name]: value
            for name, value in _decode_fields(of, fields, plain).items()
            if name in plain
        }
        unknown = {name: value for name, value in plain.items() if name not in fields}
        missing = {inputs[name]: None for name, field in fields.items() if field.is_required}
        try:
            return validate({**missing, **unknown, **known})
        except Mismatch as mismatch:
            # Only the model knows which nulls it refuses, because a validator may convert them.
            errors: list[Any] = getattr(mismatch.__cause__, "errors", list)()
            refused = {error["loc"][0] for error in errors if error["loc"]}
            unset = {
                inputs[name]
                for name, field in fields.items()
                if plain.get(name, 0) is None
                and not field.is_required
                and refused & {inputs[name], attributes[name]}
            }
            if not unset:
                raise
        present = {name: value for name, value in known.items() if name not in unset}
        return validate({**missing, **unknown, **present})

    return encode, decode


def _or_unchanged(decode: _Converter) -> _Converter:
    """Leaves a member of another type to the model's validators, which convert or refuse it."""

    def lenient(plain: Any) -> Any:
        try:
            return decode(plain)
        except Mismatch:
            return plain

    return lenient


def _model_part(of: Any) -> tuple[_Converter, _Converter]:
    """Converts a type that only pydantic knows, such as ``HttpUrl`` or ``AwareDatetime``."""
    for scalar in SCALARS:
        if getattr(of, "__module__", "") == "pydantic.types" and of.__name__.endswith(
            scalar.__name__.title()
        ):
            return _scalar(scalar)
    adapter = sys.modules["pydantic"].TypeAdapter(of)

    def encode(value: Any) -> Any:
        plain = adapter.dump_python(value, mode="json", warnings="error")
        is_named_tuple = hasattr(of, "_fields") and isinstance(plain, list)
        return TupleParts(plain) if is_named_tuple else plain

    return _guarded(encode, of), itself
