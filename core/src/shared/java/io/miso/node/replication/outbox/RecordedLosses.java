package io.miso.node.replication.outbox;

import io.miso.node.operation.CrdtKey;
import java.util.ArrayList;
import java.util.List;

/** Records what an outbox reports. */
public final class RecordedLosses implements Outbox.Listener {
  public final List<String> overflowed = new ArrayList<>();
  public final List<String> givenUp = new ArrayList<>();
  public final List<CrdtKey> refused = new ArrayList<>();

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
}
