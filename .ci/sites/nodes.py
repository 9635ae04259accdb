"""Node processes in network namespaces, and calls to their HTTP API."""

import http.client
import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.parse import quote

from network import inside

PATIENCE_SECONDS = 120
REDIS_PORT = "6380"


def seconds_until(
    holds: Callable[[], bool], what: str, pause: float = 0.01, limit: float = PATIENCE_SECONDS
) -> float:
    start = time.monotonic()
    while not holds():
        assert time.monotonic() - start < limit, f"timed out waiting until {what}"
        time.sleep(pause)
    return time.monotonic() - start


class Node:
    """A node whose namespace has the node's name. Functions on it need no token."""

    def __init__(self, name: str, work: Path, variables: dict[str, str]) -> None:
        self.name = name
        self.home = work / "machines" / name
        self.home.mkdir(parents=True, exist_ok=True)
        self.log = self.home / "log"
        self._command = ["ip", "netns", "exec", name, str(work / "node/bin/miso")]
        self._environment = {
            **{key: os.environ[key] for key in ("PATH", "JAVA_HOME") if key in os.environ},
            "MISO_WARM_UP": "off",
            "HOME": str(self.home),
            "MISO_NODE_NAME": name,
            "MISO_REDIS_PORT": REDIS_PORT,
            **variables,
        }
        self.start()

    def configure(self, **variables: str) -> None:
        """Sets variables for the next start."""
        self._environment |= variables

    def start(self) -> None:
        self._api: http.client.HTTPConnection | None = None
        with self.log.open("w") as log:
            self._process = subprocess.Popen(
                [*self._command, "node"], env=self._environment, stdout=log, stderr=log
            )

    def await_ready(self) -> None:
        def is_ready() -> bool:
            assert self._process.poll() is None, f"{self.name} has exited: {self.log.read_text()}"
            return "is ready" in self.log.read_text()

        seconds_until(is_ready, f"{self.name} is ready")

    def kill(self) -> None:
        self._process.kill()
        self._process.wait()

    def stop(self) -> None:
        self._process.terminate()
        self._process.wait()

    def freeze(self) -> None:
        """Stops the process, so that its connections stay open and silent."""
        self._process.send_signal(signal.SIGSTOP)

    def thaw(self) -> None:
        self._process.send_signal(signal.SIGCONT)

    def heap_bytes(self) -> int:
        """Returns the live heap after a full collection."""
        jcmd = f"{os.environ['JAVA_HOME']}/bin/jcmd" if "JAVA_HOME" in os.environ else "jcmd"
        output = subprocess.check_output([jcmd, str(self._process.pid), "GC.class_histogram"])
        return int(output.split()[-1])

    def disk_bytes(self) -> int:
        # du fails if a file is deleted meanwhile, but still prints the sum.
        command = ["du", "-sB1", str(self.home / ".local/state/miso")]
        return int(subprocess.run(command, check=False, capture_output=True).stdout.split()[0])

    def trigger(self, arguments: str) -> str:
        """Runs `miso trigger`, and returns its output."""
        done = self.run("trigger", *arguments.split())
        assert done.returncode == 0, done.stderr
        return done.stdout.decode()

    def triggers(self) -> list[Any]:
        return [json.loads(line) for line in self.trigger("list --json").splitlines()]

    def lose_disk(self) -> None:
        shutil.rmtree(self.home / ".local/state/miso")

    def run(self, *arguments: str) -> subprocess.CompletedProcess[bytes]:
        """Runs a `miso` command on the node's machine."""
        command = [*self._command, *arguments]
        return subprocess.run(command, env=self._environment, check=False, capture_output=True)

    def _status(self) -> Any:
        output = self.run("status", "--json")
        output.check_returncode()
        return json.loads(output.stdout)

    def parent(self) -> Any:
        """Returns what `miso status` says about the parent site."""
        return self._status()["site"]["sites"][0]

    def await_crdts(self, count: int) -> None:
        def has_all() -> bool:
            return sum(each["crdts"] for each in self._status()["functions"]) >= count

        seconds_until(has_all, f"{self.name} has {count} CRDTs", pause=3)

    def await_equal_peers(self) -> None:
        """Waits until `miso verify` can compare the data, and fails if it finds a difference."""

        def is_compared() -> bool:
            done = self.run("verify", "--json")
            peers = [json.loads(line) for line in done.stdout.splitlines()]
            assert not any(peer["differing"] for peer in peers), peers
            return done.returncode == 0

        seconds_until(is_compared, f"{self.name} has compared its data", pause=3)

    def fill(self, prefix: str, count: int) -> None:
        """Creates so many counters, in objects of a hundred."""
        adds = [{"type": "PNCounter", "name": f"item-{each}", "op": "add"} for each in range(100)]
        for number in range(count // len(adds)):
            self.do(f"{prefix}{number}", "batch", operations=adds)

    def call(self, object_id: str, path: str, **arguments: object) -> tuple[int, Any]:
        if self._api is None:
            self._api = http.client.HTTPConnection("127.0.0.1", 5001, timeout=PATIENCE_SECONDS)
            inside(self.name, self._api.connect)
            self._api.auto_open = False
        url = f"/v1/shop/{quote(object_id, safe='')}/{path}"
        try:
            self._api.request("POST", url, json.dumps(arguments))
            response = self._api.getresponse()
        except http.client.RemoteDisconnected, BrokenPipeError:
            # The node closes an idle connection, and has then not read the request.
            self._api = None
            return self.call(object_id, path, **arguments)
        return response.status, json.loads(response.read())

    def do(self, object_id: str, path: str, **arguments: object) -> Any:
        status, body = self.call(object_id, path, **arguments)
        assert status == 200, f"{self.name}: {object_id}/{path} failed: {body}"
        return body

    def add(self, object_id: str) -> int:
        return int(self.do(object_id, "PNCounter/count/add")["value"])

    def count(self, object_id: str) -> int:
        return int(self.do(object_id, "PNCounter/count/get")["value"])

    def seconds_until_count(self, object_id: str, value: int) -> float:
        return seconds_until(
            lambda: self.count(object_id) == value, f"{self.name} counts {value} in {object_id}"
        )

    def redis(self, *arguments: str, commands: str = "") -> str:
        """Runs redis-cli on the node's machine, and returns its output."""
        command = ["ip", "netns", "exec", self.name, "redis-cli", "-p", REDIS_PORT, *arguments]
        done = subprocess.run(command, input=commands, check=True, capture_output=True, text=True)
        return done.stdout.strip()

    def seconds_until_reply(self, command: str, reply: str) -> float:
        return seconds_until(
            lambda: self.redis(*command.split()) == reply,
            f"{self.name} replies {reply!r} to {command}",
            pause=0.2,
        )

    def has_on_disk(self, text: str) -> bool:
        files = (path for path in self.home.rglob("*") if path.is_file() and path != self.log)
        return any(text.encode() in path.read_bytes() for path in files)
