"""Node processes on 127.0.0.1, and connections to their Redis ports."""

import os
import re
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

PATIENCE_SECONDS = 180  # an uplink may forward a change only after two minutes
JVM_OPTIONS = ["-ea", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("MISO_")}


def commands(released: Path, checkout: Path) -> dict[str, list[str]]:
    """Returns the command lines of the releases "old" and "new"."""
    jars = released / "node-app/target"
    java = f"{os.environ['JAVA_HOME']}/bin/java" if "JAVA_HOME" in os.environ else "java"
    class_path = f"{next(jars.glob('miso-node-app-*.jar'))}:{jars}/lib/*"
    return {
        "old": [java, *JVM_OPTIONS, "-cp", class_path, "io.miso.app.Main"],
        "new": [str(checkout.resolve() / "miso")],
    }


def wait_for(what: str, faults: Callable[[], list[str]]) -> float:
    """Returns the seconds until there are no faults."""
    start = time.monotonic()
    while found := faults():
        assert time.monotonic() - start < PATIENCE_SECONDS, f"{what}: {len(found)}: {found[:20]}"
        time.sleep(0.5)
    return time.monotonic() - start


class Redis:
    """A connection. An error reply raises OSError, as a lost reply does."""

    def __init__(self, port: int) -> None:
        with socket.create_connection(("127.0.0.1", port), timeout=60) as connection:
            self._stream = connection.makefile("rwb")

    def __call__(self, command: str) -> Any:
        self._stream.write(f"{command}\r\n".encode())
        self._stream.flush()
        return self._reply()

    def _reply(self) -> Any:
        line = self._stream.readline().decode()
        if not line.endswith("\r\n") or line[0] == "-":
            raise OSError(line or "the connection is closed")
        kind, rest = line[0], line[1:-2]
        if kind == "*":
            return [self._reply() for _ in range(int(rest))]
        if kind == "$":
            return None if rest == "-1" else self._stream.read(int(rest) + 2)[:-2].decode()
        return int(rest) if kind == ":" else rest


class Node:
    """A node that keeps its data directory and its gRPC port from one start to the next."""

    def __init__(self, name: str, work: Path) -> None:
        self.name = name
        self.site = name.split("-")[0]
        self.port = 0
        self.process: subprocess.Popen[bytes] | None = None
        self._work = work

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"

    def start(self, release: str, command: list[str], variables: dict[str, str]) -> None:
        self.log = self._work / f"{self.name}.{release}.log"
        self.stopping = False
        environment = {
            **ENVIRONMENT,
            "MISO_JAVA_OPTS": " ".join(JVM_OPTIONS),
            "MISO_NODE_NAME": self.name,
            "MISO_SITE": self.site,
            "MISO_CLUSTER_NAME": f"neighbours-{os.getpid()}",
            "MISO_DATA_DIR": str(self._work / self.name),
            "MISO_OVERLAY_DISCOVERY_NODE_TYPE": "config",
            "MISO_GRPC_PORT": str(self.port),
            "MISO_MANAGEMENT_PORT": "0",
            "MISO_REDIS_PORT": "0",
            "MISO_WARM_UP": "off",
            **variables,
        }
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                [*command, "node"], env=environment, stdout=log, stderr=log
            )
        ports = self.await_log(r"is ready: gRPC \S+:(\d+).*Redis \S+:(\d+)")
        self.port, self.redis_port = map(int, ports)
        self.redis = Redis(self.redis_port)

    def await_log(self, pattern: str) -> Any:
        """Returns the last match."""

        def faults() -> list[str]:
            assert self.process is not None
            assert self.process.poll() is None, f"{self.name} has exited: {self.log.read_text()}"
            return [] if re.search(pattern, self.log.read_text()) else [pattern]

        wait_for(f"missing in the log of {self.name}", faults)
        return re.findall(pattern, self.log.read_text())[-1]

    def stop(self) -> None:
        assert self.process is not None
        self.stopping = True
        self.process.terminate()
        self.process.wait(60)

    def kill(self) -> None:
        if self.process is not None:
            self.process.kill()
            self.process.wait()
