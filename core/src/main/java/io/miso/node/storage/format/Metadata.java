package io.miso.node.storage.format;

import com.google.protobuf.CodedInputStream;
import io.miso.grpc.replication.v1.FunctionTable;
import io.miso.grpc.replication.v1.StoredVoter;
import io.miso.grpc.storage.v1.NodeRecord;
import io.miso.grpc.storage.v1.StoredHistory;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import io.miso.node.storage.store.Loss;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The node's own records. Each is stored twice, behind the number of the commit that wrote it.
 *
 * @param node the default instance if the store is new
 */
public record Metadata(Head head, NodeRecord node, FunctionTable functions) {
  public static final int FORMAT = 4;

  /** Reads the newer copy of each record. */
  public static Metadata read(KeyValueStore store) throws IOException {
    byte[] node = read(store, Keys.Meta.NODE);
    NodeRecord identity =
        node == null ? NodeRecord.getDefaultInstance() : NodeRecord.parseFrom(node);
    requireFormat(identity, FORMAT);
    // Release 0.4 does not maintain the history, and removes it from the node's record.
    byte[] history = identity.hasHistory() ? read(store, Keys.Meta.HISTORY) : null;
    if (history != null) {
      identity =
          identity.toBuilder().mergeHistory(StoredHistory.parseFrom(history)).build();
    }
    byte[] voter = identity.hasVoter() ? read(store, Keys.Meta.VOTER) : null;
    if (voter != null) {
      identity = identity.toBuilder().setVoter(StoredVoter.parseFrom(voter)).build();
    }
    byte[] head = read(store, Keys.Meta.HEAD);
    byte[] functions = read(store, Keys.Meta.FUNCTIONS);
    return new Metadata(
        head == null ? Head.INITIAL : Head.decode(head),
        identity,
        functions == null
            ? FunctionTable.getDefaultInstance()
            : FunctionTable.parseFrom(functions));
  }

  public static void requireFormat(NodeRecord node, int latest) throws IOException {
    if (node.getFormat() > latest) {
      throw new IOException("it was written by a newer release in format " + node.getFormat()
          + "; this release reads formats up to " + FORMAT);
    }
  }

  /** Returns true if both copies of a record may be missing or out of date. */
  public static boolean isLost(KeyValueStore store, Loss loss) throws IOException {
    for (Keys.Meta record : Keys.Meta.values()) {
      boolean intact = false;
      for (byte[] key : record.keys()) {
        intact |= !loss.covers(key) || (!loss.mayBeOutdated(key) && store.get(key) != null);
      }
      if (!intact && isInUse(store, record)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isInUse(KeyValueStore store, Keys.Meta record) throws IOException {
    return switch (record) {
      case HISTORY -> read(store).node.hasHistory();
      case VOTER -> read(store).node.hasVoter();
      default -> true;
    };
  }

  public Metadata withCommit(long commit) {
    return new Metadata(
        new Head(
            commit,
            head.firstEntry(),
            head.nextEntry(),
            head.births(),
            head.stamp(),
            head.writersFrom(),
            head.incomplete()),
        node,
        functions);
  }

  public boolean hasIdentity() {
    return !node.getNodeId().isEmpty();
  }

  /**
   * Adds the head to a batch, and the other records if they have changed.
   *
   * @param stored the records in the store; null to write all records
   */
  public void write(@Nullable Metadata stored, Batch batch) {
    put(Keys.Meta.HEAD, head.encode(), batch);
    if (stored == null || !node.equals(stored.node)) {
      writeNode(stored == null ? NodeRecord.getDefaultInstance() : stored.node, batch);
    }
    if (stored == null || !stored.hasIdentity() || !functions.equals(stored.functions)) {
      put(Keys.Meta.FUNCTIONS, functions.toByteArray(), batch);
    }
  }

  /** A hub's history is large and changes rarely, so it has its own key. Only its deliveries, which change as often as the positions, stay beside them. A voter's state has its own key too. */
  private void writeNode(NodeRecord stored, Batch batch) {
    NodeRecord.Builder rest = node.toBuilder();
    if (node.hasHistory()) {
      rest.setHistory(
          StoredHistory.newBuilder().addAllDeliveries(node.getHistory().getDeliveriesList()));
      StoredHistory history = historyWithoutDeliveries(node);
      if (!stored.hasHistory()
          || stored.getIncarnation() != node.getIncarnation()
          || !history.equals(historyWithoutDeliveries(stored))) {
        put(Keys.Meta.HISTORY, history.toByteArray(), batch);
      }
    }
    if (node.hasVoter()) {
      rest.setVoter(StoredVoter.getDefaultInstance());
      if (!node.getVoter().equals(stored.getVoter())) {
        put(Keys.Meta.VOTER, node.getVoter().toByteArray(), batch);
      }
    }
    put(Keys.Meta.NODE, rest.build().toByteArray(), batch);
  }

  private static StoredHistory historyWithoutDeliveries(NodeRecord node) {
    return node.getHistory().toBuilder().clearDeliveries().build();
  }

  private void put(Keys.Meta record, byte[] content, Batch batch) {
    byte[] value = new RecordBuffer(content.length + 16)
        .putVarint(head.commit())
        .putBytes(content)
        .toArray();
    record.keys().forEach(key -> batch.put(key, value));
  }

  private static byte @Nullable [] read(KeyValueStore store, Keys.Meta record) throws IOException {
    byte[] newest = null;
    long newestCommit = -1;
    for (byte[] key : record.keys()) {
      byte[] value = store.get(key);
      if (value != null) {
        CodedInputStream in = CodedInputStream.newInstance(value);
        long commit = in.readRawVarint64();
        if (commit > newestCommit) {
          newestCommit = commit;
          newest = in.readByteArray();
        }
      }
    }
    return newest;
  }
}
