package io.miso.bench.allreduce;

import io.miso.sdk.StatefulObject;
import java.time.Duration;

/** One counter, the same with a daemon and with an embedded node. */
record MisoSums(StatefulObject object) implements Sums {
  @Override
  public void write(String job, String chunk, long partial) {
    object.getPNCounter(job).add(partial);
  }

  @Override
  public void share() {
    object.sync(Duration.ofSeconds(30));
  }

  @Override
  public long read(String job) {
    return object.getPNCounter(job).getValue();
  }
}
