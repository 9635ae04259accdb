package io.miso.node;

import io.miso.node.actor.Life;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.Deadline;
import io.miso.node.operation.DeadlinePassedException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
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

  /** What is under a name, of whatever type; an empty name stands for all of the object. */
  CompletionStage<Integer> of(String name) {
    CrdtTable table = life.objects().table();
    return life.objects()
        .ensureRestored(object, name)
        .thenCompose(restored ->
            delete(name.isEmpty() ? table.ofObject(object) : table.ofName(object, name)));
  }

  private CompletionStage<Integer> delete(List<CrdtHandle> handles) {
    if (deadline.isPast(life.node().clock())) {
      return CompletableFuture.failedStage(new DeadlinePassedException());
    }
    ObjectChange change = new ObjectChange(life, operations);
    int live = 0;
    for (CrdtHandle handle : handles) {
      if (request != null && handle.sessions().answerTo(request) != null) {
        live++;
        continue;
      }
      Published now = handle.published().asOf(life.node().clock().millis());
      live += now.isLive() ? 1 : 0;
      // Otherwise it was already deleted or has expired.
      if (now.isLive() || now.isEmptyWithDeadline() || handle.isStarted()) {
        change.add(handle.key(), new Update.Delete(), request);
      }
    }
    int deleted = live;
    return change
        .done("the object was only partly deleted; repeat the deletion")
        .thenApply(done -> deleted);
  }
}
