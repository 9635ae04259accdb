"""Runs the calls that take several operations; see :class:`Planned`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, TypeVar

from .._places import Ask, Planned, expanded
from ..errors import MisoError

if TYPE_CHECKING:
    from .._aio_calls import _Direct, _Way

T = TypeVar("T")


async def perform(way: _Way, call: Ask[T]) -> T:
    assert isinstance(call, Planned)
    await look_up(way.direct, [call])
    for step in call.steps:
        step.told = await way.ask(step)  # a step does not decode its result
    await finish(way.direct, [call])
    result: T = call.result()
    return result


async def pipeline(direct: _Direct, asks: list[Ask[Any]]) -> MisoError | None:
    """Executes a pipeline, and returns its first error."""
    calls = [ask for ask in asks if isinstance(ask, Planned)]
    if not calls:
        return await direct.execute(asks)
    lookup_error = await look_up(direct, calls)
    error = await direct.execute(expanded(asks))
    await finish(direct, calls)
    return lookup_error or error


async def look_up(direct: _Direct, calls: Sequence[Planned[Any]]) -> MisoError | None:
    """Determines the steps of the calls. Returns the first error, which also fails its call."""
    first_error = None
    while lookups := [lookup for call in calls for lookup in call.next_lookups()]:
        error = await direct.execute(lookups)
        first_error = first_error or error
    return first_error


async def finish(direct: _Direct, calls: Sequence[Planned[Any]]) -> None:
    """Decodes the results, and puts undecodable popped elements back in their former order."""
    undos = [undo for call in reversed(calls) if (undo := call.decode()) is not None]
    if undos:
        await direct.execute(undos)  # each call reports the error of its own undo
