"""Workers that gunicorn forks off from a process that has connected and called."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from urllib.request import urlopen

from pytest_miso import Function

WORKERS = 3
REQUESTS = 20 * WORKERS
# A worker serves one request at a time, so the barrier makes every worker take part.
# Without it, the first worker can answer all requests before the others have started.
APPLICATION = f"""
import multiprocessing
import os
import miso

counter = miso.connect().stateful_object().pn_counter("requests")
counter.add(100)
all_workers = multiprocessing.get_context("fork").Barrier({WORKERS})

def application(environ, start_response):
    all_workers.wait(timeout=15)
    start_response("200 OK", [("Content-Type", "text/plain")])
    return [f"{{os.getpid()}} {{counter.add()}}".encode()]
"""


def ask(address: str) -> list[str]:
    with urlopen(address, timeout=20) as response:
        answer: bytes = response.read()
    return answer.decode().split()


def test_preload(miso_function: Function, tmp_path: Path) -> None:  # noqa: ARG001
    tmp_path.joinpath("application.py").write_text(APPLICATION)
    command = [sys.executable, "-m", "gunicorn", "--preload", f"--workers={WORKERS}"]
    server = subprocess.Popen(
        [*command, "--bind=127.0.0.1:0", "--worker-tmp-dir=/dev/shm", "application"],
        stderr=subprocess.PIPE,
        text=True,
        cwd=tmp_path,
        env={**os.environ, "PYTHONPATH": os.pathsep.join(["", *sys.path])},
    )
    with server:
        try:
            assert server.stderr
            lines = iter(server.stderr.readline, "")
            address = next(found[0] for line in lines if (found := re.search(r"http://\S+", line)))
            with ThreadPoolExecutor(2 * WORKERS) as callers:
                answers = list(callers.map(ask, [address] * REQUESTS))
        finally:
            server.terminate()
    assert sorted(int(count) for _, count in answers) == list(range(101, 101 + REQUESTS))
    assert len({process for process, _ in answers}) == WORKERS
    assert str(server.pid) not in {process for process, _ in answers}
