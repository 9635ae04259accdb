from collections.abc import Callable

from miso import StatefulObject


def publish(settings: StatefulObject, key: str, value: str) -> bool:
    delivery = settings.delivery(timeout=2)
    delivery.lww_register(key).assign(value)
    return delivery.report().enough


def follow(settings: StatefulObject, key: str, apply: Callable[[str | None], None]) -> None:
    with settings.lww_register(key, str).watch() as values:
        for value in values:
            apply(value)
