"""A session against the model of a node, with streams that break at any moment."""

from __future__ import annotations

import random
from collections import Counter, deque
from dataclasses import dataclass, field

import pytest
from model import NodeModel, StreamModel
from scale import seeds

from miso import MisoError, Unavailable, Unconfirmed, WhileAway
from miso._core.calls import Call, Crdt, Question
from miso._core.session import Session
from miso._settings import Options, settings
from miso._wire import session_pb2 as wire

CRDTS: list[Crdt] = [("o", name, wire.PNCOUNTER) for name in ("a", "b", "c", "d")]


@dataclass
class World:
    """A session, a node, and what is on the way between them."""

    random: random.Random
    options: Options
    node: NodeModel = field(default_factory=NodeModel)
    now: float = 0.0

    def __post_init__(self) -> None:
        self.session = Session(settings("f", self.options))
        self.stream: StreamModel | None = None
        self.to_node: deque[bytes] = deque()
        self.to_client: deque[bytes] = deque()
        #: What became of each amount that was to be added; amounts are unique.
        self.ends: dict[int, object] = {}
        self.asked: set[int] = set()
        self.reads: list[object] = []
        self.amount = 0

    def add(self) -> None:
        self.amount += 1
        self.asked.add(self.amount)
        call = Call(self.random.choice(CRDTS), self.amount)
        if self.random.random() < 0.3:  # as an operation, not among packed additions
            call.operation, call.amount = wire.Operation(add=self.amount).SerializeToString(), 0
        call.reply = self._ender(self.amount)
        self.session.submit([call], self.now)

    def read(self) -> None:
        operation = wire.Operation(read=wire.Read()).SerializeToString()
        call = Call(self.random.choice(CRDTS), operation=operation, changes=False)
        call.reply = self.reads.append
        self.session.submit([call], self.now)

    def batch(self) -> None:
        request = wire.Request()
        amounts = []
        for _ in range(self.random.randint(1, 3)):
            self.amount += 1
            amounts.append(self.amount)
            _, name, kind = self.random.choice(CRDTS)
            request.batch.object_id = "o"
            request.batch.operations.add(name=name, type=kind).operation.add = self.amount
        self.asked.update(amounts)
        question = Question(request, changes=True, timeout=10.0)

        def end(told: wire.Response | MisoError) -> None:
            for amount in amounts:
                self._ender(amount)(told)

        question.reply = end
        self.session.ask(question, self.now)

    def list(self) -> None:
        question = Question(wire.Request(list=wire.ListObject()), changes=False, timeout=10.0)
        question.reply = self.reads.append
        self.session.ask(question, self.now)

    def _ender(self, amount: int):  # type: ignore[no-untyped-def]
        def end(told: object) -> None:
            assert amount not in self.ends, "answered twice"
            self.ends[amount] = told

        return end

    def connect(self) -> None:
        if self.stream is None:
            self.stream = self.node.stream()
            self.session.connected()
            self.to_node.append(self.session.hello().SerializeToString())

    def break_off(self) -> None:
        if self.stream is not None:
            self.stream = None
            self.to_node.clear()
            self.to_client.clear()
            self.session.lost("cut", self.now)

    def send(self) -> None:
        if self.stream is not None:
            frame = self.session.next_frame()
            if frame is not None:
                self.to_node.append(frame)

    def reach_node(self) -> None:
        if self.stream is not None and self.to_node:
            frame = wire.ClientFrame.FromString(self.to_node.popleft())
            self.to_client += [each.SerializeToString() for each in self.stream.take(frame)]

    def reach_client(self) -> None:
        if len(self.to_client) > 1 and self.random.random() < 0.3:
            first, second = (wire.ServerFrame.FromString(self.to_client[i]) for i in (0, 1))
            if self.stream.is_independent(first, second):
                self.to_client[0], self.to_client[1] = self.to_client[1], self.to_client[0]
        if self.to_client:
            self.session.received(wire.ServerFrame.FromString(self.to_client.popleft()), self.now)

    def restart(self) -> None:
        self.break_off()
        self.node.restart()

    def replace_node(self) -> None:
        """Restarts the node as a version with the other numbering."""
        self.restart()
        self.node.offers_sequence = not self.node.offers_sequence

    def pass_time(self) -> None:
        self.now += self.random.choice([0.01, 0.1, 1.0])
        self.session.tick(self.now)

    def settle(self) -> None:
        """Connected for as long as it takes."""
        for _ in range(1_000):
            self.connect()
            for step in (self.send, self.reach_node, self.reach_client):
                step()
            if not self.session.is_waiting:
                assert self.session.waiting == 0
                return
        raise AssertionError("it never comes to rest")

    def check(self) -> None:
        applied = Counter(self.node.applied)
        assert set(self.ends) == self.asked
        assert all(times == 1 for times in applied.values()), "applied twice"
        for amount, end in self.ends.items():
            if isinstance(end, Unavailable):
                assert amount not in applied
            elif not isinstance(end, Unconfirmed):
                assert not isinstance(end, MisoError)
                assert amount in applied


STEPS = [
    (World.add, 20),
    (World.read, 4),
    (World.batch, 3),
    (World.list, 2),
    (World.connect, 10),
    (World.send, 30),
    (World.reach_node, 30),
    (World.reach_client, 30),
    (World.break_off, 3),
]


both_numberings = pytest.mark.parametrize("sequence", [True, False], ids=["sequence", "lanes"])


def play(seed: int, sequence: bool, options: Options, more: list[tuple[object, int]]) -> World:
    steps = [*STEPS, *more]
    world = World(random.Random(seed), options, NodeModel(sequence))
    world.node.commit = seed % 2
    doers = world.random.choices([do for do, _ in steps], [often for _, often in steps], k=400)
    for do in doers:
        do(world)  # type: ignore[operator]
    world.settle()
    world.check()
    return world


@both_numberings
@pytest.mark.parametrize("seed", seeds(20))
def test_broken_streams_cost_nothing(seed: int, sequence: bool) -> None:
    patient = Options(while_away=WhileAway.buffer(10_000, 1_000.0))
    world = play(seed, sequence, patient, [])
    assert not any(isinstance(end, MisoError) for end in [*world.ends.values(), *world.reads])
    assert sum(world.node.values.values()) == sum(world.asked)


@both_numberings
@pytest.mark.parametrize("seed", seeds(20))
def test_every_call_is_accounted_for(seed: int, sequence: bool) -> None:
    world = play(seed, sequence, Options(), [(World.restart, 1), (World.pass_time, 5)])
    told = sum(amount for amount, end in world.ends.items() if not isinstance(end, MisoError))
    open_ones = [amount for amount, end in world.ends.items() if isinstance(end, Unconfirmed)]
    assert told <= sum(world.node.values.values()) <= told + sum(open_ones)


@both_numberings
@pytest.mark.parametrize("seed", seeds(5))
def test_without_resumption_nothing_is_sent_twice(seed: int, sequence: bool) -> None:
    play(seed, sequence, Options(resume=False), [])


@pytest.mark.parametrize("seed", seeds(10))
def test_the_numbering_changes_with_the_node(seed: int) -> None:
    patient = Options(while_away=WhileAway.buffer(10_000, 1_000.0))
    world = play(seed, True, patient, [(World.replace_node, 2)])
    assert not any(isinstance(end, Unavailable) for end in [*world.ends.values(), *world.reads])
