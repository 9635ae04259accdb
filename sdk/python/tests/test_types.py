"""mypy cannot enumerate a protobuf enum, so these tests check that no data type is missing."""

import pytest

import miso
from miso import aio, batches, blocking
from miso._places import TYPES
from miso._wire import session_pb2 as wire

NAMES = [name for name, number in wire.CrdtType.items() if number != wire.CRDT_TYPE_UNSPECIFIED]


@pytest.mark.parametrize("name", NAMES)
def test_each_type_of_the_protocol_has_a_kind_classes_and_getters(name: str) -> None:
    kind = TYPES[wire.CrdtType.Value(name)]

    for module in (miso, blocking, aio):
        assert hasattr(module, kind.name)
    for container in (blocking.StatefulObject, aio.StatefulObject, batches.BatchCrdts):
        assert kind.name.lower() in [getter.replace("_", "") for getter in dir(container)]
