package io.miso.node.codec.record;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Crdt;
import java.io.IOException;

/** A state with its type, as {@link StateEncoder} encodes it for this process alone. It is the end of an array, and immutable. */
public final class PackedState {
  private final byte[] bytes;
  private final int start;

  /** Refers to a state that {@link #appendTo} has written. */
  public PackedState(byte[] bytes, int start) {
    this.bytes = bytes;
    this.start = start;
  }

  public static PackedState of(Crdt<?> state) {
    return new PackedState(StateEncoder.encode(state), 0);
  }

  public Crdt<?> decode() {
    try {
      CodedInputStream in = open();
      return EncodedState.ofPacked(in, bytes).decode(in);
    } catch (IOException e) {
      throw new AssertionError("cannot decode a state that this node encoded", e);
    }
  }

  /** Reads only the header. */
  EncodedState header() {
    try {
      return EncodedState.ofPacked(open(), bytes);
    } catch (IOException e) {
      throw new AssertionError("cannot read a header that this node encoded", e);
    }
  }

  private CodedInputStream open() throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    in.skipRawBytes(start);
    return in;
  }

  /** Copies the bytes, which must be the last ones in the buffer. */
  public void appendTo(RecordBuffer out) {
    out.putRaw(bytes, start);
  }
}
