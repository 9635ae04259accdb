"""The errors of the SDK. Handle them by class; the messages are for people, and may change."""

from __future__ import annotations

from typing import Literal


class MisoError(Exception):
    """The base class of the SDK's errors.

    The operation was not applied, unless the error is :class:`Unconfirmed`, or is an
    :class:`OutOfRange`, :class:`LimitExceeded` or :class:`WrongType` whose message says that it
    was.
    """

    def __init__(self, message: str) -> None:
        super().__init__(message)
        self.message = message


class InvalidRequest(MisoError, ValueError):
    """An argument or a setting is invalid. Retrying does not help; fix the program."""

    def __init__(self, field: str, message: str) -> None:
        super().__init__(message)
        #: The invalid parameter or variable, such as ``value`` or ``MISO_FUNCTION_NAME``. Empty
        #: if the node did not name one.
        self.field = field

    def __reduce__(self) -> tuple[type[InvalidRequest], tuple[str, str]]:
        return type(self), (self.field, self.message)


class WrongType(MisoError):
    """The name holds a CRDT of another type, or an element has another type than requested.

    Use the stored type, choose another name, or delete the CRDT first.
    """

    #: The stored element that a pop removed, if it could neither be decoded nor put back.
    removed: object = None


#: The conditions of a batch.
ConditionKind = Literal["absent", "equal", "unchanged", "once", "held"]


class ConditionFailed(MisoError):
    """A condition of a batch does not hold. Nothing was applied. Read again, and decide anew."""

    def __init__(self, condition: ConditionKind, name: str, message: str) -> None:
        super().__init__(message)
        #: The kind of the first condition that failed.
        self.condition = condition
        #: The name of the condition's CRDT or lock, or the id that was passed to ``once``.
        self.name = name

    def __reduce__(self) -> tuple[type[ConditionFailed], tuple[ConditionKind, str, str]]:
        return type(self), (self.condition, self.name, self.message)


class NotAllowed(MisoError):
    """The client has no token, or its token does not permit the operation.

    Set ``MISO_TOKEN_FILE`` to the file with the function's token, or get a token that permits the
    operation.
    """


class LimitExceeded(MisoError):
    """The operation exceeds a limit that the message names. Store less, or raise the limit."""


class OutOfRange(MisoError):
    """A counter's value does not fit in 64 bits.

    The message says whether the addition was applied. Do not retry it.
    """


class InsufficientRights(MisoError):
    """This node and the nodes that it can reach have too few rights for a subtraction.

    Subtract less from the BoundedCounter, or retry when the other nodes are reachable.
    """


class Unavailable(MisoError):
    """The node is unreachable, starting or shutting down. Retry with backoff."""


class Unconfirmed(MisoError):
    """The change was sent, but no response arrived. It may or may not have been applied.

    Adding to a set, assigning and deleting are safe to retry. For a counter, decide whether
    counting twice or not counting is worse.
    """
