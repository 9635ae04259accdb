package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Records what an outbox reports. */
public final class RecordedLosses implements Outbox.Listener {
  public final List<String> overflowed = new ArrayList<>();
  public final List<String> givenUp = new ArrayList<>();
  public final List<CrdtKey> refused = new ArrayList<>();

  /** The latest version of each whole state that the peer has acknowledged. */
  public final Map<CrdtKey, Long> versions = new HashMap<>();

  @Override
  public void overflowed(String function) {
    overflowed.add(function);
  }

  @Override
  public void gaveUp(String function) {
    givenUp.add(function);
  }

  @Override
  public void refused(CrdtKey key) {
    refused.add(key);
  }

  @Override
  public void has(CrdtKey key, long version, long asOfMs) {
    versions.put(key, version);
  }
}
