package io.miso.node.engine.table;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.engine.replica.Published;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.KeyHash;
import io.miso.node.operation.ObjectKey;
import io.miso.node.replication.digest.CopyDigest;
import io.miso.node.replication.digest.DigestEntry;
import io.miso.node.replication.digest.DigestIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The copies of one function that are on disk alone, as nobody used them for a while. Of each is known by what it is compared with peers, and where the rest is: some fifty
 * bytes. Thread-safe.
 *
 * <p>A copy is here before it leaves memory, and in memory before it leaves here. So who looks there, here, and there again finds it.
 */
public final class EvictedReplicas implements DigestIndex.Aside {

  /** One copy, in 48 bytes. */
  public static class Aside implements DigestEntry {
    /** Beside the number of the type: something of the copy came from a peer. */
    private static final int JOINED = 0x80;

    private static final int ERA_AT = Byte.SIZE;
    private static final int PLACE_AT = ERA_AT + Short.SIZE;

    /** A node that makes 10,000 records a second comes there in three years; the copies after that take eight bytes more. */
    private static final long NEAR = 1L << (Long.SIZE - PLACE_AT);

    private final OfObject object;
    private final long hash;
    private final long digest;
    private final long version;

    /** The place, the era, and the type. */
    private final long rest;

    private Aside(OfObject object, long hash, long digest, long version, long rest) {
      this.object = object;
      this.hash = hash;
      this.digest = digest;
      this.version = version;
      this.rest = rest;
    }

    private static Aside of(
        OfObject object,
        CrdtType type,
        long hash,
        long digest,
        long version,
        boolean isJoined,
        long place,
        int era,
        long nextMs) {
      long rest = (place << PLACE_AT)
          | (Short.toUnsignedLong((short) era) << ERA_AT)
          | type.number()
          | (isJoined ? JOINED : 0);
      if (nextMs == Deadlines.NEVER && place < NEAR) {
        return new Aside(object, hash, digest, version, rest);
      }
      int nextS =
          nextMs == Deadlines.NEVER ? 0 : (int) Math.floorDiv(nextMs + SECOND_MS - 1, SECOND_MS);
      return new Larger(object, hash, digest, version, rest, (int) (place / NEAR), nextS);
    }

    long place() {
      return rest >>> PLACE_AT;
    }

    long nextMs() {
      return Deadlines.NEVER;
    }

    /** Those of a start have one version together. */
    private long version() {
      return version == 0 ? object.firstVersion() : version;
    }

    @Override
    public long hash() {
      return hash;
    }

    @Override
    public long digest() {
      return digest;
    }

    @Override
    public long sum() {
      return KeyHash.with(hash, digest);
    }

    @Override
    public boolean isEvicted() {
      return true;
    }

    CrdtType type() {
      return CrdtType.ofNumber((int) rest & (JOINED - 1));
    }

    /** Nothing where it came back meanwhile. */
    @Override
    public List<CopyDigest> copies() {
      CrdtHandle copy = look();
      return copy == null
          ? List.of()
          : List.of(new CopyDigest(
              copy.key(), hash, version(), digest, true, 0, nextMs() != Deadlines.NEVER));
    }

    /** Reads the replica without loading it. Returns null if it was loaded meanwhile. */
    @Nullable
    CrdtHandle look() {
      Stored own = read(0);
      if (own == null) {
        return null;
      }
      CrdtHandle replica = detached(own);
      if (Integer.bitCount(object.types) > 1) {
        List<CrdtHandle> namesakes = new ArrayList<>(List.of(replica));
        for (Aside other : object.ofName(own.key().name())) {
          Stored namesake = other.hash == hash ? null : other.read(0);
          if (namesake != null) {
            namesakes.add(detached(namesake));
          }
        }
        ObjectReplicas.link(namesakes);
      }
      return replica;
    }

    private CrdtHandle detached(Stored stored) {
      CrdtHandle replica = new CrdtHandle(stored.key(), object.durability(), stored.state());
      // Peers may have received it before it was evicted.
      replica.share();
      return replica;
    }

    private @Nullable Stored read(long steadyMs) {
      SavedCrdt saved = object.read(place());
      // If the replica was loaded meanwhile, the records may be incomplete or uncommitted.
      if (saved == null || !object.has(this)) {
        return null;
      }
      Published state = new Published(
          saved.state(),
          object.isNow((short) (rest >>> ERA_AT)),
          version(),
          (rest & JOINED) == 0 ? 0 : version(),
          saved.replica(),
          steadyMs);
      return new Stored(
          new CrdtKey(object.key, saved.key().name(), saved.key().type()), state, saved.loaded());
    }
  }

  /** One of which some expires, or whose place is far. */
  private static final class Larger extends Aside {
    private final int farPlace;

    /** When some of it is over, in seconds since the epoch, rounded up; 0 where it stays. */
    private final int nextS;

    private Larger(
        OfObject object, long hash, long digest, long version, long rest, int farPlace, int nextS) {
      super(object, hash, digest, version, rest);
      this.farPlace = farPlace;
      this.nextS = nextS;
    }

    @Override
    long place() {
      return farPlace * Aside.NEAR + super.place();
    }

    @Override
    long nextMs() {
      return nextS == 0 ? Deadlines.NEVER : SECOND_MS * Integer.toUnsignedLong(nextS);
    }
  }

  /** Those of one object, by the hashes of their keys: a table with open addresses, as a map would take more than what is in it. */
  private final class OfObject {
    private final ObjectKey key;
    private @Nullable Aside[] slots = new Aside[4];
    private int size;

    /** A bit for each type of which there was one: a name is looked for under all types, and most objects have few. */
    private volatile int types;

    /** At most when some of the first of them is over. */
    private long nextMs = Deadlines.NEVER;

    private OfObject(ObjectKey key) {
      this.key = key;
    }

    private Durability durability() {
      return durability;
    }

    private long firstVersion() {
      return firstVersion;
    }

    private @Nullable SavedCrdt read(long place) {
      return durability.read(place);
    }

    private @Nullable Aside get(CrdtKey crdt) {
      return (types & (1 << crdt.type().number())) == 0 ? null : get(KeyHash.of(crdt));
    }

    private synchronized @Nullable Aside get(long hash) {
      return slots[at(hash)];
    }

    @SuppressWarnings("ReferenceEquality") // a copy may come back, and leave again
    private boolean has(Aside copy) {
      return get(copy.hash) == copy;
    }

    /** Where it is, or would be. */
    private int at(long hash) {
      int at = (int) hash & (slots.length - 1);
      for (Aside there = slots[at]; there != null && there.hash != hash; there = slots[at]) {
        at = (at + 1) & (slots.length - 1);
      }
      return at;
    }

    private synchronized void put(Aside copy) {
      if (4L * (size + 1) > 3L * slots.length) {
        @Nullable Aside[] before = slots;
        slots = new Aside[2 * before.length];
        for (Aside each : before) {
          if (each != null) {
            slots[at(each.hash)] = each;
          }
        }
      }
      int at = at(copy.hash);
      if (slots[at] == null) {
        size++;
        total.incrementAndGet();
      }
      slots[at] = copy;
      types |= 1 << copy.type().number();
      nextMs = Math.min(nextMs, copy.nextMs());
    }

    private synchronized long nextMs() {
      return nextMs;
    }

    private synchronized List<Aside> expired(long nowMs, int most) {
      List<Aside> expired = new ArrayList<>();
      if (nextMs <= nowMs) {
        nextMs = Deadlines.NEVER;
        for (Aside each : slots) {
          if (each != null && each.nextMs() <= nowMs && expired.size() < most) {
            expired.add(each);
          }
          nextMs = each == null ? nextMs : Math.min(nextMs, each.nextMs());
        }
      }
      return expired;
    }

    private synchronized void remove(Aside copy) {
      int gap = at(copy.hash);
      slots[gap] = null;
      size--;
      total.decrementAndGet();
      // What stood behind it for want of another place moves up.
      int mask = slots.length - 1;
      for (int next = (gap + 1) & mask; slots[next] != null; next = (next + 1) & mask) {
        Aside moving = slots[next];
        slots[next] = null;
        slots[at(moving.hash)] = moving;
      }
    }

    private boolean isNow(short then) {
      return then == (short) era.getAsInt();
    }

    private synchronized int size() {
      return size;
    }

    private synchronized void addTo(Collection<? super Aside> all) {
      for (Aside each : slots) {
        if (each != null) {
          all.add(each);
        }
      }
    }

    /** Returns the entries of all types under a name. */
    private List<Aside> ofName(String name) {
      List<Aside> found = new ArrayList<>(1);
      for (int bits = types; bits != 0; bits &= bits - 1) {
        Aside entry =
            get(new CrdtKey(key, name, CrdtType.ofNumber(Integer.numberOfTrailingZeros(bits))));
        if (entry != null) {
          found.add(entry);
        }
      }
      return found;
    }
  }

  /** A larger state takes so long to read, or to unpack, that whoever asks for it would notice. */
  public static final long MOST_BYTES = 1 << 20;

  private static final long SECOND_MS = 1_000;

  /** Peers were not asked about it since the start. */
  private static final int NEVER = -1;

  private final ConcurrentHashMap<String, OfObject> objects = new ConcurrentHashMap<>();
  private final AtomicInteger total = new AtomicInteger();
  private volatile IntSupplier era = () -> 0;
  private volatile Durability durability = Durability.NONE;
  private volatile long firstVersion;

  /** @param now see {@link CrdtTable#era} */
  void in(IntSupplier now) {
    era = now;
  }

  /**
   * What a disk had at the start belongs to a node now.
   *
   * @param version of all these copies
   */
  void startedWith(Durability disk, long version) {
    durability = disk;
    firstVersion = version;
  }

  /**
   * Takes in a copy that a start found on disk, in place of what has its hash.
   *
   * @param hash of its key
   * @param digest of its state, which is one that it {@link #mayHave}
   * @param nextMs when some of it is over next
   */
  public void add(ObjectKey key, CrdtType type, long hash, long digest, long nextMs, long place) {
    OfObject object = made(key);
    object.put(
        Aside.of(object, type, hash, digest == 0 ? 1 : digest, 0, true, place, NEVER, nextMs));
  }

  private OfObject made(ObjectKey key) {
    OfObject known = objects.get(key.objectId());
    return known != null ? known : objects.computeIfAbsent(key.objectId(), id -> new OfObject(key));
  }

  /** Where on disk the copy of an object is that has a hash; 0 where there is none. */
  public long place(String objectId, long hash) {
    OfObject object = objects.get(objectId);
    Aside aside = object == null ? null : object.get(hash);
    return aside == null ? 0 : aside.place();
  }

  /** Whether a state that was read may stay on disk alone. */
  public static boolean mayHave(Crdt<?> state) {
    return mayHave(state.type(), new Published(state, false, 0, 0, null, 0));
  }

  /** Takes out what is under the hash of a key: answers where it is on disk, 0 where there is nothing. */
  public long takeOut(CrdtKey key) {
    Aside aside = get(key);
    if (aside == null) {
      return 0;
    }
    aside.object.remove(aside);
    // Only the object of the key adds and removes its entries, so none is added concurrently.
    if (aside.object.size() == 0) {
      objects.remove(key.object().objectId());
    }
    return aside.place();
  }

  /** Whether a copy may be on disk alone: no peer may ask for its rights, and reading it holds up nobody. */
  static boolean mayHave(CrdtType type, Published latest) {
    return latest.isLive()
        && type != CrdtType.BOUNDED_COUNTER
        // What is packed is no larger, and is not to be unpacked for this.
        && (latest.isPacked() || latest.weight() <= MOST_BYTES);
  }

  @Override
  public @Nullable Aside get(CrdtKey key) {
    OfObject object = objects.get(key.object().objectId());
    return object == null ? null : object.get(key);
  }

  /**
   * A copy without an actor is on disk alone from now on, and may leave memory; false where it has to stay.
   *
   * @param then the era in which peers were asked about it
   */
  boolean put(CrdtHandle copy, Durability disk, int then) {
    durability = disk;
    CopyDigest digest = CopyDigest.of(copy.key(), KeyHash.of(copy.key()), copy.published());
    if (digest == null || place(copy.key().object().objectId(), digest.hash()) != 0) {
      return false;
    }
    long place = disk.leave(copy);
    if (place == 0) {
      return false;
    }
    OfObject object = made(copy.key().object());
    object.put(Aside.of(
        object,
        copy.key().type(),
        digest.hash(),
        digest.digest(),
        digest.version(),
        copy.published().joinedVersion() > 0,
        place,
        then,
        copy.published().nextMs()));
    return true;
  }

  /**
   * An evicted replica as it was read from disk.
   *
   * @param loaded must be called with the replica that takes over the state
   */
  public record Stored(CrdtKey key, Published state, Consumer<CrdtHandle> loaded) {}

  /** Reads the replicas of all types under a name. */
  List<Stored> read(ObjectKey key, String name, long steadyMs) {
    OfObject object = objects.get(key.objectId());
    List<Stored> all = new ArrayList<>(1);
    for (Aside entry : object == null ? List.<Aside>of() : object.ofName(name)) {
      Stored stored = entry.read(steadyMs);
      if (stored != null && stored.key().name().equals(name)) {
        all.add(stored);
      }
    }
    return all;
  }

  boolean hasName(ObjectKey key, String name) {
    OfObject object = objects.get(key.objectId());
    return object != null && !object.ofName(name).isEmpty();
  }

  int objectCount() {
    return objects.size();
  }

  public boolean isEmpty() {
    return count() == 0;
  }

  int count() {
    return total.get();
  }

  int count(ObjectKey object) {
    OfObject known = objects.get(object.objectId());
    return known == null ? 0 : known.size();
  }

  @Override
  public List<DigestEntry> all() {
    List<DigestEntry> all = new ArrayList<>();
    objects.values().forEach(object -> object.addTo(all));
    return all;
  }

  /** Before that nothing of them is over that was not told. */
  long nextMs() {
    long next = Deadlines.NEVER;
    for (OfObject object : objects.values()) {
      next = Math.min(next, object.nextMs());
    }
    return next;
  }

  /** Adds the keys of those of which some is over, until there are so many. They are read for that, and are to come loaded. */
  void addExpired(long nowMs, int most, List<CrdtKey> expired) {
    for (OfObject object : objects.values()) {
      for (Aside each : object.expired(nowMs, most - expired.size())) {
        CrdtHandle copy = each.look();
        if (copy != null) {
          expired.add(copy.key());
        }
      }
    }
  }

  void countTypes(Map<CrdtType, Integer> counts) {
    for (OfObject object : objects.values()) {
      List<Aside> all = new ArrayList<>();
      object.addTo(all);
      all.forEach(each -> counts.merge(each.type(), 1, Integer::sum));
    }
  }

  List<Aside> of(ObjectKey object) {
    List<Aside> all = new ArrayList<>();
    OfObject known = objects.get(object.objectId());
    if (known != null) {
      known.addTo(all);
    }
    return all;
  }

  /** Of each object how many there are. */
  void counts(ObjIntConsumer<ObjectKey> told) {
    objects.values().forEach(object -> {
      int size = object.size();
      if (size > 0) {
        told.accept(object.key, size);
      }
    });
  }
}
