package io.miso.bench.unary;

import java.util.Locale;

/** What stands behind {@code PNCounterService/Add} in a measured server; all but the first are the same Akka gRPC server. */
enum Mode {
  /** Answers at once, by grpc-java: the ceiling of gRPC on the JVM. */
  NETTY,
  /** Answers at once. */
  BARE,
  /** Answers after one exchange with an actor that does nothing. */
  ACTOR,
  /** A MISO node without peers. */
  NODE;

  @Override
  public String toString() {
    return switch (this) {
      case NETTY -> "bare grpc-java";
      case BARE -> "bare Akka gRPC";
      case ACTOR -> "Akka gRPC with an empty actor";
      case NODE -> "MISO";
    };
  }

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Mode of(String label) {
    return valueOf(label.toUpperCase(Locale.ROOT));
  }
}
