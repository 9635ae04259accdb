package io.miso.node.replication.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Trie;
import io.miso.node.SeededCases;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Prefixes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PrefixDigestsCoreTest {
  private static final List<String> PREFIXES = List.of("a/", "a/x/", "b/", "c/", "d/");

  private final Map<CrdtKey, CopyDigest> model = new LinkedHashMap<>();
  private int reads;

  @Test
  void digestsWithinPrefixes_areThoseOfTheMatchingReplicas_evenIfHashesCollide() {
    SeededCases.forAll(
        getClass(), "digestsWithinPrefixes_areThoseOfTheMatchingReplicas", random -> {
          PrefixDigests byPrefix = new PrefixDigests();
          Set<Prefixes> inUse = new HashSet<>();
          FunctionDigests all = FunctionDigests.empty();
          model.clear();
          for (int step = 1; step <= 200; step++) {
            Prefixes some = prefixes(random);
            switch (random.nextInt(10)) {
              case 0, 1 -> inUse.add(some);
              case 2 -> {
                inUse.remove(some);
                byPrefix.release(some);
              }
              case 3 -> {
                all = FunctionDigests.of(model.values());
                byPrefix.rebuilt(all);
              }
              case 4, 5 -> {
                inUse.add(some);
                assertMatchesModel(byPrefix.of(some, all, inUse), some);
              }
              default -> all = change(random, step, all, byPrefix);
            }
          }
        });
  }

  @Test
  void failoverOfManyChildren_readsEachReplicaOnlyAFewTimes() {
    int shops = 200;
    List<String> owners =
        IntStream.range(0, shops).mapToObj(shop -> "shop-" + shop + "/").toList();
    Set<Prefixes> standby = new HashSet<>(Set.of(Prefixes.of("catalog/")));
    owners.forEach(owner -> standby.add(Prefixes.of(owner)));
    List<DigestEntry> entries = new ArrayList<>();
    for (int i = 0; i < 20 * shops; i++) {
      String owner = i % 2 == 0 ? "catalog/" : owners.get(i / 2 % shops);
      entries.add(new Counted(new CopyDigest(key(owner + i), i, 1, 1, true, 0)));
    }
    FunctionDigests all = new FunctionDigests(Trie.ofAscending(entries), Trie.empty());
    PrefixDigests byPrefix = new PrefixDigests();

    for (String owner : owners) {
      Prefixes grant = new Prefixes(List.of("catalog/", owner));
      assertThat(byPrefix.of(grant, all, standby).live().count()).isEqualTo(10 * shops + 10);
    }

    assertThat(reads).isLessThan(3 * entries.size());
  }

  private FunctionDigests change(
      Random random, int version, FunctionDigests before, PrefixDigests byPrefix) {
    CrdtKey key = key(PREFIXES.get(random.nextInt(PREFIXES.size())) + random.nextInt(6));
    long hash = Math.floorMod(key.object().objectId().hashCode(), 17);
    CopyDigest digest = random.nextInt(4) == 0
        ? null
        : new CopyDigest(key, hash, version, version, random.nextBoolean(), 0);
    model.compute(key, (same, old) -> digest);
    FunctionDigests after = before.with(hash, key, digest);
    byPrefix.changed(key, hash, after);
    return after;
  }

  private void assertMatchesModel(FunctionDigests actual, Prefixes prefixes) {
    FunctionDigests expected = FunctionDigests.of(model.values().stream()
        .filter(replica -> prefixes.matches(replica.key().object().objectId()))
        .toList());
    assertThat(replicas(actual.live()))
        .containsExactlyInAnyOrderElementsOf(replicas(expected.live()));
    assertThat(replicas(actual.leftovers()))
        .containsExactlyInAnyOrderElementsOf(replicas(expected.leftovers()));
    assertThat(actual.live().sum(0, -1)).isEqualTo(expected.live().sum(0, -1));
  }

  private static List<CopyDigest> replicas(Trie<DigestEntry> trie) {
    List<CopyDigest> replicas = new ArrayList<>();
    trie.forEach(entry -> replicas.addAll(entry.copies()));
    return replicas;
  }

  private static Prefixes prefixes(Random random) {
    return new Prefixes(random
        .ints(random.nextBoolean() ? 1 : random.nextInt(4), 0, PREFIXES.size())
        .mapToObj(PREFIXES::get)
        .toList());
  }

  private static CrdtKey key(String objectId) {
    return new CrdtKey(new ObjectKey("store", objectId), "sales", CrdtType.GCOUNTER);
  }

  private final class Counted implements DigestEntry {
    private final CopyDigest replica;

    private Counted(CopyDigest replica) {
      this.replica = replica;
    }

    @Override
    public long hash() {
      return replica.hash();
    }

    @Override
    public List<CopyDigest> copies() {
      reads++;
      return List.of(replica);
    }

    @Override
    public long digest() {
      return replica.digest();
    }

    @Override
    public long sum() {
      return replica.digest();
    }
  }
}
