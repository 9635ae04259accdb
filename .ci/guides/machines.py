"""Machines on one network. Each is a network namespace with a node and the guides' shells."""

import json
import os
import re
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

PATIENCE_SECONDS = 90


def eventually[T](read: Callable[[], T], expected: T) -> None:
    """Polls until the result is the expected one."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while (actual := read()) != expected:
        assert time.monotonic() < deadline, f"expected {expected!r}, but still got {actual!r}"
        time.sleep(0.1)


def output_of(*command: str) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def create_network() -> None:
    """Creates the bridge. The caller must have its own mount and network namespaces."""
    assert os.getpid() == 1, "start this program through .ci/guides/run"
    output_of("mount", "-t", "tmpfs", "none", "/run")  # `ip netns` keeps its names there
    output_of("ip", "link", "add", "lan", "up", "type", "bridge")


class Machine:
    """A machine whose node has default settings, except for its name, address and seed."""

    def __init__(self, name: str, number: int, work: Path) -> None:
        self.name = name
        self.log = work / f"{name}.log"
        self._port = f"port{number}"
        self._entrance = ["ip", "netns", "exec", name]
        self._environment = {
            **{key: os.environ[key] for key in ("PATH", "JAVA_HOME") if key in os.environ},
            "MISO_WARM_UP": "off",
            "HOME": str(work / name),
        }
        output_of("ip", "netns", "add", name)
        output_of(*f"ip link add {self._port} up type veth peer name eth0 netns {name}".split())
        self.run("ip", "address", "add", f"10.0.0.{number}/24", "dev", "eth0")
        self.run("ip", "link", "set", "eth0", "up")
        self.run("ip", "link", "set", "lo", "up")
        self.reconnect()
        (work / name).mkdir()
        variables = {
            "MISO_NODE_NAME": name,
            "MISO_GRPC_HOST": "0.0.0.0",
            "MISO_SEEDS": "10.0.0.1:5001",
        }
        with self.log.open("w") as log:
            self._node = subprocess.Popen(
                [*self._entrance, str(work / "node/bin/miso"), "node"],
                env=self._environment | variables,
                stdout=log,
                stderr=subprocess.STDOUT,
            )

    def run(self, *command: str) -> str:
        return output_of(*self._entrance, *command)

    def start(self, command: list[str], function: str) -> subprocess.Popen[str]:
        return subprocess.Popen(
            [*self._entrance, *command],
            env=self._environment | {"MISO_FUNCTION_NAME": function},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )

    def curl(self, *arguments: str) -> str:
        return self.run("curl", "--silent", "--show-error", "--fail", "--noproxy", "*", *arguments)

    def is_ready(self) -> bool:
        assert self._node.poll() is None, f"node {self.name} has exited"
        return "is ready" in self.log.read_text()

    def reachable_peers(self) -> int:
        metrics = self.curl("http://127.0.0.1:8558/metrics")
        return len(re.findall(r"^miso_peer_reachable\{.*\} 1(?:\.0)?$", metrics, re.MULTILINE))

    def disconnect(self) -> None:
        """Drops all packets to and from this machine. Its link stays up, so it gets no signal."""
        output_of("ip", "link", "set", self._port, "nomaster")

    def reconnect(self) -> None:
        output_of("ip", "link", "set", self._port, "master", "lan")


class Shell:
    """An instance of a function: the program that examples/guides/README.md describes."""

    def __init__(self, machine: Machine, command: list[str], function: str) -> None:
        self._machine = machine
        self._function = function
        self._process = machine.start(command, function)

    def __call__(self, command: str) -> str:
        assert self._process.stdin
        assert self._process.stdout
        print(command, file=self._process.stdin, flush=True)
        line = self._process.stdout.readline()
        assert line, f"the shell on {self._machine.name} exited during '{command}'"
        return line.strip()

    def do(self, command: str) -> None:
        """Runs a command that has no result."""
        result = self(command)
        assert result == "ok", f"'{command}' printed '{result}'"

    def sync(self, object_id: str, peers: int) -> None:
        """Waits until that many peers have everything that this node has of an object."""
        eventually(lambda: self(f"sync {object_id}"), str(peers))

    def over_http(self, path: str) -> Any:
        """Returns the result of an operation on the function's data, through the HTTP API."""
        url = f"http://127.0.0.1:5001/v1/{self._function}/{path}"
        return json.loads(self._machine.curl("-X", "POST", url))["value"]

    def close(self) -> None:
        rest, _ = self._process.communicate(timeout=PATIENCE_SECONDS)
        assert (self._process.returncode, rest) == (0, ""), "the shell did not exit cleanly"
