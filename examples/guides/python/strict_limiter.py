from miso import StatefulObject


def refill(quotas: StatefulObject, client: str, limit: int) -> None:
    quota = quotas.bounded_counter(client)
    used = limit - quota.value()
    if used > 0:
        quota.add(used)
        quota.spread()


def allow(quotas: StatefulObject, client: str) -> bool:
    return quotas.bounded_counter(client).try_subtract(1)
