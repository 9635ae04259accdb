package io.miso.node.engine.types;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.MVRegister;
import io.miso.crdt.ORMap;
import io.miso.crdt.Value;
import io.miso.node.operation.Update;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An ORMap as the published map service has it: from keys to names of CRDTs in the same object. Under each key is a map from the number of a type to
 * a register of names. So the types of one key do not touch each other, names that are set concurrently are all kept, and removing a key takes
 * away what was seen of all its types.
 *
 * <p>What the map holds beside that, written by other means, is no key here.
 *
 * @param map what is read
 */
public record NameMap(ORMap map) {
  /** Those of the published contract, by number. */
  private static final List<CrdtType> TYPES = IntStream.rangeClosed(0, CrdtType.OR_MAP.number())
      .mapToObj(CrdtType::ofNumber)
      .toList();

  /** Puts a name in place of those seen under the key and type. */
  public static Update assign(Value key, CrdtType type, String name) {
    return new Update.MapUpdate(
        new Field(key, CrdtType.OR_MAP),
        new Update.MapUpdate(
            new Field(number(type), CrdtType.MV_REGISTER),
            new Update.RegisterAssign(Value.of(name))));
  }

  /** The name under a key and type; the smallest one where several were set concurrently, the same on every node that has seen them. */
  public Optional<String> name(Value key, CrdtType type) {
    return name(types(key), type);
  }

  /**
   * The type to answer for where a caller need not know what is under a key: the one asked for if it has a name, else the only one that has. Where
   * several have, the type decides, and number 0 also stands for none: then it is the lowest of them, on every node.
   */
  public Optional<CrdtType> typeOf(Value key, CrdtType asked) {
    List<CrdtType> named = typesOf(key);
    if (named.contains(asked)) {
      return Optional.of(asked);
    }
    return named.size() == 1 || asked.number() == 0 ? named.stream().findFirst() : Optional.empty();
  }

  /** The types that have a name under the key, by number. */
  private List<CrdtType> typesOf(Value key) {
    ORMap types = types(key);
    return TYPES.stream().filter(type -> name(types, type).isPresent()).toList();
  }

  /** Whether a name of any type is under the key. */
  public boolean contains(Value key) {
    ORMap types = types(key);
    return TYPES.stream().anyMatch(type -> name(types, type).isPresent());
  }

  /**
   * The keys as a caller gets them who asks for one kind, text or number; each has that kind or all have the other.
   *
   * <p>Published clients send a number as text as well, and it is stored as that: where all keys are such texts, they are numbers to who asks for
   * numbers. Who leaves out the kind asks for text, and gets numbers where there is nothing else.
   */
  public List<Value> keysAs(Value.Kind asked) {
    List<Value> keys = keys(asked);
    if (!keys.isEmpty()) {
      return keys;
    }
    if (asked == Value.Kind.TEXT) {
      return keys(Value.Kind.NUMBER);
    }
    List<Value> texts = keys(Value.Kind.TEXT);
    List<Value> numbers = texts.stream().flatMap(text -> number(text).stream()).toList();
    return numbers.size() == texts.size() ? numbers.stream().sorted().toList() : List.of();
  }

  /** The number whose usual text this is. */
  private static Optional<Value> number(Value key) {
    String text = ((Value.Text) key).value();
    try {
      Value number = Value.number(text);
      boolean usual = number instanceof Value.Real real
          ? Double.isFinite(real.value())
          : number.toString().equals(text);
      return usual ? Optional.of(number) : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** The keys of a kind, in canonical order. */
  public List<Value> keys(Value.Kind kind) {
    return map.fields().stream()
        .filter(field -> field.type() == CrdtType.OR_MAP)
        .map(Field::key)
        .filter(key -> key.kind() == kind && contains(key))
        .toList();
  }

  private ORMap types(Value key) {
    return map.get(key, ORMap.empty());
  }

  private static Optional<String> name(ORMap types, CrdtType type) {
    return types.get(number(type), MVRegister.empty()).values().stream()
        .filter(value -> value.kind() == Value.Kind.TEXT)
        .map(value -> ((Value.Text) value).value())
        .findFirst();
  }

  private static Value number(CrdtType type) {
    return Value.of(type.number());
  }
}
