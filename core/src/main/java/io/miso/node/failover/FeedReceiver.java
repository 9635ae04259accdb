package io.miso.node.failover;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.ConfirmedCommit;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.grpc.replication.v1.FeedMessage;
import io.miso.grpc.replication.v1.FollowerReport;
import io.miso.grpc.replication.v1.StoredCopy;
import io.miso.node.primary.PeerLink;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** A follower's end of one {@link CommitFeed}. It queues the items, and applies all that have arrived with one local commit. */
final class FeedReceiver {
  /** A commit is in memory as a whole. */
  private static final long MAX_ITEM_BYTES =
      Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 2);

  private static final long MAX_EVICTION_WAIT_MS = 1_000;

  final PeerLink link;
  final long session;
  private final FailoverRole role;
  private final LocalCopy copy;
  private final Deque<FeedItem> queue = new ArrayDeque<>();
  private ByteString partial = ByteString.EMPTY;
  private long receivedBytes;
  private long takenBytes;
  private long probe;
  private long confirmed;
  private long appliedAtMs;
  private boolean isSettled;
  private boolean isBroken;
  private boolean isCatchingUp;

  FeedReceiver(FailoverRole role, PeerLink link, long session) {
    this.role = role;
    this.copy = role.copy;
    this.link = link;
    this.session = session;
  }

  void take(FeedMessage message) {
    isBroken |= message.getOffset() > receivedBytes;
    if (isBroken || message.getSession() != session || message.getOffset() < receivedBytes) {
      return;
    }
    probe = Math.max(probe, message.getProbe());
    confirmed = message.getConfirmed();
    copy.setDiscardable(message.getDiscardable());
    isCatchingUp = !role.isStandby()
        && !message.getCandidatesList().contains(role.scope.settings().nodeName());
    for (FeedItem item : message.getItemsList()) {
      receivedBytes += FeedWindow.cost(item);
      queue.add(item);
    }
    if (receivedBytes - takenBytes > 2 * FeedWindow.BYTES) {
      fail("it exceeds the window");
    }
  }

  /** Ignores the rest of this session, and has the primary begin another. */
  void abandon() {
    isBroken = true;
  }

  void advance() {
    isSettled |= copy.isIdle();
    copy.noteProgress();
    while (copy.isIdle() && !isBroken && !queue.isEmpty() && !waitsForEviction()) {
      switch (queue.element().getKind()) {
        case SCAN_START -> startScan(next());
        case SCAN_END -> {
          var unused = next();
          copy.setComplete(true);
          FailoverCore.LOG.info("this node has a new copy of function '{}'", role.function);
        }
        case COMMIT, SCAN_PAGE -> applyRecords();
        case UNRECOGNIZED -> fail("an item has an unknown kind");
      }
    }
  }

  private boolean waitsForEviction() {
    return (!copy.isComplete() || isCatchingUp)
        && role.scope.engine().isEvictionBehind()
        && role.time.since(appliedAtMs) < MAX_EVICTION_WAIT_MS;
  }

  private void startScan(FeedItem start) {
    if (role.isStandby()) {
      fail("it would erase the standby's copy");
    } else {
      FailoverCore.LOG.info(
          "replacing this node's copy of function '{}' by that of its primary", role.function);
      copy.erase(start.getPosition());
    }
  }

  private void applyRecords() {
    try {
      List<FeedItem> items = wholeItems();
      if (!items.isEmpty()) {
        appliedAtMs = role.time.nowMs();
        copy.apply(
            items,
            ConfirmedCommit.newBuilder()
                .setGeneration(role.roles().value().getGeneration())
                .setSequence(confirmed)
                .build(),
            this::abandon);
      }
    } catch (IOException e) {
      fail(String.valueOf(e.getMessage()));
    }
  }

  private List<FeedItem> wholeItems() throws IOException {
    List<FeedItem> items = new ArrayList<>();
    while (!queue.isEmpty() && hasRecords(queue.element())) {
      FeedItem part = next();
      partial = partial.concat(part.getRecords());
      if (partial.size() > MAX_ITEM_BYTES) {
        throw new IOException(
            "a commit exceeds this node's limit of " + MAX_ITEM_BYTES + " bytes; enlarge its heap");
      }
      if (!part.getIsPartial()) {
        items.add(part.toBuilder().setRecords(partial).build());
        partial = ByteString.EMPTY;
      }
    }
    return items;
  }

  private static boolean hasRecords(FeedItem item) {
    return item.getKind() == FeedItem.Kind.COMMIT || item.getKind() == FeedItem.Kind.SCAN_PAGE;
  }

  private FeedItem next() {
    takenBytes += FeedWindow.cost(queue.element());
    return queue.remove();
  }

  private void fail(String reason) {
    isBroken = true;
    queue.clear();
    link.fail("sent a feed of function '" + role.function + "' that this node refuses: " + reason);
  }

  FollowerReport.Builder report() {
    FollowerReport.Builder report = FollowerReport.newBuilder()
        .setSession(session)
        .setProbe(probe)
        .setTakenBytes(takenBytes)
        .setIsSettled(isSettled)
        .setIsBroken(isBroken)
        .setErasureSteps(copy.steps());
    StoredCopy saved = copy.saved();
    return isSettled && saved.getIsComplete() && copy.isComplete()
        ? report.setPosition(saved.getPosition()).setConfirmed(saved.getConfirmed())
        : report;
  }
}
