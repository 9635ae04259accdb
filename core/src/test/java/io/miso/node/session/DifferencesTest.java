package io.miso.node.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.ORSet;
import io.miso.grpc.session.v1.Difference;
import io.miso.node.operation.Watched.Since;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DifferencesTest {
  @ParameterizedTest
  @CsvSource({"1, 20001", "1000000000000, 1"})
  void massRemoval_startsAgain_withoutVisitingAllItems(long weight, int visits) {
    MassRemoval differences = new MassRemoval(weight);
    differences.next(new Since(null, ORSet.empty()));

    assertThat(differences.next(new Since(ORSet.empty(), ORSet.empty())).getBeginning())
        .isTrue();
    assertThat(differences.visits).isEqualTo(visits);
  }

  private static final class MassRemoval extends Differences<Integer> {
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
    boolean add(Difference.Builder told, Crdt<?> state, Integer item) {
      return true;
    }
  }
}
