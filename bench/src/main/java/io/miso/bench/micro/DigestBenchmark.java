package io.miso.bench.micro;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** The digests of a node's counters, by which it compares them with a peer's: read from all, and kept up to date. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(1)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class DigestBenchmark {
  @Param({"10000", "100000"})
  public int copies;

  private final List<CrdtKey> keys = new ArrayList<>();
  private final List<Published> states = new ArrayList<>();
  private FunctionDigests kept = FunctionDigests.empty();
  private int call;

  /** Writes the counters. */
  @Setup
  public void fill() {
    Crdt<?> counter = Samples.counter(5);
    for (int i = 0; i < copies; i++) {
      keys.add(new CrdtKey(ObjectKey.defaultOf("f"), "counter " + i, CrdtType.PNCOUNTER));
      states.add(new Published(counter, true, 1, 1, null, 0));
    }
    kept = readAll();
  }

  /** Baseline: a look at each counter. */
  @Benchmark
  public FunctionDigests readAll() {
    List<CopyDigest> digests = new ArrayList<>(copies);
    for (int i = 0; i < copies; i++) {
      digests.add(digest(i));
    }
    return FunctionDigests.of(digests);
  }

  /** One counter changed, each time another one. */
  @Benchmark
  public FunctionDigests replaceOne() {
    CopyDigest changed = digest((int) (call++ % 1_000_000 * 7919L % copies));
    kept = kept.with(changed.hash(), changed.key(), changed);
    return kept;
  }

  private CopyDigest digest(int number) {
    CrdtKey key = keys.get(number);
    return Objects.requireNonNull(CopyDigest.of(key, KeyHash.of(key), states.get(number)));
  }

  /** The fingerprints of the sixteen parts of all counters. */
  @Benchmark
  public long sumRanges() {
    long sum = 0;
    for (long part = 0; part < 16; part++) {
      long first = part << 60;
      long last = first + (1L << 60) - 1;
      sum += kept.live().sum(first, last) + kept.live().count(first, last);
    }
    return sum;
  }
}
