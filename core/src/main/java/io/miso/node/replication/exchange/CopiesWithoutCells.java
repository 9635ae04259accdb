package io.miso.node.replication.exchange;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Trie;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.FunctionDigests;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas for a peer that cannot decode the {@linkplain CrdtType#isCellBased cell-based} types. Fetches, transfers and anti-entropy all read
 * through this view, so for them those replicas do not exist (docs/adr/0041-new-types-and-older-peers.md).
 */
final class CopiesWithoutCells extends TableCopies {
  private final Map<String, FunctionDigests> last = new HashMap<>();

  CopiesWithoutCells(CrdtTable table) {
    super(table);
  }

  private static boolean isHidden(CrdtKey key) {
    return key.type().isCellBased();
  }

  private static List<Copy> visible(List<Copy> replicas) {
    return replicas.stream().filter(replica -> !isHidden(replica.key())).toList();
  }

  @Override
  public boolean hides(Covered covered) {
    CrdtKey crdt = covered.crdt();
    if (crdt != null) {
      return isHidden(crdt);
    }
    ObjectKey object = covered.object();
    // Memory first, because a replica that is being evicted is on disk afterwards.
    return table.here(object).stream()
            .anyMatch(each -> isHidden(each.key()) && each.published().isLive())
        || (table.mayHaveStored(object)
            && table.evictedTypes(object.function()).stream().anyMatch(CrdtType::isCellBased));
  }

  @Override
  public @Nullable Copy of(CrdtKey key) {
    return isHidden(key) ? null : super.of(key);
  }

  @Override
  public List<Copy> covered(Covered covered) {
    return visible(super.covered(covered));
  }

  @Override
  public List<Copy> ofObject(ObjectKey object) {
    return visible(super.ofObject(object));
  }

  @Override
  public List<Copy> asked(CrdtAddress address) {
    return visible(super.asked(address));
  }

  @Override
  public Trie<EvictedDigests.Range> evictedRanges(ObjectKey object) {
    return table.mayHaveStored(object)
        ? table.withoutCells(object.function()).evictedRanges()
        : Trie.empty();
  }

  @Override
  public Page stored(ObjectKey object, String from, int limit, LongPredicate keyHash) {
    Page page = super.stored(object, from, limit, keyHash);
    page.versions().keySet().removeIf(CopiesWithoutCells::isHidden);
    return page;
  }

  @Override
  public FunctionDigests digests(String function) {
    FunctionDigests digests = table.withoutCells(function).digests();
    last.put(function, digests);
    return digests;
  }

  @Override
  public FunctionDigests lastDigests(String function) {
    FunctionDigests known = last.get(function);
    return known == null ? digests(function) : known;
  }

  @Override
  public @Nullable FunctionDigests digestsIfCurrent(String function) {
    return table.digestsIfCurrent(function) == null ? null : digests(function);
  }

  /** Returns hidden replicas as empty ones. Skipping them could read millions in one step. */
  @Override
  public Iterator<Copy> scan(String function) {
    Iterator<Copy> all = super.scan(function);
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return all.hasNext();
      }

      @Override
      public Copy next() {
        Copy next = all.next();
        return isHidden(next.key())
            ? new Copy(next.key(), Published.empty(next.key().type(), false))
            : next;
      }
    };
  }
}
