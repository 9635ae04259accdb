"""The limits of the shared daemon, and how many seeds the random tests use."""

from __future__ import annotations

import os

#: Of one function.
SESSIONS = 6
#: Of one session.
WATCHES = 8

#: The full ``check`` sets this to run more seeds and repetitions.
SCALE = int(os.environ.get("MISO_TEST_SCALE", "1"))


def seeds(count: int) -> range:
    """Returns the seeds of a random test."""
    return range(count * SCALE)
