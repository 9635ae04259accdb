package io.miso.bench.embedded;

import io.miso.bench.comparison.Arguments;
import java.util.List;
import java.util.Set;

/** The command line. {@code bench/embedded} describes each option. */
record UsersOptions(List<Store> stores, int rounds, int users, int warmup, int seconds) {
  static UsersOptions parse(String... args) {
    Arguments given =
        new Arguments(Set.of("--store", "--rounds", "--users", "--warmup", "--seconds"), args);
    List<Store> all = List.of(Store.values());
    return new UsersOptions(
        given.choose("--store", all, all),
        given.number("--rounds", 1, 3),
        given.number("--users", Member.MEMBERS, 100_000),
        given.number("--warmup", 0, 25),
        given.number("--seconds", 1, 20));
  }
}
