package io.miso.node.engine.replica;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.TooLargeException;
import io.miso.node.engine.types.CounterRules;
import io.miso.node.engine.types.UpdateRules;
import io.miso.node.engine.types.ViewUpdates;
import io.miso.node.engine.types.Views;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import org.jspecify.annotations.Nullable;

/**
 * Performs a step that names a {@linkplain Views view} on the cell-based replica that owns the name.
 *
 * @param view a type for which {@link Views#as} accepts the owner's state
 */
record ViewChanges(CrdtType view, Changes owner, ReplicaUpdater.Scope scope) {

  Outcome apply(Update update) {
    Refused refused = make(update);
    return refused == null ? new Outcome.Done(visible()) : refused;
  }

  StepResult change(Update update) {
    Crdt<?> before = visible();
    Refused refused = make(update);
    if (refused != null) {
      return StepResult.of(refused);
    }
    return ViewUpdates.result(update, before, visible());
  }

  StepResult look(Step step) {
    return step == Step.Look.RIGHTS
        ? CounterRules.rights(visible(), null)
        : new StepResult.State(visible());
  }

  Crdt<?> visible() {
    return requireNonNull(Views.as(view, owner.visible()));
  }

  private @Nullable Refused make(Update update) {
    if (!UpdateRules.accepts(view.empty(), update)) {
      return UpdateRules.notOf(view, update);
    }
    if (UpdateRules.isDeclined(visible(), update)) {
      return null;
    }
    if (update instanceof Update.Expire || UpdateRules.deletes(update)) {
      return owner.make(update);
    }
    if (!(update instanceof Update.Lasting lasting)) {
      return edit(update);
    }
    Refused refused = edit(lasting.update());
    return refused == null ? owner.make(lasting.end()) : refused;
  }

  private @Nullable Refused edit(Update update) {
    if (update instanceof Update.MapClear) {
      return owner.make(new Update.Delete());
    }
    Refused refused;
    try {
      refused = owner.edit(scope.rules().ofViews(owner.nowMs()).edit(owner.visible(), update));
    } catch (UpdateRules.RefusedException e) {
      return e.refused();
    } catch (TooLargeException e) {
      return Changes.refusal(e);
    }
    // As in Redis, a collection that becomes empty loses its TTL.
    return refused != null || owner.visible().isLive() ? refused : owner.make(new Update.Delete());
  }
}
