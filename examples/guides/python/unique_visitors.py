from datetime import timedelta

from miso import StatefulObject

RETENTION = timedelta(days=90)


def visit(visitors: StatefulObject, day: str, visitor: str) -> None:
    visitors.with_ttl(RETENTION).hyper_log_log(day).add(visitor)


def count_visitors(visitors: StatefulObject, day: str) -> int:
    return visitors.hyper_log_log(day).count()
