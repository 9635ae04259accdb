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
 * The legacy map service's view of an ORMap: from keys to names of CRDTs in the same object. Each
 * key holds a map from a type number to a register of names. The types under one key are therefore
 * independent, concurrently set names are all kept, and removing a key removes the observed names
 * of all its types.
 *
 * <p>Entries written to the map by other means do not count as keys.
 *
 * @param map the underlying map
 */
public record NameMap(ORMap map) {
  /** The types of the legacy API, by number. */
  private static final List<CrdtType> TYPES = IntStream.rangeClosed(0, CrdtType.OR_MAP.number())
      .mapToObj(CrdtType::ofNumber)
      .toList();

  /** Returns an update that replaces the observed names under the key and type. */
  public static Update assign(Value key, CrdtType type, String name) {
    return new Update.MapUpdate(
        new Field(key, CrdtType.OR_MAP),
        new Update.MapUpdate(
            new Field(number(type), CrdtType.MV_REGISTER),
            new Update.RegisterAssign(Value.of(name))));
  }

  /**
   * Returns the name under a key and type. If several were set concurrently, every node that has
   * seen them returns the smallest.
   */
  public Optional<String> name(Value key, CrdtType type) {
    return name(types(key), type);
  }

  /**
   * Resolves the type for a caller that may not know the type under a key. Returns the requested
   * type if it has a name, or else the only type that has one. If several have, the request must
   * match, except that number 0 also means "unspecified" and selects the lowest, on every node.
   */
  public Optional<CrdtType> typeOf(Value key, CrdtType asked) {
    List<CrdtType> named = typesOf(key);
    if (named.contains(asked)) {
      return Optional.of(asked);
    }
    return named.size() == 1 || asked.number() == 0 ? named.stream().findFirst() : Optional.empty();
  }

  /** Returns the types that have a name under the key, by number. */
  private List<CrdtType> typesOf(Value key) {
    ORMap types = types(key);
    return TYPES.stream().filter(type -> name(types, type).isPresent()).toList();
  }

  /** Returns true if the key has a name of any type. */
  public boolean contains(Value key) {
    ORMap types = types(key);
    return TYPES.stream().anyMatch(type -> name(types, type).isPresent());
  }

  /**
   * Returns the keys for a caller that requests one kind, text or number. Either all have that
   * kind, or all have the other.
   *
   * <p>Legacy clients also send numbers as text, which is stored as text. If all keys are such
   * texts, a request for numbers returns them as numbers. An omitted kind means text, and returns
   * numbers if there are no text keys.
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

  /** Returns the number that a text key represents in its usual notation. */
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

  /** Returns the keys of a kind, in canonical order. */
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
