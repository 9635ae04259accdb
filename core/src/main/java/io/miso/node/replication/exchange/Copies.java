package io.miso.node.replication.exchange;

import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.outbox.Outbox;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The copies that this node holds, as they are when asked for. */
public interface Copies {

  /** One copy and its latest state that other nodes may be told of. */
  record Copy(CrdtKey key, Published latest) {}

  @Nullable
  Copy of(CrdtKey key);

  List<Copy> ofObject(ObjectKey object);

  /** Those in memory. */
  default List<Copy> here(ObjectKey object) {
    return ofObject(object);
  }

  /** Of a name, or of the whole object where there is none. */
  default List<Copy> asked(CrdtAddress address) {
    String name = address.getName();
    return ofObject(Frames.object(address)).stream()
        .filter(copy -> name.isEmpty() || copy.key().name().equals(name))
        .toList();
  }

  default List<Copy> covered(Covered covered) {
    CrdtKey crdt = covered.crdt();
    if (crdt == null) {
      return here(covered.object());
    }
    Copy copy = of(crdt);
    return copy == null ? List.of() : List.of(copy);
  }

  /** Copies of an object that are on disk alone, as they are compared. */
  default List<? extends DigestEntry> aside(ObjectKey object) {
    return List.of();
  }

  /** Whether there is a copy in memory: of others nothing is remembered for one peer. */
  default boolean isHere(CrdtKey key) {
    Copy copy = of(key);
    return copy != null && copy.latest().version() > 0;
  }

  /** Of how many copies of a function that is so. */
  default int here(String function) {
    FunctionDigests digests = digests(function);
    return digests.live().count() + digests.leftovers().count();
  }

  /** Whether peers may be told of the latest states of all that is asked for. */
  default boolean areSaved(CrdtAddress asked) {
    return true;
  }

  /** What the function's copies are compared with those of peers by. */
  FunctionDigests digests(String function);

  /** Whether a deletion left all there is here of a CRDT. */
  default boolean isTombstone(CrdtKey key) {
    Copy copy = of(key);
    return copy != null && !copy.latest().isLive();
  }

  /** The whole state to send; null where this node has no copy, or has dropped it. */
  default Outbox.@Nullable Snapshot snapshot(CrdtKey key) {
    Copy copy = of(key);
    return copy == null
        ? null
        : new Outbox.Snapshot(
            copy.latest().state(), copy.latest().version(), copy.latest().isLive());
  }

  static Copies in(CrdtTable table) {
    return new Copies() {
      @Override
      public @Nullable Copy of(CrdtKey key) {
        CrdtHandle handle = table.get(key);
        return handle == null ? null : copy(handle);
      }

      @Override
      public List<Copy> ofObject(ObjectKey object) {
        return table.ofObject(object).stream().map(this::copy).toList();
      }

      @Override
      public List<Copy> here(ObjectKey object) {
        return table.here(object).stream().map(this::copy).toList();
      }

      @Override
      public List<? extends DigestEntry> aside(ObjectKey object) {
        return table.aside(object);
      }

      @Override
      public boolean isHere(CrdtKey key) {
        CrdtHandle handle = table.here(key);
        return handle != null && handle.durable().version() > 0;
      }

      @Override
      public int here(String function) {
        return table.countHere(function);
      }

      @Override
      public List<Copy> asked(CrdtAddress address) {
        return handles(address).stream().map(this::copy).toList();
      }

      @Override
      public boolean areSaved(CrdtAddress asked) {
        return handles(asked).stream().allMatch(CrdtHandle::isSaved);
      }

      private List<CrdtHandle> handles(CrdtAddress address) {
        ObjectKey object = Frames.object(address);
        String name = address.getName();
        return name.isEmpty() ? table.ofObject(object) : table.ofName(object, name);
      }

      @Override
      public boolean isTombstone(CrdtKey key) {
        CrdtHandle handle = table.here(key);
        return handle != null && handle.isTombstone();
      }

      @Override
      public FunctionDigests digests(String function) {
        return table.digests(function);
      }

      private Copy copy(CrdtHandle handle) {
        handle.share();
        return new Copy(handle.key(), handle.durable());
      }
    };
  }
}
