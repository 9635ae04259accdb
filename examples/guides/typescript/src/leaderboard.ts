import type { ScoredMember, StatefulObject } from "@miso/sdk";

export function addPoints(game: StatefulObject, player: string, points: number): Promise<number> {
  return game.getSortedSet("scores").add(player, points);
}

export function topTen(game: StatefulObject): Promise<ScoredMember<string>[]> {
  return game.getSortedSet("scores").top(10);
}

export function rankOf(game: StatefulObject, player: string): Promise<number | undefined> {
  return game.getSortedSet("scores").reverseRank(player); // 0 is the best
}
