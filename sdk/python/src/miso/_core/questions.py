"""What a session asks about more than one CRDT."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable

from .._wire import session_pb2 as wire
from ..errors import MisoError
from .calls import Question
from .rules import FATES, FRAME_BYTES, Endings, Event, Fate, ProtocolFault, Window, refused


class Questions:
    def __init__(self, window: Window, endings: Endings) -> None:
        self._window = window
        self._endings = endings
        #: Sent at any time in this session, and not answered; by number, in its order.
        self._numbered: dict[int, Question] = {}
        #: To be sent: first those with a number, in its order, then those without.
        self._queue: deque[Question] = deque()
        #: Weights of those sent whose responses the node keeps, as far as is known here.
        self._kept: dict[int, int] = {}
        self._kept_weight = 0
        #: Changes without an answer: responses are confirmed up to the first of them.
        self._changing: dict[int, None] = {}
        self._highest = 0
        #: The user took the instance from the node; a new session takes it away again.
        self._is_unregistered = False

    @property
    def waiting(self) -> int:
        return len(self._queue)

    @property
    def is_busy(self) -> bool:
        return bool(self._numbered or self._queue)

    @property
    def has_unanswered(self) -> bool:
        return bool(self._numbered)

    def add(self, question: Question, deadline: float) -> None:
        question.deadline = deadline
        self._queue.append(question)

    def registers(self) -> None:
        """Something registers the instance again."""
        self._is_unregistered = False

    def lost(self) -> None:
        fresh = [question for question in self._queue if not question.number]
        self._queue = deque([*self._numbered.values(), *fresh])
        for question in self._numbered.values():
            question.is_under_way = False

    def restart(self, reason: str) -> None:
        """Another session; between two streams."""
        sent = list(self._numbered.values())
        again = []
        for question in sent:
            if question.reply is None:
                continue
            if FATES[Event.NEW_SESSION, True, question.changes] is Fate.ASKED_ANEW:
                again.append(question)
            else:
                question.end(self._endings.no_answer(True, reason))
        fresh = [question for question in self._queue if not question.number]
        for question in again:
            question.number = 0
        for numbers in (self._numbered, self._kept, self._changing):
            numbers.clear()
        self._kept_weight = self._highest = 0
        self._queue = deque([*again, *fresh])
        if self._is_unregistered:
            request = wire.Request(unregister=wire.Unregister())
            question = Question(request, changes=True, timeout=math.inf)
            question.deadline = math.inf
            self._queue.appendleft(question)

    def next_frame(
        self, unanswered: int, frame_bytes: int, next_call: float
    ) -> wire.ClientFrame | None:
        """:param next_call: the position of the next operation to send; later requests wait"""
        while self._queue and self._window.free > 0 and self._queue[0].position < next_call:
            confirmed = next(iter(self._changing)) - 1 if self._changing else self._highest
            self._confirm(confirmed)
            question = self._queue[0]
            if not question.number and self._kept_weight >= unanswered:
                return None  # until the first change is answered: the node keeps what came after
            self._queue.popleft()
            size = question.request.ByteSize() + FRAME_BYTES
            if size > frame_bytes:
                if question.number:
                    raise ProtocolFault(
                        "the node lowered the frame size limit of a resumed session"
                    )
                question.end(self._endings.too_large(size, frame_bytes - FRAME_BYTES))
                continue
            if not question.number:
                self._number(question)
            question.is_under_way = True
            self._window.free -= question.weight
            frame = wire.ClientFrame(request=question.request)
            frame.request.number = question.number
            frame.request.confirmed = min(confirmed, question.number - 1)
            return frame
        return None

    def _number(self, question: Question) -> None:
        self._highest += 1
        question.number = self._highest
        self._numbered[question.number] = question
        if question.changes:
            self._changing[question.number] = None
            self._kept[question.number] = question.weight
            self._kept_weight += question.weight

    def _confirm(self, up_to: int) -> None:
        for number in list(self._kept):
            if number > up_to:
                break
            self._kept_weight -= self._kept.pop(number)

    def response(self, response: wire.Response) -> None:
        question = self._numbered.get(response.number)
        if question is None or not question.is_under_way:
            raise ProtocolFault(f"got a response to request {response.number}, which was not sent")
        del self._numbered[response.number]
        self._changing.pop(response.number, None)
        self._window.free += question.weight
        if response.HasField("unregistered"):
            self._is_unregistered = True
        if response.HasField("refusal"):
            question.end(refused(response.refusal, question.changes))
        else:
            question.end(response)

    def expire(self, now: float, unsent: Callable[[], MisoError]) -> None:
        """Tells those whose time is over.

        :param unsent: why what was never sent ends
        """
        for question in self._numbered.values():
            if question.deadline <= now and question.reply is not None:  # the number stays
                question.end(self._endings.no_answer(question.changes, "the call timed out"))
        self._drop(unsent, now)

    def drop_unsent(self, unsent: Callable[[], MisoError]) -> None:
        """Ends all that was never sent."""
        self._drop(unsent, math.inf)

    def drop_unsupported(self, revision: int) -> None:
        """Fails the unsent requests that need a later revision than that of the node."""
        queue, self._queue = self._queue, deque()
        for question in queue:
            if question.number or question.revision <= revision:
                self._queue.append(question)
            else:
                question.end(self._endings.unsupported())

    def _drop(self, unsent: Callable[[], MisoError], until: float) -> None:
        queue, self._queue = self._queue, deque()
        for question in queue:
            # What nobody waits for has to be done all the same.
            if question.number or question.reply is None or question.deadline > until:
                self._queue.append(question)
            else:
                question.end(unsent())

    def new_deadline(self, now: float, patience: float) -> None:
        """Of what was never sent.

        :param patience: how long it may wait for a connection; infinite while there is one
        """
        for question in self._queue:
            if not question.number:
                question.deadline = now + min(patience, question.timeout)
