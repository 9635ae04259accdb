"""What the environment and the arguments say."""

from __future__ import annotations

from datetime import timedelta
from pathlib import Path

import pytest

import miso
from miso._settings import Options, read_token, settings


@pytest.fixture(autouse=True)
def _without_variables(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("FUNCTION_NAME", "HOST_IP", "HOST_PORT", "NODE_NAME", "REPLICA_ID"):
        monkeypatch.delenv(f"MISO_{name}", raising=False)


@pytest.mark.parametrize(
    ("host", "address", "authority"),
    [
        ("edge-7", "edge-7:5001", "edge-7:5001"),
        ("stack_miso", "stack_miso:5001", "stack_miso:5001"),
        ("10.0.0.7", "10.0.0.7:5001", "10.0.0.7:5001"),
        ("::1", "[::1]:5001", "[::1]:5001"),
        ("[::1]", "[::1]:5001", "[::1]:5001"),
        ("fe80::1%eth0", "[fe80::1%eth0]:5001", "[fe80::1]:5001"),
        ("knöten", "knöten:5001", "node:5001"),
    ],
)
def test_hosts(host: str, address: str, authority: str) -> None:
    chosen = settings("f", Options(host=host))
    assert chosen.address == address
    assert chosen.authority == authority


def test_variables(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MISO_FUNCTION_NAME", " orders ")
    monkeypatch.setenv("MISO_HOST_IP", "")
    monkeypatch.setenv("MISO_HOST_PORT", "7")
    chosen = settings(None, Options())
    assert (chosen.function, chosen.address) == ("orders", "127.0.0.1:7")
    assert settings("other", Options(port=8)).address == "127.0.0.1:8"


@pytest.mark.parametrize(
    ("function", "options", "field"),
    [
        (None, Options(), "MISO_FUNCTION_NAME"),
        ("\ud800", Options(), "MISO_FUNCTION_NAME"),
        ("f", Options(host="a:b"), "MISO_HOST_IP"),
        ("f", Options(host="http://a"), "MISO_HOST_IP"),
        ("f", Options(host="[a]"), "MISO_HOST_IP"),
        ("f", Options(port=0), "MISO_HOST_PORT"),
        ("f", Options(port=65_536), "MISO_HOST_PORT"),
        ("f", Options(restore_mode="far"), "MISO_RESTORE_MODE"),  # type: ignore[typeddict-item]
        ("f", Options(call_timeout=0), "call_timeout"),
        ("f", Options(connect_timeout=float("nan")), "connect_timeout"),
        ("f", {"while_away": "fail"}, "while_away"),
        ("f", {"while_away": (5, 2)}, "while_away"),
        ("f", Options(waiting=-1), "waiting"),
        ("f", Options(max_queued=0), "max_queued"),
        ("f", Options(max_in_flight=1, unanswered=2), "max_in_flight"),
    ],
)
def test_what_is_refused(function: str | None, options: Options, field: str) -> None:
    with pytest.raises(miso.InvalidRequest) as refused:
        settings(function, options)
    assert refused.value.field == field


def test_options_that_there_are_none_of() -> None:
    with pytest.raises(TypeError, match="prot"):
        miso.Miso("f", prot=1)  # type: ignore[call-arg]


def test_durations_may_be_timedeltas() -> None:
    second = timedelta(seconds=1)
    policy = miso.WhileAway.buffer(5, 60 * second)
    chosen = settings("f", Options(connect_timeout=second / 2, call_timeout=second))
    assert (chosen.connect_timeout, chosen.call_timeout, policy.time) == (0.5, 1, 60)


@pytest.mark.parametrize(
    "options",
    [
        Options(max_in_flight=2, max_queued=3),
        Options(unanswered=2, waiting=3),
        Options(max_in_flight=2, unanswered=2, waiting=3),
    ],
)
def test_limits_have_two_names(options: Options) -> None:
    chosen = settings("f", options)
    assert (chosen.unanswered, chosen.waiting) == (2, 3)


@pytest.mark.parametrize("ending", ["", "\n", "\r\n", " \r\n\r\n"])
@pytest.mark.parametrize(
    "encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32", "cp1252"]
)
def test_a_token_file_as_editors_save_it(tmp_path: Path, encoding: str, ending: str) -> None:
    file = tmp_path / "token"
    file.touch(0o600)
    file.write_bytes(f"eyJh.e_y-J.c2ln{ending}".encode(encoding))
    assert read_token(settings("f", Options(token_file=file)).token_file) == "eyJh.e_y-J.c2ln"


def test_a_token_file_with_only_a_byte_order_mark(tmp_path: Path) -> None:
    file = tmp_path / "token"
    file.write_text("\r\n", "utf-16")
    with pytest.raises(miso.InvalidRequest, match="contains no token"):
        read_token(str(file))
