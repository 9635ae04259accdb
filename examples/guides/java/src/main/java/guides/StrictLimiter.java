package guides;

import io.miso.sdk.BoundedCounter;
import io.miso.sdk.StatefulObject;

public record StrictLimiter(StatefulObject quotas) {
  public void refill(String client, long limit) {
    BoundedCounter quota = quotas.getBoundedCounter(client);
    long used = limit - quota.getValue();
    if (used > 0) {
      quota.add(used);
      quota.spread();
    }
  }

  public boolean allow(String client) {
    return quotas.getBoundedCounter(client).trySubtract(1);
  }
}
