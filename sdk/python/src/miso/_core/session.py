"""A session on the side of the client, from the first stream to the last."""

from __future__ import annotations

import math
from collections.abc import Callable
from typing import NamedTuple

from .._settings import Settings
from .._wire import session_pb2 as wire
from .calls import LATEST_REVISION, Call, Question
from .lanes import Lanes
from .questions import Questions
from .rules import Endings, Link, ProtocolFault, Window
from .sequence import Sequence
from .watches import Watches, Watching

PROTOCOL_VERSION = 1

#: How deep messages for this side may be nested: a value in nested maps needs up to 130 levels.
MESSAGE_DEPTH = 256


class Position(NamedTuple):
    """The state that is needed to continue the sequence of an idle session."""

    last_number: int
    commit: int
    frame_bytes: int
    revision: int


class Session:
    """What callers want, what streams bring and the time come in; frames are asked for.

    What was sent and not answered goes to the next stream with the numbers it had, where that goes
    on with the session. Where it does not, nobody can tell what was applied, and nothing that may
    change something is sent again.
    """

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self.endings = endings = Endings(settings.address)
        self._link = Link(settings.while_away, settings.waiting, endings)
        self._window = Window()
        self._operations: Sequence | Lanes = Sequence(self._window, endings, settings.call_timeout)
        self._questions = Questions(self._window, endings)
        self._watches = Watches(endings)
        self._token = b""
        # Of the node's disk, which has all that was told in this session; 0 where nothing says so.
        self._commit = 0
        self._limits = wire.Limits()
        #: The revision of the node in the latest welcome.
        self._revision = LATEST_REVISION
        #: Whether the latest welcome announced ``Operation.variants``.
        self.finds_variants = False
        self._last_position = 0
        self._is_turn_of_questions = False
        self._is_leaving = False
        self._leaves_at_once = False
        self._is_moving = False
        #: Whether the farewell was said, or nobody is there to hear it and nothing to wait for.
        self.has_left = False
        self._handlers: dict[str, Callable[[wire.ServerFrame, float], None]] = {
            "welcome": self._welcome,
            "results": self._results,
            "response": lambda frame, _: self._questions.response(frame.response),
            "changes": lambda frame, _: self._watches.changes(frame.changes),
            "delivered": lambda frame, _: self._operations.delivered(frame.delivered),
            "moving": self._moving,
        }

    @property
    def is_up(self) -> bool:
        return self._link.is_up

    @property
    def is_expected(self) -> bool:
        """Whether the node is away, and said that it comes back."""
        return self._link.is_expected

    @property
    def is_busy(self) -> bool:
        """Whether the time matters: then :meth:`tick` has to be called now and then."""
        return (
            self._operations.is_busy or self._operations.has_to_confirm or self._questions.is_busy
        )

    @property
    def is_waiting(self) -> bool:
        """Whether somebody waits for the node."""
        return self._operations.is_busy or self._questions.is_busy

    @property
    def waiting(self) -> int:
        """How many operations have yet to be sent."""
        return self._operations.unsent + self._questions.waiting

    @property
    def is_stream_done(self) -> bool:
        """Whether this stream takes nothing more."""
        return self.has_left or self._is_moving

    # What callers want.

    def submit(self, calls: list[Call], now: float) -> None:
        if self._revision < LATEST_REVISION and self.is_up:
            calls = self._supported(calls)
        deadline = now + self._patience()
        position = self._next_position()
        for call in calls:
            call.deadline = deadline
            call.position = position
        if self._link.is_up and self.waiting + len(calls) <= self._settings.waiting:
            self._questions.registers()
            self._operations.add(calls)
            return
        for call in calls:
            refusal = self._link.refusal(self.waiting)
            if refusal is None:
                self._questions.registers()
                self._operations.add((call,))
            else:
                call.fail(refusal)

    def ask(self, question: Question, now: float) -> None:
        refusal = self._link.refusal(self.waiting)
        if question.revision > self._revision and self.is_up:
            refusal = self.endings.unsupported()
        if refusal is not None:
            question.end(refusal)
            return
        patience = question.timeout if self.is_up else self._patience_while_away()
        question.position = self._next_position()
        self._questions.add(question, now + patience)

    def _next_position(self) -> int:
        self._last_position += 1
        return self._last_position

    def watch(self, watching: Watching) -> None:
        if self._link.is_over:
            watching.watcher.ended(self._link.unsent())
        else:
            self._watches.add(watching)

    def unwatch(self, number: int) -> None:
        self._watches.remove(number)

    def leave(self, at_once: bool = False) -> None:
        """Sends the close frame once all responses have arrived, or without waiting for them."""
        self._is_leaving = True
        self._leaves_at_once |= at_once

    def idle_position(self) -> Position | None:
        """Returns the position if the session has a sequence and expects nothing from the node."""
        sequence = self._operations
        if not isinstance(sequence, Sequence) or not self.is_up or self.is_waiting:
            return None
        if self._is_leaving or self._is_moving or not self._watches.is_empty:
            return None
        return Position(
            sequence.last_number, self._commit, self._limits.frame_bytes, self._revision
        )

    def advance(self, last_number: int, commit: int, in_flight: Call | None) -> None:
        """Accounts for the calls that were sent from :meth:`idle_position` on."""
        sequence = self._operations
        assert isinstance(sequence, Sequence)
        if last_number > sequence.last_number:
            self._questions.registers()
            if in_flight is not None:
                in_flight.position = self._next_position()
            sequence.skip_to(last_number, in_flight)
            self._committed(commit)

    # What streams bring.

    def hello(self, dialled_port: int = 0) -> wire.ClientFrame:
        """Returns the first frame of a stream.

        :param dialled_port: the gRPC port, if the client accepts a redirect
        """
        return wire.ClientFrame(
            hello=wire.Hello(
                protocol_version=PROTOCOL_VERSION,
                function=self._settings.function,
                replica=self._settings.replica_id,
                node_name=self._settings.node_name,
                resume=self._token,
                commit=self._commit,
                message_depth=MESSAGE_DEPTH,
                parts=True,
                moving=True,
                differences=True,
                map_differences=True,
                known_entries=True,
                sequence=True,
                collections=True,
                documents=True,
                dialled_port=dialled_port,
                restore_mode=f"RESTORE_MODE_{self._settings.restore_mode.upper() or 'UNSPECIFIED'}",
            )
        )

    def connected(self) -> None:
        """The stream has a connection."""
        self._link.hears("connected")

    def received(self, frame: wire.ServerFrame, now: float) -> None:
        """Takes a frame of the stream.

        :raises ProtocolFault: if it is none that the node may send now: the stream has to be ended,
            and :meth:`faulted` be told
        """
        kind = frame.WhichOneof("frame")
        if kind not in self._handlers or (kind == "welcome") == self._link.is_up:
            raise ProtocolFault(f"unexpected frame: {kind or 'unknown type'}")
        self._handlers[kind](frame, now)
        self._committed(frame.commit)

    def _committed(self, commit: int) -> None:
        if commit:
            self._commit = commit
            if isinstance(self._operations, Sequence):
                self._operations.needs_confirmations = True

    def lost(self, reason: str, now: float) -> None:
        """The stream is over, or no stream came about."""
        if self._is_moving:
            self._link.expect(now + self._settings.call_timeout)
        self._is_moving = False
        was_up = self.is_up
        self._link.lost(reason, now)
        if was_up:
            self._operations.lost()
            self._questions.lost()
            self._watches.lost()
            if not self._settings.resume:
                self._restart(f"the connection was lost ({reason})")
            self._new_deadlines(now)
        self._drop_hopeless()

    def faulted(self, reason: str, now: float) -> None:
        """The node broke the rules: the stream is over, and this session not gone on with."""
        self.lost(reason, now)
        self._restart(reason)
        self._new_deadlines(now)
        self._drop_hopeless()

    def tick(self, now: float) -> None:
        self._operations.expire(now, self._link.unsent)
        self._questions.expire(now, self._link.unsent)
        self._operations.time_to_confirm()

    def end(self, reason: str, now: float) -> None:
        """Ends everything that has no answer yet, without a word to the node."""
        self.lost(reason, now)
        self._restart(reason)
        self._link.hears("ended")
        self._drop_unsent()
        self._watches.end(reason)
        self.has_left = True

    # What streams take.

    def next_frame(self) -> bytes | None:
        """Returns the next encoded frame, or None if there is none or none may be sent."""
        if not self._link.is_up or self.has_left or self._is_moving:
            return None
        operations, frame_bytes = self._operations, self._limits.frame_bytes
        if self._questions.waiting:
            # Requests and operations alternate, so that neither takes the whole window.
            self._is_turn_of_questions = not self._is_turn_of_questions
            is_resending = isinstance(operations, Sequence) and operations.is_resending
            if self._is_turn_of_questions and not is_resending:
                frame = self._next_question() or operations.next_frame(frame_bytes)
            else:
                frame = operations.next_frame(frame_bytes) or self._next_question()
        else:
            frame = operations.next_frame(frame_bytes)
        return frame or self._next_control_frame()

    def _next_question(self) -> bytes | None:
        limits, next_call = self._limits, self._operations.next_position
        frame = self._questions.next_frame(limits.unanswered, limits.frame_bytes, next_call)
        return None if frame is None else frame.SerializeToString()

    def _next_control_frame(self) -> bytes | None:
        frame = None
        if not self._watches.is_empty:
            limits = self._limits
            frame = self._watches.next_frame(limits.watches, limits.frame_bytes, self._revision)
        if frame is None and self._is_leaving and (self._leaves_at_once or not self.is_waiting):
            self.has_left = True
            frame = wire.ClientFrame(farewell=wire.Farewell())
        return None if frame is None else frame.SerializeToString()

    def _welcome(self, frame: wire.ServerFrame, now: float) -> None:
        welcome = frame.welcome
        limits = welcome.limits
        if not welcome.token or (welcome.resumed and not self._token):
            raise ProtocolFault("the handshake names no valid session")
        if not (
            limits.unanswered and limits.frame_bytes and (welcome.sequence or limits.references)
        ):
            raise ProtocolFault(f"the handshake contains a limit of 0: {limits}")
        if not welcome.resumed:
            self._restart("the node restarted, or the session expired")
        elif welcome.revision < self._revision and self._has_unanswered():
            raise ProtocolFault("the node was downgraded, so operations in flight cannot be resent")
        if welcome.sequence != isinstance(self._operations, Sequence):
            if welcome.resumed:
                raise ProtocolFault("the node changed the numbering of a resumed session")
            numbering = Sequence if welcome.sequence else Lanes
            unsent = self._operations.take_unsent()
            self._operations = numbering(self._window, self.endings, self._settings.call_timeout)
            self._operations.add(unsent)
        self._token = welcome.token
        self._limits = limits
        self._revision = welcome.revision
        self.finds_variants = welcome.variants
        if self._revision < LATEST_REVISION:
            self._operations.add(self._supported(self._operations.take_unsent()))
            self._questions.drop_unsupported(self._revision)
        self._link.hears("welcomed")
        self._window.free = min(limits.unanswered, self._settings.unanswered)
        self._operations.begin(limits)
        self._new_deadlines(now)

    def _supported(self, calls: list[Call]) -> list[Call]:
        """Fails the calls that the node does not support, and returns the others."""
        supported = []
        for call in calls:
            if call.is_supported_by(self._revision):
                supported.append(call)
            else:
                call.fail(self.endings.unsupported())
        return supported

    def _has_unanswered(self) -> bool:
        """Returns whether an operation or request was sent, and still waits for its result."""
        unsent = self._operations.take_unsent()
        is_busy = self._operations.is_busy
        self._operations.add(unsent)
        return is_busy or self._questions.has_unanswered

    def _results(self, frame: wire.ServerFrame, now: float) -> None:
        self._operations.results(frame.results, now)

    def _moving(self, _frame: wire.ServerFrame, _now: float) -> None:
        self._is_moving = True

    def _restart(self, reason: str) -> None:
        self._token = b""
        self._commit = 0
        self._operations.restart(reason)
        self._questions.restart(reason)

    def _new_deadlines(self, now: float) -> None:
        self._operations.new_deadline(now + self._patience())
        away = math.inf if self.is_up else self._patience_while_away()
        self._questions.new_deadline(now, away)

    def _patience(self) -> float:
        if self.is_up:
            return self._settings.call_timeout
        return self._patience_while_away()

    def _patience_while_away(self) -> float:
        """A node that said it goes on is waited for like an answer."""
        away = self._settings.while_away.time
        return max(away, self._settings.call_timeout) if self.is_expected else away

    def _drop_hopeless(self) -> None:
        if self._link.is_hopeless:
            self._drop_unsent()

    def _drop_unsent(self) -> None:
        for call in self._operations.take_unsent():
            call.fail(self._link.unsent())
        self._questions.drop_unsent(self._link.unsent)
