package guides;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.miso.sdk.Miso;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;

/** Calls the guides' code: reads one command per line, and prints one line for each. */
public final class Shell {
  private final Miso miso;
  private final SessionStore sessions;
  private final RateLimiter limiter;
  private final StrictLimiter strictLimiter;
  private final Leaderboard leaderboard;
  private final ActivityFeed feed;
  private final UniqueVisitors visitors;
  private final Stock stock;
  private final SharedConfiguration configuration;
  private final Map<String, String> settings = new ConcurrentHashMap<>();

  private Shell(Miso miso) {
    this.miso = miso;
    sessions = new SessionStore(miso.statefulObject("sessions"));
    limiter = new RateLimiter(miso.statefulObject("requests"));
    strictLimiter = new StrictLimiter(miso.statefulObject("quotas"));
    leaderboard = new Leaderboard(miso.statefulObject("game"));
    feed = new ActivityFeed(miso.statefulObject("feeds"));
    visitors = new UniqueVisitors(miso.statefulObject("visitors"));
    stock = new Stock(miso.statefulObject("shop"));
    configuration = new SharedConfiguration(miso.statefulObject("settings"));
  }

  public static void main(String[] arguments) {
    try (Miso miso = Miso.builder().connectTimeout(Duration.ofMinutes(1)).connect()) {
      Shell shell = new Shell(miso);
      new BufferedReader(new InputStreamReader(System.in, UTF_8))
          .lines()
          .forEach(line -> System.out.println(shell.run(line.strip().split(" +"))));
    }
  }

  private Object run(String[] words) {
    return switch (words[0] + "/" + (words.length - 1)) {
      case "log-in/3" -> ok(() -> sessions.logIn(words[1], words[2], seconds(words[3])));
      case "user/2" -> sessions.userOf(words[1], seconds(words[2])).orElse("none");
      case "log-out/1" -> ok(() -> sessions.logOut(words[1]));
      case "allow/2" -> limiter.allow(words[1], Instant.EPOCH.plus(seconds(words[2])));
      case "refill/2" -> ok(() -> strictLimiter.refill(words[1], Long.parseLong(words[2])));
      case "allow-strictly/1" -> strictLimiter.allow(words[1]);
      case "add-points/2" -> (long) leaderboard.addPoints(words[1], Long.parseLong(words[2]));
      case "top-ten/0" -> topTen();
      case "rank/1" -> orNone(leaderboard.rankOf(words[1]));
      case "post/2" -> ok(() -> feed.post(words[1], words[2]));
      case "latest/2" -> String.join(" ", feed.latest(words[1], Integer.parseInt(words[2])));
      case "visit/2" -> ok(() -> visitors.visit(words[1], words[2]));
      case "visitors/1" -> visitors.countVisitors(words[1]);
      case "restock/2" -> ok(() -> stock.restock(words[1], Long.parseLong(words[2])));
      case "sell/2" -> stock.sell(words[1], Long.parseLong(words[2]));
      case "in-stock/1" -> stock.inStock(words[1]);
      case "publish/2" -> configuration.publish(words[1], words[2]);
      case "follow/1" -> ok(() -> follow(words[1]));
      case "setting/1" -> settings.getOrDefault(words[1], "unknown");
      case "sync/1" -> sync(words[1]);
      default -> "unknown command, or wrong number of arguments";
    };
  }

  private String topTen() {
    return leaderboard.topTen().stream()
        .map(entry -> entry.member() + "=" + (long) entry.score())
        .collect(joining(" "));
  }

  private void follow(String key) {
    configuration.follow(key, value -> settings.put(key, value.orElse("none")));
  }

  private int sync(String objectId) {
    return miso.statefulObject(objectId)
        .sync(Duration.ofSeconds(5))
        .acknowledged()
        .size();
  }

  private static String ok(Runnable command) {
    command.run();
    return "ok";
  }

  private static String orNone(OptionalInt rank) {
    return rank.isPresent() ? String.valueOf(rank.getAsInt()) : "none";
  }

  private static Duration seconds(String word) {
    return Duration.ofSeconds(Long.parseLong(word));
  }
}
