package io.miso.node.function;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.miso.grpc.replication.v1.SiteRecord;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.PrefixIndex;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteNames;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An immutable table of the records of neighbouring sites. The highest version wins, and then the highest hash, so merging is commutative and idempotent. */
public final class SiteTable {
  static final SiteTable EMPTY = new SiteTable(new TreeMap<>());

  private static final Hasher64 HASH = Hashing.xxh3_64();

  private record Entry(NeighbourSite site, long hash) {
    private boolean replaces(Entry known) {
      int byVersion =
          Long.compareUnsigned(site.record().getVersion(), known.site.record().getVersion());
      return byVersion > 0 || (byVersion == 0 && hash > known.hash);
    }
  }

  private final SortedMap<String, Entry> entries;

  /** The sites that have not been removed. Built lazily, because many tables are never queried. */
  private volatile @Nullable PrefixIndex<NeighbourSite> index;

  private volatile @Nullable SiteMembers members;

  private SiteTable(SortedMap<String, Entry> entries) {
    this.entries = entries;
  }

  /** Returns this instance if no record is new. */
  SiteTable merge(List<SiteRecord> records) {
    SortedMap<String, Entry> merged = entries;
    boolean isCopied = false;
    for (SiteRecord record : records) {
      Entry known = merged.get(record.getKey());
      if (known != null && known.site().record().equals(record)) {
        continue;
      }
      Entry entry = new Entry(NeighbourSite.of(record), HASH.hashBytesToLong(record.toByteArray()));
      if (known == null ? merged.size() < RowTable.MOST : entry.replaces(known)) {
        merged = isCopied ? merged : new TreeMap<>(entries);
        isCopied = true;
        merged.put(record.getKey(), entry);
      }
    }
    return isCopied ? new SiteTable(merged) : this;
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns true if there is a record of a child site, even of a removed one. */
  boolean hasHadChildren() {
    return entries.size() > (entries.containsKey(SiteNames.PARENT) ? 1 : 0);
  }

  /** Returns true if the record of a further site would be ignored. */
  public boolean isFull() {
    return entries.size() >= RowTable.MOST;
  }

  public @Nullable NeighbourSite get(String key) {
    Entry entry = entries.get(key);
    return entry == null ? null : entry.site();
  }

  /** Returns all sites by key, including removed ones. */
  public List<NeighbourSite> all() {
    return entries.values().stream().map(Entry::site).toList();
  }

  /** Returns the child sites that have not been removed, by name. */
  public List<NeighbourSite> children() {
    return all().stream()
        .filter(site -> !site.isParent() && !site.record().getIsRemoved())
        .toList();
  }

  /** Returns the nodes below this site. */
  public SiteMembers members() {
    SiteMembers built = members;
    if (built == null) {
      built = new SiteMembers(children());
      members = built;
    }
    return built;
  }

  /** Returns the sites that may have replicas under a name, or of any part of the object if the name is empty. */
  List<NeighbourSite> holding(ObjectKey object, String name) {
    if (name.isEmpty() && object.isDatabase()) {
      return all().stream()
          .filter(site -> !site.record().getIsRemoved()
              && site.replicates(object.function())
              && site.grant().readable().matches(object, name))
          .toList();
    }
    PrefixIndex<NeighbourSite> built = index;
    if (built == null) {
      built = new PrefixIndex<>(
          all().stream().filter(site -> !site.record().getIsRemoved()).toList(),
          site -> site.grant().readable());
      index = built;
    }
    return built.matching(Prefixes.path(object, name)).stream()
        .filter(site -> site.replicates(object.function()))
        .toList();
  }

  long digest() {
    return entries.values().stream().mapToLong(Entry::hash).sum();
  }
}
