package io.miso.node.membership.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.GCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.runtime.SimulatedRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A previous identity with more states than one part holds. Peers have all but the first and the last. */
final class ReturnInPartsCoreTest implements Present {
  private static final int STATES = 20_010;
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final Crdt<?> STATE =
      GCounter.empty().add(new ReplicaId(1, 1, 1), 1).state();

  private final CompletableFuture<Integer> answer = new CompletableFuture<>();
  private boolean isOutdated;
  private int read;
  private int asked;
  private int joined;

  @TempDir
  Path directory;

  @Test
  void eachPart_isReadAfterThePreviousOne_andHasItsOwnFile() throws IOException {
    start();
    assertThat(read).isLessThan(STATES);

    answer.complete(0);

    assertThat(asked).isEqualTo(1);
    assertThat(joined).isEqualTo(STATES - 2);
    assertThat(linesPerFile()).containsExactly(1, 1);
  }

  @Test
  void outdatedNode_exportsAStateThatPeersLack_althoughTheyHaveTheCrdt() throws IOException {
    isOutdated = true;
    start();

    answer.complete(0);

    assertThat(joined).isEqualTo(STATES - 3);
    assertThat(linesPerFile()).containsExactly(2, 1);
  }

  @Test
  void nodeThatLeaves_exportsAllParts() throws IOException {
    start().tell(ReturnCore::leave);

    assertThat(linesPerFile()).containsExactly(20_000, 10);
  }

  private SimulatedRunner<Consumer<ReturnCore>> start() {
    Iterable<Map.Entry<CrdtKey, Crdt<?>>> held =
        () -> IntStream.range(0, STATES).mapToObj(this::read).iterator();
    return SimulatedRunner.start(
        (delayMs, action) -> {},
        ReturnCore.of(TestNodes.id(1), isOutdated, held, directory, () -> 1_000, this));
  }

  private Map.Entry<CrdtKey, Crdt<?>> read(int number) {
    read++;
    return Map.entry(new CrdtKey(OBJECT, "n" + number, CrdtType.GCOUNTER), STATE);
  }

  private List<Integer> linesPerFile() throws IOException {
    List<Integer> lines = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted().toList()) {
        lines.add(Files.readAllLines(file).size());
      }
    }
    return lines;
  }

  @Override
  public boolean hearsOthers() {
    return true;
  }

  @Override
  public CompletionStage<Integer> ask(ObjectKey object) {
    asked++;
    return answer;
  }

  @Override
  public boolean hasFromOthers(CrdtKey key) {
    return !key.name().equals("n0") && !key.name().equals("n" + (STATES - 1));
  }

  @Override
  public boolean hasOtherHolders(CrdtKey key) {
    return true;
  }

  @Override
  public boolean includes(CrdtKey key, Crdt<?> state) {
    return hasFromOthers(key) && !key.name().equals("n1");
  }

  @Override
  public void join(CrdtKey key, Crdt<?> state, Runnable done) {
    joined++;
    done.run();
  }
}
