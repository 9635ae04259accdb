package io.miso.bench.allreduce;

import io.miso.sdk.Miso;
import java.time.Duration;

/** An object with one counter for each job, the same with a daemon and with an embedded node. */
record MisoSums(Miso miso) implements Sums {
  @Override
  public void write(String job, String chunk, long partial) {
    miso.statefulObject(job).getPNCounter("sum").add(partial);
  }

  @Override
  public void share(String job) {
    miso.statefulObject(job).sync(Duration.ofSeconds(30));
  }

  @Override
  public long read(String job) {
    return miso.statefulObject(job).getPNCounter("sum").getValue();
  }
}
