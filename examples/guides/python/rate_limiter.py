from miso import StatefulObject

LIMIT = 12
WINDOW_SECONDS = 3_600


def allow(requests: StatefulObject, client: str, now: float) -> bool:
    window = int(now // WINDOW_SECONDS)
    count = requests.with_ttl(WINDOW_SECONDS).g_counter(f"{client}/{window}")
    return count.add(1) <= LIMIT
