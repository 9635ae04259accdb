package io.miso.node.codec.record;

import io.miso.crdt.Crdt;

/** A state, decoded or not, that can be written to a {@link RecordSequence}. */
public interface Encodable {

  void writeTo(RecordBuffer out, StateEncoder encoder);

  static Encodable of(Crdt<?> state) {
    return (out, encoder) -> encoder.write(out, state);
  }
}
