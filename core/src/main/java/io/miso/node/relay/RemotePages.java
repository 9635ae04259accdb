package io.miso.node.relay;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.Watched;
import io.miso.node.operation.WatchedNames;
import io.miso.node.primary.PeerLink;
import java.util.ArrayList;
import java.util.List;

/** Gets a watch's pages from the primary. */
final class RemotePages implements Pages {
  private final Router router;
  private final RelayPeer primary;
  private final ObjectKey object;
  private final Reader reader;
  private final long number;
  private final RelayedLogs logs;
  private boolean hasLogs;

  RemotePages(RouterCore core, PeerLink link, ObjectKey object, WatchedNames names, Reader reader) {
    this.router = core.router;
    this.primary = core.peer(link);
    this.object = object;
    this.reader = reader;
    this.logs = new RelayedLogs(router.memory);
    RelayedCall.Builder call =
        primary.newCall(RelayedCall.Kind.WATCH, object).setAcceptsItems(true);
    if (names instanceof WatchedNames.One one) {
      call.addAllKeys(PartCodec.encode(List.of(new CrdtKey(object, one.name(), one.type()))));
    } else if (names instanceof WatchedNames.Prefix prefix) {
      call.setName(prefix.prefix()).setKnowsCollections(prefix.collections());
    } else {
      call.setKnowsCollections(((WatchedNames.Everything) names).collections());
    }
    this.number = primary.call(call.build(), this::answered);
  }

  /** Decodes the names that the constructor has sent. */
  static WatchedNames names(ObjectKey object, RelayedCall call) {
    if (call.getKeysCount() == 0) {
      return new WatchedNames.Prefix(call.getName(), call.getKnowsCollections());
    }
    CrdtKey key = PartCodec.only(PartCodec.decode(object, call.getKeysList()));
    return new WatchedNames.One(key.name(), key.type());
  }

  /** Replaces each large sorted set, list or log with the items that its watchers get. */
  static Page shortened(Page page, AnswerWriter out) {
    return new Page(
        page.events().stream()
            .map(seen -> seen.state() != null
                    && !out.hasRoomFor(seen.state())
                    && TypeViews.isCollection(seen.key().type())
                    && seen.value() instanceof OperationResult.Items items
                ? withItems(seen.key(), items)
                : seen)
            .toList(),
        page.isComplete());
  }

  private static Watched.Seen withItems(CrdtKey key, OperationResult.Items items) {
    Crdt<?> empty = key.type().empty();
    return new Watched.Seen(key, empty, () -> new Watched.Since(null, empty), items);
  }

  static void encode(Page page, RelayedLogs sent, AnswerWriter out) {
    out.answer
        .setIsComplete(page.isComplete())
        .addAllKeys(
            PartCodec.encode(page.events().stream().map(Watched.Seen::key).toList()));
    for (Watched.Seen seen : page.events()) {
      if (seen.page() != null) {
        out.addAnswer(seen.page());
        continue;
      }
      Crdt<?> delta = sent.deltaTo(seen);
      Crdt<?> state = delta == null ? seen.state() : delta;
      out.add(state == null ? StepResult.DONE : new StepResult.State(state));
      out.answer.getResultsBuilder(out.answer.getResultsCount() - 1).setIsDelta(delta != null);
    }
    sent.keep(page);
  }

  static Page decode(ObjectKey object, CallAnswer answer, RelayedLogs received) {
    List<CrdtKey> keys = PartCodec.decode(object, answer.getKeysList());
    List<StepResult> states = AnswerReader.results(answer, keys.size());
    List<Watched.Seen> events = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      if (states.get(i) instanceof StepResult.Answer read
          && read.result() instanceof OperationResult.Items items) {
        events.add(withItems(keys.get(i), items));
        continue;
      }
      Crdt<?> state = states.get(i) instanceof StepResult.State read ? read.state() : null;
      if (state != null && answer.getResults(i).getIsDelta()) {
        state = received.join(keys.get(i), state);
      }
      events.add(new Watched.Seen(keys.get(i), state));
    }
    return new Page(events, answer.getIsComplete());
  }

  private void answered(CallAnswer answer) {
    RuntimeException failure = CallFailures.decode(answer);
    if (failure != null) {
      reader.failed(failure);
      return;
    }
    try {
      Page page = decode(object, answer, logs);
      hasLogs = logs.keep(page);
      reader.page(page);
    } catch (IllegalArgumentException e) {
      reader.failed(
          new UnavailableException("cannot decode the primary's answer: " + e.getMessage()));
    }
  }

  @Override
  public void next() {
    primary.nextPage(number, hasLogs, this::answered);
  }

  @Override
  public boolean isCurrent() {
    return !primary.link.isClosed()
        && primary.link.equals(router.route(object.function()).link());
  }

  @Override
  public void close() {
    logs.clear();
    primary.cancel(number);
  }
}
