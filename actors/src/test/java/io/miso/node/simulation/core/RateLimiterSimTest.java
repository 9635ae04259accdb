package io.miso.node.simulation.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.Effort;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A counter for each user and minute, as a rate limiter has it: nodes have no more of them after hours than after some minutes. {@code -Dmiso.hours=N} goes on for
 * that long, with {@code -Dmiso.rate=N} counters a second, on {@code -Dmiso.nodes=N} nodes, each lasting {@code -Dmiso.window=N} seconds.
 */
final class RateLimiterSimTest {
  private static final long HOURS = Long.getLong("miso.hours", 1);
  private static final int RATE = Integer.getInteger("miso.rate", 1);
  private static final int NODES = Effort.of("miso.nodes", 2, 3);
  private static final long TICK_MS = 1_000;
  private static final long SAMPLE_MS = Duration.ofMinutes(10).toMillis();
  private static final Update ADDITION = new Update.Lasting(
      new Update.CounterAdd(1), new Update.Expire(Long.getLong("miso.window", 60) * TICK_MS, true));

  /** The checks keep some kilobytes for each counter that there ever was. */
  private static final long MOST_REMEMBERED = 50_000;

  /** What there is at a time, on all nodes, and what was sent since the time before. */
  private record Sample(long copies, long records, long bytes) {}

  @Test
  @Tag("long")
  void countersThatExpire_leaveMemoryDiskAndNetwork() {
    Random random = new Random(7);
    World world = new World(NODES, TestNodes.settings(""), CoreVariant.SOUND, random, false);
    world.places().forEach(place -> place.functions().add("limiter"));
    world.places().forEach(Place::start);
    List<Sample> samples = new ArrayList<>();
    long users = 0;
    long sent = 0;
    long calls = 0;
    long[] applied = {0};
    for (long ms = TICK_MS; ms <= Duration.ofHours(HOURS).toMillis(); ms += TICK_MS) {
      for (int i = 0; i < RATE; i++) {
        CrdtKey counter =
            new CrdtKey(ObjectKey.defaultOf("limiter"), "user-" + users++, CrdtType.PNCOUNTER);
        for (int call = 0; call <= random.nextInt(NODES); call++) {
          NodeLife life = life(world.places().get(random.nextInt(NODES)));
          calls++;
          life.enter(() -> life.update(
              counter, ADDITION, outcome -> applied[0] += outcome instanceof Outcome.Done ? 1 : 0));
        }
      }
      world.time().runUntil(ms);
      if (ms % SAMPLE_MS == 0) {
        long copies = 0;
        long records = 0;
        for (Place place : world.places()) {
          copies += life(place).table().count("limiter");
          records += place.disk().states().size();
        }
        samples.add(new Sample(copies, records, world.report().bytes - sent));
        sent = world.report().bytes;
        System.out.println(
            "rate limiter: " + users + " counters, " + samples.get(samples.size() - 1));
        if (users > MOST_REMEMBERED) {
          world.checks().forgetHistory();
          world.places().forEach(place -> life(place).forgetHistory());
        }
      }
    }

    assertThat(applied[0]).as("additions applied").isEqualTo(calls);
    List<Sample> first = samples.subList(1, samples.size() / 2);
    List<Sample> last = samples.subList(samples.size() / 2, samples.size());
    assertThat(most(last, true)).as("copies").isLessThan(most(first, true) * 5 / 4);
    assertThat(last.stream().mapToLong(Sample::bytes).max().orElseThrow())
        .as("bytes sent in ten minutes")
        .isLessThan(first.stream().mapToLong(Sample::bytes).max().orElseThrow() * 5 / 4);
    assertThat(most(last, false)).as("records on disk").isLessThan(most(first, false) * 5 / 4);
  }

  private static NodeLife life(Place place) {
    return Objects.requireNonNull(place.life());
  }

  private static long most(List<Sample> samples, boolean copies) {
    return samples.stream()
        .mapToLong(sample -> copies ? sample.copies() : sample.records())
        .max()
        .orElseThrow();
  }
}
