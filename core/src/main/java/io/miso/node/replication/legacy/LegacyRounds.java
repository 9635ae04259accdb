package io.miso.node.replication.legacy;

import io.miso.grpc.replication.v1.Digests;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.replication.audit.DigestTable;
import io.miso.node.replication.audit.Reconciliation;
import io.miso.node.replication.audit.Verification;
import io.miso.node.replication.exchange.Copies;
import io.miso.node.replication.outbox.PeerTraffic;
import io.miso.node.replication.position.Feeds;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Answers the comparisons of a release without positions, which relies on them for all repairs. Its rounds have no end, so a table expires. Pure. */
final class LegacyRounds {
  /** A table is freed after this long without a frame, plus the pause after reading it. The peer may need that long for its own. */
  private static final long TABLE_KEPT_MS = 10_000;

  private final Feeds feeds;
  private final Copies copies;
  private final PeerTraffic traffic;
  private final Verification.Link link;
  private final Reconciliation reconciliation = new Reconciliation(new PeerView());

  /** How far the peer was in each function when the table was requested. */
  private Map<String, Long> covered = Map.of();

  private @Nullable DigestTable table;
  private boolean isReading;
  private long lastFrameMs;
  private long nextReadMs = Long.MIN_VALUE;

  LegacyRounds(Feeds feeds, Copies copies, PeerTraffic traffic, Verification.Link link) {
    this.feeds = feeds;
    this.copies = copies;
    this.traffic = traffic;
    this.link = link;
  }

  private final class PeerView implements Reconciliation.View {
    @Override
    public boolean isChanging(DigestTable.Entry replica) {
      String function = replica.key().object().function();
      long number = covered.getOrDefault(function, ChangeNumbers.NONE);
      return !feeds.isTailing(function)
          || replica.number() > number
          || copies.isNewerInMemory(replica.key(), number);
    }

    @Override
    public void repair(DigestTable.Entry replica) {
      if (copies.maySend(replica.key())) {
        traffic.repaired();
        feeds.outbox().addFull(replica.key());
      }
    }
  }

  /** Frees an unused table. */
  void tick(long nowMs) {
    if (table != null && nowMs >= Math.max(lastFrameMs, nextReadMs) + TABLE_KEPT_MS) {
      table = null;
    }
  }

  void take(Digests frame, long nowMs) {
    if (!feeds.isPeerKnown()) {
      return;
    }
    if (!Reconciliation.isStart(frame)) {
      respond(frame);
    } else if (!isReading && nowMs >= nextReadMs) {
      startRound(frame, nowMs);
    }
  }

  private void startRound(Digests frame, long nowMs) {
    table = null;
    isReading = true;
    Set<String> functions = link.shared();
    covered = functions.stream().collect(Collectors.toMap(function -> function, feeds::covered));
    link.read(functions, fresh -> {
      isReading = false;
      table = fresh;
      nextReadMs = link.nowMs() + Verification.PAUSE_PER_WORK * (link.nowMs() - nowMs);
      respond(frame);
    });
  }

  private void respond(Digests frame) {
    if (table != null) {
      lastFrameMs = link.nowMs();
      reconciliation.take(frame, table).ifPresent(link::send);
    }
  }
}
