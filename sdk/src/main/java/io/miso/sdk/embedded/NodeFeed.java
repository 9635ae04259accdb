package io.miso.sdk.embedded;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.engine.watch.LargeMaps;
import io.miso.node.engine.watch.LargeSets;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.TypeViews;
import io.miso.node.operation.Watched;
import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The feed of a watch on an embedded node. It reads each state when the event is taken. */
final class NodeFeed implements Feed {

  private final Watched watched;

  /** The large sets and maps whose content the reader already has. */
  private final Set<CrdtKey> followed = new HashSet<>();

  private boolean isComplete;

  NodeFeed(Watched watched) {
    this.watched = watched;
  }

  /** Returns the feed of a refused watch. A session reports a refusal in the same way. */
  static Feed refused(MisoException why) {
    return new Feed() {
      @Override
      public Event next() {
        return new Ended(why);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public @Nullable Event next() {
    if (becameComplete()) {
      return Complete.COMPLETE;
    }
    Watched.Seen seen = watched.take();
    if (seen != null) {
      return changed(seen);
    }
    if (becameComplete()) { // completed while take() skipped entries with no event
      return Complete.COMPLETE;
    }
    Throwable failure = watched.failure();
    return failure == null ? null : new Ended(NodeCall.READ.told(failure));
  }

  @Override
  public void close() {
    watched.close();
  }

  private boolean becameComplete() {
    boolean before = isComplete;
    isComplete = watched.isComplete();
    return isComplete && !before;
  }

  private Event changed(Watched.Seen seen) {
    CrdtKey key = seen.key();
    CrdtRef crdt = new CrdtRef(key.object().objectId(), key.name(), NodeUpdates.kind(key.type()));
    Crdt<?> state = seen.state();
    if (state == null) {
      followed.remove(key);
      return new Changed(crdt, null);
    }
    boolean isLarge = followed.contains(key) || LargeSets.isOne(state) || LargeMaps.isOne(state);
    // The reader's copy is in this heap too.
    if (isLarge && !TypeViews.isCollection(key.type()) && DecodedSize.fits(state)) {
      return difference(key, crdt, seen.since().get());
    }
    followed.remove(key);
    return new Changed(crdt, Outcomes.value(seen.value()));
  }

  private Event difference(CrdtKey key, CrdtRef crdt, Watched.Since now) {
    Crdt<?> before = now.before();
    boolean isBeginning = followed.add(key) || before == null;
    Crdt<?> told = isBeginning || before == null ? now.state().type().empty() : before;
    if (key.type() == CrdtType.OR_MAP) {
      return new FieldsDiffer(crdt, isBeginning, changes(told, now.state()));
    }
    Map<Element, Boolean> changes = new LinkedHashMap<>();
    Set<Value> elements = new TreeSet<>();
    LargeSets.forEachChanged(told, now.state(), elements::add);
    elements.forEach(
        value -> changes.put(Outcomes.element(value), LargeSets.contains(now.state(), value)));
    return new Differs(crdt, isBeginning, changes);
  }

  private static Map<Op.Field, @Nullable OpResult> changes(Crdt<?> before, Crdt<?> after) {
    Map<Op.Field, @Nullable OpResult> changes = new LinkedHashMap<>();
    Set<Field> fields = new TreeSet<>();
    LargeMaps.forEachChanged(before, after, fields::add);
    for (Field field : fields) {
      changes.put(
          Outcomes.field(field),
          LargeMaps.shows(after, field) ? Outcomes.value(LargeMaps.read(after, field)) : null);
    }
    return changes;
  }
}
