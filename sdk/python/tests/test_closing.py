"""However a program ends, it leaves no session and no watch behind on the node."""

from __future__ import annotations

import asyncio
import gc
import multiprocessing
import os
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

import miso
from miso import aio
from pytest_miso import Daemon

pytestmark = pytest.mark.usefixtures("miso_function")

SESSIONS = 6
WATCHES = 8


@pytest.fixture(scope="module")
def miso_daemon() -> Iterator[Daemon]:
    """Has low limits, so that a test notices a session or a watch that was left open."""
    limits = f"-Dmiso.sessions.max={SESSIONS} -Dmiso.sessions.watches={WATCHES}"
    with Daemon(MISO_JAVA_OPTS=limits) as daemon:
        yield daemon


def assert_no_session_is_left(total: int) -> None:
    """Opens as many sessions as the daemon allows, and checks that it allows no more."""
    with ExitStack() as sessions:
        for _ in range(SESSIONS):
            node = sessions.enter_context(miso.connect())
            assert node.stateful_object().pn_counter("n").value() == total
        with miso.Miso() as surplus, pytest.raises(miso.Unavailable, match="session limit"):
            surplus.stateful_object().pn_counter("n").value()


def in_child(job: Callable[[], object]) -> None:
    child = multiprocessing.get_context("fork").Process(target=job)
    child.start()
    child.join(30)
    child.kill()
    assert child.exitcode == 0


def test_a_child_of_multiprocessing() -> None:
    counter = miso.Miso().stateful_object().pn_counter("n")
    awaited = aio.Miso().stateful_object().pn_counter("n")
    in_child(counter.add)
    in_child(lambda: asyncio.run(awaited.add()))
    in_child(lambda: miso.connect().stateful_object().pn_counter("n").add())
    assert_no_session_is_left(3)


def test_a_thread_that_outlives_the_target_of_a_child() -> None:
    counter = miso.Miso().stateful_object().pn_counter("n")

    def job() -> None:
        values = counter.watch()

        def later() -> None:
            threading.main_thread().join()
            counter.add()
            while values.next(10) != 1:
                pass
            counter.add()

        threading.Thread(target=later).start()

    in_child(job)
    assert_no_session_is_left(2)


def test_a_program_that_exits_without_closing(tmp_path: Path) -> None:
    program = tmp_path / "program.py"
    program.write_text("""
import asyncio, multiprocessing, threading
import miso
from miso import aio

def counter(node):
    return node.stateful_object().pn_counter("n")

at_import = counter(miso.Miso())
at_import.add()

if __name__ == "__main__":
    child = multiprocessing.get_context("forkserver").Process(target=int)
    child.start()
    child.join()
    after_its_loop, on_a_thread = counter(aio.Miso()), counter(aio.Miso())
    asyncio.run(after_its_loop.add())
    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    asyncio.run_coroutine_threadsafe(on_a_thread.add(), loop).result()
    counter(miso.Miso()).add()
""")
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}
    ended = subprocess.run([sys.executable, program], env=environment, capture_output=True)
    assert (ended.returncode, ended.stderr) == (0, b"")
    assert_no_session_is_left(5)


def test_an_asyncio_session_that_is_dropped() -> None:
    async def handler() -> None:
        await aio.Miso().stateful_object().pn_counter("n").add()

    for _ in range(2 * SESSIONS):
        asyncio.run(handler())
    counter = aio.Miso().stateful_object().pn_counter("n")
    asyncio.run(counter.add())
    del counter
    gc.collect()
    assert_no_session_is_left(2 * SESSIONS + 1)


def test_asyncio_connects_and_closes_any_number_of_times() -> None:
    async def use() -> None:
        node = await aio.connect()
        await asyncio.wait_for(node.connect(), 3)
        first = asyncio.ensure_future(node.close())
        await asyncio.sleep(0)
        first.cancel()
        with pytest.raises(RuntimeError, match="closed"):
            await node.stateful_object().pn_counter("n").add()
        await asyncio.wait_for(asyncio.gather(node.close(), node.close()), 10)
        await node.close()

    asyncio.run(use())
    assert_no_session_is_left(0)


def test_an_asyncio_watch_continues_on_the_next_event_loop(node: miso.Miso) -> None:
    other = aio.Miso()

    async def start() -> aio.Watch[int]:
        values = other.stateful_object().pn_counter("n").watch()
        assert await anext(values) == 0
        return values

    values = asyncio.run(start())
    node.stateful_object().pn_counter("n").add()
    assert asyncio.run(asyncio.wait_for(anext(values), 10)) == 1
    asyncio.run(other.close())


def test_a_watch_that_is_dropped(node: miso.Miso) -> None:
    counter = node.stateful_object().pn_counter("n")
    for _ in range(2 * WATCHES):
        assert next(counter.watch()) == 0

    async def use() -> None:
        async with aio.connect() as other:
            for _ in range(2 * WATCHES):
                assert await anext(other.stateful_object().pn_counter("n").watch()) == 0

    asyncio.run(use())


def test_a_child_cannot_wait_for_the_watch_of_its_parent(node: miso.Miso) -> None:
    counter = node.stateful_object().pn_counter("n")
    values = counter.watch()
    assert values.next(10) == 0

    def job() -> None:
        with pytest.raises(RuntimeError, match="parent process"):
            values.next()
        values.close()
        counter.add()
        node.close()

    in_child(job)
    assert values.next(10) == 1
