package io.miso.node.trigger;

import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.crdt.Dot;
import io.miso.grpc.node.v1.DeadLetter;
import io.miso.grpc.replication.v1.StoredDeadLetter;
import io.miso.grpc.replication.v1.TriggerDefinition;
import org.jspecify.annotations.Nullable;

/**
 * A dead letter. It refers to its entry or key, and has no copy of the data.
 *
 * @param dot null if the event is about a state
 * @param version that of the trigger's definition at the last attempt
 */
record Letter(DeadLetter details, @Nullable Dot dot, long version) {
  /** The limit per trigger. Beyond it, a rejected event stays in front of its key. */
  static final int MAX_LETTERS = 1_000;

  Key key() {
    return new Key(details.getObjectId(), details.getName());
  }

  boolean isDiscarded(TriggerDefinition definition) {
    return version < definition.getDiscardVersion();
  }

  /** Returns true if an operator has asked to retry or discard this letter. */
  boolean isDue(TriggerDefinition definition) {
    return version < definition.getRetryVersion() || isDiscarded(definition);
  }

  byte[] encode() {
    StoredDeadLetter.Builder encoded =
        StoredDeadLetter.newBuilder().setLetter(details).setVersion(version);
    if (dot != null) {
      encoded.setDot(Receipt.numbers(dot.replica(), dot.sequence(), dot.sequence()));
    }
    return encoded.build().toByteArray();
  }

  static Letter decode(byte[] bytes) throws InvalidProtocolBufferException {
    StoredDeadLetter encoded = StoredDeadLetter.parseFrom(bytes);
    return new Letter(
        encoded.getLetter(),
        encoded.hasDot()
            ? new Dot(Receipt.writer(encoded.getDot()), encoded.getDot().getFirst())
            : null,
        encoded.getVersion());
  }
}
