package io.miso.node;

import io.miso.node.actor.Life;
import io.miso.node.engine.Engine;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Update;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes CRDTs of an object, once peers were asked what they have of them; answers how many carried content. The deadline counts until it
 * begins, so that it is done as a whole or not at all.
 *
 * @param request which may have deleted some before this node was restarted; null where nobody asks again
 */
record Deletion(
    Life life,
    ObjectKey object,
    Deadline deadline,
    @Nullable SessionRequest request,
    LongAdder operations) {

  /** Deletes all types under a name, or the whole object if the name is empty. */
  CompletionStage<Integer> of(String name) {
    Engine engine = life.objects();
    return engine.ensureRestored(object, name).thenCompose(restored -> {
      if (name.isEmpty()
          || (engine.table().here(object, name).isEmpty()
              && engine.table().countEvicted(object) > 0)) {
        return engine.scan(() -> delete(name)).thenCompose(deleted -> deleted);
      }
      return delete(name);
    });
  }

  private CompletionStage<Integer> delete(String name) {
    if (deadline.isPast(life.node().clock())) {
      return CompletableFuture.failedStage(new DeadlinePassedException());
    }
    Set<CrdtKey> withContent = new HashSet<>();
    Set<CrdtKey> toDelete = new LinkedHashSet<>();
    Consumer<CrdtHandle> select = handle -> {
      SessionRecords records = handle.sessions();
      if (request != null && records != null && records.answerTo(request) != null) {
        withContent.add(handle.key());
        return;
      }
      Published now = handle.published().asOf(life.node().clock().millis());
      if (now.isLive()) {
        withContent.add(handle.key());
      }
      if (now.isLive() || now.isEmptyWithDeadline()) {
        toDelete.add(handle.key());
      }
    };
    CrdtTable table = life.objects().table();
    if (name.isEmpty()) {
      table.forEach(object, select);
    } else {
      table.ofName(object, name).forEach(select);
    }
    int deleted = withContent.size();
    return new ObjectChange(life.objects(), new Update.Delete(), request, operations)
        .applyTo(List.copyOf(toDelete), "the object was only partly deleted; repeat the deletion")
        .thenApply(done -> deleted);
  }
}
