package io.miso.node.replication.log;

import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.node.codec.record.Encodable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.journal.JournalEntry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Encodes the states that one peer gets outside the log, in the format of the log. A record is copied without being decoded. */
public final class OutgoingStates {

  private static final class OfFunction {
    private final JournalEntry entry = new JournalEntry();
    private int count;
  }

  private final Map<String, OfFunction> functions = new LinkedHashMap<>(2);

  /** Adds a state, or a delta if it is not full. */
  public OutgoingStates add(CrdtKey key, Encodable state, boolean isFull) {
    OfFunction states =
        functions.computeIfAbsent(key.object().function(), same -> new OfFunction());
    states.entry.addForPeers(key, state, isFull);
    states.count++;
    return this;
  }

  /** Returns one message per function, each with its states in the order in which they were added. */
  public List<EncodedStates> encode() {
    List<EncodedStates> encoded = new ArrayList<>(functions.size());
    for (OfFunction states : functions.values()) {
      encoded.add(LogCodec.toMessage(states.entry, states.count));
    }
    return encoded;
  }
}
