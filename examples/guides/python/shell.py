"""Calls the guides' code: reads one command per line, and prints one line for each."""

import sys
from datetime import timedelta
from threading import Event, Thread

import activity_feed
import leaderboard
import rate_limiter
import session_store
import shared_configuration
import stock
import strict_limiter
import unique_visitors

import miso

node = miso.connect(connect_timeout=60)
sessions = node.stateful_object("sessions")
requests = node.stateful_object("requests")
quotas = node.stateful_object("quotas")
game = node.stateful_object("game")
feeds = node.stateful_object("feeds")
visitors = node.stateful_object("visitors")
shop = node.stateful_object("shop")
configuration = node.stateful_object("settings")
settings: dict[str, str] = {}
closing = Event()


def follow(key: str) -> None:
    def apply(value: str | None) -> None:
        settings[key] = "none" if value is None else value

    def until_closed() -> None:
        try:
            shared_configuration.follow(configuration, key, apply)
        except miso.Unavailable:
            if not closing.is_set():
                raise

    Thread(target=until_closed).start()


def run(words: list[str]) -> object:
    match words:
        case ["log-in", token, user, idle]:
            session_store.log_in(sessions, token, user, timedelta(seconds=int(idle)))
        case ["user", token, idle]:
            return session_store.user_of(sessions, token, timedelta(seconds=int(idle)))
        case ["log-out", token]:
            session_store.log_out(sessions, token)
        case ["allow", client, now]:
            return rate_limiter.allow(requests, client, int(now))
        case ["refill", client, limit]:
            strict_limiter.refill(quotas, client, int(limit))
        case ["allow-strictly", client]:
            return strict_limiter.allow(quotas, client)
        case ["add-points", player, points]:
            return int(leaderboard.add_points(game, player, int(points)))
        case ["top-ten"]:
            return " ".join(f"{player}={score:.0f}" for player, score in leaderboard.top_ten(game))
        case ["rank", player]:
            return leaderboard.rank_of(game, player)
        case ["post", user, event]:
            activity_feed.post(feeds, user, event)
        case ["latest", user, count]:
            return " ".join(activity_feed.latest(feeds, user, int(count)))
        case ["visit", day, visitor]:
            unique_visitors.visit(visitors, day, visitor)
        case ["visitors", day]:
            return unique_visitors.count_visitors(visitors, day)
        case ["restock", item, amount]:
            stock.restock(shop, item, int(amount))
        case ["sell", item, amount]:
            return stock.sell(shop, item, int(amount))
        case ["in-stock", item]:
            return stock.in_stock(shop, item)
        case ["publish", key, value]:
            return shared_configuration.publish(configuration, key, value)
        case ["follow", key]:
            follow(key)
        case ["setting", key]:
            return settings.get(key, "unknown")
        case ["sync", object_id]:
            return len(node.stateful_object(object_id).sync().acknowledged)
        case _:
            return "unknown command, or wrong number of arguments"
    return "ok"


with node:
    for line in sys.stdin:
        result = run(line.split())
        print(str(result).lower() if isinstance(result, bool | None) else result, flush=True)
    closing.set()
