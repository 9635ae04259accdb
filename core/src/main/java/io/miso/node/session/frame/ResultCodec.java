package io.miso.node.session.frame;

import io.miso.crdt.Value;
import io.miso.grpc.session.v1.Done;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.Item;
import io.miso.grpc.session.v1.Items;
import io.miso.grpc.session.v1.MapContent;
import io.miso.grpc.session.v1.RangeContent;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Refusal.Reason;
import io.miso.grpc.session.v1.Result;
import io.miso.node.engine.types.NameFields;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.ResultVisitor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes results for the session protocol. */
public final class ResultCodec {
  private static final Result DONE =
      Result.newBuilder().setDone(Done.getDefaultInstance()).build();

  private static final Encoder ENCODER = new Encoder();

  private ResultCodec() {}

  public static Result refused(Outcome.Refused refused, boolean applied) {
    return Result.newBuilder().setRefusal(refusal(refused).setApplied(applied)).build();
  }

  public static Refusal.Builder refusal(Outcome.Refused refused) {
    return Refusal.newBuilder()
        .setReason(
            switch (refused.reason()) {
              case INVALID -> Reason.INVALID;
              case WRONG_TYPE -> Reason.WRONG_TYPE;
              case OUT_OF_RANGE -> Reason.OUT_OF_RANGE;
              case LIMIT, BUSY -> Reason.LIMIT;
              case LATE, UNAVAILABLE -> Reason.UNAVAILABLE;
              case RIGHTS -> Reason.RIGHTS;
              case NOT_ALLOWED -> Reason.NOT_ALLOWED;
              case INTERNAL -> Reason.INTERNAL;
              case CONDITION -> Reason.CONDITION;
            })
        .setField(NameFields.inSession(refused.field()))
        .setMessage(refused.message());
  }

  public static Field encode(io.miso.crdt.Field field) {
    return Field.newBuilder()
        .setKey(Values.encode(field.key()))
        .setType(StepCodec.type(field.type()))
        .build();
  }

  public static Result encode(OperationResult result) {
    return result.accept(ENCODER);
  }

  private static final class Encoder implements ResultVisitor<Result> {
    @Override
    public Result done() {
      return DONE;
    }

    @Override
    public Result count(long value) {
      return Result.newBuilder().setCount(value).build();
    }

    @Override
    public Result flag(boolean value) {
      return Result.newBuilder().setFlag(value).build();
    }

    @Override
    public Result values(List<Value> values) {
      return Result.newBuilder().setValues(Values.encode(values)).build();
    }

    @Override
    public Result entries(List<OperationResult.Entry> entries) {
      MapContent.Builder map = MapContent.newBuilder();
      for (OperationResult.Entry entry : entries) {
        map.addEntries(
            Entry.newBuilder().setField(encode(entry.field())).setValue(encode(entry.value())));
      }
      return Result.newBuilder().setMap(map).build();
    }

    @Override
    public Result range(List<Value> values, @Nullable Value next) {
      return range(values, next, true);
    }

    @Override
    public Result range(List<Value> values, @Nullable Value next, boolean hasDisplacedTimes) {
      RangeContent.Builder content =
          RangeContent.newBuilder().setNoDisplacedTimes(!hasDisplacedTimes);
      values.forEach(value -> content.addElements(Values.encode(value)));
      if (next != null) {
        content.setNext(Values.encode(next));
      }
      return Result.newBuilder().setRange(content).build();
    }

    @Override
    public Result items(List<OperationResult.Item> items, boolean more, int size) {
      Items.Builder page = Items.newBuilder().setMore(more).setSize(size);
      for (OperationResult.Item item : items) {
        page.addItems(Item.newBuilder()
            .setElement(Values.encode(item.element()))
            .setScore(item.score())
            .setId(item.id())
            .setRank(item.rank()));
      }
      return Result.newBuilder().setItems(page).build();
    }

    @Override
    public Result refused(Outcome.Refused refused, boolean applied) {
      return ResultCodec.refused(refused, applied);
    }
  }
}
