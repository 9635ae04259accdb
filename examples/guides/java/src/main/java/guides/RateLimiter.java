package guides;

import io.miso.sdk.GCounter;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.time.Instant;

public record RateLimiter(StatefulObject requests) {
  private static final int LIMIT = 12;
  private static final Duration WINDOW = Duration.ofHours(1);

  public boolean allow(String client, Instant now) {
    long window = now.getEpochSecond() / WINDOW.toSeconds();
    GCounter count = requests.withTtl(WINDOW).getGCounter(client + "/" + window);
    return count.add(1) <= LIMIT;
  }
}
