"""How many seeds and repetitions the tests use."""

from __future__ import annotations

import os

#: The full ``check`` raises this factor.
SCALE = int(os.environ.get("MISO_TEST_SCALE", "1"))


def seeds(count: int) -> range:
    return range(count * SCALE)
