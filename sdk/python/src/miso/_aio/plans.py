"""Runs the calls that take several operations; see :class:`Planned`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from .._places import Ask, Planned
from .._requests import Gathering
from ..errors import ConditionFailed, MisoError

if TYPE_CHECKING:
    from .._aio_calls import _Direct, _Way


async def perform[T](way: _Way, call: Ask[T]) -> T:
    assert isinstance(call, Planned)
    if call.prelude and way is way.direct:
        await pipeline(way.direct, [call])  # saves a round trip; the result has the error
    else:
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
    lookup_error = await _plan(direct, calls)
    error = await direct.execute(
        [
            each
            for ask in asks
            for each in ((*ask.prelude, *ask.steps) if isinstance(ask, Planned) else (ask,))
        ]
    )
    await finish(direct, calls)
    return lookup_error or error


async def apply_batch(direct: _Direct, batch: Gathering) -> None:
    """Applies all operations. If the node rejects one, applies none and raises its error."""
    calls, timeout = batch.planned(), direct.session.settings.call_timeout
    try:
        if calls and (lookup_error := await look_up(direct, calls)):
            raise lookup_error
        if (preview := batch.preview(timeout)) is not None:
            await direct.inquire(preview)
        if (inquiry := batch.inquiry(timeout)) is not None:
            await direct.inquire(inquiry)
    except BaseException as error:
        batch.fail(error)
        raise
    await finish(direct, calls)


async def try_batch(direct: _Direct, batch: Gathering) -> bool:
    """Like :func:`apply_batch`, but returns False if a condition fails."""
    try:
        await apply_batch(direct, batch)
    except ConditionFailed:
        return False
    return True


async def look_up(direct: _Direct, calls: Sequence[Planned[Any]]) -> MisoError | None:
    """Makes all reads that precede the steps of the calls. Returns the first error of a lookup."""
    if preludes := [read for call in calls for read in call.prelude]:
        await direct.execute(preludes)  # an undo does without a read that has failed
    return await _plan(direct, calls)


async def _plan(direct: _Direct, calls: Sequence[Planned[Any]]) -> MisoError | None:
    """Determines the steps of the calls. Returns the first error, which also fails its call."""
    first_error, finds_variants = None, direct.finds_variants
    while lookups := [each for call in calls for each in call.next_lookups(finds_variants)]:
        error = await direct.execute(lookups)
        first_error = first_error or error
    return first_error


async def finish(direct: _Direct, calls: Sequence[Planned[Any]]) -> None:
    """Decodes the results, and puts undecodable popped elements back in their former order."""
    undos = [undo for call in reversed(calls) if (undo := call.decode()) is not None]
    if undos:
        await pipeline(direct, undos)  # each call reports the error of its own undo
