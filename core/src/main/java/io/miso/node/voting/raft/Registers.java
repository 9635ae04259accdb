package io.miso.node.voting.raft;

import io.microraft.statemachine.StateMachine;
import io.miso.grpc.replication.v1.ArbiterEntries;
import io.miso.grpc.replication.v1.ArbiterEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replicated state machine. An {@link ArbiterEntry} is a compare-and-set, and a string reads that key. Both return the key's entry. */
final class Registers implements StateMachine {
  /** The operation with which a leader begins its term. */
  static final Object NEW_TERM = new Object();

  /** Not a setting, because all voters must decide alike. */
  private static final int MAX_KEYS = 10_000;

  private static final Logger LOG = LoggerFactory.getLogger(Registers.class);

  private final Map<String, ArbiterEntry> entries = new TreeMap<>();

  ArbiterEntry get(String key) {
    return entries.getOrDefault(key, ArbiterEntry.getDefaultInstance());
  }

  @Override
  public Object runOperation(long commitIndex, Object operation) {
    if (operation instanceof ArbiterEntry write) {
      compareAndSet(write);
      return get(write.getKey());
    }
    return operation instanceof String key ? get(key) : operation;
  }

  private void compareAndSet(ArbiterEntry write) {
    if (entries.size() >= MAX_KEYS && !entries.containsKey(write.getKey())) {
      LOG.error(
          "the voters cannot store '{}': they have reached their limit of {} functions",
          write.getKey(),
          MAX_KEYS);
    } else if (write.getVersion() == get(write.getKey()).getVersion() + 1) {
      entries.put(write.getKey(), write);
    }
  }

  @Override
  public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
    chunks.accept(ArbiterEntries.newBuilder().addAllEntries(entries.values()).build());
  }

  @Override
  public void installSnapshot(long commitIndex, List<Object> chunks) {
    entries.clear();
    ((ArbiterEntries) chunks.get(0))
        .getEntriesList()
        .forEach(entry -> entries.put(entry.getKey(), entry));
  }

  @Override
  public Object getNewTermOperation() {
    return NEW_TERM;
  }
}
