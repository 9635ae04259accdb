package io.miso.bench.writers;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.StatefulObject;
import java.time.Duration;

/** Sends requests through the Java SDK. All keys are in one object, as those of a Redis database are. */
record SdkCaller(StatefulObject object) implements Caller {
  @Override
  public void increment(String key) {
    object.getPNCounter(key).add(1);
  }

  @Override
  public void increment(String key, Duration ttl) {
    object.withTtl(ttl).getPNCounter(key).add(1);
  }

  @Override
  public void put(String key, byte[] value, Duration ttl) {
    object.withTtl(ttl).getLWWRegister(key, ElementType.BYTES).assign(Element.of(value));
  }

  @Override
  public void getAndRenew(String key, Duration ttl) {
    var unused = object.getLWWRegister(key, ElementType.BYTES).getAndRenew(ttl);
  }

  @Override
  public void delete(String key) {
    object.deleteCrdt(key);
  }
}
