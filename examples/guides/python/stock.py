from miso import StatefulObject


def restock(shop: StatefulObject, item: str, amount: int) -> None:
    stock = shop.bounded_counter(item)
    stock.add(amount)
    stock.spread_continuously()


def sell(shop: StatefulObject, item: str, amount: int) -> bool:
    return shop.bounded_counter(item).try_subtract(amount)


def in_stock(shop: StatefulObject, item: str) -> int:
    return shop.bounded_counter(item).value()
