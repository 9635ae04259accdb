package guides;

import io.miso.sdk.ScoredMember;
import io.miso.sdk.StatefulObject;
import java.util.List;
import java.util.OptionalInt;

public record Leaderboard(StatefulObject game) {
  public double addPoints(String player, double points) {
    return game.getSortedSet("scores").add(player, points);
  }

  public List<ScoredMember<String>> topTen() {
    return game.getSortedSet("scores").top(10);
  }

  public OptionalInt rankOf(String player) {
    return game.getSortedSet("scores").reverseRank(player); // 0 is the best
  }
}
