package io.miso.node.relay;

import io.miso.crdt.Crdt;
import io.miso.grpc.replication.v1.CallAnswer;
import io.miso.grpc.replication.v1.CallResult;
import io.miso.grpc.replication.v1.RelayedCall;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.UnavailableException;
import io.miso.node.operation.WatchedNames;
import io.miso.node.primary.PeerLink;
import io.miso.node.session.frame.QueryCodec;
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
        primary.newCall(RelayedCall.Kind.WATCH, object).setAcceptsExcerpts(true);
    if (names instanceof WatchedNames.One one) {
      call.addAllKeys(PartCodec.encode(List.of(new CrdtKey(object, one.name(), one.type()))));
    } else if (names instanceof WatchedNames.Matching matching) {
      call.setKind(RelayedCall.Kind.LIVE_QUERY).setQuery(QueryCodec.encode(matching.query()));
    } else if (names instanceof WatchedNames.Prefix prefix) {
      call.setName(prefix.prefix()).setKnowsCollections(prefix.collections());
    } else {
      call.setKnowsCollections(((WatchedNames.Everything) names).collections());
    }
    this.number = primary.call(call.build(), this::answered);
  }

  /** Decodes the names that the constructor has sent. */
  static WatchedNames names(ObjectKey object, RelayedCall call) {
    if (call.getKind() == RelayedCall.Kind.LIVE_QUERY) {
      return new WatchedNames.Matching(QueryCodec.decode(call.getQuery()));
    }
    if (call.getKeysCount() == 0) {
      return new WatchedNames.Prefix(call.getName(), call.getKnowsCollections());
    }
    CrdtKey key = PartCodec.only(PartCodec.decode(object, call.getKeysList()));
    return new WatchedNames.One(key.name(), key.type());
  }

  static Page decode(ObjectKey object, CallAnswer answer, RelayedLogs received) {
    List<CrdtKey> keys = PartCodec.decode(object, answer.getKeysList());
    List<CallResult> results = PartCodec.exactly(keys.size(), answer.getResultsList());
    List<WatchEvent> events = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      CrdtKey key = keys.get(i);
      if (answer.getObjectIdsCount() > 0) {
        String objectId =
            PartCodec.exactly(keys.size(), answer.getObjectIdsList()).get(i);
        key = new CrdtKey(new ObjectKey(object.function(), objectId), key.name(), key.type());
      }
      events.add(event(key, results.get(i), received));
    }
    return new Page(events, answer.getIsComplete());
  }

  private static WatchEvent event(CrdtKey key, CallResult encoded, RelayedLogs received) {
    if (encoded.getKind() == CallResult.Kind.DIFFERENCE) {
      return WatchEvent.ofPart(key, AnswerReader.difference(encoded));
    }
    StepResult result = AnswerReader.ofStep(encoded);
    if (result instanceof StepResult.Answer read
        && read.result() instanceof OperationResult.Items items) {
      return WatchEvent.ofPage(key, items);
    }
    Crdt<?> state = result instanceof StepResult.State read ? read.state() : null;
    return WatchEvent.ofState(
        key, state != null && encoded.getIsDelta() ? received.join(key, state) : state);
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
