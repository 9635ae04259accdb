"""Shared state for serverless functions: Stateful Objects on the local MISO node.

::

    with miso.connect("visits") as node:
        total = node.stateful_object().pn_counter("total")
        total.add(5)

:mod:`miso.aio` provides the same API for ``asyncio``. Durations are seconds or a ``timedelta``.
"""

from __future__ import annotations

from ._conditions import Versioned
from ._filters import Field, Filter, all_of, any_of, field
from ._items import LogEntry, Page, ScoredMember
from ._places import Outcome
from ._queries import IndexInfo, Match, MatchChange, QueryPage
from ._settings import Options, WhileAway
from ._version import VERSION as __version__
from .blocking import (
    Batch,
    BoundedCounter,
    Delivery,
    Document,
    Documents,
    DWFlag,
    EWFlag,
    GCounter,
    GSet,
    HyperLogLog,
    Lasting,
    Lease,
    List,
    Lock,
    Log,
    LWWRegister,
    MaxRegister,
    MinRegister,
    Miso,
    MVRegister,
    ORMap,
    ORSet,
    Pipeline,
    PNCounter,
    Query,
    RWSet,
    SortedSet,
    StatefulObject,
    Watch,
    WithTtl,
    connect,
)
from .elements import Elements, ElementType, element_type
from .errors import (
    ConditionFailed,
    InsufficientRights,
    InvalidRequest,
    LimitExceeded,
    MisoError,
    NotAllowed,
    OutOfRange,
    Unavailable,
    Unconfirmed,
    WrongType,
)
from .results import (
    Change,
    CrdtEntry,
    DeliveryReport,
    MapChange,
    MapValue,
    Node,
    SetChange,
    SyncResult,
    SyncScope,
)

__all__ = [
    "Batch",
    "BoundedCounter",
    "Change",
    "ConditionFailed",
    "CrdtEntry",
    "DWFlag",
    "Delivery",
    "DeliveryReport",
    "Document",
    "Documents",
    "EWFlag",
    "ElementType",
    "Elements",
    "Field",
    "Filter",
    "GCounter",
    "GSet",
    "HyperLogLog",
    "IndexInfo",
    "InsufficientRights",
    "InvalidRequest",
    "LWWRegister",
    "Lasting",
    "Lease",
    "LimitExceeded",
    "List",
    "Lock",
    "Log",
    "LogEntry",
    "MVRegister",
    "MapChange",
    "MapValue",
    "Match",
    "MatchChange",
    "MaxRegister",
    "MinRegister",
    "Miso",
    "MisoError",
    "Node",
    "NotAllowed",
    "ORMap",
    "ORSet",
    "Options",
    "OutOfRange",
    "Outcome",
    "PNCounter",
    "Page",
    "Pipeline",
    "Query",
    "QueryPage",
    "RWSet",
    "ScoredMember",
    "SetChange",
    "SortedSet",
    "StatefulObject",
    "SyncResult",
    "SyncScope",
    "Unavailable",
    "Unconfirmed",
    "Versioned",
    "Watch",
    "WhileAway",
    "WithTtl",
    "WrongType",
    "__version__",
    "all_of",
    "any_of",
    "connect",
    "element_type",
    "field",
]
