package io.miso.node.trigger;

import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.crdt.CausalContext;
import io.miso.crdt.DotRange;
import io.miso.crdt.LogProgress;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.RetiredWriters;
import io.miso.grpc.replication.v1.TriggerReceipt;
import io.miso.grpc.replication.v1.WriterNumbers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A trigger's progress on one key. It refers to no node's commit numbers, so every node of the site can continue from it.
 *
 * @param fingerprint of the last delivered {@link KeyState}; 0 if there is none, or if it is unknown which was the last
 * @param content that state's {@link KeyState#content}; 0 if the receiver may have another value
 * @param hasValue true if the receiver may think that the key has a value
 * @param keyIsGone true if the key no longer exists
 */
record Receipt(
    long fingerprint, long content, boolean hasValue, LogProgress log, boolean keyIsGone) {
  static final Receipt NONE = new Receipt(0, 0, false, LogProgress.NONE, false);

  Receipt with(KeyState state, long salt) {
    return new Receipt(
        state.fingerprint(), state.content(salt), state.value() != null, log, keyIsGone);
  }

  Receipt with(LogProgress next) {
    return new Receipt(fingerprint, content, hasValue, next, keyIsGone);
  }

  Receipt withoutContent() {
    return new Receipt(fingerprint, 0, hasValue, log, keyIsGone);
  }

  Receipt expiring(boolean isGone) {
    return new Receipt(fingerprint, content, hasValue, log, isGone);
  }

  /** Merges the receipts of two nodes that delivered at the same time. If their states differ, the latest one is due again. */
  Receipt merge(Receipt other) {
    return new Receipt(
        fingerprint == other.fingerprint ? fingerprint : 0,
        content == other.content ? content : 0,
        hasValue || other.hasValue,
        log.merge(other.log),
        keyIsGone && other.keyIsGone);
  }

  byte[] encode() {
    TriggerReceipt.Builder encoded = TriggerReceipt.newBuilder()
        .setFingerprint(fingerprint)
        .setContent(content)
        .setHasValue(hasValue)
        .setExpires(keyIsGone);
    log.passed()
        .forEachRange((writer, first, last) -> encoded.addPassed(numbers(writer, first, last)));
    log.kept().forEachRange((writer, first, last) -> encoded.addKept(numbers(writer, first, last)));
    new TreeMap<>(log.counts())
        .forEach(
            (writer, count) -> encoded.addCounts(numbers(writer, count.run(), count.entries())));
    log.retired().latest().forEach(writer -> encoded.addRetired(numbers(writer, 0, 0)));
    return encoded.build().toByteArray();
  }

  static Receipt decode(byte[] bytes) throws InvalidProtocolBufferException {
    TriggerReceipt encoded = TriggerReceipt.parseFrom(bytes);
    Map<ReplicaId, LogProgress.Count> counts = new HashMap<>();
    encoded
        .getCountsList()
        .forEach(each ->
            counts.put(writer(each), new LogProgress.Count(each.getFirst(), each.getSecond())));
    return new Receipt(
        encoded.getFingerprint(),
        encoded.getContent(),
        encoded.getHasValue(),
        new LogProgress(
            dots(encoded.getPassedList()),
            dots(encoded.getKeptList()),
            counts,
            RetiredWriters.NONE.plus(
                encoded.getRetiredList().stream().map(Receipt::writer).toList())),
        encoded.getExpires());
  }

  private static CausalContext dots(List<WriterNumbers> ranges) {
    return CausalContext.ofRanges(ranges.stream()
        .map(each -> new DotRange(writer(each), each.getFirst(), each.getSecond()))
        .toList());
  }

  static WriterNumbers numbers(ReplicaId writer, long first, long second) {
    return WriterNumbers.newBuilder()
        .setNodeHigh(writer.nodeHigh())
        .setNodeLow(writer.nodeLow())
        .setBirth(writer.birth())
        .setFirst(first)
        .setSecond(second)
        .build();
  }

  static ReplicaId writer(WriterNumbers encoded) {
    return new ReplicaId(encoded.getNodeHigh(), encoded.getNodeLow(), encoded.getBirth());
  }
}
