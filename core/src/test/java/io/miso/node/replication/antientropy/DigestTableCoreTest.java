package io.miso.node.replication.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.grpc.replication.v1.Fingerprint;
import io.miso.node.SeededCases;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The table, and what functions keep up to date for it, against a list of copies that is gone through. */
final class DigestTableCoreTest {
  private static final List<String> FUNCTIONS = List.of("f", "g", "h");

  @Test
  void tableOfAnyChanges_isThatOfTheCopies_collidingOnesIncluded() {
    SeededCases.forAll(getClass(), "tableOfAnyChanges_isThatOfTheCopies", random -> {
      Map<CrdtKey, CopyDigest> model = new LinkedHashMap<>();
      Map<String, FunctionDigests> kept = new HashMap<>();
      FUNCTIONS.forEach(function -> kept.put(function, FunctionDigests.empty()));
      for (int step = 0; step < 60; step++) {
        CopyDigest copy = copy(random, step);
        boolean goes = random.nextInt(4) == 0;
        if (goes) {
          model.remove(copy.key());
        } else {
          model.put(copy.key(), copy);
        }
        kept.computeIfPresent(
            copy.key().object().function(),
            (function, digests) -> digests.with(copy.hash(), copy.key(), goes ? null : copy));
        if (random.nextInt(4) == 0) {
          check(new DigestTable(kept), model, random);
        }
      }
      check(new DigestTable(kept), model, random);
      check(new DigestTable(built(model)), model, random);
    });
  }

  private static Map<String, FunctionDigests> built(Map<CrdtKey, CopyDigest> model) {
    return FUNCTIONS.stream()
        .collect(Collectors.toMap(
            function -> function,
            function -> FunctionDigests.of(model.values().stream()
                .filter(copy -> copy.key().object().function().equals(function))
                .toList())));
  }

  private static void check(DigestTable table, Map<CrdtKey, CopyDigest> model, Random random) {
    checkRange(table, model, 0, -1);
    checkRange(table, model, hash(random), hash(random));
    long hash = hash(random);
    List<CopyDigest> held = within(model, hash, hash);
    DigestEntry entry = table.get(hash);
    assertThat(entry == null).isEqualTo(held.isEmpty());
    if (entry != null) {
      long digest = held.stream().mapToLong(CopyDigest::digest).sum();
      assertThat(Set.copyOf(entry.copies())).isEqualTo(Set.copyOf(held));
      assertThat(entry.digest()).isEqualTo(digest == 0 ? 1 : digest);
    }
  }

  private static void checkRange(
      DigestTable table, Map<CrdtKey, CopyDigest> model, long first, long last) {
    List<CopyDigest> expected = within(model, first, last);
    long sum = expected.stream()
        .mapToLong(copy -> KeyHash.with(copy.hash(), copy.digest()))
        .sum();
    assertThat(table.fingerprint(first, last))
        .isEqualTo(
            Fingerprint.newBuilder().setSum(sum).setCount(expected.size()).build());

    Map<Long, Set<CopyDigest>> byHash = new TreeMap<>(Long::compareUnsigned);
    expected.forEach(
        copy -> byHash.computeIfAbsent(copy.hash(), h -> new HashSet<>()).add(copy));
    List<DigestEntry> entries = table.within(first, last, Long.MAX_VALUE);
    assertThat(entries).extracting(DigestEntry::hash).containsExactlyElementsOf(byHash.keySet());
    assertThat(entries)
        .extracting(entry -> Set.copyOf(entry.copies()))
        .containsExactlyElementsOf(byHash.values());
  }

  private static List<CopyDigest> within(Map<CrdtKey, CopyDigest> model, long first, long last) {
    return model.values().stream()
        .filter(copy -> Long.compareUnsigned(first, copy.hash()) <= 0
            && Long.compareUnsigned(copy.hash(), last) <= 0)
        .toList();
  }

  private static CopyDigest copy(Random random, int version) {
    int number = random.nextInt(40);
    String function = FUNCTIONS.get(random.nextInt(FUNCTIONS.size()));
    CrdtKey key = new CrdtKey(ObjectKey.defaultOf(function), "c" + number, CrdtType.PNCOUNTER);
    long digest = random.nextInt(5) == 0 ? 1 : -1;
    return new CopyDigest(key, hash(number), version, digest, random.nextInt(3) > 0, 0);
  }

  /** Few, so that they collide, at both ends of the line as well, and far from each other. */
  private static long hash(Random random) {
    return hash(random.nextInt(40));
  }

  private static long hash(int number) {
    return switch (number % 4) {
      case 0 -> number / 8;
      case 1 -> -1 - number / 8;
      case 2 -> Long.MIN_VALUE + number / 8;
      default -> number * 0x61c8864680b583ebL;
    };
  }
}
