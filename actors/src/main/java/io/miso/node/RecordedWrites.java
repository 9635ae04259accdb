package io.miso.node;

import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Steps;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes a resent write that this node has already applied. Only this node has recorded the result, so relaying the write to a new primary would apply it twice. A replica with
 * unconfirmed results stays in memory, so nothing here reads the disk. Thread-safe.
 */
record RecordedWrites(CrdtTable table) {
  boolean include(CrdtKey key, Steps steps) {
    return !steps.areLooks() && matches(table.here(key), records -> records.haveSomeOf(steps));
  }

  boolean include(CrdtKey key, @Nullable SessionRequest request) {
    return request != null && hasAnswer(table.here(key), request);
  }

  boolean include(List<BatchStep> batch) {
    return batch.stream().anyMatch(step -> include(step.key(), step.request()));
  }

  /** An empty name stands for the whole object. */
  boolean includeDeletion(ObjectKey object, String name, @Nullable SessionRequest request) {
    return request != null
        && (name.isEmpty() ? table.here(object) : table.here(object, name))
            .stream().anyMatch(replica -> hasAnswer(replica, request));
  }

  private static boolean hasAnswer(@Nullable CrdtHandle replica, SessionRequest request) {
    return matches(replica, records -> records.answerTo(request) != null);
  }

  private static boolean matches(@Nullable CrdtHandle replica, Predicate<SessionRecords> test) {
    SessionRecords records = replica == null ? null : replica.sessions();
    return records != null && test.test(records);
  }
}
