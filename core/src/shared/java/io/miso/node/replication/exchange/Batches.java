package io.miso.node.replication.exchange;

import io.miso.grpc.replication.v1.Batch;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.engine.table.Intake.Incoming;
import java.util.List;

/** Lets tests read a batch without regard to how its states are encoded. */
public final class Batches {

  private Batches() {}

  /** Returns a batch with the same states, all as plain updates with complete addresses. */
  public static Batch plain(Batch batch) {
    Batch.Builder plain = Frames.spelledOut(batch).toBuilder();
    try {
      List<List<Incoming>> parts = ReceivedBatch.decode(
              batch.toBuilder().clearUpdates().build(), Integer.MAX_VALUE)
          .parts();
      parts.forEach(part -> part.forEach(
          each -> plain.addUpdates(Frames.update(each.key(), each.state(), each.isFull()))));
    } catch (MalformedStateException e) {
      throw new AssertionError(e);
    }
    return plain.build();
  }
}
