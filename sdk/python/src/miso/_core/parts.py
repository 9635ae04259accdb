"""Values that come in parts."""

from __future__ import annotations

from collections.abc import Sequence

from .._wire import session_pb2 as wire


def joined(parts: Sequence[wire.Result]) -> wire.Result:
    """The value that was told in these parts."""
    last = parts[-1]
    kind = last.WhichOneof("kind")
    if len(parts) == 1 or kind not in ("values", "map"):
        return last  # a refusal in place of the rest
    for part in parts:
        if not part.HasField(kind):
            return wire.Result()  # of no known type, which every reader rejects
    whole = wire.Result()
    if kind == "values":
        whole.values.SetInParent()
        for part in parts:
            whole.values.elements.extend(part.values.elements)
    else:
        whole.map.SetInParent()
        _join_entries(parts, whole.map)
    return whole


def _join_entries(parts: Sequence[wire.Result], whole: wire.MapContent) -> None:
    """A field that comes again at once goes on."""
    values: list[wire.Result] = []
    field = wire.Field()
    for part in parts:
        for entry in part.map.entries:
            if values and entry.field != field:
                whole.entries.add(field=field, value=joined(values))
                values = []
            field = entry.field
            values.append(entry.value)
    if values:
        whole.entries.add(field=field, value=joined(values))
