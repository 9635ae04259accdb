"""Both forms of the SDK over a real daemon, as far as the conformance kit has no word for it."""

from __future__ import annotations

import asyncio
import enum
import os
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from pathlib import Path

import pytest
from forwarder import Forwarder
from scale import SCALE

import miso
from miso import aio
from pytest_miso import Daemon, Function


class Size(enum.Enum):
    SMALL = 1
    LARGE = 2


@dataclass(frozen=True)
class Order:
    id: str
    total: int
    size: Size = Size.SMALL
    notes: tuple[str, ...] = ()
    prices: dict[str, float] = field(default_factory=dict, hash=False)


def test_dataclasses_are_elements(node: miso.Miso) -> None:
    orders = node.stateful_object().or_set("orders", Order)
    order = Order("o-1", 2**62, Size.LARGE, ("a", "b"), {"x": 2.0})
    orders.add(order)
    assert orders.value() == {order}
    assert orders.contains(order)
    assert order in orders.value()
    plain = node.stateful_object().or_set("orders")
    assert list(plain.value()) == [
        {"id": "o-1", "total": 2**62, "size": "LARGE", "notes": ["a", "b"], "prices": {"x": 2}}
    ]
    plain.add({"id": 7})
    with pytest.raises(miso.WrongType, match=r"value\.id: int 7 is not a str"):
        list(orders.value())


@pytest.mark.parametrize("around", [lambda inner: {"inner": inner}, lambda inner: [inner]])
def test_deep_values(node: miso.Miso, around: Callable[[object], object]) -> None:
    deep: object = 1
    for _ in range(32):
        deep = around(deep)
    with pytest.raises(miso.InvalidRequest, match="deeper than 32 levels"):
        node.stateful_object().lww_register("deeper").assign(around(deep))
    cart = node.stateful_object().or_map("m")
    for _ in range(7):
        cart = cart.or_map("inner")
    cart.lww_register("deep").assign(deep)
    assert cart.lww_register("deep").value() == deep
    assert cart.value()["deep"] == deep


def test_a_value_of_many_parts(node: miso.Miso) -> None:
    words = node.stateful_object().g_set("words", str)
    batch = node.stateful_object().batch()
    expected = {f"{number:05}" * 100 for number in range(3_000)}
    for word in expected:
        batch.g_set("words").add(word)
    batch.apply()
    assert words.value() == expected


def test_a_scan_reads_part_by_part(node: miso.Miso) -> None:
    words = node.stateful_object().or_set("words")
    expected = [f"{number:05}" * 20 for number in range(3_000)]  # 300 kB, in parts of 64
    with node.stateful_object().batch() as batch:
        for word in [5, *expected]:
            batch.or_set("words").add(word)
    assert list(words.scan()) == [5, *expected]
    assert list(words.scan("00100", "02900")) == expected[100:2_900]
    assert list(words.scan(starting_with="029")) == expected[2_900:]
    rest = words.scan(from_=6)
    assert next(rest) == expected[0]
    words.remove(expected[-1])  # which is in a part that is not read yet
    assert list(rest) == expected[1:-1]


def test_a_scan_of_keys(node: miso.Miso) -> None:
    cart = node.stateful_object().or_map("cart")
    for key in ("b", 7, "a"):
        cart.or_set(key).add("x")
        cart.pn_counter(key).add()
    assert list(cart.scan_keys()) == [7, "a", "b"]
    assert list(cart.scan_keys(starting_with="b")) == ["b"]
    assert list(cart.or_set("a").scan()) == ["x"]
    assert list(cart.or_set("nobody").scan()) == []


def test_a_scan_says_why_it_cannot_go_on(node: miso.Miso) -> None:
    sizes = node.stateful_object().or_set("sizes")
    sizes.add(5)
    sizes.add("a")
    with pytest.raises(miso.InvalidRequest, match="starting_with"):
        sizes.scan(starting_with="\ud800")
    with pytest.raises(miso.InvalidRequest, match="value"):
        node.stateful_object().or_set("sizes", int).scan("a")  # type: ignore[arg-type]
    numbers = node.stateful_object().or_set("sizes", int).scan()
    assert next(numbers) == 5
    with pytest.raises(miso.WrongType):
        next(numbers)
    with pytest.raises(miso.WrongType):
        next(node.stateful_object().g_set("sizes").scan())


def test_a_watch(node: miso.Miso) -> None:
    stock = node.stateful_object().pn_counter("stock")
    done = threading.Event()
    with stock.watch(done.set) as values:
        assert values.next(timeout=10) == 0
        stock.add(5)
        assert values.next(timeout=10) == 5
        assert done.is_set()
        with pytest.raises(TimeoutError):
            values.next(timeout=0.01)
    assert list(values) == []


def test_a_large_set_is_watched_by_what_changes(miso_function: Function) -> None:
    with Forwarder(miso_function.port) as forwarder, miso.connect(port=forwarder.port) as node:
        numbers = node.stateful_object().or_set("numbers")
        with miso.connect() as beside:
            with beside.stateful_object().batch() as batch:
                for number in range(4_000):
                    batch.or_set("numbers").add(number)
            with beside.stateful_object().batch() as batch:
                for number in range(4_000, 6_000):
                    batch.or_set("numbers").add(number)
            with numbers.watch_changes() as changes, numbers.watch() as values:
                assert changes.next(10) == miso.SetChange(set(range(6_000)), set())
                assert values.next(10) == set(range(6_000))
                numbers.add(-1)
                assert changes.next(10) == miso.SetChange({-1}, set())
                assert values.next(10) == set(range(-1, 6_000))
                forwarder.cut()
                with beside.stateful_object().batch() as batch:
                    batch.or_set("numbers").remove(-1)
                    batch.or_set("numbers").add("x")
                assert changes.next(10) == miso.SetChange({"x"}, {-1})
                assert values.next(10) == {"x", *range(6_000)}


def test_a_map_with_many_keys_is_watched_by_what_changes(miso_function: Function) -> None:
    with Forwarder(miso_function.port) as forwarder, miso.connect(port=forwarder.port) as node:
        stock = node.stateful_object().or_map("stock", int)
        with miso.connect() as beside:
            for first in (0, 3_000):
                with beside.stateful_object().batch() as batch:
                    for key in range(first, first + 3_000):
                        batch.or_map("stock", int).pn_counter(key).add(1)
            with stock.watch_changes() as changes, stock.watch() as values:
                everything = changes.next(10)
                assert everything.changed == dict.fromkeys(range(6_000), 1)
                assert not everything.removed
                assert values.next(10) == everything.changed
                stock.pn_counter(7).add(1)
                assert changes.next(10) == miso.MapChange({7: 2}, set())
                assert values.next(10)[7] == 2
                forwarder.cut()
                with beside.stateful_object().batch() as batch:
                    batch.or_map("stock", int).remove(7)
                    batch.or_map("stock", int).or_set(8).add("beside")
                change = changes.next(10)
                assert change.removed == {7}
                assert change.changed.under(8) == {"PNCounter": 1, "ORSet": {"beside"}}
                assert list(values.next(10)) == [key for key in range(6_000) if key != 7]


def test_a_watch_of_an_object(node: miso.Miso) -> None:
    target = node.stateful_object()
    target.lww_register("order/1").assign("new")
    target.lww_register("other").assign("x")
    complete = threading.Event()
    with target.watch("order/", complete.set) as changes:
        assert changes.next(10) == miso.Change("order/1", "LWWRegister", "new")
        target.or_set("order/2").add("y")
        assert changes.next(10) == miso.Change("order/2", "ORSet", miso.Elements(["y"]))
        assert complete.is_set()
        target.delete_crdt("order/1")
        assert changes.next(10) == miso.Change("order/1", "LWWRegister", None, deleted=True)


def test_a_watch_is_closed_from_elsewhere(node: miso.Miso) -> None:
    watch = node.stateful_object().ew_flag("open").watch()
    seen: list[bool] = []
    reader = threading.Thread(target=lambda: seen.extend(watch))
    reader.start()
    watch.close()
    reader.join(10)
    assert not reader.is_alive()


def test_a_watch_ends_with_its_miso(node: miso.Miso) -> None:
    watch = node.stateful_object().ew_flag("open").watch()
    assert watch.next(10) is False
    node.close()
    with pytest.raises(miso.Unavailable):
        watch.next(10)
    assert list(watch) == []


def test_a_batch_is_applied_as_a_whole(node: miso.Miso) -> None:
    target = node.stateful_object()
    with target.batch() as batch:
        added = batch.bounded_counter("seats").add(2)
        with pytest.raises(RuntimeError):
            added.result()
    assert added.result() == 2
    refused = target.batch()
    refused.or_set("bookings").add("b-17")
    refused.bounded_counter("seats").subtract(3)
    with pytest.raises(miso.InsufficientRights, match="BoundedCounter 'seats'"):
        refused.apply()
    assert target.or_set("bookings").value() == set()
    assert target.list() == [miso.CrdtEntry("seats", "BoundedCounter")]


NEW_CENTURY = datetime(2100, 1, 1, tzinfo=UTC)


def test_an_end(node: miso.Miso) -> None:
    target = node.stateful_object()
    cart = target.or_map("cart")
    assert not cart.expire_after(60)
    cart.pn_counter("milk").add(2)
    assert cart.expires_at() is None
    assert cart.expire_at(NEW_CENTURY)
    assert cart.expires_at() == NEW_CENTURY
    assert cart.persist()
    assert cart.expires_at() is None
    milk = cart.pn_counter("milk")
    assert milk.expire_at(NEW_CENTURY)
    assert milk.expires_at() == NEW_CENTURY
    assert cart.with_ttl(60).pn_counter("bread").add() == 1
    assert cart.pn_counter("bread").expires_at() is not None
    assert cart.expires_at() is None
    with pytest.raises(miso.InvalidRequest, match="cannot have its own expiry"):
        cart.or_map("more").pn_counter("milk").expire_after(1)
    with target.batch() as batch:
        batch.or_set("tags").add("new")
        batch.or_set("tags").expire_at(NEW_CENTURY)
        end = batch.or_set("tags").expires_at()
    assert end.result() == NEW_CENTURY


def test_the_end_of_an_object(node: miso.Miso) -> None:
    target = node.stateful_object()
    later = NEW_CENTURY.replace(year=2101)
    assert target.expires_at() is None
    for name in "abc":
        target.pn_counter(name).add()
    assert target.expire_at(NEW_CENTURY) == 3
    assert target.expires_at() == NEW_CENTURY
    target.pn_counter("b").expire_at(later)
    assert target.expires_at() == later
    target.pn_counter("c").persist()
    assert target.expires_at() is None
    assert target.persist() == 3
    assert target.pn_counter("b").expires_at() is None
    target.bounded_counter("seats").add()
    assert target.expire_at(NEW_CENTURY) == 3
    assert target.expires_at() is None


def test_what_is_over_begins_anew(node: miso.Miso) -> None:
    target = node.stateful_object()
    target.bounded_counter("seats").add()
    with target.pn_counter("sum").watch() as values:
        assert values.next(10) == 0
        assert target.with_ttl(60).pn_counter("sum").add(5) == 5
        assert values.next(10) == 5
        assert target.expire_after(0.1) == 1
        assert values.next(10) == 0
    assert target.with_ttl(60).pn_counter("sum").add() == 1
    with pytest.raises(miso.InvalidRequest, match="cannot expire"):
        target.with_ttl(60).bounded_counter("seats").add()


@pytest.mark.parametrize("wrong", [-(2**63), 2**63, 1.5, True, "1"])
def test_amounts(node: miso.Miso, wrong: object) -> None:
    with pytest.raises(miso.InvalidRequest) as refused:
        node.stateful_object().pn_counter("n").add(wrong)  # type: ignore[arg-type]
    assert refused.value.field == "value"


@pytest.mark.parametrize("wrong", [None, 2**63, "\ud800", {1: 2}, object(), {"a": [object()]}])
def test_elements_without_a_form(node: miso.Miso, wrong: object) -> None:
    with pytest.raises(miso.InvalidRequest) as refused:
        node.stateful_object().or_set("s").add(wrong)
    assert refused.value.field == "value"


def test_a_closed_one(node: miso.Miso) -> None:
    counter = node.stateful_object().pn_counter("n")
    counter.add()
    node.close()
    node.close()
    with pytest.raises(RuntimeError, match="closed"):
        counter.add()


def test_a_child_has_a_session_of_its_own(node: miso.Miso) -> None:
    counter = node.stateful_object().pn_counter("n")
    watch = counter.watch()
    assert watch.next(10) == 0
    counter.add(1)
    children = []
    for _ in range(3):
        child = os.fork()
        if not child:
            status = 1
            try:
                status = 0 if counter.add(10) > 10 else 2
            finally:
                os._exit(status)
        children.append(child)
        counter.add(1)
    assert [os.waitpid(child, 0)[1] for child in children] == [0, 0, 0]
    assert counter.value() == 34
    assert watch.next(10) > 0


def test_threads(node: miso.Miso) -> None:
    counter = node.stateful_object().pn_counter("n")
    threads = [threading.Thread(target=add, args=(counter, 40 * SCALE)) for _ in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert counter.value() == 320 * SCALE


def test_asyncio(miso_function: Function) -> None:  # noqa: ARG001
    async def use() -> None:
        async with aio.connect() as node:
            target = node.stateful_object()
            counter = target.pn_counter("n")
            answers = await asyncio.gather(*(counter.add() for _ in range(1_000)))
            assert sorted(answers) == list(range(1, 1_001))
            async with counter.watch() as values:
                assert await anext(values) == 1_000
                with pytest.raises(asyncio.TimeoutError):
                    await asyncio.wait_for(anext(values), 0.01)
                await counter.subtract(1)
                assert await anext(values) == 999
            async with target.or_set("tags").watch_changes() as changes:
                assert await anext(changes) == miso.SetChange(set(), set())
                first = asyncio.ensure_future(anext(changes))
                await target.or_set("tags").add("a")
                assert await first == miso.SetChange({"a"}, set())
                await target.or_set("tags").remove("a")
                assert await anext(changes) == miso.SetChange(set(), {"a"})
            delivery = target.delivery(timeout=1)
            await delivery.or_set("tags").add("x")
            assert [tag async for tag in target.or_set("tags").scan("x")] == ["x"]
            assert [tag async for tag in target.or_set("tags").scan(until="x")] == []
            assert (await delivery.report()).enough
            async with target.batch() as batch:
                tags = batch.or_set("tags").value()
            assert tags.result() == {"x"}
            assert await target.with_ttl(60).or_set("tags").remove("x") is None
            assert await target.or_set("tags").expires_at() is None
            assert await target.with_ttl(60).or_set("tags").add("y") is None
            assert await target.or_set("tags").expires_at() is not None
            assert await target.expire_after(60) == 2
            assert await counter.persist()
            assert await counter.expires_at() is None
            assert await target.expire_at(NEW_CENTURY) == 2
            assert await target.expires_at() == NEW_CENTURY
            assert await target.persist() == 2
            assert await target.expires_at() is None

    asyncio.run(use())


def test_asyncio_over_several_event_loops(miso_function: Function) -> None:  # noqa: ARG001
    node = aio.Miso()
    counter = node.stateful_object().pn_counter("n")
    assert [asyncio.run(counter.add()) for _ in range(3)] == [1, 2, 3]
    child = os.fork()
    if not child:
        status = 1
        try:
            status = 0 if asyncio.run(counter.add()) == 4 else 2
        finally:
            os._exit(status)
    assert os.waitpid(child, 0)[1] == 0
    assert asyncio.run(counter.value()) == 4
    asyncio.run(node.close())


def test_broken_connections_cost_nothing(miso_function: Function) -> None:
    patient = miso.Options(while_away=miso.WhileAway.buffer(1_000, 60), call_timeout=60)
    with (
        Forwarder(miso_function.port) as forwarder,
        miso.connect(port=forwarder.port, **patient) as node,
    ):
        counter = node.stateful_object().pn_counter("n")
        threads = [threading.Thread(target=add, args=(counter, 50 * SCALE)) for _ in range(8)]
        for thread in threads:
            thread.start()
        for _ in range(20):
            counter.add()
            forwarder.cut()
        for thread in threads:
            thread.join()
        assert counter.value() == 400 * SCALE + 20


def add(counter: miso.PNCounter, times: int) -> None:
    for _ in range(times):
        counter.add()


def test_a_frozen_process(miso_function: Function, tmp_path: Path) -> None:
    """As functions are between two calls, while their connections die."""
    script = tmp_path / "function.py"
    script.write_text(
        "import miso, sys\n"
        "counter = miso.Miso().stateful_object().pn_counter('n')\n"
        "for line in sys.stdin: print(counter.add(), flush=True)\n"
    )
    with Forwarder(miso_function.port) as forwarder:
        function = subprocess.Popen(
            [sys.executable, script],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            env={
                **os.environ,
                "MISO_HOST_PORT": str(forwarder.port),
                "PYTHONPATH": os.pathsep.join(sys.path),
            },
        )
        with function:
            assert function.stdin
            assert function.stdout
            for expected in (1, 2, 3):
                function.stdin.write("\n")
                function.stdin.flush()
                assert function.stdout.readline() == f"{expected}\n"
                function.send_signal(signal.SIGSTOP)
                forwarder.cut()
                function.send_signal(signal.SIGCONT)
            function.stdin.close()
            assert function.wait(10) == 0


def test_nothing_listens() -> None:
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        port = silent.getsockname()[1]
        with pytest.raises(miso.Unavailable, match="nothing listens there"):
            miso.connect("f", port=port, connect_timeout=0.5)
        with (
            miso.Miso("f", port=port) as unreached,
            pytest.raises(miso.Unavailable, match="nothing listens there"),
        ):
            unreached.stateful_object().pn_counter("n").add()


@pytest.fixture(scope="module")
def authority(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("security") / "ca"
    _ca("new", str(directory))
    _ca("node", str(directory), "one")
    return directory


def _ca(*arguments: str) -> None:
    command = os.environ.get("MISO_COMMAND", "miso")
    subprocess.run([command, "ca", *arguments], check=True, stdout=subprocess.DEVNULL)


def test_tokens(authority: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("MISO_HOST_IP", "MISO_HOST_PORT", "MISO_FUNCTION_NAME"):
        monkeypatch.delenv(name, raising=False)
    tokens = {name: str(authority / f"{name}.token") for name in ("orders", "reports")}
    _ca("function", str(authority), "orders", "--output", tokens["orders"])
    _ca("function", str(authority), "reports", "--read", "orders", "--output", tokens["reports"])
    secure = {
        "MISO_SECURITY_DIR": str(authority / "one"),
        "MISO_PEER_HOST": "127.0.0.1",
        "MISO_PEER_PORT": "0",
    }
    with Daemon(**secure) as daemon:
        at: dict[str, object] = {"host": daemon.host, "port": daemon.port}
        with pytest.raises(miso.NotAllowed, match=r"MISO_TOKEN_FILE(?!.*tried for)"):
            miso.connect("orders", **at)
        with miso.connect("orders", token_file=tokens["orders"], **at) as own:
            own.stateful_object().pn_counter("sum").add(5)
        with miso.connect("orders", token_file=tokens["reports"], **at) as other:
            counter = other.stateful_object().pn_counter("sum")
            assert counter.value() == 5
            with pytest.raises(miso.NotAllowed, match="does not grant changing"):
                counter.add(1)

        async def refused() -> None:
            with pytest.raises(miso.NotAllowed, match="does not grant reading"):
                await aio.connect("books", token_file=tokens["reports"], **at)

        asyncio.run(refused())
    Path(tokens["orders"]).chmod(0o644)
    with pytest.raises(miso.InvalidRequest, match="chmod 600"):
        miso.connect("orders", token_file=tokens["orders"])
