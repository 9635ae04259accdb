package io.miso.bench.comparison;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** A built checkout whose daemons are measured. {@code bench/prepare} names it. */
public record Checkout(String name, Path root) {
  public static Checkout workingTree() {
    return new Checkout("working tree", Path.of(variable("BENCH_ROOT")));
  }

  /** Returns the checkout of the option {@code --against}. */
  public static Checkout reference() {
    return new Checkout(variable("BENCH_AGAINST_NAME"), Path.of(variable("BENCH_AGAINST")));
  }

  List<String> nodeCommand() {
    return List.of(root.resolve("miso").toString(), "node");
  }

  private static String variable(String name) {
    return Objects.requireNonNull(
        System.getenv(name), name + " is not set; start experiments with ./miso bench");
  }
}
