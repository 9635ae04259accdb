"""A pytest plugin that starts a daemon for testing functions.

The command ``miso`` must be on the ``PATH``, or ``MISO_COMMAND`` must contain its path.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
import uuid
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple

import pytest

_READY = re.compile(r"ready: gRPC (\S+):(\d+)")
_STARTING_TIME = 120.0
_STOPPING_TIME = 10.0


class Daemon:
    """An in-memory node on free ports of 127.0.0.1. Use it as a context manager."""

    def __init__(self, **variables: str) -> None:
        """Starts the daemon, and waits until it is ready.

        :param variables: environment variables for the daemon. For example, set ``MISO_SEEDS`` to
            the address of another daemon to form a cluster.
        """
        command = os.environ.get("MISO_COMMAND") or shutil.which("miso")
        if not command:
            raise RuntimeError(
                "cannot start a daemon: put 'miso' on the PATH, or set MISO_COMMAND to its path"
            )
        inherited = {name: text for name, text in os.environ.items() if name[:5] != "MISO_"}
        own = {
            "MISO_GRPC_PORT": "0",
            "MISO_MANAGEMENT_PORT": "0",
            "MISO_STORAGE_MODE": "none",
            "MISO_WARM_UP": "off",
            "MISO_OVERLAY_DISCOVERY_NODE_TYPE": "config",
        }
        self._log = tempfile.TemporaryFile()  # noqa: SIM115 - closed by stop()
        self._process = subprocess.Popen(
            [command, "node"],
            env={**inherited, **own, **variables},
            stdin=subprocess.DEVNULL,
            stdout=self._log,
            stderr=subprocess.STDOUT,
            start_new_session=True,
        )
        try:
            self.host, self.port = self._address()
        except BaseException:
            self.stop()
            raise

    @property
    def address(self) -> str:
        return f"{self.host}:{self.port}"

    def log(self) -> str:
        """Returns the daemon's output so far."""
        size = os.fstat(self._log.fileno()).st_size
        return os.pread(self._log.fileno(), size, 0).decode(errors="replace")

    def stop(self) -> None:
        """Stops the daemon gracefully, or kills it after ten seconds."""
        for how in (signal.SIGTERM, signal.SIGKILL):
            with suppress(ProcessLookupError):
                os.killpg(self._process.pid, how)
            with suppress(subprocess.TimeoutExpired):
                self._process.wait(_STOPPING_TIME)
                break
        self._log.close()

    def __enter__(self) -> Daemon:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def _address(self) -> tuple[str, int]:
        until = time.monotonic() + _STARTING_TIME
        while time.monotonic() < until and self._process.poll() is None:
            ready = _READY.search(self.log())
            if ready:
                return ready[1], int(ready[2])
            time.sleep(0.05)
        raise RuntimeError(f"the daemon did not start:\n{self.log()[-2000:]}")


class Function(NamedTuple):
    """The function name and the daemon's address that a test's environment contains."""

    name: str
    host: str
    port: int


@pytest.fixture(scope="session")
def miso_daemon() -> Iterator[Daemon]:
    """Starts one daemon that all tests share."""
    with Daemon() as daemon:
        yield daemon


@pytest.fixture
def miso_function(miso_daemon: Daemon, monkeypatch: pytest.MonkeyPatch) -> Function:
    """Points ``miso.connect()`` at the daemon, with a new function name that has no state yet."""
    function = Function(f"test-{uuid.uuid4()}", miso_daemon.host, miso_daemon.port)
    monkeypatch.setenv("MISO_FUNCTION_NAME", function.name)
    monkeypatch.setenv("MISO_HOST_IP", function.host)
    monkeypatch.setenv("MISO_HOST_PORT", str(function.port))
    return function
