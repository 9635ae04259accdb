"""Pipelines of both APIs, on a daemon and on the mock node."""

from __future__ import annotations

import asyncio
import itertools
import os
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from forwarder import Forwarder
from mock_node import MockNode
from scale import SCALE
from test_interrupts import PROMPTLY, cancelled, interrupted_at

import miso
from miso import aio
from miso._wire import session_pb2 as wire
from miso.batches import PipelineObjects
from pytest_miso import Function

#: Connects with the given options, and executes a pipeline that the callback has filled.
Run = Callable[..., None]
Fill = Callable[[PipelineObjects], object]


def run_blocking(fill: Fill, raise_on_error: bool = True, **options: Any) -> None:
    with miso.connect(**options) as node, node.pipeline(raise_on_error=raise_on_error) as pipeline:
        fill(pipeline)


def run_awaited(fill: Fill, raise_on_error: bool = True, **options: Any) -> None:
    async def use() -> None:
        async with (
            aio.connect(**options) as node,
            node.pipeline(raise_on_error=raise_on_error) as pipeline,
        ):
            fill(pipeline)

    asyncio.run(use())


@pytest.fixture(params=[run_blocking, run_awaited])
def run(request: pytest.FixtureRequest) -> Run:
    return request.param


@pytest.fixture
def mock(mock_node: MockNode, monkeypatch: pytest.MonkeyPatch) -> MockNode:
    """Points ``connect()`` at the mock node."""
    monkeypatch.setenv("MISO_FUNCTION_NAME", "f")
    monkeypatch.setenv("MISO_HOST_IP", "127.0.0.1")
    monkeypatch.setenv("MISO_HOST_PORT", str(mock_node.port))
    return mock_node


class Additions:
    """Adds 1 to the counters of several objects in turn."""

    def __init__(self, count: int, objects: int = 3) -> None:
        self._objects = objects
        self.expected = [index // objects + 1 for index in range(count)]
        self.outcomes: list[miso.Outcome[int]] = []

    def __call__(self, pipeline: PipelineObjects) -> None:
        for index in range(len(self.expected)):
            target = pipeline.stateful_object(f"o{index % self._objects}")
            self.outcomes.append(target.pn_counter("n").add())

    def results(self) -> list[object]:
        return results(self.outcomes)


def results(outcomes: list[miso.Outcome[Any]]) -> list[object]:
    """Returns the result of each outcome, or the class of its error."""

    def result(outcome: miso.Outcome[Any]) -> object:
        try:
            return outcome.result()
        except (miso.MisoError, RuntimeError) as error:
            return type(error)

    return list(map(result, outcomes))


@pytest.mark.usefixtures("miso_function")
def test_every_type_and_operation(run: Run) -> None:
    cases: list[tuple[miso.Outcome[Any], object]] = []
    later = datetime(2100, 1, 1, tzinfo=UTC)

    def fill(pipeline: PipelineObjects) -> None:
        one, other = pipeline.stateful_object(), pipeline.stateful_object("ü")
        cases.append((one.g_counter("g").add(2), 2))
        cases.append((other.g_counter("g").add(3), 3))
        for counter in (one.pn_counter("pn"), one.bounded_counter("bounded")):
            cases.extend([(counter.add(5), 5), (counter.subtract(2), 3), (counter.value(), 3)])
        for each in (one.g_set("gs", str), one.or_set("or"), other.rw_set("rw")):
            cases.extend([(each.add("a"), None), (each.contains("a"), True), (each.value(), {"a"})])
        cases.extend([(one.or_set("or").remove("a"), None), (one.or_set("or").size(), 0)])
        for each in (one.lww_register("lww"), one.max_register("max"), one.min_register("min")):
            cases.extend([(each.assign(7), None), (each.value(), 7)])
        values = one.mv_register("mv")
        cases.extend([(values.assign(7), None), (values.value(), {7})])
        for flag in (one.ew_flag("ew"), one.dw_flag("dw")):
            cases.extend([(flag.assign(True), None), (flag.value(), True)])
        cart = other.or_map("cart")
        cases.extend([(cart.or_map("in").pn_counter("n").add(), 1), (cart.contains("in"), True)])
        cases.extend([(cart.value(), {"in": {"n": 1}}), (cart.remove("in"), None)])
        cases.extend([(values.expire_at(later), True), (values.expires_at(), later)])
        cases.extend([(values.persist(), True), (values.expires_at(), None)])

    run(fill)
    assert [outcome.result() for outcome, _ in cases] == [expected for _, expected in cases]


def test_writes_with_a_ttl(node: miso.Miso) -> None:
    with node.pipeline() as pipeline:
        target = pipeline.stateful_object()
        target.with_ttl(timedelta(minutes=1)).pn_counter("n").add(2)
        read = target.with_ttl(3_600).pn_counter("n").value()
        target.or_map("m").with_ttl(60).pn_counter("k").add()
        target.pn_counter("plain").add()
    target = node.stateful_object()
    with target.batch() as batch:
        batch.or_map("m").with_ttl(60).pn_counter("batched").add()
    assert read.result() == 2
    fields = target.or_map("m")
    for counter in (target.pn_counter("n"), fields.pn_counter("k"), fields.pn_counter("batched")):
        assert 30 < (counter.expires_at() - datetime.now(UTC)).total_seconds() <= 60
    assert fields.expires_at() is None
    assert target.pn_counter("plain").expires_at() is None


@pytest.mark.usefixtures("miso_function")
@pytest.mark.parametrize("max_in_flight", [2, 100])
def test_a_failed_operation_does_not_stop_the_others(run: Run, max_in_flight: int) -> None:
    outcomes: list[miso.Outcome[Any]] = []

    def fill(pipeline: PipelineObjects) -> None:
        target = pipeline.stateful_object()
        outcomes[:] = [
            target.pn_counter("n").add(),
            target.bounded_counter("seats").subtract(),
            target.g_counter("g").subtract(),
            target.lww_register("large").assign("x" * 20_000_000),
            target.pn_counter("n").add(),
        ]

    errors = [miso.InsufficientRights, miso.InvalidRequest, miso.LimitExceeded]
    with pytest.raises(miso.InsufficientRights):
        run(fill, max_in_flight=max_in_flight)
    assert results(outcomes) == [1, *errors, 2]
    run(fill, raise_on_error=False, max_in_flight=max_in_flight)
    assert results(outcomes) == [3, *errors, 4]


def test_nothing_is_sent_before_execute_or_after_an_exception(node: miso.Miso) -> None:
    stored = node.stateful_object().pn_counter("n")
    pipeline = node.pipeline()
    counter = pipeline.stateful_object().pn_counter("n")
    first = counter.add()
    assert (stored.value(), results([first])) == (0, [RuntimeError])
    pipeline.execute()
    discarded = counter.add(10)
    with pytest.raises(miso.InvalidRequest), pipeline:
        counter.add(0.5)
    with pipeline:
        last = counter.add()
        pipeline.execute()
    assert results([first, discarded, last]) == [1, RuntimeError, 2]
    assert stored.value() == 2


@pytest.mark.parametrize("id", [5, ["a"], "\ud800"])
def test_an_invalid_object_id_is_rejected(id: Any) -> None:
    with pytest.raises(miso.InvalidRequest, match="object_id"):
        miso.Miso("f").pipeline().stateful_object(id)


@pytest.mark.usefixtures("miso_function")
@pytest.mark.parametrize(
    ("count", "options"), [(10_000, {}), (300, {"max_queued": 7}), (30, {"max_in_flight": 1})]
)
def test_a_pipeline_can_exceed_the_limits(run: Run, count: int, options: dict[str, int]) -> None:
    additions = Additions(count, objects=200)
    run(additions, **options)
    assert additions.results() == additions.expected


def test_on_grpc(run: Run, miso_function: Function) -> None:
    additions = Additions(5_000)
    with Forwarder(miso_function.port) as forwarder:
        run(additions, port=forwarder.port)
    assert additions.results() == additions.expected


def test_on_grpc_with_a_node_that_has_no_sequence(run: Run, mock: MockNode) -> None:
    mock.model.offers_sequence = False
    mock.redirect.port = 0
    additions = Additions(150)
    run(additions)
    assert additions.results() == additions.expected
    assert set(mock.transports) == {"grpc"}


def on_operations(node: MockNode, fault: Callable[[int, bytes], bytes | None]) -> None:
    """Passes the response to each frame of operations, and the frame's number, through a fault."""
    numbers = itertools.count()

    def intercept(frame: wire.ClientFrame, response: bytes) -> bytes | None:
        return fault(next(numbers), response) if frame.operations.groups else response

    node.intercept = intercept


@pytest.mark.parametrize("has_sequence", [True, False])
def test_a_lost_connection_applies_nothing_twice(
    run: Run, mock: MockNode, has_sequence: bool
) -> None:
    mock.model.offers_sequence = has_sequence
    on_operations(mock, lambda number, response: None if number in (0, 4) else response)
    additions = Additions(60, objects=2)
    run(additions, max_in_flight=20)
    assert additions.results() == additions.expected
    assert len(mock.model.applied) == 60
    assert mock.transports.count("tcp") == 3


def test_a_lost_session_stops_the_pipeline(run: Run, mock: MockNode) -> None:
    on_operations(mock, lambda number, response: mock.model.restart() if number else response)
    additions = Additions(7)
    with pytest.raises(miso.Unconfirmed):
        run(additions, max_in_flight=2)
    assert additions.results() == [1, 1, *[miso.Unconfirmed] * 2, *[miso.Unavailable] * 3]
    assert len(mock.model.applied) == 4


def test_a_timeout_stops_the_pipeline(run: Run, mock: MockNode) -> None:
    on_operations(mock, lambda _number, _response: b"")
    additions = Additions(1_000)
    run(additions, raise_on_error=False, max_in_flight=2, call_timeout=0.2)
    assert additions.results() == [miso.Unconfirmed] * 2 + [miso.Unavailable] * 998
    with pytest.raises(miso.Unavailable, match=r"not sent.*timed out"):
        additions.outcomes[-1].result()


def test_a_result_of_the_wrong_type_is_raised(run: Run, mock: MockNode) -> None:  # noqa: ARG001
    with pytest.raises(miso.Unconfirmed, match="upgrade the SDK"):  # the mock has only counters
        run(lambda pipeline: pipeline.stateful_object().or_set("s").add("a"))


def test_a_closed_client_sends_nothing(node: miso.Miso) -> None:
    pipeline, additions = node.pipeline(), Additions(2)
    additions(pipeline)
    node.close()
    with pytest.raises(RuntimeError, match="closed"):
        pipeline.execute()
    assert additions.results() == [miso.Unavailable] * 2


def test_threads_share_a_client(node: miso.Miso) -> None:
    def add(_: int) -> Iterator[int]:
        counter = node.stateful_object().pn_counter("n")
        for _ in range(5):
            yield from (counter.add() for _ in range(4))  # may use the socket on this thread
            with node.pipeline() as pipeline:
                outcomes = [pipeline.stateful_object().pn_counter("n").add() for _ in range(196)]
            yield from (outcome.result() for outcome in outcomes)

    with ThreadPoolExecutor(4) as threads:
        totals = list(threads.map(list, map(add, range(4))))
    assert all(each == sorted(each) for each in totals)
    assert sorted(itertools.chain(*totals)) == list(range(1, 4_001))


def test_a_forked_child_uses_its_own_session(node: miso.Miso) -> None:
    pipeline = node.pipeline()
    counter = pipeline.stateful_object().pn_counter("n")
    child = os.fork()
    if not child:
        try:
            counter.add(10)
            pipeline.execute()
            node.close()
        finally:
            os._exit(0)
    os.waitpid(child, 0)
    with pipeline:
        total = counter.add()
    assert total.result() == 11


def assert_truthful(outcomes: list[object], applied: int) -> None:
    """Checks the outcomes of additions of 1 against the number that the node applied."""
    confirmed = sum(isinstance(each, int) for each in outcomes)
    assert confirmed <= applied <= confirmed + outcomes.count(miso.Unconfirmed)


@pytest.mark.usefixtures("miso_function")
def test_an_interrupted_pipeline_reports_what_may_have_been_applied() -> None:
    with miso.connect(max_in_flight=2) as node:
        counter = node.stateful_object("o0").pn_counter("n")
        for point in itertools.count():
            before, pipeline, additions = counter.value(), node.pipeline(), Additions(5, objects=1)
            additions(pipeline)
            if not interrupted_at(point, pipeline.execute):
                break
            assert_truthful(additions.results(), counter.value() - before)
    assert point > 20


def test_an_interrupted_event_loop_ends_the_pipeline(miso_function: Function) -> None:
    loop = asyncio.new_event_loop()
    loop.set_exception_handler(lambda *_: None)

    def run(call: Any) -> Any:
        return loop.run_until_complete(asyncio.wait_for(call, PROMPTLY))

    def execute() -> None:
        with suppress(miso.Unconfirmed, miso.Unavailable):
            run(pipeline.execute())

    nodes = []  # their finalizers must not run while the exception is injected
    for point in itertools.count(step=11 if SCALE == 1 else 1):
        node = aio.Miso(f"{miso_function.name}-{point}", max_in_flight=2)
        nodes.append(node)
        run(node.connect())
        pipeline, additions = node.pipeline(), Additions(3, objects=1)
        additions(pipeline)
        was_interrupted = interrupted_at(point, execute)
        outcomes = additions.results()
        assert_truthful(outcomes, run(node.stateful_object("o0").pn_counter("n").value()))
        run(node.close())
        if not was_interrupted:
            break
    loop.close()
    assert point > 30


def test_a_cancelled_pipeline_sends_no_further_window(mock: MockNode) -> None:
    may_respond = threading.Event()
    on_operations(mock, lambda _, response: response if may_respond.wait(PROMPTLY) else None)

    async def use() -> None:
        async with aio.connect(max_in_flight=2) as node:
            pipeline, additions = node.pipeline(), Additions(5, objects=1)
            additions(pipeline)
            await cancelled(pipeline.execute())
            assert additions.results() == [miso.Unconfirmed] * 2 + [miso.Unavailable] * 3
            may_respond.set()
            assert await node.stateful_object("o0").pn_counter("n").add() == 3
            assert additions.results() == [1, 2] + [miso.Unavailable] * 3

    asyncio.run(use())
