package demo;

import com.typesafe.config.ConfigFactory;
import io.miso.sdk.Miso;
import io.miso.sdk.embedded.EmbeddedClient;
import io.miso.sdk.embedded.EmbeddedMiso;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Uses a daemon, and two embedded nodes that replicate. */
public final class BothModes {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  public static void main(String[] arguments) {
    try (Miso remote = Miso.builder().connectTimeout(TIMEOUT).connect();
        EmbeddedClient first = start(List.of())) {
      add(first);
      try (EmbeddedClient second = start(List.of("127.0.0.1:" + first.node().port()))) {
        if (!second.awaitData(TIMEOUT)) {
          throw new IllegalStateException("the second node did not load the data");
        }
        System.out.println("daemon " + add(remote) + ", replica " + add(second));
      }
    }
  }

  private static EmbeddedClient start(List<String> seeds) {
    return EmbeddedMiso.builder().config(ConfigFactory.parseMap(Map.of("miso.discovery.seeds", seeds))).start();
  }

  private static long add(Miso miso) {
    return miso.statefulObject().getPNCounter("sum").add(5);
  }
}
