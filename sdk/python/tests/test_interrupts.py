"""An exception from a signal handler, or a cancelled task, never disturbs later calls."""

from __future__ import annotations

import asyncio
import gc
import itertools
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from time import monotonic
from types import FrameType
from typing import Any

import pytest
from scale import SCALE

import miso
from miso import _places as places
from miso import aio
from miso._core.differences import Differences
from miso._feeds import Mark, ObjectFeed, value_feed
from miso._places import Place
from miso._wire import session_pb2 as wire
from miso.elements import ANY, encode
from pytest_miso import Function

SDK = str(Path(miso.__file__).parent)

#: Far below the 20 s after which an idle connection wakes up by itself.
PROMPTLY = 8.0


def interrupted_at(point: int, action: Callable[[], object]) -> bool:
    """Raises TimeoutError in the SDK at the given one of the points where CPython handles signals.

    These are the start of a Python function and the return from a C function, except from
    ``__enter__`` (CPython's gh-148874). Returns False if the action has fewer points.
    """
    left = point

    def profile(frame: FrameType, event: str, function: Any) -> None:
        nonlocal left
        is_generator = frame.f_code.co_flags & 0x20  # closing one would swallow the exception
        is_ours = frame.f_code.co_filename.startswith(SDK) and not is_generator
        is_point = event == "call" or (event == "c_return" and function.__name__ != "__enter__")
        if is_ours and is_point:
            left -= 1
            if left == -1:
                raise TimeoutError("interrupted")

    gc.disable()  # a finalizer would swallow the exception
    sys.setprofile(profile)
    try:
        action()
    except TimeoutError as error:
        if error.args != ("interrupted",):
            raise
    finally:
        sys.setprofile(None)
        gc.enable()
    return left < 0


def every_point(action: Callable[[], object]) -> Iterator[int]:
    """Runs the action once for each point, interrupted there, and yields after each run."""
    for point in itertools.count():
        if not interrupted_at(point, action):
            assert point > 5
            return
        yield point


def test_the_next_call_is_prompt_and_nothing_counts_twice(node: miso.Miso) -> None:
    counter = node.stateful_object().pn_counter("n")
    for point in every_point(counter.add):
        began = monotonic()
        total = counter.add(1_000)
        assert monotonic() - began < PROMPTLY
        assert total // 1_000 == point + 1
        assert total % 1_000 <= point + 1


def test_the_next_value_of_an_interrupted_watch_arrives(node: miso.Miso) -> None:
    counter = node.stateful_object().pn_counter("n")
    with counter.watch() as values:
        seen = [values.next(PROMPTLY)]
        counter.add()
        for point in every_point(lambda: seen.append(values.next(PROMPTLY))):
            assert values.next(PROMPTLY) == point + 1
            counter.add()


def test_a_delivery_report_never_waits_for_a_change_that_was_not_sent(node: miso.Miso) -> None:
    delivery = node.stateful_object().delivery(timeout=1)
    counter = delivery.pn_counter("n")
    counter.add()
    for _ in every_point(counter.add):
        assert delivery.report().enough
    node.close()
    with pytest.raises(RuntimeError, match="closed"):
        counter.add()
    assert delivery.report().enough


def test_an_interrupted_batch_is_never_reported_as_not_applied(node: miso.Miso) -> None:
    counter = node.stateful_object().pn_counter("n")
    for point in itertools.count():
        before = counter.value()
        batch = node.stateful_object().batch()
        outcome = batch.pn_counter("n").add()
        if not interrupted_at(point, batch.apply):
            break
        node.stateful_object().list()  # requests are sent in order
        try:
            assert outcome.result() == before + 1
        except miso.Unconfirmed:
            counter.add()
        except RuntimeError:
            assert counter.value() == before
    assert point > 5


@pytest.mark.filterwarnings("ignore::ResourceWarning", "ignore:Exception ignored.*socket")
def test_an_interrupted_first_call_leaves_the_session_usable(miso_function: Function) -> None:
    for point in itertools.count():
        with miso.Miso(miso_function.name) as node:
            counter = node.stateful_object().pn_counter("n")
            was_interrupted = interrupted_at(point, node._session.worker)
            assert counter.add() == point + 1
        if not was_interrupted:
            break
    gc.collect()  # the sockets of workers that were never started


def differences(added: list[int], removed: list[int]) -> Differences:
    result = Differences()
    result.add(wire.Difference(added=map(encode, added), removed=map(encode, removed)))
    return result


@pytest.mark.parametrize("watched", ["counter", "set", "changes", "object"])
def test_an_interrupted_watch_loses_no_change(watched: str) -> None:
    place = Place.of("o", "n", places.PN_COUNTER if watched == "counter" else places.OR_SET)
    feed = value_feed(place, ANY, list, None, watched == "changes")
    if watched == "object":
        feed = ObjectFeed(list)
    for number in itertools.count():
        if watched == "counter":
            feed.changed(wire.Change(value=wire.Result(count=number)))
        else:
            feed.differs(
                wire.Change(name="n", type=wire.OR_SET), differences([number], [number - 1])
            )
        taken: list[Any] = []
        was_interrupted = interrupted_at(number, lambda: taken.append(feed.take()))  # noqa: B023
        taken += iter(feed.take, Mark.NOTHING)
        expected = {
            "counter": number,
            "set": {number},
            "changes": miso.SetChange({number}, {number - 1} if number else set()),
            "object": miso.Change("n", "ORSet", {number}),
        }
        assert taken == [expected[watched]]
        if not was_interrupted:
            break


def test_a_decoder_that_fails_does_not_block_its_watch() -> None:
    def odd(number: int) -> int:
        if number % 2 == 0:
            raise ValueError(number)
        return number

    place = Place.of("o", "n", places.LWW_REGISTER)
    feed = value_feed(place, miso.ElementType(int, odd), list, None, False)
    feed.changed(wire.Change(value=wire.Result(values=wire.ArrayValue(elements=[encode(2)]))))
    with pytest.raises(ValueError, match="2"):
        feed.take()
    feed.changed(wire.Change(value=wire.Result(values=wire.ArrayValue(elements=[encode(3)]))))
    assert feed.take() == 3


def test_an_interrupted_event_loop_leaves_the_session_usable(miso_function: Function) -> None:
    """The exception hits the caller's task, or a callback of the SDK, where asyncio logs it."""
    loop = asyncio.new_event_loop()
    loop.set_exception_handler(lambda *_: None)

    def run(call: Any) -> Any:
        return loop.run_until_complete(asyncio.wait_for(call, PROMPTLY))

    def add() -> None:
        with suppress(miso.Unconfirmed, miso.Unavailable):
            run(counter.add())

    nodes = []  # their finalizers must not run while the exception is injected
    for point in itertools.count(step=7 if SCALE == 1 else 1):
        node = aio.Miso(f"{miso_function.name}-{point}")
        nodes.append(node)
        counter = node.stateful_object().pn_counter("n")
        run(counter.add(10))
        was_interrupted = interrupted_at(point, add)
        assert run(counter.add(10)) in (20, 21)
        run(node.close())
        if not was_interrupted:
            break
    loop.close()
    assert point > 30


async def cancelled(call: Any) -> None:
    """Starts a call, and cancels it while it waits."""
    task = asyncio.ensure_future(call)
    await asyncio.sleep(0)
    task.cancel()
    with pytest.raises(asyncio.CancelledError):
        await task


@pytest.mark.usefixtures("miso_function")
def test_cancelled_tasks() -> None:
    async def use() -> None:
        async with aio.connect() as node:
            target = node.stateful_object()
            await cancelled(target.pn_counter("n").add())
            assert await target.pn_counter("n").add() == 2

            batch = target.batch()
            outcome = batch.pn_counter("n").add()
            await cancelled(batch.apply())
            with pytest.raises(miso.Unconfirmed):
                outcome.result()

            delivery = target.delivery(timeout=1)
            adding = asyncio.ensure_future(delivery.pn_counter("m").add())
            await cancelled(delivery.report())
            assert (await delivery.report()).enough
            assert await adding == 1

    asyncio.run(use())
