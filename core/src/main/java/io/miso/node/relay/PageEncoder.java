package io.miso.node.relay;

import io.miso.crdt.Crdt;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.TypeViews;
import io.miso.node.settings.ClientMemory;
import java.util.ArrayList;
import java.util.List;

/** Encodes the pages of one relayed watch on the primary. It sends states while they fit into an answer, and otherwise excerpts. */
final class PageEncoder {
  private final RelayedLogs logs;
  private final RelayedDifferences differences;
  private final boolean acceptsExcerpts;

  /** @param acceptsExcerpts false for a peer of release 0.5 */
  PageEncoder(ClientMemory.Account memory, boolean acceptsExcerpts) {
    this.logs = new RelayedLogs(memory);
    this.differences = new RelayedDifferences(memory);
    this.acceptsExcerpts = acceptsExcerpts;
  }

  void encode(Pages.Page page, AnswerWriter out) {
    List<WatchEvent> events = new ArrayList<>(page.events().size());
    for (WatchEvent event : page.events()) {
      if (out.isKnown.test(event.key()) && !differences.update(event, out.maxBytes() / 2)) {
        events.add(event);
      }
    }
    try {
      add(events, out);
    } catch (LimitException tooLarge) {
      if (!acceptsExcerpts) {
        throw tooLarge;
      }
      out.clear();
      events = shortened(events);
      add(events, out);
    }
    // A part needs room, so it waits if the states have nearly filled the answer.
    if (differences.isBehind() && (events.isEmpty() || out.hasRoomFor(2 * LocalPages.FULL_BYTES))) {
      differences.addPart(out);
    }
    out.answer.setIsComplete(page.isComplete() && differences.isComplete());
    logs.keep(new Pages.Page(events, page.isComplete()));
  }

  private void add(List<WatchEvent> events, AnswerWriter out) {
    out.answer.addAllKeys(PartCodec.encode(events.stream().map(WatchEvent::key).toList()));
    for (WatchEvent event : events) {
      if (event.page() != null) {
        out.addAnswer(event.page());
        continue;
      }
      Crdt<?> delta = logs.deltaTo(event);
      Crdt<?> state = delta == null ? event.state() : delta;
      out.add(state == null ? StepResult.DONE : new StepResult.State(state));
      out.answer.getResultsBuilder(out.answer.getResultsCount() - 1).setIsDelta(delta != null);
    }
    // Only the encoding shows the exact size.
    var unused = out.build();
  }

  /** Replaces a heavy sorted set, list or log with the items that its watchers get, and starts to follow a heavy set or hash. */
  private List<WatchEvent> shortened(List<WatchEvent> events) {
    List<WatchEvent> rest = new ArrayList<>();
    for (WatchEvent event : events) {
      Crdt<?> state = event.state();
      if (state == null || state.weight() < LocalPages.FULL_BYTES) {
        rest.add(event);
      } else if (RelayedDifferences.appliesTo(event)) {
        differences.start(event.key(), state);
      } else if (TypeViews.isCollection(event.key().type())
          && event.value() instanceof OperationResult.Items items) {
        rest.add(WatchEvent.ofPage(event.key(), items));
      } else {
        rest.add(event);
      }
    }
    return rest;
  }

  /** Returns true if there is more to send even without a change. */
  boolean isBehind() {
    return differences.isBehind();
  }

  void forgetLogs() {
    logs.clear();
  }

  void close() {
    logs.clear();
    differences.clear();
  }
}
