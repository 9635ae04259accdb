from miso import StatefulObject

MAX_ENTRIES = 100


def post(feeds: StatefulObject, user: str, event: str) -> None:
    feeds.log(user, MAX_ENTRIES).append(event)


def latest(feeds: StatefulObject, user: str, count: int) -> list[str]:
    return [entry.value for entry in feeds.log(user, of=str).latest(count)]
