package io.miso.bench.writers;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import java.time.Duration;

/** Sends requests through the Java SDK. */
record SdkCaller(Layout layout) implements Caller {
  @Override
  public void increment(String key) {
    layout.object(key).getPNCounter(layout.name(key)).add(1);
  }

  @Override
  public void increment(String key, Duration ttl) {
    layout.object(key).withTtl(ttl).getPNCounter(layout.name(key)).add(1);
  }

  @Override
  public void put(String key, byte[] value, Duration ttl) {
    layout
        .object(key)
        .withTtl(ttl)
        .getLWWRegister(layout.name(key), ElementType.BYTES)
        .assign(Element.of(value));
  }

  @Override
  public void getAndRenew(String key, Duration ttl) {
    var unused =
        layout.object(key).getLWWRegister(layout.name(key), ElementType.BYTES).getAndRenew(ttl);
  }

  @Override
  public void delete(String key) {
    layout.object(key).deleteCrdt(layout.name(key));
  }
}
