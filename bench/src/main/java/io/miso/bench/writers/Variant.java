package io.miso.bench.writers;

import io.miso.bench.comparison.Checkout;
import java.util.List;
import java.util.Locale;

/** The ways in which {@link CostBenchmark} runs a workload. */
enum Variant {
  PLAIN,
  CERTIFICATES,
  PIPELINES,
  SDK,
  SDK_OBJECTS,
  /** Compares the working tree with certificates against itself without them. */
  TLS_OVERHEAD;

  Product.Daemons candidate() {
    return new Product.Daemons(
        Checkout.workingTree(), api(), this == CERTIFICATES || this == TLS_OVERHEAD);
  }

  Product.Daemons reference() {
    return new Product.Daemons(
        this == TLS_OVERHEAD ? Checkout.workingTree() : Checkout.reference(),
        api(),
        this == CERTIFICATES);
  }

  private Api api() {
    return switch (this) {
      case SDK -> Api.SDK;
      case SDK_OBJECTS -> Api.SDK_OBJECTS;
      default -> Api.REDIS;
    };
  }

  /** Returns the number of requests in a round trip. */
  int depth() {
    return this == PIPELINES ? 16 : 1;
  }

  double maxCpuRatio() {
    return this == TLS_OVERHEAD ? 1.15 : 1.05;
  }

  boolean runs(Workload workload) {
    return workload.runsOnSdk() || (api() == Api.REDIS && this != PIPELINES);
  }

  List<Workload> defaultWorkloads() {
    return this == PLAIN
        ? List.of(Workload.values())
        : List.of(Workload.SESSIONS, Workload.LIMITER);
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
