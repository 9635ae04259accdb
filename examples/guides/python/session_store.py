from datetime import timedelta

from miso import StatefulObject


def log_in(sessions: StatefulObject, token: str, user: str, idle: timedelta) -> None:
    sessions.with_ttl(idle).lww_register(token).assign(user)


def user_of(sessions: StatefulObject, token: str, idle: timedelta) -> str | None:
    return sessions.lww_register(token, str).get_and_renew(idle)


def log_out(sessions: StatefulObject, token: str) -> None:
    sessions.delete_crdt(token)
