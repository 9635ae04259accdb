"""The SDK's pytest fixtures start a daemon, and give each test an empty state."""

import json
import signal
import subprocess
import sys
from types import SimpleNamespace

import allreduce
import pytest

import miso


@pytest.mark.usefixtures("miso_function")
def test_counting():
    for expected in (5, 10):
        told = subprocess.run([sys.executable, "counting.py", "5"], capture_output=True, check=True)
        assert int(told.stdout) == expected


@pytest.mark.usefixtures("miso_function")
def test_allreduce():
    with miso.connect() as node:
        context = SimpleNamespace(stateful_object=node.stateful_object())

        def call(**request):
            return allreduce.handle(SimpleNamespace(body=json.dumps(request)), context)["body"]

        assert call(name="sum", values=[1, 2, 3]) == {"part": 6}
        assert call(name="sum", values=[4]) == {"part": 4}
        assert call(name="sum") == {"total": 10}

        for chunk in [*range(5), *range(5)]:
            assert call(name="twice", chunk=chunk, values=[chunk, 10]) == {"part": chunk + 10}
        assert call(name="twice") == {"total": 60}


@pytest.mark.usefixtures("miso_function")
def test_a_frozen_lambda():
    calls = (
        "import lambda_function, sys\nfor _ in sys.stdin: print(lambda_function.handler({}, None))"
    )
    process = subprocess.Popen(
        [sys.executable, "-uc", calls], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    )
    with process:
        for visit in (1, 2, 3):
            process.stdin.write("\n")
            process.stdin.flush()
            assert f"visit {visit}'" in process.stdout.readline()
            process.send_signal(signal.SIGSTOP)
            process.send_signal(signal.SIGCONT)
        process.stdin.close()
