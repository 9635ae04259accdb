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

/** Operations as the protocol has them. */
public final class OperationCodec {

  private OperationCodec() {}

  public static Operation encode(Op op) {
    Operation.Builder operation = Operation.newBuilder();
    if (op instanceof Op.Add add) {
      operation.setAdd(add.amount());
    } else if (op instanceof Op.Read read && read.what() instanceof Op.What.End) {
      ReadEnd.Builder end = ReadEnd.newBuilder();
      read.path().forEach(field -> end.addPath(field(field)));
      operation.setReadEnd(end);
    } else if (op instanceof Op.Read read) {
      operation.setRead(read(read));
    } else if (op instanceof Op.AddElement add) {
      operation.setAddElement(ElementCodec.encode(add.element()));
    } else if (op instanceof Op.RemoveElement remove) {
      operation.setRemoveElement(ElementCodec.encode(remove.element()));
    } else if (op instanceof Op.Assign assign) {
      operation.setAssign(ElementCodec.encode(assign.value()));
    } else if (op instanceof Op.Enable enable) {
      operation.setEnable(enable.enabled());
    } else if (op instanceof Op.UpdateField update) {
      operation.setUpdateField(UpdateField.newBuilder()
          .setField(field(update.field()))
          .setOperation(encode(update.op())));
    } else if (op instanceof Op.RemoveKey remove) {
      operation.setRemoveKey(ElementCodec.encode(remove.key()));
    } else if (op instanceof Op.Transfer transfer) {
      operation.setTransfer(
          Transfer.newBuilder().setToNodeId(transfer.toNodeId()).setAmount(transfer.amount()));
    } else if (op instanceof Op.Expire end) {
      operation.setExpire(end(end));
    } else if (op instanceof Op.Lasting lasting) {
      operation.setLasting(
          Lasting.newBuilder().setOperation(encode(lasting.op())).setEnd(end(lasting.end())));
    } else if (op instanceof Op.ReadRights) {
      operation.setReadRights(ReadRights.getDefaultInstance());
    } else if (op instanceof Op.Delete) {
      operation.setDelete(Delete.getDefaultInstance());
    } else {
      throw new IllegalArgumentException("unknown operation: " + op);
    }
    return operation.build();
  }

  /** Operations that are applied all or none. */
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

  private static Read read(Op.Read asked) {
    Read.Builder read = Read.newBuilder();
    asked.path().forEach(field -> read.addPath(field(field)));
    if (asked.what() instanceof Op.What.Contains contains) {
      read.setContains(ElementCodec.encode(contains.element()));
    } else if (asked.what() instanceof Op.What.Count) {
      read.setCount(Count.getDefaultInstance());
    } else if (asked.what() instanceof Op.What.Range range) {
      read.setRange(range(range));
    } else if (!(asked.what() instanceof Op.What.Whole)) {
      throw new IllegalArgumentException("unknown read: " + asked.what());
    }
    return read.build();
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
