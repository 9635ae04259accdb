package io.miso.app.object;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.ObjectNames;
import io.miso.app.object.FunctionArguments.ObjectArguments;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.Launcher;
import io.miso.app.terminal.UserFailure;
import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.ElementLine;
import io.miso.app.value.ElementWord;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueLines;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.TypeViews.StoredType;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Crdts;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MapValue;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.ORMap;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.surroundings.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An object of a function on one node, accessed by a user who does not specify the types of names.
 */
record FunctionObject(Address address, StatefulObject object, ObjectNames names) {
  /** How long to wait for peers' states, which a node receives when it first runs the function. */
  private static final Duration ARRIVAL_LIMIT = Duration.ofSeconds(1);

  private static final ElementType<Element> ANY = ElementType.ELEMENT;

  /**
   * Opens the object, uses it and closes the connection.
   *
   * @throws UserFailure if the node does not respond or refuses the request
   */
  static <T> T use(ObjectArguments arguments, Function<FunctionObject, T> use) {
    Address address = arguments.address();
    NodeConnection.requireListener(address);
    try (Miso miso = NodeConnection.ofFunction(address, arguments.function).connect();
        NodeConnection node = new NodeConnection(address)) {
      @Nullable String id = arguments.object;
      StatefulObject object = id == null ? miso.statefulObject() : miso.statefulObject(id);
      return use.apply(new FunctionObject(address, object, new ObjectNames(node, object)));
    } catch (MisoException.Unavailable e) {
      throw NodeConnection.unavailable(address, e);
    } catch (MisoException e) {
      throw UserFailure.from(e);
    }
  }

  /**
   * The location of an existing or new value: a name in an object, or a key in a map.
   *
   * @param there the types of the existing values; only a map key can have several
   * @param label the description for messages
   */
  record Place<K>(Crdts<K> around, K key, Set<CrdtKind> there, String label) {

    /** Returns the type of the value, or empty if there is no value and no type was requested. */
    Optional<CrdtKind> kind(Optional<CrdtKind> asked) {
      return choice(there, asked, label);
    }

    TypedPlace<K> as(CrdtKind kind) {
      return new TypedPlace<>(around, key, kind, label);
    }
  }

  /**
   * Returns the requested type, or else the existing one.
   *
   * @throws Misuse if several types exist and none was requested
   */
  static Optional<CrdtKind> choice(Set<CrdtKind> there, Optional<CrdtKind> asked, String label) {
    if (asked.isEmpty() && there.size() > 1) {
      throw new Misuse(label + " has values of several types. Choose one with --type "
          + there.stream().map(CrdtKind::label).sorted().collect(Collectors.joining(" or ")));
    }
    return asked.or(() -> there.stream().findFirst());
  }

  /** Returns all CRDTs of the object, sorted by name. */
  Stream<CrdtEntry> entries() {
    awaitContent();
    return names.all();
  }

  /** Waits briefly for peers' states if the object is empty. */
  void awaitContent() {
    await(() -> !names.isEmpty());
  }

  /**
   * Returns an existing value. If the user specifies the type, a missing value reads as never
   * written.
   */
  TypedPlace<?> existing(String name, PathOptions path) {
    await(() -> entry(name).isPresent());
    Place<?> place = place(name, path);
    if (place.there().isEmpty() && path.type().isEmpty()) {
      throw nothing(place.label());
    }
    return place.as(place.kind(path.type()).orElseThrow());
  }

  TypedPlace<?> at(CrdtEntry entry) {
    String label = "'" + entry.name() + "'";
    return new TypedPlace<>(object, entry.name(), kind(entry.type(), label), label);
  }

  /** Returns the place for a write, whether or not a value exists there. */
  Place<?> toWrite(String name, PathOptions path) {
    if (path.type().isEmpty()
        && entry(name).isEmpty()
        && NodeConnection.mayBeCatchingUp(address, object.function())) {
      Stopwatch.await(ARRIVAL_LIMIT, () -> entry(name).isPresent());
    }
    return place(name, path);
  }

  UserFailure nothing(String label) {
    return new UserFailure(
        ("function '%s' has no value named %s on %s. It may be deleted, expired, an empty set or a false flag."
                + " Otherwise check both names; '%s status' lists the functions. For another object, such as Redis database 0, add '-o db0'")
            .formatted(object.function(), label, address, Launcher.command()));
  }

  private Place<?> place(String name, PathOptions path) {
    String label = "'" + name + "'";
    Set<CrdtKind> there =
        entry(name).stream().map(entry -> kind(entry.type(), label)).collect(Collectors.toSet());
    if (path.keys.isEmpty()) {
      return new Place<>(object, name, there, label);
    }
    if (!there.isEmpty() && !there.contains(CrdtKind.OR_MAP)) {
      throw new UserFailure(label + " is not a map, so --key cannot be used");
    }
    ORMap<Element> map = object.getORMap(name, ANY);
    return inside(map, map.getValue(), path.keys, label);
  }

  private static Place<?> inside(
      ORMap<Element> map, MapValue<Element> value, List<String> keys, String around) {
    Element key = ElementWord.of(keys.get(0), Kinds.of(value.keys()));
    String label = around + " / " + ElementLine.of(key);
    if (keys.size() > 1) {
      return inside(
          map.getORMap(key, ANY), value.getORMap(key, ANY), keys.subList(1, keys.size()), label);
    }
    Set<CrdtKind> there = value.types().getOrDefault(key, Set.of()).stream()
        .map(type -> kind(type, label))
        .collect(Collectors.toSet());
    return new Place<>(map, key, there, label);
  }

  /**
   * Returns the type with this name.
   *
   * @throws UserFailure if it is a newer node's type that this release does not know
   */
  static CrdtKind kind(String type, String label) {
    return ValueLines.kind(type)
        .or(() -> TypeViews.named(type).flatMap(stored -> ValueLines.kind(stored.listedName())))
        .orElseThrow(
            () -> new UserFailure(label + " has a type that this release does not know: " + type));
  }

  /** Returns the type of a Redis string or hash, which commands use through a view; nothing for any other value. */
  Optional<StoredType> redisType(String name) {
    return entry(name).flatMap(FunctionObject::redisType);
  }

  static Optional<StoredType> redisType(CrdtEntry entry) {
    return ValueLines.kind(entry.type()).isPresent()
        ? Optional.empty()
        : TypeViews.named(entry.type());
  }

  private Optional<CrdtEntry> entry(String name) {
    return names.lookUp(name);
  }

  /** Waits briefly for states from peers, unless the node has none. */
  private void await(BooleanSupplier arrived) {
    if (!arrived.getAsBoolean() && NodeConnection.mayHavePeers(address)) {
      Stopwatch.await(ARRIVAL_LIMIT, arrived);
    }
  }
}
