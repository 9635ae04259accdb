package io.miso.node.engine.object;

import static java.util.Objects.requireNonNull;

import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.engine.table.HeapEstimate;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.SessionId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The replicas of a shard that have records of each session, so that ending a session costs only what the session used. */
public final class SessionIndex {
  private static final int MAX_ENDED = 1_000;

  private final Map<SessionId, Set<Replica>> replicas = new HashMap<>();

  /** Recently ended sessions, whose last operations may still be waiting. */
  private final Set<SessionId> ended = new LinkedHashSet<>();

  SessionRecords recordsFor(Replica replica, SessionId session) {
    SessionRecords records = replica.sessions();
    if (records != null && records.has(session)) {
      return records;
    }
    if (ended.contains(session)) {
      return new SessionRecords();
    }
    if (records == null) {
      records = new SessionRecords();
      setRecords(replica, records);
    }
    index(session, replica);
    return records;
  }

  /** Adds the records that were on disk. */
  void load(Replica replica, List<SessionRecords.Saved> saved) {
    saved.forEach(each -> recordsFor(replica, each.session()).load(List.of(each)));
  }

  /** Passes the records of a dropped replica on to its successor. */
  void move(Replica dropped, Replica successor) {
    SessionRecords records = requireNonNull(dropped.sessions());
    forget(dropped);
    setRecords(successor, records);
    records.sessions().forEach(session -> index(session, successor));
  }

  /** Removes all records of a replica. */
  public void forget(Replica replica) {
    SessionRecords records = replica.sessions();
    if (records == null) {
      return;
    }
    setRecords(replica, null);
    records.sessions().forEach(session -> unindex(session, replica));
  }

  private void unindex(SessionId session, Replica replica) {
    replicas.computeIfPresent(session, (same, all) -> {
      all.remove(replica);
      return all.isEmpty() ? null : all;
    });
  }

  public void end(SessionId session) {
    if (ended.add(session) && ended.size() > MAX_ENDED) {
      ended.remove(ended.iterator().next());
    }
    for (Replica replica : List.copyOf(replicas.getOrDefault(session, Set.of()))) {
      // The records must outlast the session's queued operations, which may be retries.
      Shard.route(replica.object(), new Removal(replica.key(), session)::run);
    }
  }

  private final class Removal implements Request {
    private final CrdtKey key;
    private final SessionId session;

    private Removal(CrdtKey key, SessionId session) {
      this.key = key;
      this.session = session;
    }

    @Override
    public void run(ObjectCore object) {
      Replica replica = object.find(key);
      SessionRecords records = replica == null ? null : replica.sessions();
      if (replica == null
          || records == null
          || (object.isPinned(key.name()) && object.backlog().append(key.name(), this))) {
        return;
      }
      records.remove(session);
      unindex(session, replica);
      if (records.isEmpty()) {
        setRecords(replica, null);
      }
      object.settle(replica);
    }

    @Override
    public void refuse(Refused refused) {
      // The shard has stopped, and its records go with it.
    }
  }

  /** Ends all sessions that fail the test. */
  public void retain(Predicate<SessionId> isKnown) {
    replicas.keySet().stream().filter(isKnown.negate()).toList().forEach(this::end);
  }

  private void setRecords(Replica replica, @Nullable SessionRecords records) {
    int change = (records == null ? 0 : 1) - (replica.sessions() == null ? 0 : 1);
    replica.object().replicas.function().heap.add(change * HeapEstimate.SESSION_BYTES);
    replica.setSessions(records);
    if (records != null && replica.state() == LifeCycle.ABSENT) {
      replica.object().function.collectable.add(replica);
    }
  }

  private void index(SessionId session, Replica replica) {
    replicas.computeIfAbsent(session, same -> new LinkedHashSet<>()).add(replica);
  }
}
