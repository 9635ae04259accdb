package io.miso.node.relay;

import io.miso.crdt.DocumentPatch;
import io.miso.crdt.LogId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CallItem;
import io.miso.grpc.replication.v1.CallUpdate;
import io.miso.grpc.replication.v1.CallUpdate.Kind;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.Update;
import io.miso.node.operation.Variants;

/** Encodes the updates of relayed calls. */
final class UpdateCodec {
  private UpdateCodec() {}

  static CallUpdate.Builder encode(Update update) {
    if (update instanceof Update.CounterAdd add) {
      return of(Kind.COUNTER_ADD).setNumber(add.amount());
    } else if (update instanceof Update.CounterSubtract subtract) {
      return of(Kind.COUNTER_SUBTRACT).setNumber(subtract.amount());
    } else if (update instanceof Update.RegisterAssign assign) {
      return of(Kind.REGISTER_ASSIGN, assign.value());
    } else if (update instanceof Update.RegisterAssignIfAbsent assign) {
      return of(Kind.REGISTER_ASSIGN_IF_ABSENT, assign.value());
    } else if (update instanceof Update.FlagAssign assign) {
      return of(Kind.FLAG_ASSIGN).setFlag(assign.value());
    } else if (update instanceof Update.Expire end) {
      return of(Kind.EXPIRE).setNumber(end.ms()).setFlag(end.isFromNow());
    } else if (update instanceof Update.Lasting lasting) {
      return encode(lasting.end()).setKind(Kind.LASTING).setInner(encode(lasting.update()));
    } else if (update instanceof Update.Delete) {
      return of(Kind.DELETE);
    } else if (update instanceof Update.RightsTransfer transfer) {
      return of(Kind.RIGHTS_TRANSFER).setText(transfer.to().hex()).setNumber(transfer.amount());
    } else if (update instanceof Update.RightsTransferByName transfer) {
      return of(Kind.RIGHTS_TRANSFER_BY_NAME).setText(transfer.to()).setNumber(transfer.amount());
    } else if (update instanceof Update.Spread spread) {
      return of(Kind.SPREAD).setText(spread.mode().name());
    }
    return ofCollection(update);
  }

  private static CallUpdate.Builder ofCollection(Update update) {
    if (update instanceof Update.SetAdd add) {
      return addition(Kind.SET_ADD, add.element(), add.variants()).setFlag(add.oneKind());
    } else if (update instanceof Update.SetAddNew add) {
      return addition(Kind.SET_ADD_NEW, add.element(), add.variants());
    } else if (update instanceof Update.SetRemove remove) {
      return of(Kind.SET_REMOVE, remove.element());
    } else if (update instanceof Update.MapUpdate inField) {
      return of(Kind.MAP_UPDATE)
          .setField(PartCodec.encode(inField.field()))
          .setInner(encode(inField.update()));
    } else if (update instanceof Update.MapRemove remove) {
      return of(Kind.MAP_REMOVE, remove.key());
    } else if (update instanceof Update.MapClear) {
      return of(Kind.MAP_CLEAR);
    } else if (update instanceof Update.SetScore set) {
      return of(Kind.SET_SCORE, set.member()).setScore(set.score());
    } else if (update instanceof Update.AddScore add) {
      return of(Kind.ADD_SCORE, add.member()).setScore(add.amount());
    } else if (update instanceof Update.Push push) {
      return of(Kind.PUSH, push.element()).setFlag(push.front());
    } else if (update instanceof Update.Pop pop) {
      return of(Kind.POP).setFlag(pop.last());
    } else if (update instanceof Update.Append append) {
      return of(Kind.APPEND, append.element()).setNumber(append.maxLength());
    } else if (update instanceof Update.AppendCopies copies) {
      return of(Kind.APPEND_COPIES)
          .addAllEntries(copies.entries().stream()
              .map(entry ->
                  PartCodec.encode(new Item(entry.element(), 0, entry.id().toString(), 0)))
              .toList());
    } else if (update instanceof Update.MergeRegisters merge) {
      return of(Kind.MERGE_REGISTERS, merge.registers());
    } else if (update instanceof Update.Patch patch) {
      return of(Kind.PATCH, patch.patch().toValue());
    }
    throw new IllegalArgumentException("cannot relay " + update);
  }

  private static CallUpdate.Builder of(Kind kind) {
    return CallUpdate.newBuilder().setKind(kind);
  }

  private static CallUpdate.Builder of(Kind kind, Value value) {
    return of(kind).setValue(ValueCodec.encode(value));
  }

  static Update decode(CallUpdate update) {
    return switch (update.getKind()) {
      case COUNTER_ADD -> new Update.CounterAdd(update.getNumber());
      case COUNTER_SUBTRACT -> new Update.CounterSubtract(update.getNumber());
      case RIGHTS_TRANSFER -> Update.OfRights.transfer(update.getText(), update.getNumber());
      case RIGHTS_TRANSFER_BY_NAME ->
        new Update.RightsTransferByName(update.getText(), update.getNumber());
      case SPREAD -> new Update.Spread(Update.Spread.Mode.valueOf(update.getText()));
      case SET_ADD -> {
        Value element = value(update);
        yield new Update.SetAdd(element, update.getFlag(), variants(element, update));
      }
      case SET_ADD_NEW -> {
        Value element = value(update);
        yield new Update.SetAddNew(element, variants(element, update));
      }
      case SET_REMOVE -> new Update.SetRemove(value(update));
      case REGISTER_ASSIGN -> new Update.RegisterAssign(value(update));
      case REGISTER_ASSIGN_IF_ABSENT -> new Update.RegisterAssignIfAbsent(value(update));
      case FLAG_ASSIGN -> new Update.FlagAssign(update.getFlag());
      case MAP_UPDATE ->
        new Update.MapUpdate(PartCodec.decode(update.getField()), decode(update.getInner()));
      case MAP_REMOVE -> new Update.MapRemove(value(update));
      case MAP_CLEAR -> new Update.MapClear();
      case SET_SCORE -> new Update.SetScore(value(update), update.getScore());
      case ADD_SCORE -> new Update.AddScore(value(update), update.getScore());
      case PUSH -> new Update.Push(value(update), update.getFlag());
      case APPEND -> new Update.Append(value(update), (int) update.getNumber());
      case APPEND_COPIES ->
        new Update.AppendCopies(
            update.getEntriesList().stream().map(UpdateCodec::entry).toList());
      case MERGE_REGISTERS -> new Update.MergeRegisters(value(update));
      case PATCH -> new Update.Patch(DocumentPatch.parse(value(update)));
      case POP -> new Update.Pop(update.getFlag());
      case EXPIRE -> expiry(update);
      case LASTING -> new Update.Lasting(decode(update.getInner()), expiry(update));
      case DELETE -> new Update.Delete();
      case KIND_UNSPECIFIED, UNRECOGNIZED ->
        throw new IllegalArgumentException("unknown kind of update");
    };
  }

  static Update.Expire expiry(CallUpdate update) {
    return new Update.Expire(update.getNumber(), update.getFlag());
  }

  private static CallUpdate.Builder addition(Kind kind, Value element, Variants variants) {
    return of(kind, element).setText(variants.digits()).setMoreVariants(variants.moreDigits());
  }

  /** Returns the variants of the element that an update adds to a set. */
  static Variants variants(Value element, CallUpdate addition) {
    return Variants.of(element, addition.getText(), addition.getMoreVariants());
  }

  private static Value value(CallUpdate update) {
    return ValueCodec.decode(update.getValue());
  }

  private static Update.AppendCopies.Entry entry(CallItem item) {
    LogId id = LogId.parse(item.getId());
    if (id == null) {
      throw new IllegalArgumentException("a log entry has an invalid id");
    }
    return new Update.AppendCopies.Entry(id, ValueCodec.decode(item.getElement()));
  }
}
