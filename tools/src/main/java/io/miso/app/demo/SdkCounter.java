package io.miso.app.demo;

import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.surroundings.Address;
import java.util.Map;

/** The demo's counter, as a function on one node sees it. */
final class SdkCounter implements CutDemo.Counter {
  private final Miso miso;
  private final PNCounter counter;

  SdkCounter(Address node) {
    this.miso = Miso.builder()
        .environment(Map.of())
        .host(node.host())
        .port(node.port())
        .function("cut")
        .connect();
    this.counter = miso.statefulObject().getPNCounter("total");
  }

  @Override
  public void add(long amount) {
    counter.add(amount);
  }

  @Override
  public long value() {
    return counter.getValue();
  }

  @Override
  public void close() {
    miso.close();
  }
}
