"""Single rules of a session."""

from __future__ import annotations

import pytest
from model import FRAME_BYTES

import miso
from miso._core.calls import Call, Question
from miso._core.parts import joined
from miso._core.rules import FATES, Event, Fate, ProtocolFault, refused
from miso._core.session import Session
from miso._core.watches import Watching
from miso._settings import Options, settings
from miso._wire import session_pb2 as wire

COUNTER = ("", "sum", wire.PNCOUNTER)
SET = ("", "tags", wire.OR_SET)


class Told(list[object]):
    """What a call was told."""

    def call(self, crdt: tuple[str, str, wire.CrdtType] = COUNTER, amount: int = 1) -> Call:
        call = Call(crdt, amount)
        call.reply = self.append
        return call

    def read(self) -> Call:
        call = Call(
            SET, operation=wire.Operation(read=wire.Read()).SerializeToString(), changes=False
        )
        call.reply = self.append
        return call


both_numberings = pytest.mark.parametrize("sequence", [True, False], ids=["sequence", "lanes"])


def session(**options: object) -> Session:
    return Session(settings("f", Options(**options)))  # type: ignore[typeddict-item]


def sent_by(core: Session) -> wire.ClientFrame | None:
    frame = core.next_frame()
    return None if frame is None else wire.ClientFrame.FromString(frame)


def welcome(
    to: Session, resumed: bool = False, now: float = 0.0, sequence: bool = False, **limits: int
) -> None:
    allowed = {"unanswered": 10, "references": 10, "frame_bytes": FRAME_BYTES, "watches": 2}
    told = wire.Limits(**{**allowed, **limits})
    to.received(
        wire.ServerFrame(
            welcome=wire.Welcome(token=b"t", resumed=resumed, limits=told, sequence=sequence)
        ),
        now,
    )


def counts(first: int, *values: int) -> wire.ServerFrame:
    frame = wire.ServerFrame()
    frame.results.groups.add(crdt=0, first=first, counts=values)
    return frame


def test_the_handshake_has_the_restore_mode(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("MISO_RESTORE_MODE", raising=False)
    assert session().hello().hello.restore_mode == wire.RESTORE_MODE_UNSPECIFIED
    monkeypatch.setenv("MISO_RESTORE_MODE", "reads")
    assert session().hello().hello.restore_mode == wire.RESTORE_MODE_READS
    assert session(restore_mode="never").hello().hello.restore_mode == wire.RESTORE_MODE_NEVER


def test_what_waits_travels_together() -> None:
    core, told = session(), Told()
    for amount in (1, 2, -3):
        core.submit([told.call(amount=amount)], 0.0)
    assert sent_by(core) is None
    welcome(core)
    frame = sent_by(core)
    assert frame is not None
    assert list(frame.operations.groups[0].additions) == [1, 2, -3]
    assert sent_by(core) is None
    core.received(counts(1, 1, 3, 0), 0.0)
    assert told == [1, 3, 0]


@pytest.mark.parametrize(
    ("resumed", "end", "sent_again"),
    [(True, None, 1), (False, miso.Unconfirmed, None)],
)
@both_numberings
def test_after_a_break(
    resumed: bool, end: type | None, sent_again: int | None, sequence: bool
) -> None:
    core, told = session(), Told()
    welcome(core, sequence=sequence)
    core.submit([told.call()], 0.0)
    sent_by(core)
    core.lost("cut", 0.0)
    assert core.hello().hello.resume == b"t"
    welcome(core, resumed, sequence=sequence)
    frame = sent_by(core)
    assert (frame and frame.operations.groups[0].first) == sent_again
    assert [type(each) for each in told] == ([end] if end else [])


def test_the_next_stream_names_the_last_commit_of_its_session() -> None:
    core, told = session(), Told()
    welcome(core)
    core.submit([told.call()], 0.0)
    sent_by(core)
    frame = counts(1, 1)
    frame.commit = 7
    core.received(frame, 0.0)
    core.lost("cut", 0.0)
    welcome(core, resumed=True)
    assert core.hello().hello.commit == 7
    core.lost("cut", 0.0)
    welcome(core, resumed=False)
    assert core.hello().hello.commit == 0


@both_numberings
def test_a_read_is_asked_anew_in_another_session(sequence: bool) -> None:
    core, told = session(), Told()
    welcome(core, sequence=sequence)
    core.submit([told.read()], 0.0)
    sent_by(core)
    core.lost("cut", 0.0)
    welcome(core, resumed=False, sequence=sequence)
    frame = sent_by(core)
    assert frame is not None
    assert frame.operations.groups[0].first == 1
    assert told == []


@pytest.mark.parametrize(
    ("calls_a_read", "sent", "end"),
    [
        (False, False, miso.Unavailable),
        (False, True, miso.Unconfirmed),
        (True, False, miso.Unavailable),
        (True, True, miso.Unavailable),
    ],
)
@both_numberings
def test_deadlines(calls_a_read: bool, sent: bool, end: type, sequence: bool) -> None:
    core, told = session(call_timeout=10.0), Told()
    welcome(core, unanswered=1, sequence=sequence)
    if not sent:
        core.submit([Told().call()], 0.0)
        sent_by(core)
    core.submit([told.read() if calls_a_read else told.call()], 0.0)
    sent_by(core)
    core.tick(9.9)
    assert told == []
    core.tick(10.0)
    assert [type(each) for each in told] == [end]


def test_the_table_knows_every_case() -> None:
    assert len(FATES) == len(Event) * 4
    unconfirmed = {key for key, fate in FATES.items() if fate is Fate.UNCONFIRMED}
    assert unconfirmed == {(Event.NEW_SESSION, True, True), (Event.LATE, True, True)}


def test_without_a_connection() -> None:
    core, told = session(), Told()
    core.submit([told.call()], 0.0)
    assert told == []  # an attempt is under way
    core.lost("refused", 0.0)
    core.submit([told.call()], 0.0)
    assert [type(each) for each in told] == [miso.Unavailable] * 2
    assert "refused" in str(told[0])

    core, told = session(while_away=miso.WhileAway.buffer(1, 60.0)), Told()
    core.lost("refused", 0.0)
    for _ in range(2):
        core.submit([told.call()], 0.0)
    assert [type(each) for each in told] == [miso.Unavailable]  # the second one
    core.tick(60.0)
    assert len(told) == 2


@both_numberings
def test_as_many_wait_as_may(sequence: bool) -> None:
    core, told = session(waiting=3), Told()
    welcome(core, unanswered=1, sequence=sequence)
    core.submit([Told().call()], 0.0)
    sent_by(core)
    for _ in range(4):
        core.submit([told.call()], 0.0)
    assert [type(each) for each in told] == [miso.Unavailable]


@both_numberings
def test_what_does_not_fit_a_frame_is_refused_alone(sequence: bool) -> None:
    core, told = session(), Told()
    welcome(core, sequence=sequence)
    large = wire.Operation(add_element=wire.Value(text="x" * FRAME_BYTES))
    call = Call(SET, operation=large.SerializeToString())
    call.reply = told.append
    core.submit([call], 0.0)
    core.submit([told.read()], 0.0)
    frame = sent_by(core) or sent_by(core)
    assert frame is not None
    assert frame.operations.groups[0].operations[0].HasField("read")
    assert [type(each) for each in told] == [miso.LimitExceeded]


@pytest.mark.parametrize(
    "frame",
    [
        wire.ServerFrame(),
        wire.ServerFrame(welcome=wire.Welcome(token=b"t")),
        counts(1, 5),
        wire.ServerFrame(response=wire.Response(number=1)),
    ],
)
@both_numberings
def test_what_the_node_may_not_say(frame: wire.ServerFrame, sequence: bool) -> None:
    core = session()
    welcome(core, sequence=sequence)
    with pytest.raises(ProtocolFault):
        core.received(frame, 0.0)


@both_numberings
def test_an_answer_in_parts(sequence: bool) -> None:
    core, told = session(), Told()
    welcome(core, sequence=sequence)
    core.submit([told.read()], 0.0)
    sent_by(core)
    for text, unfinished in (("a", True), ("b", False)):
        frame = wire.ServerFrame()
        group = frame.results.groups.add(crdt=0, first=1, unfinished=unfinished)
        group.results.add().values.elements.add(text=text)
        core.received(frame, 0.0)
    (result,) = told
    assert isinstance(result, wire.Result)
    assert [value.text for value in result.values.elements] == ["a", "b"]


def test_entries_that_go_on_are_one() -> None:
    def part(*entries: tuple[str, str]) -> wire.Result:
        result = wire.Result()
        for key, element in entries:
            entry = result.map.entries.add()
            entry.field.key.text = key
            entry.value.values.elements.add(text=element)
        return result

    whole = joined([part(("a", "1"), ("b", "2")), part(("b", "3")), part(("c", "4"))])
    found = [
        (entry.field.key.text, [each.text for each in entry.value.values.elements])
        for entry in whole.map.entries
    ]
    assert found == [("a", ["1"]), ("b", ["2", "3"]), ("c", ["4"])]


@both_numberings
def test_moving(sequence: bool) -> None:
    core, told = session(), Told()
    welcome(core, sequence=sequence)
    core.submit([told.call()], 0.0)
    sent_by(core)
    core.received(wire.ServerFrame(moving=wire.Moving()), 0.0)
    core.submit([told.call()], 0.0)
    assert core.is_stream_done
    assert sent_by(core) is None
    core.received(counts(1, 7), 0.0)
    core.lost("the node ended the stream", 0.0)
    welcome(core, resumed=False, sequence=sequence)
    frame = sent_by(core)
    assert frame is not None
    assert list(frame.operations.groups[0].additions) == [1]
    assert told == [7]


def test_a_node_that_said_it_goes_on_is_waited_for() -> None:
    core, told = session(), Told()
    welcome(core)
    core.received(wire.ServerFrame(moving=wire.Moving()), 0.0)
    core.submit([told.call()], 0.0)
    core.lost("the node ended the stream", 0.0)
    for now in (0.1, 5.0, 9.9):
        core.lost("refused", now)
        core.tick(now)
    core.submit([told.call()], 9.9)
    assert told == []
    core.lost("refused", 10.0)
    assert [type(error) for error in told] == [miso.Unavailable] * 2


@both_numberings
def test_farewell_comes_last(sequence: bool) -> None:
    core, told = session(), Told()
    welcome(core, sequence=sequence)
    core.submit([told.call()], 0.0)
    core.leave()
    first = sent_by(core)
    assert first is not None
    assert first.HasField("operations")
    assert sent_by(core) is None
    core.received(counts(1, 1), 0.0)
    last = sent_by(core)
    assert last is not None
    assert last.HasField("farewell")
    assert core.has_left


def test_a_new_session_is_unregistered_again() -> None:
    core, told = session(), Told()
    welcome(core)
    question = Question(wire.Request(unregister=wire.Unregister()), True, 10.0)
    question.reply = told.append
    core.ask(question, 0.0)
    sent_by(core)
    core.received(wire.ServerFrame(response=wire.Response(number=1, unregistered=True)), 0.0)
    core.lost("cut", 0.0)
    core.tick(1_000.0)
    welcome(core, resumed=False)
    frame = sent_by(core)
    assert frame is not None
    assert frame.request.HasField("unregister")


class Watcher(list[object]):
    def changed(self, change: wire.Change) -> None:
        gone = change.value.HasField("done")
        self.append((change.name, None if gone else change.value.count))

    def complete(self) -> None:
        self.append("complete")

    def ended(self, why: miso.MisoError) -> None:
        self.append(type(why))


def changes(complete: bool = False, **values: int | None) -> wire.ServerFrame:
    frame = wire.ServerFrame(changes=wire.Changes(watch=1, complete=complete))
    for name, value in values.items():
        change = frame.changes.changes.add(name=name, type=wire.PNCOUNTER)
        if value is None:
            change.value.done.SetInParent()
        else:
            change.value.count = value
    return frame


def test_a_watch_goes_on_after_a_break_and_tells_what_was_deleted() -> None:
    core, watcher = session(), Watcher()
    welcome(core)
    core.watch(Watching(wire.Watch(watch=1), watcher))
    assert sent_by(core) == wire.ClientFrame(watch=wire.Watch(watch=1))
    core.received(changes(a=1, b=2, never=None), 0.0)
    core.received(changes(complete=True), 0.0)
    assert watcher == [("a", 1), ("b", 2), "complete"]
    core.lost("cut", 0.0)
    welcome(core, resumed=True)
    assert sent_by(core) == wire.ClientFrame(watch=wire.Watch(watch=1))
    core.received(changes(complete=True, a=3), 0.0)
    assert watcher[3:] == [("a", 3), ("b", None)]
    core.unwatch(1)
    assert sent_by(core) == wire.ClientFrame(unwatch=wire.Unwatch(watch=1))


def test_the_report_of_a_delivery() -> None:
    core, told, reports = session(), Told(), Told()
    welcome(core)
    for _ in range(2):
        operation = wire.Operation(add=1, delivery=wire.Delivery(timeout_ms=1_000))
        call = Call(COUNTER, operation=operation.SerializeToString())
        call.report_timeout, call.report_revision = 1.0, 0
        call.reply, call.report = told.append, reports.append
        core.submit([call], 0.0)
    sent_by(core)
    frame = wire.ServerFrame()
    frame.results.groups.add(crdt=0, first=1, results=[wire.Result(count=1), wire.Result(count=2)])
    core.received(frame, 0.0)
    assert told == [wire.Result(count=1), wire.Result(count=2)]
    core.received(wire.ServerFrame(delivered=wire.Delivered(crdt=0, number=2)), 0.0)
    assert reports == [wire.Delivered(crdt=0, number=2)]
    core.lost("cut", 0.0)
    assert isinstance(reports[1], miso.Unavailable)


@pytest.mark.parametrize(
    ("reason", "applied", "changes_something", "kind"),
    [
        (wire.Refusal.INVALID, False, True, miso.InvalidRequest),
        (wire.Refusal.WRONG_TYPE, False, True, miso.WrongType),
        (wire.Refusal.OUT_OF_RANGE, False, True, miso.OutOfRange),
        (wire.Refusal.LIMIT, False, True, miso.LimitExceeded),
        (wire.Refusal.TOO_LARGE, True, True, miso.LimitExceeded),
        (wire.Refusal.UNAVAILABLE, False, True, miso.Unavailable),
        (wire.Refusal.RIGHTS, False, True, miso.InsufficientRights),
        (wire.Refusal.INTERNAL, False, True, miso.Unconfirmed),
        (wire.Refusal.INTERNAL, False, False, miso.Unavailable),
        (wire.Refusal.INTERNAL, True, True, miso.Unconfirmed),
    ],
)
def test_refusals(
    reason: wire.Refusal.Reason, applied: bool, changes_something: bool, kind: type
) -> None:
    refusal = wire.Refusal(reason=reason, message="why", applied=applied)
    assert type(refused(refusal, changes_something)) is kind


def test_responses_behind_an_unanswered_change_are_kept_in_bounds() -> None:
    core = session()
    welcome(core, unanswered=3)
    for _ in range(5):
        core.ask(Question(wire.Request(delete_object=wire.DeleteObject()), True, 10.0), 0.0)
    sent = 0
    while frame := sent_by(core):
        sent += 1
        assert frame.request.number == sent
        if sent > 1:  # the first one stays without an answer
            core.received(wire.ServerFrame(response=wire.Response(number=sent)), 0.0)
    assert sent == 3
    core.received(wire.ServerFrame(response=wire.Response(number=1)), 0.0)
    last = sent_by(core)
    assert last is not None
    assert last.request.confirmed == 3


def test_a_crdt_that_gave_its_reference_away_is_forgotten() -> None:
    core, told = session(), Told()
    welcome(core, references=1)
    groups = []
    for now, name in enumerate(("often", "often", "often", "once", "other", "once")):
        core.submit([told.call(("", name, wire.PNCOUNTER))], now)
        frame = sent_by(core)
        assert frame is not None
        groups.append(frame.operations.groups[0])
        core.received(counts(groups[-1].first, 1), now)
        core.tick(now + 0.5)
        sent_by(core)  # confirms it
    assert (groups[-1].first, groups[-1].confirmed) == (4, 3)
