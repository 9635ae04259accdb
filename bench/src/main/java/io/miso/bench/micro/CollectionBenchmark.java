package io.miso.bench.micro;

import io.miso.bench.comparison.LocalNodes;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.MisoNode;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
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
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** The top ten of a sorted set, and an append to a full capped log, on an embedded node. No connection adds a constant to the times. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgsAppend = "-Xmx4g")
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
public class CollectionBenchmark {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("bench");
  private static final CrdtKey BOARD = new CrdtKey(OBJECT, "board", CrdtType.SORTED_SET);
  private static final CrdtKey FEED = new CrdtKey(OBJECT, "feed", CrdtType.LOG);
  private static final Question TOP_TEN = new Question(List.of(), new Question.Slice(true, 0, 10));
  private static final Value ENTRY = Value.of("entry");

  @Param({"100", "1000000"})
  public int elements;

  private final MisoNode node = LocalNodes.start(Map.of());

  /** Fills the sorted set, only for the benchmark that needs it. */
  @State(Scope.Thread)
  public static class FullBoard {
    @Setup
    public void fill(CollectionBenchmark bench) {
      bench.fill(BOARD, i -> new Update.SetScore(Value.of("player " + i), i));
    }
  }

  /** Fills the log, only for the benchmark that needs it. */
  @State(Scope.Thread)
  public static class FullFeed {
    @Setup
    public void fill(CollectionBenchmark bench) {
      bench.fill(FEED, i -> new Update.Append(ENTRY, 0));
    }
  }

  @TearDown
  public void stop() {
    node.close();
  }

  @Benchmark
  public OperationResult topTen(FullBoard filled) {
    Outcome outcome = node.operations().read(BOARD).toCompletableFuture().join();
    return OperationResult.of(BOARD.type(), ((Outcome.Done) outcome).state(), TOP_TEN);
  }

  @Benchmark
  public StepResult appendToFullLog(FullFeed filled) {
    return write(FEED, new Update.Append(ENTRY, elements));
  }

  private void fill(CrdtKey key, IntFunction<Update> updates) {
    for (int i = 0; i < elements; i++) {
      write(key, updates.apply(i));
    }
  }

  private StepResult write(CrdtKey key, Update update) {
    StepResult result =
        node.operations().change(key, update).toCompletableFuture().join();
    if (result instanceof StepResult.Refused refusal) {
      throw new IllegalStateException(refusal.refused().message());
    }
    return result;
  }
}
