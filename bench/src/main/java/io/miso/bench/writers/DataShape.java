package io.miso.bench.writers;

import io.miso.bench.comparison.Arguments;

/** The options that shape the data of a {@link Traffic}. {@code bench/writers} describes them. */
record DataShape(int ttl, int keys, int size) {
  static DataShape of(Arguments given) {
    return new DataShape(
        given.number("--ttl", 1, 30),
        given.number("--keys", Traffic.KEYS_PER_CART, 1_000_000),
        given.number("--size", 1, 300));
  }
}
