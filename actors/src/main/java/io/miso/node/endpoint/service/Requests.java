package io.miso.node.endpoint.service;

import akka.grpc.GrpcServiceException;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.grpc.common.CRDTSetType;
import io.miso.grpc.common.ServerlessFunctionBaseInformation;
import io.miso.grpc.common.SetGenericType;
import io.miso.grpc.common.StatefulObjectBaseInformation;
import io.miso.grpc.node.v1.CollectionAddress;
import io.miso.grpc.node.v1.CrdtSelector;
import io.miso.grpc.node.v1.FieldSelector;
import io.miso.grpc.node.v1.ObjectAddress;
import io.miso.node.codec.JsonText;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.engine.types.NameFields;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.settings.Limit;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Names;
import io.miso.node.settings.NodeSettings.Limits;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Validates requests and converts them to keys and values. Each error is a status that names the
 * field.
 */
final class Requests {
  private final Limits limits;
  private final LimitCounts counts;
  private final Names names;

  /** Default objects by function, so that the hash is not computed anew for each request; bounded like the functions. */
  private final Map<String, ObjectKey> defaults = new ConcurrentHashMap<>();

  Requests(Limits limits, LimitCounts counts) {
    this.counts = counts;
    this.limits = limits;
    this.names = new Names(limits.nameBytes(), counts);
  }

  CrdtKey key(
      ServerlessFunctionBaseInformation function,
      StatefulObjectBaseInformation object,
      CrdtType type) {
    return new CrdtKey(object(function, object), name(object), type);
  }

  ObjectKey object(
      ServerlessFunctionBaseInformation function, StatefulObjectBaseInformation object) {
    return object(
        function.getServerlessFunctionName(),
        NameFields.FUNCTION,
        object.getStatefulObjectId(),
        NameFields.OBJECT);
  }

  ObjectKey object(ObjectAddress object) {
    return object(
        object.getFunction(), "object.function", object.getObjectId(), "object.object_id");
  }

  CrdtKey crdt(String function, CrdtSelector crdt) {
    ObjectKey object = object(function, "function", crdt.getObjectId(), "crdt.object_id");
    String name = checked("crdt.name", crdt.getName());
    return new CrdtKey(object, name, typeNamed("crdt.type", crdt.getType()));
  }

  CrdtKey crdt(CollectionAddress address, CrdtType type) {
    ObjectKey object =
        object(address.getFunction(), "function", address.getObjectId(), "object_id");
    return new CrdtKey(object, checked("name", address.getName()), type);
  }

  /**
   * Returns a map field. Without a type, it is the map in which the legacy service stores a key's
   * names.
   */
  Field field(CrdtKey map, FieldSelector field) {
    if (map.type() != CrdtType.OR_MAP) {
      throw Statuses.invalid(
          "crdt.type", "must be OR_MAP if a field is given, not " + map.type().name());
    }
    CrdtType type =
        field.getType().isEmpty() ? CrdtType.OR_MAP : typeNamed("field.type", field.getType());
    if (!type.isMapValue()) {
      throw Statuses.invalid("field.type", "a map cannot contain a " + type.label());
    }
    if (field.hasKeyString()) {
      return new Field(Value.of(field.getKeyString()), type);
    }
    if (!field.hasKeyNumber()) {
      throw Statuses.invalid("field.key_string", "must be set if key_number is not");
    }
    if (Double.isNaN(field.getKeyNumber())) {
      throw Statuses.invalid("field.key_number", "must be a number, not NaN");
    }
    return new Field(Value.of(field.getKeyNumber()), type);
  }

  private static CrdtType typeNamed(String field, String name) {
    return Arrays.stream(CrdtType.values())
        .filter(type -> type.name().equals(name))
        .findFirst()
        .orElseThrow(() -> Statuses.invalid(
            field, "must be the name of a type, for example PNCOUNTER, not '" + name + "'"));
  }

  ObjectKey object(String function, String functionField, String objectId, String objectField) {
    checked(functionField, function);
    if (!objectId.isEmpty()) {
      return new ObjectKey(function, checked(objectField, objectId));
    }
    ObjectKey known = defaults.get(function);
    if (known == null) {
      known = ObjectKey.defaultOf(function);
      if (defaults.size() < limits.functions()) {
        defaults.put(function, known);
      }
    }
    return known;
  }

  String name(StatefulObjectBaseInformation object) {
    return checked(NameFields.CRDT, object.getCrdtName());
  }

  /** Checks that a name is neither empty nor too long. */
  String checked(String field, String name) {
    names.faultOf(name).ifPresent(fault -> {
      throw Statuses.invalid(field, fault);
    });
    return name;
  }

  boolean isValidName(String name) {
    return names.faultOf(name).isEmpty();
  }

  long amount(long amount) {
    if (amount <= 0) {
      throw Statuses.invalid("value", "must be above 0, not " + amount);
    }
    return amount;
  }

  /** Accepts ORSet and GSet. */
  CrdtType setType(int number) {
    return switch (type(number)) {
      case ORSET -> CrdtType.OR_SET;
      case GSET -> CrdtType.GSET;
      default -> throw otherType(number, "ORSet or GSet");
    };
  }

  /**
   * Accepts ORSet. An omitted field, which reads as 0, also means ORSet, as the method's name
   * implies.
   */
  CrdtType removableType(int number) {
    return switch (type(number)) {
      case ORSET, MVREGISTER -> CrdtType.OR_SET;
      default -> throw otherType(number, "ORSet");
    };
  }

  /** Accepts MVRegister, which is also the default if the field is omitted. */
  CrdtType registerType(int number) {
    if (type(number) != CRDTSetType.MVREGISTER) {
      throw otherType(number, "MVRegister");
    }
    return CrdtType.MV_REGISTER;
  }

  /** Returns the type of the CRDT that a map entry names. */
  CrdtType namedType(int number) {
    if (type(number) == CRDTSetType.UNRECOGNIZED) {
      throw Statuses.invalid("valueCrdtType", number + " is not a known type");
    }
    return CrdtType.ofNumber(number);
  }

  /**
   * Returns a map key, preferring the string. Legacy clients also send a number, which is NaN
   * unless the string is numeric.
   */
  Value mapKey(boolean hasText, String text, boolean hasNumber, double number) {
    if (hasText) {
      return Value.of(text.isEmpty() ? text : checked("keyString", text));
    }
    if (!hasNumber) {
      throw Statuses.invalid("keyString", "must be set if keyNumber is not");
    }
    if (Double.isNaN(number)) {
      throw Statuses.invalid("keyNumber", "must not be NaN if keyString is not set");
    }
    return Value.of(number);
  }

  private static CRDTSetType type(int number) {
    return Objects.requireNonNullElse(CRDTSetType.forNumber(number), CRDTSetType.UNRECOGNIZED);
  }

  private static GrpcServiceException otherType(int number, String expected) {
    String name = type(number) == CRDTSetType.UNRECOGNIZED
        ? number + ", which is not a known type"
        : CrdtType.ofNumber(number).label();
    return Statuses.invalid("crdtType", "must be " + expected + ", not " + name);
  }

  SetGenericType kind(String field, SetGenericType kind) {
    if (kind == SetGenericType.UNRECOGNIZED) {
      throw Statuses.invalid(field, "must be string, number or object");
    }
    return kind;
  }

  Value value(String text, SetGenericType kind) {
    if (text.length() > limits.valueBytes()) {
      throw Statuses.tooLarge(
          "value",
          "has %d characters, which exceeds the limit of %d bytes %s"
              .formatted(text.length(), limits.valueBytes(), counts.refusedBy(Limit.VALUE_BYTES)));
    }
    String type = kind("setValueType", kind).name().toLowerCase(Locale.ROOT);
    try {
      return switch (kind) {
        case STRING -> Value.of(text);
        case NUMBER -> Value.number(text);
        default -> JsonText.object(text);
      };
    } catch (IllegalArgumentException e) {
      throw Statuses.invalid("value", "does not fit the type " + type + ": " + e.getMessage());
    }
  }
}
