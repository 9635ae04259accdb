package guides;

import io.miso.sdk.Delivery;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

public record SharedConfiguration(StatefulObject settings) {
  public boolean publish(String key, String value) {
    Delivery delivery = settings.delivery(Duration.ofSeconds(2));
    delivery.getLWWRegister(key).assign(value);
    return delivery.report().enough();
  }

  public Watch follow(String key, Consumer<Optional<String>> apply) {
    return settings.getLWWRegister(key).watch(apply::accept);
  }
}
