package io.miso.bench.allreduce;

import io.miso.bench.session.EchoClient;

/** No store, but each write waits for an echo from another process on its machine. No daemon behind Akka gRPC can do less for a frame. */
record EchoSums(EchoClient echo, OwnSums own) implements Sums {
  @Override
  public void write(String job, String chunk, long partial) {
    try {
      echo.exchange();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the echo", e);
    }
    own.write(job, chunk, partial);
  }

  @Override
  public long read(String job) {
    return own.read(job);
  }
}
