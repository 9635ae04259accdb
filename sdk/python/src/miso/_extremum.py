"""Assigns a max or min register that may hold a value in another form. See ADR 0054."""

from __future__ import annotations

import operator
from typing import Any

from ._time_fields import replaced, time_fields
from .elements import ElementType, Plain, order


def extremum_form(
    of: ElementType[Any], forms: list[Plain], stored: Plain, *, is_max: bool
) -> Plain:
    """Returns a form that wins against the stored element exactly if its value should."""
    current = None if stored is None else of._reread(stored)
    if current is None:
        return forms[0]
    beats = operator.gt if is_max else operator.lt
    wins = beats(order(forms[0]), order(current))
    rivals = {time.path: time for time in time_fields(stored, current)}
    aligned = forms[0]
    for time in time_fields(forms[0], of._reread(forms[0])):
        if time.path in rivals:
            aligned = replaced(aligned, time.path, time.in_form_of(rivals[time.path]))
    for form in (forms[0], aligned, *forms):
        if beats(order(form), order(stored)) == wins:
            return form
    return forms[0] if wins else stored
