package io.miso.node.inspection;

import io.miso.crdt.CrdtType;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.state.Inventory;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Finds objects and CRDTs of a node by parts of their names, in pages, and shows what is in them. Thread-safe. */
public final class Inspection {
  private final Inventory inventory;

  public Inspection(Inventory inventory) {
    this.inventory = inventory;
  }

  /**
   * An object.
   *
   * @param crdts how many of it have content
   */
  public record ShownObject(String id, boolean isDefault, int crdts) {}

  /** A CRDT, with the name of its type. */
  public record ShownCrdt(CrdtKey key, String type) {}

  /** The default object of the function comes first, the others by their ids. */
  public Page<ShownObject> objects(String function, String search, int from, int most) {
    ObjectKey usual = ObjectKey.defaultOf(function);
    PageBuilder<ShownObject> page = new PageBuilder<>(search, from, most);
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

  /** By name. */
  public Page<ShownCrdt> crdts(ObjectKey object, String search, int from, int most) {
    PageBuilder<ShownCrdt> page = new PageBuilder<>(search, from, most);
    inventory.forEachName(
        object,
        name -> page.add(
            name,
            () -> inventory.crdts(object, name).stream()
                .map(key -> new ShownCrdt(key, key.type().label()))
                .toList()));
    return page.build();
  }

  /** The CRDT of a name, by the name of its type; empty where there is no such type. */
  public Optional<CrdtKey> crdt(ObjectKey object, String name, String type) {
    return Arrays.stream(CrdtType.values())
        .filter(each -> each.label().equals(type))
        .findFirst()
        .map(each -> new CrdtKey(object, name, each));
  }

  /** What a CRDT holds now, at most so many characters of it; empty where it has no content. */
  public Optional<Excerpt> value(CrdtKey key, int most) {
    return inventory.state(key).map(state -> Excerpt.of(state, most));
  }
}
