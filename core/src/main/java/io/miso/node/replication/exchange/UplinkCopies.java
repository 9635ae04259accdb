package io.miso.node.replication.exchange;

import io.miso.crdt.Trie;
import io.miso.grpc.replication.v1.CrdtAddress;
import io.miso.grpc.session.v1.Page;
import io.miso.node.engine.replica.Published;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.WithinPrefixes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.EvictedDigests;
import io.miso.node.replication.digest.FunctionDigests;
import io.miso.node.replication.outbox.Outbox;
import io.miso.node.site.SiteLink;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas for the other end of an uplink. Fetches, transfers and anti-entropy all read through this view, so for them the objects outside the grant do not
 * exist. A child compares the objects that it may only read, but has no state of them to send.
 */
final class UplinkCopies extends TableCopies {
  private final SiteLink link;
  private final WithinPrefixes granted;
  private final Map<String, FunctionDigests> last = new HashMap<>();

  UplinkCopies(CrdtTable table, SiteLink link) {
    super(table);
    this.link = link;
    this.granted = table.within(link.grant().readable());
  }

  @Override
  public void close() {
    granted.close();
  }

  @Override
  public boolean maySend(ObjectKey object) {
    return link.maySend(object);
  }

  @Override
  public boolean hides(Covered covered) {
    return !maySend(covered.object());
  }

  private boolean isGranted(CrdtKey key) {
    return link.grant().mayRead(key.object());
  }

  @Override
  public @Nullable Copy of(CrdtKey key) {
    return isGranted(key) ? super.of(key) : null;
  }

  @Override
  public Outbox.@Nullable Snapshot snapshot(CrdtKey key) {
    return maySend(key.object()) ? super.snapshot(key) : Outbox.Snapshot.nothing(key);
  }

  @Override
  public @Nullable Published peek(CrdtKey key) {
    return isGranted(key) ? super.peek(key) : null;
  }

  @Override
  public boolean isHere(CrdtKey key) {
    return isGranted(key) && super.isHere(key);
  }

  @Override
  public boolean isTombstone(CrdtKey key) {
    return isGranted(key) && super.isTombstone(key);
  }

  @Override
  public List<Copy> covered(Covered covered) {
    return maySend(covered.object()) ? super.covered(covered) : List.of();
  }

  @Override
  public List<Copy> ofObject(ObjectKey object) {
    return maySend(object) ? super.ofObject(object) : List.of();
  }

  @Override
  public List<Copy> asked(CrdtAddress address) {
    return maySend(Frames.object(address)) ? super.asked(address) : List.of();
  }

  @Override
  public boolean areSaved(CrdtAddress asked) {
    return !maySend(Frames.object(asked)) || super.areSaved(asked);
  }

  @Override
  public Trie<EvictedDigests.Range> evictedRanges(ObjectKey object) {
    return maySend(object) && table.mayHaveStored(object)
        ? granted.evictedRanges(object.function())
        : Trie.empty();
  }

  @Override
  public Page stored(ObjectKey object, String from, int limit, LongPredicate keyHash) {
    return maySend(object) ? super.stored(object, from, limit, keyHash) : new Page(Map.of(), null);
  }

  @Override
  public FunctionDigests digests(String function) {
    if (!link.grant().covers(function) || !table.has(function)) {
      last.remove(function);
      return FunctionDigests.empty();
    }
    FunctionDigests digests = granted.digests(function);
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

  @Override
  public int here(String function) {
    FunctionDigests known = lastDigests(function);
    return known.live().count() + known.leftovers().count();
  }

  @Override
  public long count(String function) {
    return (long) here(function) + lastDigests(function).evicted().count();
  }

  @Override
  public Iterator<Copy> scan(String function) {
    return link.grant().covers(function)
        ? copies(table.scans().replicas(function, link.outgoing()))
        : Collections.emptyIterator();
  }
}
