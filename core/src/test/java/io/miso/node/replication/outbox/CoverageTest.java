package io.miso.node.replication.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class CoverageTest {
  private final Coverage coverage = new Coverage();

  @Test
  void functionIsCovered_onceACatchUpAfterTheCommitCompletes() {
    coverage.queuing("f").accept(true);
    Runnable completed = coverage.catchingUp("f");
    assertThat(coverage.covers("f")).isFalse();

    completed.run();

    assertThat(coverage.covers("f")).isTrue();
    assertThat(coverage.covers("g")).isFalse();
  }

  @Test
  void catchUpThatStartedBeforeTheCommit_provesNothing() {
    Consumer<Boolean> committed = coverage.queuing("f");
    Runnable completed = coverage.catchingUp("f");
    committed.accept(true);

    completed.run();

    assertThat(coverage.covers("f")).isFalse();
  }

  @Test
  void catchUpAfterAFailedCommit_provesNothing() {
    coverage.queuing("f").accept(false);

    coverage.catchingUp("f").run();

    assertThat(coverage.covers("f")).isFalse();
  }

  @Test
  void catchUpFromBeforeAnInterruption_provesNothing() {
    coverage.queuing("f").accept(true);
    Runnable completed = coverage.catchingUp("f");
    coverage.end("f");
    coverage.queuing("f").accept(true);

    completed.run();

    assertThat(coverage.covers("f")).isFalse();
  }
}
