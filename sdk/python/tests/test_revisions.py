"""A node of an earlier release would ignore some fields of later revisions, and gets none."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from mock_node import MockNode
from test_session import Told, both_numberings, sent_by, session, welcome

import miso
from miso import _listings as listings
from miso import _requests as requests
from miso._core.rules import ProtocolFault
from miso._places import Ask
from miso._wire import node_pb2
from miso._wire import session_pb2 as wire

LIST = ("", "jobs", wire.LIST)


def test_an_older_node_gets_no_new_call(mock_node: MockNode) -> None:
    frames: list[wire.ClientFrame] = []

    def record(frame: wire.ClientFrame, response: bytes) -> bytes:
        frames.append(frame)
        return response

    with miso.connect("f", host="127.0.0.1", port=mock_node.port) as client:
        shop = client.stateful_object()
        with_list, delivered = shop.batch(), shop.delivery().batch()
        with_list.list_("n").push_back("a")
        delivered.g_counter("n").add()
        pipeline = client.pipeline()
        pipeline.stateful_object().or_set("n").pop()
        calls: list[Callable[[], object]] = [
            lambda: shop.sorted_set("n").remove("a"),
            lambda: shop.hyper_log_log("n").add("a"),
            lambda: shop.list_("n").expire_after(1),
            lambda: next(shop.or_set("n").scan(reverse=True)),
            lambda: next(shop.or_map("n").scan_keys(limit=1)),
            lambda: shop.with_ttl(1).or_map("n").g_set("k").add_if_absent("a"),
            lambda: shop.delivery().lww_register("n").assign_if_absent("a"),
            lambda: shop.pn_counter("n").get_and_renew(1),
            shop.bounded_counter("n").spread,
            lambda: shop.bounded_counter("n").transfer("a name", 1),
            lambda: shop.sync(scope="parent"),
            lambda: shop.delivery(scope="all").g_counter("n").add(),
            with_list.apply,
            delivered.apply,
            pipeline.execute,
            lambda: next(shop.scan_names()),
            lambda: next(client.scan_objects()),
            lambda: shop.log("n").watch().next(10),
        ]
        mock_node.intercept = record
        for call in calls:
            for _ in range(3):  # a caller that is alone gets the socket for the next call
                shop.pn_counter("known").add()
            with pytest.raises(miso.InvalidRequest, match="upgrade the node"):
                call()
        sent = [[group.name for group in frame.operations.groups] for frame in frames]
        assert sent == [["known"]] * 3 * len(calls)


@both_numberings
def test_queued_calls_are_checked_when_the_node_is_known(sequence: bool) -> None:
    core, told = session(), Told()
    core.submit([told.call(LIST), told.call()], 0)
    inquiry = listings.objects("").next(1)
    inquiry.reply = told.append
    core.ask(inquiry, 0)
    welcome(core, sequence=sequence)
    assert [type(each) for each in told] == [miso.InvalidRequest] * 2
    assert len(sent_by(core).operations.groups) == 1
    assert sent_by(core) is None


def test_a_write_in_flight_is_not_resent_to_a_node_that_was_downgraded() -> None:
    limits = wire.Limits(unanswered=10, frame_bytes=400)
    current = wire.Welcome(token=b"t", limits=limits, sequence=True, revision=1)
    idle, busy = session(), session()
    busy.submit([Told().call(LIST)], 0)
    for core in (idle, busy):
        core.received(wire.ServerFrame(welcome=current), 0)
        sent_by(core)
        core.lost("cut", 0)
    welcome(idle, resumed=True, sequence=True)
    assert idle.is_up
    with pytest.raises(ProtocolFault, match="downgraded"):
        welcome(busy, resumed=True, sequence=True)


@pytest.mark.parametrize(
    ("scope", "encoded", "revision"),
    [
        ("site", node_pb2.SYNC_SCOPE_SITE, 0),
        ("parent", node_pb2.SYNC_SCOPE_PARENT, 2),
        ("all", node_pb2.SYNC_SCOPE_ALL, 2),
    ],
)
def test_a_scope_beyond_the_site_needs_revision_2(
    scope: miso.SyncScope, encoded: int, revision: int
) -> None:
    sync = requests.sync("o", 1, scope, 1)
    assert (sync.request.sync.scope, sync.revision) == (encoded, revision)

    reporting = requests.Reporting(None, 1, scope)
    single, batched = (Ask(("o", "n", wire.GCOUNTER), int, {"count"}, 1) for _ in range(2))
    reporting.ask(single)
    single.report = Told().append
    assert wire.Operation.FromString(single.encoded()).delivery.scope == encoded
    assert (single.is_supported_by(1), single.is_supported_by(2)) == (revision < 2, True)

    batch = requests.Gathering("o", reporting)
    batch.add(batched)
    inquiry = batch.inquiry(1)
    assert inquiry is not None
    assert (inquiry.request.batch.delivery.scope, inquiry.revision) == (encoded, max(1, revision))


def test_an_unknown_scope_is_refused() -> None:
    with pytest.raises(miso.InvalidRequest, match="'site', 'parent' or 'all', not 'cloud'"):
        requests.Reporting(None, 1, "cloud")  # type: ignore[arg-type]


def test_a_combined_report_keeps_every_node_and_every_unreachable_site() -> None:
    nodes = [node_pb2.NodeLabel(node_id=f"{number:032x}") for number in range(1000)]
    writes = [
        wire.Delivered(acknowledged=nodes, unreachable=[node_pb2.NodeLabel(name=name)])
        for name in ("site a", "site b", "site a")
    ]
    report = requests.Reporting(None, 1, "all").combined(writes)
    assert len(report.acknowledged) == 1000
    assert [site.name for site in report.unreachable] == ["site a", "site b"]
    assert not report.enough
