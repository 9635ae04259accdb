package io.miso.node.engine.read;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.watch.LargeMaps;
import io.miso.node.engine.watch.LargeSets;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.Watched;
import org.jspecify.annotations.Nullable;

/**
 * A change that a watcher gets. It has a state, a page or a part, or none of them if the CRDT has no content.
 *
 * @param page the value of a sorted set, list or log that is too large to relay from its primary
 * @param part the next differences of such a set or hash
 */
public record WatchEvent(
    Watched.Seen seen,
    OperationResult.@Nullable Items page,
    @Nullable DifferencePart part) {
  /** The explanation for a reader that needs a whole state, and cannot get it. */
  public static final String TOO_LARGE =
      "the value is too large to relay whole from the primary; watch it with a current SDK, or on the primary";

  public static WatchEvent of(Watched.Seen seen) {
    return new WatchEvent(seen, null, null);
  }

  public static WatchEvent ofState(CrdtKey key, @Nullable Crdt<?> state) {
    return of(new Watched.Seen(key, state));
  }

  public static WatchEvent ofPage(CrdtKey key, OperationResult.Items page) {
    return new WatchEvent(new Watched.Seen(key, null), page, null);
  }

  public static WatchEvent ofPart(CrdtKey key, DifferencePart part) {
    return new WatchEvent(new Watched.Seen(key, null), null, part);
  }

  /** Takes the next event of any watch, or returns null if there is none. */
  public static @Nullable WatchEvent take(Watched watch) {
    if (watch instanceof EventSource source) {
      return source.takeEvent();
    }
    Watched.Seen seen = watch.take();
    return seen == null ? null : of(seen);
  }

  /** Like {@link #take}, for a reader that uses only whole states. If a change has several events, this skips all but the last. */
  public static @Nullable WatchEvent takeFinished(Watched watch) {
    WatchEvent event = take(watch);
    while (event != null && event.isUnfinished()) {
      event = take(watch);
    }
    return event;
  }

  public CrdtKey key() {
    return seen.key();
  }

  public @Nullable Crdt<?> state() {
    return seen.state();
  }

  public boolean exists() {
    return state() != null || isExcerpt();
  }

  /** Returns true if a page or a part stands for the state. */
  public boolean isExcerpt() {
    return page != null || part != null;
  }

  /** Returns true if further parts of the same change follow. */
  public boolean isUnfinished() {
    return part != null && part.isUnfinished();
  }

  /** Returns true if the state is a set or map whose watchers should get differences. */
  public boolean needsDifferences() {
    Crdt<?> state = state();
    return state != null
        && !TypeViews.isCollection(key().type())
        && (LargeSets.isOne(state) || LargeMaps.isOne(state));
  }

  /** See {@link Reads#isSlow}. */
  public boolean isSlow() {
    Crdt<?> state = state();
    return state != null && Reads.isSlow(key().type(), state, Question.WHOLE);
  }

  /** Returns the whole value, which is that of the empty state if the CRDT has no content, and a refusal for a part. */
  public OperationResult value() {
    if (part != null) {
      return StepResult.of(new Outcome.Refused(Outcome.Reason.LIMIT, "", TOO_LARGE));
    }
    Crdt<?> state = state();
    CrdtType type = key().type();
    return page != null
        ? page
        : OperationResult.of(type, state == null ? type.empty() : state, Question.WHOLE);
  }
}
