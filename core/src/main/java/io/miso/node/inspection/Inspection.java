package io.miso.node.inspection;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.state.Inventory;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Searches a node's objects and CRDTs by parts of their names, with paging, and shows their
 * contents. Thread-safe.
 */
public final class Inspection {
  private final Inventory inventory;

  public Inspection(Inventory inventory) {
    this.inventory = inventory;
  }

  /**
   * An object.
   *
   * @param crdts the number of its CRDTs that have content
   */
  public record ShownObject(String id, boolean isDefault, int crdts) {}

  /** A CRDT, with the name of its type. */
  public record ShownCrdt(CrdtKey key, String type) {
    public static ShownCrdt of(CrdtKey key) {
      return new ShownCrdt(key, key.type().label());
    }
  }

  /** Returns a page of a function's objects: the default object first, then the others by id. */
  public Page<ShownObject> objects(String function, String search, int from, int most) {
    ObjectKey usual = ObjectKey.defaultOf(function);
    PageBuilder<ShownObject> page = new PageBuilder<>(PageBuilder.containing(search), from, most);
    int inDefault = inventory.count(usual);
    if (inDefault > 0) {
      page.add(usual.objectId(), () -> List.of(new ShownObject(usual.objectId(), true, inDefault)));
    }
    inventory.forEachObject(function, "", (id, crdts) -> {
      if (!id.equals(usual.objectId())) {
        page.add(id, () -> List.of(new ShownObject(id, false, crdts)));
      }
      return true;
    });
    return page.build();
  }

  /** Returns a page of an object's CRDTs, sorted by name. */
  public Page<ShownCrdt> crdts(ObjectKey object, String search, int from, int most) {
    return crdts(object, PageBuilder.containing(search), from, most);
  }

  /** Returns a page of the CRDTs whose names pass a test, sorted by name. */
  public Page<ShownCrdt> crdts(ObjectKey object, Predicate<String> isWanted, int from, int most) {
    PageBuilder<ShownCrdt> page = new PageBuilder<>(isWanted, from, most);
    inventory.forEachName(
        object,
        name -> page.add(
            name,
            () -> inventory.crdts(object, name).stream().map(ShownCrdt::of).toList()));
    return page.build();
  }

  /** Returns the key for a CRDT name and a type name, or empty if there is no such type. */
  public Optional<CrdtKey> crdt(ObjectKey object, String name, String type) {
    return Arrays.stream(CrdtType.values())
        .filter(each -> each.label().equals(type))
        .findFirst()
        .map(each -> new CrdtKey(object, name, each));
  }

  /**
   * Returns a CRDT's current value, truncated to {@code most} characters, or empty if it has no
   * content.
   */
  public Optional<Excerpt> value(CrdtKey key, int most) {
    return inventory.state(key).map(state -> Excerpt.of(state, most));
  }

  /** Returns a CRDT's size and TTL, or empty if it has no content. */
  public Optional<Footprint> footprint(CrdtKey key) {
    return inventory.state(key).map(state -> Footprint.of(state, inventory.nowMs()));
  }

  /** Returns the {@code most} largest CRDTs under a sample of at most {@code maxNames} names in memory. */
  public Largest largest(ObjectKey object, int maxNames, int most) {
    return Largest.of(inventory, object, maxNames, most);
  }
}
