package io.miso.redis.pubsub;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CellBased;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.node.engine.DatabaseListener;
import io.miso.node.engine.replica.Published;
import io.miso.redis.command.EventClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A keyspace event for a change that no local command made. Peers send states and not commands, so the event's name follows from the two states. */
record InferredEvent(EventClass type, String name) {

  private static final List<String> FIELD_EVENTS =
      List.of("hexpired", "hdel", "hset", "hexpire", "hpersist");

  static List<InferredEvent> between(
      Published before, Published after, DatabaseListener.Cause cause) {
    if (!after.isLive() && before.isLive() && endsByFieldExpiry(before.shown(), after.shown())) {
      return List.of(
          new InferredEvent(EventClass.HASH, "hexpired"),
          new InferredEvent(EventClass.GENERIC, "del"));
    }
    if (!after.isLive()) {
      // A peer's deadline may have passed when it arrives. Unlike a deletion, it only hides the
      // content.
      boolean hasExpired =
          cause == DatabaseListener.Cause.EXPIRY || after.state().isLive();
      InferredEvent end = hasExpired
          ? new InferredEvent(EventClass.EXPIRED, "expired")
          : new InferredEvent(EventClass.GENERIC, "del");
      return before.isLive() ? List.of(end) : List.of();
    }
    Crdt<?> now = after.shown();
    Crdt<?> earlier = before.isLive() ? before.shown() : now.type().empty();
    List<InferredEvent> events = new ArrayList<>(3);
    if (!before.isLive()) {
      events.add(new InferredEvent(EventClass.NEW_KEY, "new"));
    }
    boolean isWritten =
        now.withMetadata(earlier.deadlines(), earlier.writeTimes()).digest() != earlier.digest();
    if (isWritten && now instanceof AppendLog log) {
      events.addAll(ofStream(earlier instanceof AppendLog old ? old : AppendLog.empty(), log));
    } else if (now instanceof CountingMap hash
        && (hash.hasKeyExpiries() || hasKeyExpiries(earlier))) {
      events.addAll(ofFields(earlier instanceof CountingMap old ? old : CountingMap.empty(), hash));
    } else if (isWritten) {
      events.add(ofContent(earlier, now));
    }
    if (now.endMs() != earlier.endMs() && now.endMs() != Deadlines.NEVER) {
      events.add(new InferredEvent(EventClass.GENERIC, "expire"));
    } else if (now.endMs() != earlier.endMs() && !isWritten) {
      events.add(new InferredEvent(EventClass.GENERIC, "persist"));
    }
    return events;
  }

  /** Raises nothing for a group's reads. They are writes too, so consumers that read after each event would wake each other for ever. */
  private static List<InferredEvent> ofStream(AppendLog before, AppendLog after) {
    List<String> names = new ArrayList<>(2);
    long added = Math.max(0, after.entriesAdded() - before.entriesAdded());
    if (added > 0 || !after.lastId().equals(before.lastId())) {
      names.add("xadd");
    }
    if (after.size() - before.size() < added) {
      names.add("xdel");
    }
    int moreGroups = after.groups().size() - before.groups().size();
    if (moreGroups != 0) {
      names.add(moreGroups > 0 ? "xgroup-create" : "xgroup-destroy");
    }
    return names.stream()
        .map(name -> new InferredEvent(EventClass.STREAM, name))
        .toList();
  }

  private static boolean hasKeyExpiries(Crdt<?> state) {
    return state instanceof CountingMap hash && hash.hasKeyExpiries();
  }

  private static boolean endsByFieldExpiry(Crdt<?> before, Crdt<?> after) {
    return before instanceof CountingMap old
        && after instanceof CountingMap hash
        && hash.hasKeyExpiries()
        && old.size() > 0
        && hash.hasExpired(old.entryAt(0).key());
  }

  /** Compares the fields, because a TTL changes the hash without a write, and a purge changes only its state. */
  private static List<InferredEvent> ofFields(CountingMap before, CountingMap after) {
    Set<String> names = new TreeSet<>(Comparator.comparing(FIELD_EVENTS::indexOf));
    after.forEachChangedKey(before, field -> {
      Value old = before.get(field);
      Value value = after.get(field);
      if (value == null && old != null) {
        names.add(after.hasExpired(field) ? "hexpired" : "hdel");
      } else if (value != null && !value.equals(old)) {
        names.add("hset");
      }
      long expiryMs = after.expiryMs(field);
      if (expiryMs != before.expiryMs(field) && expiryMs != Deadlines.NEVER) {
        names.add("hexpire");
      } else if (expiryMs != before.expiryMs(field) && value != null && value.equals(old)) {
        names.add("hpersist");
      }
    });
    return names.stream().map(name -> new InferredEvent(EventClass.HASH, name)).toList();
  }

  private static InferredEvent ofContent(Crdt<?> before, Crdt<?> after) {
    boolean hasShrunk = size(after) < size(before);
    return switch (after.type()) {
      case COUNTING_MAP, OR_MAP -> new InferredEvent(EventClass.HASH, hasShrunk ? "hdel" : "hset");
      case OR_SET, GSET, RW_SET -> new InferredEvent(EventClass.SET, hasShrunk ? "srem" : "sadd");
      case SORTED_SET -> new InferredEvent(EventClass.SORTED_SET, hasShrunk ? "zrem" : "zadd");
      case LIST -> new InferredEvent(EventClass.LIST, hasShrunk ? "lrem" : "rpush");
      case HYPER_LOG_LOG -> new InferredEvent(EventClass.STRING, "pfadd");
      default -> new InferredEvent(EventClass.STRING, "set");
    };
  }

  /** Returns 0 for the types that only SDKs write, so their changes count as additions. */
  private static int size(Crdt<?> state) {
    if (state instanceof CellBased cells) {
      return cells.size();
    }
    return state instanceof ORSet set ? set.size() : 0;
  }
}
