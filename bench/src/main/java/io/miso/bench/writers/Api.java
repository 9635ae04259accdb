package io.miso.bench.writers;

import java.util.Locale;

/** How callers reach a daemon. */
enum Api {
  REDIS("Redis port"),
  SDK("Java SDK"),
  SDK_OBJECTS("Java SDK, object per user");

  final String label;

  Api(String label) {
    this.label = label;
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
