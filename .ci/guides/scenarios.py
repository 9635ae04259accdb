"""Checks what each guide claims, with one shell on each of the nodes a, b and c.

A scenario starts on a connected cluster, and yields each state of the network that it needs next.
"""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from enum import Enum

from machines import Shell, eventually

LIMIT = 12
HOUR = 3_600


class Network(Enum):
    """The states of the network, in the order in which they occur."""

    CONNECTED = "before the partition"
    C_CUT_OFF = "c was just cut off"
    ALL_CUT_OFF = "all nodes are cut off, and have noticed"
    HEALED = "after the partition"


Steps = Iterator[Network]


def equal(actual: object, expected: object) -> None:
    assert actual == expected, f"expected {expected!r}, but got {actual!r}"


def converge(shells: Sequence[Shell], command: str, expected: str) -> None:
    eventually(lambda: [shell(command) for shell in shells], [expected] * len(shells))


def sync(shells: Sequence[Shell], object_id: str) -> None:
    """Waits until the nodes, which are one side of the network, have each other's writes."""
    for shell in shells:
        shell.sync(object_id, peers=len(shells) - 1)


def successes(shells: Sequence[Shell], command: str) -> int:
    """Repeats a command on all nodes in parallel, on each until it is refused."""

    def repeat(shell: Shell) -> int:
        for count in range(1_000):
            if (result := shell(command)) != "true":
                equal(result, "false")
                return count
        raise AssertionError(f"'{command}' is never refused")

    with ThreadPoolExecutor(len(shells)) as threads:
        return sum(threads.map(repeat, shells))


def spend_exactly(shells: Sequence[Shell], command: str, rights: int) -> None:
    """Asserts that the nodes can spend that many rights, and no more.

    A node also refuses if its peers respond late, so the command is tried again.
    """
    spent = 0

    def spend() -> int:
        nonlocal spent
        spent += successes(shells, command)
        assert spent <= rights, f"'{command}' succeeded {spent} times, with {rights} rights"
        return spent

    eventually(spend, rights)


def session_store(a: Shell, b: Shell, c: Shell) -> Steps:
    for token in ("kept", "ended", "idle", "roaming"):
        a.do(f"log-in {token} ann {HOUR}")
    a.sync("sessions", peers=2)
    converge([a, b, c], f"user kept {HOUR}", "ann")
    equal(c(f"user invented {HOUR}"), "none")

    yield Network.C_CUT_OFF
    equal(c(f"user kept {HOUR}"), "ann")
    c.do(f"log-in new bob {HOUR}")
    equal(c(f"user new {HOUR}"), "bob")
    equal(a(f"user new {HOUR}"), "none")
    a.do("log-out new")
    a.do("log-out ended")
    converge([a, b], f"user ended {HOUR}", "none")
    equal(c(f"user ended {HOUR}"), "ann")
    # Both sessions expire on a, but c has renewed one. A read over HTTP renews nothing.
    equal([a("user idle 1"), a("user roaming 1"), c(f"user roaming {HOUR}")], ["ann"] * 3)
    eventually(lambda: a.over_http("sessions/LWWRegister/roaming/get"), None)
    equal(a(f"user roaming {HOUR}"), "none")

    yield Network.HEALED
    sync([a, b, c], "sessions")
    users = {"kept": "ann", "new": "bob", "ended": "none", "idle": "none", "roaming": "ann"}
    for shell in (a, b, c):
        equal({token: shell(f"user {token} {HOUR}") for token in users}, users)


def rate_limiter(a: Shell, b: Shell, c: Shell) -> Steps:
    equal(successes([a], "allow steady 0"), LIMIT)
    a.sync("requests", peers=2)
    equal(successes([b, c], "allow steady 0"), 0)
    equal(successes([b], f"allow steady {HOUR}"), LIMIT)
    admitted = successes([a, b, c], "allow burst 0")
    assert LIMIT <= admitted <= 3 * LIMIT, admitted

    yield Network.C_CUT_OFF
    equal(successes([c], "allow steady 0"), 0)
    equal(successes([a], "allow two-sides 0"), LIMIT)
    a.sync("requests", peers=1)
    equal(successes([b], "allow two-sides 0"), 0)
    equal(successes([c], "allow two-sides 0"), LIMIT)
    for _ in range(LIMIT // 2):
        equal([a("allow halves 0"), c("allow halves 0")], ["true", "true"])

    yield Network.ALL_CUT_OFF
    equal(successes([a, b, c], "allow three-sides 0"), 3 * LIMIT)

    yield Network.HEALED
    sync([a, b, c], "requests")
    equal(successes([a, b, c], "allow halves 0"), 0)
    equal(successes([c], f"allow halves {HOUR}"), LIMIT)


def strict_limiter(a: Shell, b: Shell, c: Shell) -> Steps:
    refill, allow, share = f"refill ann {LIMIT}", "allow-strictly ann", LIMIT // 3
    equal(c(allow), "false")
    a.do(refill)
    a.do(refill)
    spend_exactly([a, b, c], allow, LIMIT)
    sync([a, b, c], "quotas")
    a.do(refill)
    a.do(f"refill bob {LIMIT}")
    sync([a, b, c], "quotas")

    yield Network.C_CUT_OFF
    equal(successes([c], allow), share)
    spend_exactly([a, b], allow, LIMIT - share)
    sync([a, b], "quotas")
    a.do(refill)
    equal(successes([c], allow), 0)
    spend_exactly([a, b], allow, LIMIT - share)

    yield Network.ALL_CUT_OFF
    equal([successes([shell], "allow-strictly bob") for shell in (a, b, c)], [share] * 3)

    yield Network.HEALED
    sync([a, b, c], "quotas")
    equal(successes([a, b, c], allow), 0)
    a.do(refill)
    spend_exactly([c], allow, LIMIT)
    equal(successes([a, b], allow), 0)


def leaderboard(a: Shell, b: Shell, c: Shell) -> Steps:
    for score in range(1, 13):
        equal((a, b, c)[score % 3](f"add-points p{score} {score}"), str(score))
    top = [f"p{score}={score}" for score in range(12, 2, -1)]
    converge([a, b, c], "top-ten", " ".join(top))
    converge([a, b, c], "rank p1", "11")
    equal(a("rank stranger"), "none")

    yield Network.C_CUT_OFF
    equal([a("add-points p1 20"), c("add-points p1 30")], ["21", "31"])
    equal(c("add-points p2 40"), "42")
    converge([a, b], "top-ten", " ".join(["p1=21", *top[:9]]))
    equal(c("top-ten"), " ".join(["p2=42", "p1=31", *top[:8]]))

    yield Network.HEALED
    converge([a, b, c], "top-ten", " ".join(["p1=51", "p2=42", *top[:8]]))
    converge([a, b, c], "rank p1", "0")


def activity_feed(a: Shell, b: Shell, c: Shell) -> Steps:
    def post(shell: Shell, prefix: str, count: int) -> list[str]:
        """Returns the posted events, newest first."""
        events = [f"{prefix}{number}" for number in range(count)]
        for event in events:
            shell.do(f"post ann {event}")
        return events[::-1]

    everything = "latest ann 1000"
    old = post(b, "old", 110)
    converge([a, b, c], everything, " ".join(old[:100]))

    yield Network.C_CUT_OFF
    on_c = post(c, "c", 70)
    equal(c(everything).split(), on_c + old[:30])
    converge([a, b], everything, " ".join(old[:100]))

    yield Network.ALL_CUT_OFF
    on_a = post(a, "a", 70)
    equal(a(everything).split(), on_a + old[:30])

    yield Network.HEALED
    converge([a, b, c], everything, " ".join(on_a + on_c + old[:30]))
    new = post(b, "new", 1)
    converge([a, b, c], everything, " ".join((new + on_a + on_c)[:100]))


def unique_visitors(a: Shell, b: Shell, c: Shell) -> Steps:
    def visit(shell: Shell, visitors: range) -> None:
        for visitor in visitors:
            shell.do(f"visit 2026-05-01 v{visitor}")

    def estimate(shells: Sequence[Shell], exact: int) -> None:
        sync(shells, "visitors")
        counts = [int(shell("visitors 2026-05-01")) for shell in shells]
        equal(len(set(counts)), 1)
        assert abs(counts[0] - exact) <= 0.025 * exact, f"{counts} for {exact} visitors"

    visit(a, range(300))
    visit(b, range(200, 400))
    estimate([a, b, c], 400)

    yield Network.C_CUT_OFF
    visit(a, range(400, 700))
    visit(c, range(600, 1_000))
    estimate([a, b], 700)
    estimate([c], 800)

    yield Network.HEALED
    estimate([a, b, c], 1_000)
    equal(a("visitors 2026-05-02"), "0")


def stock(a: Shell, b: Shell, c: Shell) -> Steps:
    for item in ("tea", "rice", "salt"):
        a.do(f"restock {item} 90")
    spend_exactly([b], "sell salt 1", 90)
    equal(successes([a, c], "sell salt 1"), 0)
    sync([a, b, c], "shop")

    yield Network.C_CUT_OFF
    equal(c("sell tea 31"), "false")
    equal(successes([c], "sell tea 1"), 30)
    equal(c("in-stock tea"), "60")
    spend_exactly([a, b], "sell tea 1", 60)
    converge([a, b], "in-stock tea", "30")
    a.do("restock salt 30")
    equal(c("sell salt 1"), "false")

    yield Network.ALL_CUT_OFF
    equal([successes([shell], "sell rice 1") for shell in (a, b, c)], [30] * 3)

    yield Network.HEALED
    for item in ("tea", "rice"):
        converge([a, b, c], f"in-stock {item}", "0")
        equal(successes([a, b, c], f"sell {item} 1"), 0)
    # Without any sale, c gets at least three quarters of an even share of the new stock.
    eventually(lambda: c.over_http("shop/BoundedCounter/salt/rights") >= 7, True)
    spend_exactly([c], "sell salt 1", 30)


def shared_configuration(a: Shell, b: Shell, c: Shell) -> Steps:
    for shell in (a, b, c):
        shell.do("follow theme")
        shell.do("follow banner")
    converge([a, b, c], "setting theme", "none")
    eventually(lambda: a("publish theme light"), "true")
    converge([a, b, c], "setting theme", "light")

    yield Network.C_CUT_OFF
    equal(a("publish theme dark"), "false")
    equal(a("publish banner sale"), "false")
    converge([a, b], "setting theme", "dark")
    converge([a, b], "setting banner", "sale")
    equal([c("setting theme"), c("setting banner")], ["light", "none"])

    yield Network.ALL_CUT_OFF
    equal(c("publish theme blue"), "false")
    converge([c], "setting theme", "blue")

    yield Network.HEALED
    converge([a, b, c], "setting theme", "blue")
    converge([a, b, c], "setting banner", "sale")
    eventually(lambda: b("publish theme green"), "true")
    converge([a, b, c], "setting theme", "green")


SCENARIOS: list[Callable[[Shell, Shell, Shell], Steps]] = [
    stock,
    strict_limiter,
    rate_limiter,
    session_store,
    leaderboard,
    activity_feed,
    unique_visitors,
    shared_configuration,
]
