package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.DeletionQuestion;
import io.miso.node.engine.table.Replication.FetchEnd;
import io.miso.node.engine.tombstone.Deletions;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The questions of one fetch of deletions, and the union of their answers. Thread-safe. */
final class DeletionFetch implements FetchEnd {
  private final Map<FetchTarget, DeletionQuestion> questions;
  private final Consumer<Deletions> end;
  private Deletions found;

  /** @param asksAll false if a node that holds the name gets no question */
  DeletionFetch(
      Map<FetchTarget, DeletionQuestion> questions, boolean asksAll, Consumer<Deletions> end) {
    this.questions = questions;
    this.end = end;
    this.found = Deletions.NONE.completeOnlyIf(asksAll);
  }

  @Nullable
  DeletionQuestion questionFor(FetchTarget peer) {
    return questions.get(peer);
  }

  synchronized void add(Deletions answer) {
    found = found.and(answer);
  }

  private synchronized Deletions found() {
    return found;
  }

  @Override
  public void run() {
    end.accept(found());
  }

  @Override
  public void unanswered() {
    end.accept(found().completeOnlyIf(false));
  }
}
