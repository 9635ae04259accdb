package io.miso.node.relay;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.grpc.replication.v1.CallField;
import io.miso.grpc.replication.v1.CallItem;
import io.miso.grpc.replication.v1.CallKey;
import io.miso.grpc.replication.v1.CallRefusal;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Outcome.Refused;
import java.util.Collection;
import java.util.List;

/** Encodes the parts that calls and results share. All decoders of this package throw {@link IllegalArgumentException} for malformed input. */
final class PartCodec {
  private PartCodec() {}

  static List<CallKey> encode(Collection<CrdtKey> keys) {
    return keys.stream()
        .map(key -> CallKey.newBuilder()
            .setName(key.name())
            .setType(key.type().number())
            .build())
        .toList();
  }

  static List<CrdtKey> decode(ObjectKey object, List<CallKey> keys) {
    return keys.stream()
        .map(key -> new CrdtKey(object, key.getName(), CrdtType.ofNumber(key.getType())))
        .toList();
  }

  static CallField encode(Field field) {
    return CallField.newBuilder()
        .setKey(ValueCodec.encode(field.key()))
        .setType(field.type().number())
        .build();
  }

  static Field decode(CallField field) {
    return new Field(ValueCodec.decode(field.getKey()), CrdtType.ofNumber(field.getType()));
  }

  static CallItem encode(Item item) {
    return CallItem.newBuilder()
        .setElement(ValueCodec.encode(item.element()))
        .setScore(item.score())
        .setId(item.id())
        .setRank(item.rank())
        .build();
  }

  static Item decode(CallItem item) {
    return new Item(
        ValueCodec.decode(item.getElement()), item.getScore(), item.getId(), item.getRank());
  }

  static CallRefusal.Builder encode(Refused refused) {
    return CallRefusal.newBuilder()
        .setReason(refused.reason().name())
        .setField(refused.field())
        .setMessage(refused.message());
  }

  static Refused decode(CallRefusal refusal) {
    return new Refused(
        Reason.valueOf(refusal.getReason()), refusal.getField(), refusal.getMessage());
  }

  /** Returns a list after checking its size. */
  static <T> List<T> exactly(int size, List<T> list) {
    if (list.size() != size) {
      throw new IllegalArgumentException("expected " + size + " elements, not " + list.size());
    }
    return list;
  }

  static <T> T only(List<T> list) {
    return exactly(1, list).get(0);
  }
}
