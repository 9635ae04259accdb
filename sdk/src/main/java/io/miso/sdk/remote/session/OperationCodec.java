package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.BatchOperation;
import io.miso.grpc.session.v1.Count;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Delete;
import io.miso.grpc.session.v1.Expire;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.Lasting;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Range;
import io.miso.grpc.session.v1.Read;
import io.miso.grpc.session.v1.ReadEnd;
import io.miso.grpc.session.v1.ReadRights;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Transfer;
import io.miso.grpc.session.v1.UpdateField;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Op;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import java.util.List;

/** Encodes operations for the session protocol. */
public final class OperationCodec {

  private OperationCodec() {}

  public static Operation encode(Op op) {
    Operation.Builder operation = Operation.newBuilder();
    Operation.Builder encoded = switch (op.kind()) {
      case READ -> read((Op.Read) op, operation);
      case READ_RIGHTS -> operation.setReadRights(ReadRights.getDefaultInstance());
      case ADD -> operation.setAdd(((Op.Add) op).amount());
      case ADD_ELEMENT ->
        operation.setAddElement(ElementCodec.encode(((Op.AddElement) op).element()));
      case REMOVE_ELEMENT ->
        operation.setRemoveElement(ElementCodec.encode(((Op.RemoveElement) op).element()));
      case ASSIGN -> operation.setAssign(ElementCodec.encode(((Op.Assign) op).value()));
      case ENABLE -> operation.setEnable(((Op.Enable) op).enabled());
      case UPDATE_FIELD -> {
        Op.UpdateField update = (Op.UpdateField) op;
        yield operation.setUpdateField(UpdateField.newBuilder()
            .setField(field(update.field()))
            .setOperation(encode(update.op())));
      }
      case REMOVE_KEY -> operation.setRemoveKey(ElementCodec.encode(((Op.RemoveKey) op).key()));
      case TRANSFER -> {
        Op.Transfer transfer = (Op.Transfer) op;
        yield operation.setTransfer(
            Transfer.newBuilder().setToNodeId(transfer.toNodeId()).setAmount(transfer.amount()));
      }
      case DELETE -> operation.setDelete(Delete.getDefaultInstance());
      case EXPIRE -> operation.setExpire(end((Op.Expire) op));
      case WITH_TTL -> {
        Op.Lasting lasting = (Op.Lasting) op;
        yield operation.setLasting(
            Lasting.newBuilder().setOperation(encode(lasting.op())).setEnd(end(lasting.end())));
      }
    };
    return encoded.build();
  }

  /** Encodes an atomic batch. */
  public static Request.Builder encode(String objectId, List<Binding.Part> parts) {
    Batch.Builder batch = Batch.newBuilder().setObjectId(objectId);
    parts.forEach(part -> batch.addOperations(BatchOperation.newBuilder()
        .setName(part.crdt().name())
        .setType(type(part.crdt().kind()))
        .setOperation(encode(part.op()))));
    return Request.newBuilder().setBatch(batch);
  }

  static CrdtType type(CrdtKind kind) {
    return CrdtType.valueOf(kind.name());
  }

  /** @throws ProtocolFault if this SDK does not know the type */
  static CrdtKind kind(CrdtType type) {
    if (type == CrdtType.CRDT_TYPE_UNSPECIFIED || type == CrdtType.UNRECOGNIZED) {
      throw new ProtocolFault("unknown CRDT type; upgrade the SDK");
    }
    return CrdtKind.valueOf(type.name());
  }

  private static Field field(Op.Field field) {
    return Field.newBuilder()
        .setKey(ElementCodec.encode(field.key()))
        .setType(type(field.kind()))
        .build();
  }

  private static Expire.Builder end(Op.Expire end) {
    return Expire.newBuilder().setAfterMs(end.afterMs()).setAtMs(end.atMs());
  }

  private static Operation.Builder read(Op.Read asked, Operation.Builder operation) {
    Read.Builder read = Read.newBuilder();
    asked.path().forEach(field -> read.addPath(field(field)));
    Op.What what = asked.what();
    return switch (what.kind()) {
      case WHOLE -> operation.setRead(read);
      case CONTAINS ->
        operation.setRead(
            read.setContains(ElementCodec.encode(((Op.What.Contains) what).element())));
      case COUNT -> operation.setRead(read.setCount(Count.getDefaultInstance()));
      case RANGE -> operation.setRead(read.setRange(range((Op.What.Range) what)));
      case EXPIRY -> operation.setReadEnd(ReadEnd.newBuilder().addAllPath(read.getPathList()));
    };
  }

  private static Range.Builder range(Op.What.Range asked) {
    Range.Builder range = Range.newBuilder().setPrefix(asked.prefix());
    if (asked.from() != null) {
      range.setFrom(ElementCodec.encode(asked.from()));
    }
    if (asked.until() != null) {
      range.setUntil(ElementCodec.encode(asked.until()));
    }
    return range;
  }
}
