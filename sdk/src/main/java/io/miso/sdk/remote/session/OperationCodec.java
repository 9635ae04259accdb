package io.miso.sdk.remote.session;

import io.miso.grpc.session.v1.Append;
import io.miso.grpc.session.v1.Batch;
import io.miso.grpc.session.v1.BatchOperation;
import io.miso.grpc.session.v1.Count;
import io.miso.grpc.session.v1.CrdtType;
import io.miso.grpc.session.v1.Delete;
import io.miso.grpc.session.v1.Expire;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.Item;
import io.miso.grpc.session.v1.Lasting;
import io.miso.grpc.session.v1.Member;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.Pop;
import io.miso.grpc.session.v1.Push;
import io.miso.grpc.session.v1.Range;
import io.miso.grpc.session.v1.Read;
import io.miso.grpc.session.v1.ReadEnd;
import io.miso.grpc.session.v1.ReadRights;
import io.miso.grpc.session.v1.ReadVersion;
import io.miso.grpc.session.v1.Renewing;
import io.miso.grpc.session.v1.Request;
import io.miso.grpc.session.v1.Scored;
import io.miso.grpc.session.v1.Slice;
import io.miso.grpc.session.v1.Spread;
import io.miso.grpc.session.v1.Transfer;
import io.miso.grpc.session.v1.UpdateField;
import io.miso.sdk.Element;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.Condition;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.Forms;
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
        withVariants(operation, ((Op.AddElement) op).variants())
            .setAddElement(ElementCodec.encode(((Op.AddElement) op).element()));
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
      case ADD_NEW_ELEMENT ->
        withVariants(operation, ((Op.AddNewElement) op).variants())
            .setAddNewElement(ElementCodec.encode(((Op.AddNewElement) op).element()));
      case ASSIGN_IF_ABSENT ->
        operation.setAssignIfAbsent(ElementCodec.encode(((Op.AssignIfAbsent) op).value()));
      case READ_AND_RENEW -> {
        Op.ReadAndRenew renewal = (Op.ReadAndRenew) op;
        yield operation.setRenewing(Renewing.newBuilder()
            .setRead(encode(renewal.read()).getRead())
            .setEnd(end(renewal.end())));
      }
      case POP -> operation.setPop(Pop.newBuilder().setLast(((Op.Pop) op).last()));
      case SET_SCORE -> {
        Op.SetScore set = (Op.SetScore) op;
        yield operation.setSetScore(scored(set.member(), set.score()));
      }
      case ADD_SCORE -> {
        Op.AddScore add = (Op.AddScore) op;
        yield operation.setAddScore(scored(add.member(), add.amount()));
      }
      case PUSH -> {
        Op.Push push = (Op.Push) op;
        yield operation.setPush(Push.newBuilder()
            .setElement(ElementCodec.encode(push.element()))
            .setFront(push.front()));
      }
      case APPEND -> {
        Op.Append append = (Op.Append) op;
        yield operation.setAppend(Append.newBuilder()
            .setElement(ElementCodec.encode(append.element()))
            .setMaxLength(append.maxLength()));
      }
      case PATCH -> operation.setPatch(ElementCodec.encode(((Op.Patch) op).operations()));
      case REQUIRE -> operation.setCondition(condition(((Op.Require) op).condition()));
      case READ_VERSION -> operation.setReadVersion(ReadVersion.getDefaultInstance());
      case SPREAD ->
        operation.setSpread(Spread.newBuilder()
            .setMode(Spread.Mode.valueOf(((Op.Spread) op).mode().name())));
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

  private static io.miso.grpc.session.v1.Condition.Builder condition(Condition condition) {
    var encoded = io.miso.grpc.session.v1.Condition.newBuilder();
    if (condition instanceof Condition.Absent absent) {
      absent.path().forEach(field -> encoded.addPath(field(field)));
      return encoded.setAbsent(true);
    } else if (condition instanceof Condition.Equal equal) {
      equal.path().forEach(field -> encoded.addPath(field(field)));
      return encoded.setEqual(ElementCodec.encode(equal.value()));
    } else if (condition instanceof Condition.Preview preview) {
      preview.path().forEach(field -> encoded.addPath(field(field)));
      return encoded.setPreview(true);
    } else if (condition instanceof Condition.Unchanged unchanged) {
      return encoded.setVersion(unchanged.version());
    }
    return condition instanceof Condition.Once once
        ? encoded.setOnceTtlMs(once.ttlMs())
        : encoded.setPrimary(true);
  }

  private static Scored.Builder scored(Element member, double score) {
    return Scored.newBuilder().setMember(ElementCodec.encode(member)).setScore(score);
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
      case CONTAINS -> {
        Op.What.Contains contains = (Op.What.Contains) what;
        read.setContains(ElementCodec.encode(contains.element()));
        yield operation.setRead(withVariants(read, contains.variants()));
      }
      case AT -> operation.setRead(read.setAt(((Op.What.At) what).path()));
      case COUNT -> operation.setRead(read.setCount(Count.getDefaultInstance()));
      case RANGE -> operation.setRead(read.setRange(range((Op.What.Range) what)));
      case SLICE -> operation.setRead(read.setSlice(slice((Op.What.Slice) what)));
      case MEMBER -> {
        Op.What.Member member = (Op.What.Member) what;
        yield operation.setRead(read.setMember(Member.newBuilder()
            .setMember(ElementCodec.encode(member.member()))
            .setReverse(member.reverse())));
      }
      case EXPIRY -> operation.setReadEnd(ReadEnd.newBuilder().addAllPath(read.getPathList()));
    };
  }

  private static Operation.Builder withVariants(
      Operation.Builder operation, Forms.Variants variants) {
    if (!variants.isEmpty()) {
      operation.setVariants(variants.digits());
    }
    String more = variants.moreDigits();
    return more.isEmpty() ? operation : operation.setMoreVariants(more);
  }

  private static Read.Builder withVariants(Read.Builder read, Forms.Variants variants) {
    if (!variants.isEmpty()) {
      read.setVariants(variants.digits());
    }
    String more = variants.moreDigits();
    return more.isEmpty() ? read : read.setMoreVariants(more);
  }

  private static Range.Builder range(Op.What.Range asked) {
    Range.Builder range = Range.newBuilder()
        .setPrefix(asked.prefix())
        .setReverse(asked.reverse())
        .setLimit(asked.limit());
    if (asked.displacedTimes()) {
      range.setDisplacedTimes(true);
    }
    if (asked.from() != null) {
      range.setFrom(ElementCodec.encode(asked.from()));
    }
    if (asked.until() != null) {
      range.setUntil(ElementCodec.encode(asked.until()));
    }
    return range;
  }

  private static Slice.Builder slice(Op.What.Slice asked) {
    Slice.Builder slice = Slice.newBuilder()
        .setReverse(asked.reverse())
        .setOffset(asked.offset())
        .setLimit(asked.limit());
    if (asked.minScore() != null) {
      slice.setMinScore(asked.minScore());
    }
    if (asked.maxScore() != null) {
      slice.setMaxScore(asked.maxScore());
    }
    Op.What.Position after = asked.after();
    if (after != null) {
      Item.Builder item = slice.getAfterBuilder().setScore(after.score()).setId(after.id());
      if (after.member() != null) {
        item.setElement(ElementCodec.encode(after.member()));
      }
    }
    return slice;
  }
}
