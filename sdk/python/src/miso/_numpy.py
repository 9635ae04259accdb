"""Accepts the numbers of NumPy without importing it."""

from __future__ import annotations

from typing import Any


def native(value: Any) -> Any:
    """Returns NumPy's numbers, bools and arrays of them as Python's, and other values unchanged."""
    dtype = getattr(value, "dtype", None) if type(value).__module__ == "numpy" else None
    is_exact = dtype is not None and dtype.kind in "biuf" and dtype.itemsize <= 8
    return value.tolist() if is_exact else value
