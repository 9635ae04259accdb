package io.miso.node.endpoint.service;

import akka.grpc.GrpcServiceException;
import com.google.protobuf.ListValue;
import com.google.protobuf.NullValue;
import com.google.protobuf.Struct;
import io.miso.crdt.ArrayValue;
import io.miso.crdt.Crdt;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.GSet;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ORSet;
import io.miso.crdt.ObjectValue;
import io.miso.crdt.TooLargeException;
import io.miso.crdt.Value;
import io.miso.grpc.common.SetGenericType;
import io.miso.grpc.common.SetOrRegisterValueResponse;
import io.miso.grpc.common.SetOrRegisterValueResponseNumberValues;
import io.miso.grpc.common.SetOrRegisterValueResponseObjectValues;
import io.miso.grpc.common.SetOrRegisterValueResponseStringValues;
import io.miso.grpc.common.StatefulObjectBaseInformation;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Encodes the values of a set or register for the legacy API, which carries either strings, doubles
 * or objects. The response has the kind of the stored values, or the requested kind if there are
 * none. Integers beyond 2^53 lose precision.
 */
final class ElementReply {
  private ElementReply() {}

  /** Returns the response to a read. */
  static SetOrRegisterValueResponse of(
      CrdtKey key, StatefulObjectBaseInformation object, Crdt<?> state, SetGenericType asked) {
    return of(key, object, state, asked, "");
  }

  /**
   * Returns the response to a write. The write stays applied even if its result cannot be encoded.
   */
  static SetOrRegisterValueResponse afterChange(
      CrdtKey key, StatefulObjectBaseInformation object, Crdt<?> state, SetGenericType asked) {
    return of(key, object, state, asked, "the change was applied, but ");
  }

  private static SetOrRegisterValueResponse of(
      CrdtKey key,
      StatefulObjectBaseInformation object,
      Crdt<?> state,
      SetGenericType asked,
      String outcome) {
    Collection<Value> values = DecodedSize.fits(state) ? values(state) : copyOf(state, outcome);
    Set<Value.Kind> kinds = EnumSet.noneOf(Value.Kind.class);
    values.forEach(value -> kinds.add(value.kind()));
    SetGenericType type = kinds.isEmpty() ? asked : type(kinds);
    if (type == SetGenericType.UNRECOGNIZED) {
      throw unfit(outcome, key, kinds);
    }
    SetOrRegisterValueResponse.Builder reply =
        SetOrRegisterValueResponse.newBuilder().setStatefulObjectBase(object).setType(type);
    switch (type) {
      case STRING -> reply.setValuesString(strings(values));
      case NUMBER -> reply.setValuesNumber(numbers(values));
      default -> reply.setValuesObject(objects(values));
    }
    return reply.build();
  }

  private static List<Value> copyOf(Crdt<?> state, String outcome) {
    try {
      return DecodedSize.copyOf(values(state), Value::weight);
    } catch (TooLargeException e) {
      throw new LimitException(outcome + e.getMessage());
    }
  }

  private static List<Value> values(Crdt<?> state) {
    if (state instanceof ORSet set) {
      return set.values();
    }
    return state instanceof GSet set ? set.values() : ((MVRegister) state).values();
  }

  /** Returns {@code UNRECOGNIZED} for mixed kinds, and for a kind that the legacy API lacks. */
  private static SetGenericType type(Set<Value.Kind> kinds) {
    if (kinds.size() > 1) {
      return SetGenericType.UNRECOGNIZED;
    }
    return switch (kinds.iterator().next()) {
      case TEXT -> SetGenericType.STRING;
      case NUMBER -> SetGenericType.NUMBER;
      case OBJECT -> SetGenericType.OBJECT;
      default -> SetGenericType.UNRECOGNIZED;
    };
  }

  private static GrpcServiceException unfit(String outcome, CrdtKey key, Set<Value.Kind> kinds) {
    String held = kinds.stream().map(Value.Kind::label).collect(Collectors.joining(" and "));
    String lack = kinds.size() > 1 ? "only one type" : "only strings, numbers or objects";
    String advice = switch (key.type()) {
      case MV_REGISTER -> "assign a new value to replace them";
      case OR_SET -> "remove elements until one type remains, or delete the set";
      default -> "delete it";
    };
    String message = "%s'%s' holds values of type %s, but a response can carry %s; %s"
        .formatted(outcome, key.name(), held, lack, advice);
    return Statuses.notThisKind(key, message);
  }

  static SetOrRegisterValueResponseStringValues strings(Collection<Value> values) {
    SetOrRegisterValueResponseStringValues.Builder strings =
        SetOrRegisterValueResponseStringValues.newBuilder();
    values.forEach(value -> strings.addValues(((Value.Text) value).value()));
    return strings.build();
  }

  static SetOrRegisterValueResponseNumberValues numbers(Collection<Value> values) {
    SetOrRegisterValueResponseNumberValues.Builder numbers =
        SetOrRegisterValueResponseNumberValues.newBuilder();
    values.forEach(value -> numbers.addValues(number(value)));
    return numbers.build();
  }

  private static SetOrRegisterValueResponseObjectValues objects(Collection<Value> values) {
    SetOrRegisterValueResponseObjectValues.Builder objects =
        SetOrRegisterValueResponseObjectValues.newBuilder();
    values.forEach(value -> objects.addValues(struct((ObjectValue) value)));
    return objects.build();
  }

  private static Struct struct(ObjectValue object) {
    Struct.Builder struct = Struct.newBuilder();
    object.members().forEach((key, value) -> struct.putFields(key, json(value)));
    return struct.build();
  }

  private static com.google.protobuf.Value json(Value value) {
    com.google.protobuf.Value.Builder json = com.google.protobuf.Value.newBuilder();
    switch (value.kind()) {
      case NULL -> json.setNullValue(NullValue.NULL_VALUE);
      case BOOLEAN -> json.setBoolValue(((Value.Bool) value).value());
      case NUMBER -> json.setNumberValue(number(value));
      case TEXT -> json.setStringValue(((Value.Text) value).value());
      case OBJECT -> json.setStructValue(struct((ObjectValue) value));
      case ARRAY -> {
        ListValue.Builder list = ListValue.newBuilder();
        ((ArrayValue) value).elements().forEach(element -> list.addValues(json(element)));
        json.setListValue(list);
      }
      case BYTES ->
        throw Statuses.notThisKind("a stored object holds bytes, which a response cannot carry");
    }
    return json.build();
  }

  static double number(Value value) {
    return value instanceof Value.Whole whole
        ? (double) whole.value()
        : ((Value.Real) value).value();
  }
}
