package io.miso.node.query;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Document;
import io.miso.node.engine.Engine;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.CrdtTable;
import io.miso.node.engine.table.Durability;
import io.miso.node.identity.NodeClock;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.runtime.Mailbox;
import io.miso.node.runtime.Runner;
import io.miso.node.settings.ClientMemory;
import io.miso.node.storage.IndexStore;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The resources that all queries of a node share, with the access to their actor. */
final class QueryScope {
  /** One message of the actor reads about this many small documents, so that no task delays the others for long. */
  static final int STEP = 256;

  private static final int BYTES_PER_WORK = 1 << 10;

  final Engine engine;
  final CrdtTable table;
  final Durability durability;
  final @Nullable IndexStore store;
  final NodeClock clock;

  /** The heap of the live queries. */
  final ClientMemory.Account memory;

  private volatile @Nullable Mailbox<Runnable> mailbox;
  private @Nullable Runner<Runnable> runner;

  QueryScope(
      Engine engine,
      Durability durability,
      @Nullable IndexStore store,
      NodeClock clock,
      ClientMemory.Account memory) {
    this.engine = engine;
    this.table = engine.table();
    this.durability = durability;
    this.store = store;
    this.clock = clock;
    this.memory = memory;
  }

  static CrdtKey keyOf(String function, String objectId, String name) {
    return new CrdtKey(new ObjectKey(function, objectId), name, CrdtType.DOCUMENT);
  }

  /** Returns the part of a {@link #STEP} that reading a document takes. */
  static int workOf(@Nullable Document document) {
    return 1 + (document == null ? 0 : (int) (document.weight() / BYTES_PER_WORK));
  }

  void setMailbox(Mailbox<Runnable> actor) {
    mailbox = actor;
  }

  void setRunner(Runner<Runnable> actor) {
    runner = actor;
  }

  /**
   * Returns the document that a read would return now, or null. An evicted one stays evicted.
   *
   * @throws io.miso.node.engine.table.DamagedReplicaException if its stored state is damaged
   */
  @Nullable
  Document visible(CrdtKey key) {
    CrdtHandle replica = table.get(key);
    return replica == null || !replica.ownsName() ? null : contentOf(replica);
  }

  /** Like {@link #visible}, but also returns a document that a type conflict hides. It may reappear without a change of its own. */
  @Nullable
  Document stored(CrdtKey key) {
    CrdtHandle replica = table.get(key);
    return replica == null ? null : contentOf(replica);
  }

  private @Nullable Document contentOf(CrdtHandle replica) {
    Document document = (Document) replica.published().at(clock.millis());
    return document.isLive() && !replica.objectKey().isIndexes() ? document : null;
  }

  /** Runs a task in a later message. Thread-safe. */
  void execute(Runnable task) {
    Objects.requireNonNull(mailbox).tell(task);
  }

  /** Returns a callback for other threads. */
  Runnable inActor(Runnable task) {
    return () -> execute(task);
  }

  /** Runs a task after a delay, in place of the timer's previous one. */
  void later(Object timer, Duration delay, Runnable task) {
    Objects.requireNonNull(runner).tellAfter(timer, delay, task);
  }

  void cancel(Object timer) {
    Objects.requireNonNull(runner).cancel(timer);
  }

  /** Runs a task once every change that has been announced is on disk, and has its number. */
  void whenNumbered(Runnable task) {
    engine.whenNumbered(inActor(task));
  }

  /** Runs an action, on any thread, once callers may see the states that were read so far. */
  void whenVisible(Runnable action) {
    if (durability.isStrict()) {
      durability.whenSafe(isSafe -> action.run());
    } else {
      action.run();
    }
  }
}
