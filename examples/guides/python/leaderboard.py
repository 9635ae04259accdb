from miso import ScoredMember, StatefulObject


def add_points(game: StatefulObject, player: str, points: float) -> float:
    return game.sorted_set("scores").add(player, points)


def top_ten(game: StatefulObject) -> list[ScoredMember[str]]:
    return game.sorted_set("scores", str).top(10)


def rank_of(game: StatefulObject, player: str) -> int | None:
    return game.sorted_set("scores").reverse_rank(player)  # 0 is the best
