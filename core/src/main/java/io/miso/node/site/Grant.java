package io.miso.node.site;

import io.miso.grpc.replication.v1.SiteGrant;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The objects and Redis keys that a child site may receive from its parent, and those that it may change.
 *
 * @param functions empty for all functions
 * @param readable includes the writable ids
 */
public record Grant(Set<String> functions, Prefixes readable, Prefixes writable) {
  public static final Grant ALL = of(Prefixes.ALL);

  public Grant {
    functions = Set.copyOf(functions);
    readable = readable.union(writable);
  }

  /** Returns the grant to read and write these objects of every function. */
  public static Grant of(Prefixes prefixes) {
    return new Grant(Set.of(), prefixes, prefixes);
  }

  /** Decodes a grant that another node of this site has validated. */
  public static Grant of(SiteGrant encoded) {
    return new Grant(
        Set.copyOf(encoded.getFunctionsList()),
        Prefixes.of(encoded.getReadableList(), encoded.getReadableKeysList()),
        Prefixes.of(encoded.getWritableList(), encoded.getWritableKeysList()));
  }

  public SiteGrant encode() {
    return SiteGrant.newBuilder()
        .addAllFunctions(List.copyOf(new TreeSet<>(functions)))
        .addAllReadable(readable.objects())
        .addAllWritable(writable.objects())
        .addAllReadableKeys(readable.keys())
        .addAllWritableKeys(writable.keys())
        .build();
  }

  /** Returns the part of this grant within some prefixes. */
  public Grant within(Prefixes prefixes) {
    return new Grant(functions, readable.intersection(prefixes), writable.intersection(prefixes));
  }

  /** Returns true if this grant allows everything that another one does. */
  public boolean includes(Grant other) {
    return (functions.isEmpty()
            || (!other.functions.isEmpty() && functions.containsAll(other.functions)))
        && other.readable.list().stream().allMatch(readable::matches)
        && other.writable.list().stream().allMatch(writable::matches);
  }

  public boolean covers(String function) {
    return (functions.isEmpty() || functions.contains(function))
        && !function.equals(ObjectKey.TRIGGER_FUNCTION);
  }

  /** Returns true if the whole object is readable. */
  public boolean mayRead(ObjectKey object) {
    return covers(object.function()) && readable.matches(object.objectId());
  }

  /** Returns true if a name is readable; see {@link Prefixes#matches(ObjectKey, String)}. */
  public boolean mayRead(ObjectKey object, String name) {
    return covers(object.function()) && readable.matches(object, name);
  }

  public boolean mayRead(CrdtKey key) {
    return covers(key.object().function()) && readable.matches(key);
  }

  /** Returns true if the whole object is writable. */
  public boolean mayWrite(ObjectKey object) {
    return covers(object.function()) && writable.matches(object.objectId());
  }

  public boolean mayWrite(CrdtKey key) {
    return covers(key.object().function()) && writable.matches(key);
  }

  /** Returns true if an object, or some of its keys, are readable but not writable. */
  public boolean hasReadOnlyPart(ObjectKey object) {
    return mayRead(object)
        ? !mayWrite(object)
        : covers(object.function())
            && !writable.keysIn(object).containsAll(readable.keysIn(object));
  }
}
