package io.miso.node.engine.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.Field;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Watched.Since;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DifferenceCursorTest {
  @ParameterizedTest
  @CsvSource({"1, 20001", "1000000000000, 1"})
  void massRemoval_startsAgain_withoutVisitingAllItems(long weight, int visits) {
    MassRemoval differences = new MassRemoval(weight);
    Beginnings sink = new Beginnings();
    differences.next(new Since(null, ORSet.empty()), sink);

    differences.next(new Since(ORSet.empty(), ORSet.empty()), sink);

    assertThat(sink.count).isEqualTo(2);
    assertThat(differences.visits).isEqualTo(visits);
  }

  private static final class MassRemoval extends DifferenceCursor<Integer> {
    private final long weight;
    private int visits;

    MassRemoval(long weight) {
      this.weight = weight;
    }

    @Override
    void forEachChanged(Crdt<?> before, Crdt<?> after, Consumer<Integer> action) {
      while (visits < 100_000) {
        action.accept(visits++);
      }
    }

    @Override
    long weight(Integer item) {
      return weight;
    }

    @Override
    List<Integer> ordered(Crdt<?> state) {
      return List.of();
    }

    @Override
    boolean shows(Crdt<?> state, Integer item) {
      return false;
    }

    @Override
    boolean add(DifferenceSink sink, Crdt<?> state, Integer item) {
      return true;
    }
  }

  private static final class Beginnings implements DifferenceSink {
    private int count;

    @Override
    public void begin() {
      count++;
    }

    @Override
    public boolean element(Value element, boolean isPresent) {
      return true;
    }

    @Override
    public boolean field(Field field, @Nullable OperationResult value) {
      return true;
    }
  }
}
