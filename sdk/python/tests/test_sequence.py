"""The rules of a session that numbers its operations in one sequence."""

from __future__ import annotations

import random

import pytest
from test_session import COUNTER, Told, sent_by, session, welcome

import miso
from miso._core import encoding
from miso._core.calls import Call, Question
from miso._core.rules import ProtocolFault
from miso._core.session import Session
from miso._wire import session_pb2 as wire
from miso.elements import encode, serialize


def groups_of(core: Session) -> list[tuple[int, int]]:
    """Returns the slot and the number of each group in the next frame."""
    frame = sent_by(core)
    return [] if frame is None else [(each.crdt, each.first) for each in frame.operations.groups]


def answer(core: Session, slot: int, number: int, commit: int = 0) -> None:
    frame = wire.ServerFrame(commit=commit)
    frame.results.groups.add(crdt=slot, first=number, counts=[number])
    core.received(frame, 0.0)


def three_in_flight(**limits: int) -> tuple[Session, Told]:
    core, told = session(), Told()
    welcome(core, sequence=True, **limits)
    core.submit([told.call(("o", name, wire.PNCOUNTER)) for name in "abc"], 0.0)
    assert groups_of(core) == [(0, 1), (1, 2), (2, 3)]
    return core, told


def test_the_encoding_equals_that_of_the_generated_classes() -> None:
    rng = random.Random(1)
    for _ in range(500):
        slot, number, confirmed = (rng.getrandbits(rng.randint(1, bits)) for bits in (32, 64, 64))
        amount = rng.choice([1, -1, 2**63 - 1, 1 - 2**63, rng.randint(-300, 300)])
        object_id, name, text = (rng.choice("aü€") * rng.choice([0, 1, 127, 128]) for _ in "abc")
        expected = wire.Group(
            crdt=slot, first=number, object_id=object_id, name=name, type=wire.BOUNDED_COUNTER
        )
        operation = rng.choice([None, encoding.addition(amount)])
        if operation is None:
            expected.additions.append(amount)
        else:
            expected.operations.add(add=amount)
        crdt = object_id, name, wire.BOUNDED_COUNTER
        group = encoding.group(slot, number, crdt, amount, operation)
        frame = wire.ClientFrame.FromString(encoding.operations_frame(group, confirmed))
        assert frame.operations == wire.Operations(groups=[expected], confirmed=confirmed)
        assert wire.Value.FromString(serialize(text)) == encode(text)


def test_the_slot_that_was_freed_last_is_reused_first() -> None:
    core, told = three_in_flight()
    answer(core, 2, 3)
    answer(core, 0, 1)
    core.submit([told.call() for _ in range(3)], 0.0)
    assert groups_of(core) == [(0, 4), (2, 5), (3, 6)]
    assert told == [3, 1]


def test_a_call_that_timed_out_keeps_its_slot_until_it_is_answered() -> None:
    core, told = three_in_flight(unanswered=3)
    core.tick(10.0)
    core.submit([told.call()], 10.0)
    assert groups_of(core) == []
    answer(core, 1, 2)
    assert groups_of(core) == [(1, 4)]
    assert [type(each) for each in told] == [miso.Unconfirmed] * 3


def test_unanswered_groups_are_resent_before_anything_else() -> None:
    core, told = three_in_flight()
    answer(core, 1, 2)
    core.lost("cut", 0.0)
    core.ask(Question(wire.Request(list=wire.ListObject()), False, 10.0), 0.0)
    core.submit([told.call()], 0.0)
    welcome(core, resumed=True, sequence=True)
    assert groups_of(core) == [(0, 1), (2, 3)]
    assert groups_of(core) + groups_of(core) == [(1, 4)]


@pytest.mark.parametrize("outage", [None, "resumed", "new session"])
def test_a_request_follows_earlier_operations_but_not_later_ones(outage: str | None) -> None:
    core, told = session(), Told()
    welcome(core, sequence=True, unanswered=1)
    if outage:
        core.lost("cut", 0.0)
    core.submit([told.call() for _ in range(3)], 0.0)
    core.ask(Question(wire.Request(delete_object=wire.DeleteObject()), True, 10.0), 0.0)
    core.submit([told.call() for _ in range(3)], 0.0)
    if outage:
        welcome(core, resumed=outage == "resumed", sequence=True, unanswered=1)
    number = 0
    while not (frame := sent_by(core)).HasField("request"):
        number = frame.operations.groups[0].first
        answer(core, 0, number)
    assert number in (3, 4)  # it may be the turn of one later operation


def test_results_are_confirmed_only_to_a_node_that_commits() -> None:
    core, told = three_in_flight()
    answer(core, 0, 1)
    core.tick(1.0)
    assert sent_by(core) is None
    answer(core, 2, 3, commit=9)
    core.submit([told.call()], 1.0)
    assert sent_by(core).operations.confirmed == 1
    answer(core, 1, 2)
    answer(core, 2, 4)
    assert core.is_busy
    core.tick(2.0)
    assert sent_by(core) == wire.ClientFrame(operations=wire.Operations(confirmed=4))
    assert not core.is_busy


@pytest.mark.parametrize("sequence", [True, False])
def test_unsent_calls_move_to_the_other_numbering_in_order(sequence: bool) -> None:
    core, told = session(), Told()
    welcome(core, sequence=not sequence)
    core.lost("cut", 0.0)
    names = "abab" if sequence else "aabb"
    core.submit([told.call(("", n, wire.PNCOUNTER), i) for i, n in enumerate(names, 1)], 0.0)
    welcome(core, sequence=sequence)
    groups = sent_by(core).operations.groups
    assert [amount for group in groups for amount in group.additions] == [1, 2, 3, 4]
    assert bool(groups[0].name) == sequence


@pytest.mark.parametrize("changed", [{"sequence": False}, {"unanswered": 2}])
def test_a_resumed_session_keeps_its_numbering_and_slots(changed: dict[str, int]) -> None:
    core, _ = three_in_flight()
    core.lost("cut", 0.0)
    with pytest.raises(ProtocolFault):
        welcome(core, resumed=True, **{"sequence": True, **changed})


def test_a_result_in_another_slot_is_a_protocol_error() -> None:
    core, _ = three_in_flight()
    with pytest.raises(ProtocolFault):
        answer(core, 1, 1)


def test_a_delivery_report_does_not_hold_its_slot() -> None:
    core, told, reports = session(), Told(), Told()
    welcome(core, sequence=True)
    for number in (1, 2):
        call = Call(COUNTER, 1)
        call.reply, call.report, call.report_timeout = told.append, reports.append, 1.0
        call.report_revision = 0
        core.submit([call], 0.0)
        assert groups_of(core) == [(0, number)]
        answer(core, 0, number)
    core.received(wire.ServerFrame(delivered=wire.Delivered(number=2)), 0.0)
    core.tick(11.0)
    assert [type(each) for each in reports] == [wire.Delivered, miso.Unavailable]


def many_in_flight() -> tuple[Session, list[Call], wire.ServerFrame]:
    """Returns 40 sent additions, and a frame with their results in reverse order."""
    core, calls = session(), [Call(COUNTER, 1) for _ in range(40)]
    welcome(core, sequence=True, unanswered=40, frame_bytes=10_000)
    for call in calls:
        call.reply = Told().append
    core.submit(calls, 0.0)
    frame = wire.ServerFrame()
    for slot, number in reversed(groups_of(core)):
        frame.results.groups.add(crdt=slot, first=number, counts=[slot - 5])
    return core, calls, frame


def test_a_frame_of_many_counts_completes_the_calls_and_frees_their_slots() -> None:
    core, calls, frame = many_in_flight()
    calls[3].fail(miso.Unconfirmed("timed out"))
    core.received(frame, 0.0)
    assert isinstance(calls.pop(3).told, miso.Unconfirmed)
    assert [call.told for call in calls] == [call.slot - 5 for call in calls]
    assert not core.is_waiting
    core.submit([Call(COUNTER, 1) for _ in range(41)], 0.0)
    assert sorted(slot for slot, _ in groups_of(core)) == list(range(40))


def test_a_rejection_among_many_counts_fails_only_its_call() -> None:
    core, calls, frame = many_in_flight()
    rejected = frame.results.groups[-1]
    rejected.ClearField("counts")
    rejected.results.add(refusal=wire.Refusal(reason=wire.Refusal.RIGHTS))
    core.received(frame, 0.0)
    assert isinstance(calls[0].told, miso.InsufficientRights)
    assert [call.told for call in calls[1:]] == list(range(-4, 35))


def test_a_delivery_report_is_awaited_after_a_frame_of_many_counts() -> None:
    (core, calls, frame), reports = many_in_flight(), Told()
    calls[7].report, calls[7].report_timeout = reports.append, 1.0
    calls[7].report_revision = 0
    core.received(frame, 0.0)
    core.received(wire.ServerFrame(delivered=wire.Delivered(number=8)), 0.0)
    assert [type(each) for each in reports] == [wire.Delivered]


@pytest.mark.parametrize(
    "invalid",
    [
        wire.GroupResults(crdt=1, first=1, counts=[1]),
        wire.GroupResults(crdt=0, first=41, counts=[1]),
        wire.GroupResults(crdt=1, first=2, counts=[1]),
        wire.GroupResults(crdt=0, first=1, counts=[1, 2]),
        wire.GroupResults(crdt=0, first=1),
    ],
    ids=["slot", "unknown", "repeated", "two counts", "no count"],
)
def test_an_invalid_result_among_many_counts_is_a_protocol_error(
    invalid: wire.GroupResults,
) -> None:
    core, _, frame = many_in_flight()
    frame.results.groups[-1].CopyFrom(invalid)
    with pytest.raises(ProtocolFault):
        core.received(frame, 0.0)
