package io.miso.node.session.frame;

import io.miso.grpc.session.v1.Done;
import io.miso.grpc.session.v1.Entry;
import io.miso.grpc.session.v1.Field;
import io.miso.grpc.session.v1.MapContent;
import io.miso.grpc.session.v1.Operation;
import io.miso.grpc.session.v1.RangeContent;
import io.miso.grpc.session.v1.Refusal;
import io.miso.grpc.session.v1.Refusal.Reason;
import io.miso.grpc.session.v1.Result;
import io.miso.node.engine.types.NameFields;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Reading;
import io.miso.node.operation.StepResult;

/** From what the node did to what the client is told. */
public final class ResultCodec {
  private static final Result DONE =
      Result.newBuilder().setDone(Done.getDefaultInstance()).build();

  private ResultCodec() {}

  /**
   * A result.
   *
   * @param asked what was asked, of a state that was looked at
   */
  public static Result encode(StepResult result, Operation asked) {
    if (result instanceof StepResult.Count count) {
      return count(count.value());
    } else if (result instanceof StepResult.Flag flag) {
      return Result.newBuilder().setFlag(flag.value()).build();
    } else if (result instanceof StepResult.State state) {
      return encode(Reading.of(state.state(), StepCodec.question(asked)));
    } else if (result instanceof StepResult.Refused refused) {
      return refused(refused.refused(), refused.applied());
    } else if (result instanceof StepResult.Done) {
      return DONE;
    }
    throw new IllegalArgumentException("unknown result: " + result);
  }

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

  public static Result encode(Reading reading) {
    if (reading instanceof Reading.Count count) {
      return count(count.value());
    } else if (reading instanceof Reading.Flag flag) {
      return Result.newBuilder().setFlag(flag.value()).build();
    } else if (reading instanceof Reading.Values values) {
      return Result.newBuilder().setValues(Values.encode(values.values())).build();
    } else if (reading instanceof Reading.Entries entries) {
      MapContent.Builder map = MapContent.newBuilder();
      entries
          .entries()
          .forEach(entry -> map.addEntries(
              Entry.newBuilder().setField(encode(entry.field())).setValue(encode(entry.value()))));
      return Result.newBuilder().setMap(map).build();
    } else if (reading instanceof Reading.Range range) {
      RangeContent.Builder content = RangeContent.newBuilder();
      range.values().forEach(value -> content.addElements(Values.encode(value)));
      if (range.next() != null) {
        content.setNext(Values.encode(range.next()));
      }
      return Result.newBuilder().setRange(content).build();
    } else if (reading instanceof Reading.Untold untold) {
      return refused(untold.refused(), false);
    } else if (reading instanceof Reading.Done) {
      return DONE;
    }
    throw new IllegalArgumentException("unknown result: " + reading);
  }

  private static Result count(long value) {
    return Result.newBuilder().setCount(value).build();
  }
}
