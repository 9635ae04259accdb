package io.miso.node.session;

import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.grpc.session.v1.Difference;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Result;
import io.miso.node.engine.read.DifferencePart;
import io.miso.node.engine.read.DifferenceSink;
import io.miso.node.operation.OperationResult;
import io.miso.node.session.frame.ResultCodec;
import io.miso.node.session.frame.Tellings.Telling;
import io.miso.node.session.frame.Values;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes differences in parts of a limited size. The value of a field that does not fit into one part continues in the following ones. */
final class DifferenceEncoder implements DifferenceSink {
  /** The encoding overhead of an element or field. */
  private static final int ITEM_BYTES = 6;

  /** A field that is sent in parts, and the remainder of its value. */
  private record Begun(io.miso.grpc.session.v1.Field field, Telling value) {}

  private final int maxBytes;
  private Difference.Builder part = Difference.newBuilder();
  private long bytes;
  private @Nullable Begun begun;

  DifferenceEncoder(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Encodes a part whose size the primary has limited. */
  static Difference encode(DifferencePart relayed) {
    DifferenceEncoder encoder = new DifferenceEncoder(Integer.MAX_VALUE);
    relayed.writeTo(encoder);
    return encoder.take();
  }

  @Override
  public void begin() {
    part.setBeginning(true);
  }

  @Override
  public boolean element(Value element, boolean isPresent) {
    io.miso.grpc.session.v1.Value encoded = Values.encode(element);
    if (!reserve(encoded.getSerializedSize() + ITEM_BYTES)) {
      return false;
    }
    if (isPresent) {
      part.addAdded(encoded);
    } else {
      part.addRemoved(encoded);
    }
    return true;
  }

  @Override
  public boolean field(Field name, @Nullable OperationResult value) {
    io.miso.grpc.session.v1.Field field = ResultCodec.encode(name);
    if (value != null) {
      return addChanged(field, new Telling(value));
    }
    boolean fits = reserve(field.getSerializedSize() + ITEM_BYTES);
    if (fits) {
      part.addRemovedFields(field);
    }
    return fits;
  }

  private boolean addChanged(io.miso.grpc.session.v1.Field field, Telling value) {
    Result whole = value.whole(maxBytes);
    Entry entry = whole == null ? null : entry(field, whole);
    if (!reserve(entry == null ? maxBytes : entry.getSerializedSize() + ITEM_BYTES)) {
      return false;
    }
    if (entry == null) {
      begun = new Begun(field, value);
      continueField();
    } else {
      part.addChangedFields(entry);
    }
    return true;
  }

  /** Returns true if the previous part ended inside a field. */
  boolean isInsideField() {
    return begun != null;
  }

  /** Fills the part with more of the unfinished field. */
  void continueField() {
    Begun rest = Objects.requireNonNull(begun);
    part.addChangedFields(entry(rest.field(), rest.value().next(maxBytes)))
        .setFieldUnfinished(!rest.value().isOver());
    begun = rest.value().isOver() ? null : rest;
  }

  /** Returns the part, which may be empty, and starts the next. */
  Difference take() {
    Difference taken = part.build();
    part = Difference.newBuilder();
    bytes = 0;
    return taken;
  }

  /** An item larger than a part gets a part of its own. */
  private boolean reserve(int more) {
    if (bytes > 0 && bytes + more > maxBytes) {
      return false;
    }
    bytes += more;
    return true;
  }

  private static Entry entry(io.miso.grpc.session.v1.Field field, Result value) {
    return Entry.newBuilder().setField(field).setValue(value).build();
  }
}
