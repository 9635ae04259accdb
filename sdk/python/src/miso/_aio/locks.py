"""Locks with leases and fencing tokens."""

from __future__ import annotations

import uuid
from contextlib import AbstractAsyncContextManager
from types import TracebackType

from .. import _ends as ends
from .._aio_calls import _Direct
from .._conditions import Claim
from .._durations import Duration
from .._places import Ask
from .._requests import Gathering
from . import plans


class Lock:
    """A lock that one caller of the site holds at a time, for a limited time.

    It is not reentrant. The function must have a primary; otherwise all methods raise
    :class:`InvalidRequest`.
    """

    def __init__(self, direct: _Direct, object_id: str, name: str) -> None:
        self._direct = direct
        self._object_id = object_id
        self._name = name

    async def try_acquire(self, ttl: Duration) -> Lease | None:
        """Acquires the lock if it is free, and returns None otherwise.

        :param ttl: the duration of the lease, in seconds or as a ``timedelta``
        :raises Unconfirmed: if the outcome is unknown; the lock may then stay taken for the TTL
        """
        claim = Claim(self._object_id, self._name, str(uuid.uuid4()))
        batch = Gathering(self._object_id)
        token = claim.acquire(batch, ttl)
        if not await plans.try_batch(self._direct, batch):
            return None
        return Lease(self._direct, claim, token.result())


class Lease(AbstractAsyncContextManager["Lease"]):
    """One acquisition of a :class:`Lock`. The end of ``async with`` releases it.

    A lease can expire while its holder is paused, so guard writes to the lock's object with
    ``require_held``, and writes elsewhere with the ``token``.
    """

    def __init__(self, direct: _Direct, claim: Claim, token: int) -> None:
        self._direct = direct
        self._claim = claim
        #: The fencing token, which is greater than that of every earlier lease on the lock.
        self.token = token

    async def renew(self, ttl: Duration) -> bool:
        """Lets the lease end after the TTL, counted from now; returns False if it had ended."""
        return await self._change_if_held(self._claim.holder.expire(ends.after(ttl)))

    async def release(self) -> bool:
        """Frees the lock; returns False, and changes nothing, if the lease had ended."""
        return await self._change_if_held(self._claim.holder.delete())

    async def _change_if_held(self, change: Ask[bool]) -> bool:
        batch = Gathering(change.crdt[0])
        self._claim.require(batch)
        batch.add(change)
        return await plans.try_batch(self._direct, batch)

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.release()
