package io.miso.node.relay;

import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CallResult;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.engine.read.DifferenceSink;
import io.miso.node.operation.OperationResult;
import org.jspecify.annotations.Nullable;

/** Encodes one part of the differences of a set or hash. An item larger than a part gets a part of its own. */
final class DifferenceWriter implements DifferenceSink {
  /** Also covers the overhead of an item in a session, whose frame takes the part whole. */
  private static final int ITEM_BYTES = 16;

  private final CallResult.Builder part =
      CallResult.newBuilder().setKind(CallResult.Kind.DIFFERENCE);
  private final AnswerWriter values = new AnswerWriter(0, Long.MAX_VALUE);
  private long bytes;

  @Override
  public void begin() {
    part.setIsBeginning(true);
  }

  @Override
  public boolean element(Value element, boolean isPresent) {
    var encoded = ValueCodec.encode(element);
    if (!reserve(encoded.getSerializedSize())) {
      return false;
    }
    if (isPresent) {
      part.addValues(encoded);
    } else {
      part.addRemoved(encoded);
    }
    return true;
  }

  @Override
  public boolean field(Field field, @Nullable OperationResult value) {
    CallResult entry = (value == null ? values.done() : value.accept(values))
        .setField(PartCodec.encode(field))
        .build();
    boolean fits = reserve(entry.getSerializedSize());
    if (fits) {
      part.addEntries(entry);
    }
    return fits;
  }

  CallResult finish(boolean isUnfinished) {
    return part.setIsUnfinished(isUnfinished).build();
  }

  private boolean reserve(int size) {
    if (bytes > 0 && bytes + size + ITEM_BYTES > LocalPages.FULL_BYTES) {
      return false;
    }
    bytes += size + ITEM_BYTES;
    return true;
  }
}
