from cloudevents.core.v1.event import CloudEvent

from miso import StatefulObject


def book(days: StatefulObject, sale: CloudEvent) -> None:
    day = sale.get_time().date().isoformat()
    days.sorted_set(day).put(sale.get_id(), int(sale.get_data()["value"]["cents"]))
