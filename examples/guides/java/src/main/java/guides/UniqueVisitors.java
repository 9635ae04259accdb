package guides;

import io.miso.sdk.StatefulObject;
import java.time.Duration;

public record UniqueVisitors(StatefulObject visitors) {
  private static final Duration RETENTION = Duration.ofDays(90);

  public void visit(String day, String visitor) {
    visitors.withTtl(RETENTION).getHyperLogLog(day).add(visitor);
  }

  public long countVisitors(String day) {
    return visitors.getHyperLogLog(day).count();
  }
}
