"""Asks the node for the values that the comparisons of a batch will see.

The node runs the batch's earlier writes, and discards them; see docs/adr/0060-conditions.md.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ._conditions import Comparison, Condition
from ._converters import itself
from ._places import Ask


def previewed(steps: Sequence[Ask[Any]]) -> list[Ask[Any]]:
    """Returns the operations of the preview, which all count as reads; none if it needs none."""
    last_compared = {s.crdt[1]: i for i, s in enumerate(steps) if isinstance(s, Comparison)}
    asks: list[Ask[Any]] = []
    for index, step in enumerate(steps):
        if isinstance(step, Comparison):
            asks.append(step.preview())
        elif index < last_compared.get(step.crdt[1], -1) and _is_write(step):
            asks.append(Ask(step.crdt, itself, ("done",), 0, step.encoded(), changes=False))
    return asks


def _is_write(step: Ask[Any]) -> bool:
    return step.changes and not isinstance(step, Condition)
