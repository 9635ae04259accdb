package io.miso.node.engine.types;

import io.miso.crdt.Crdt;
import io.miso.crdt.GSet;
import io.miso.crdt.Mutation;
import io.miso.crdt.ORSet;
import io.miso.crdt.RWSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Update.SetAdd;
import io.miso.node.settings.Limit;
import java.util.Optional;

/** What updates do to sets. */
record SetRules(ValueLimits sizes, int mostElements) {

  Mutation<? extends Crdt<?>> add(Crdt<?> state, SetAdd add, ReplicaId replica)
      throws RefusedException {
    Value element = add.element();
    sizes.checkValue(element);
    if (state instanceof GSet set) {
      sameKind(add, set.anyElement());
      roomFor(set.size(), set.contains(element));
      return set.add(replica, element);
    }
    if (state instanceof ORSet set) {
      sameKind(add, set.anyElement());
      roomFor(set.size(), set.contains(element));
      return set.add(replica, element);
    }
    RWSet set = (RWSet) state;
    roomFor(set.termCount(), set.remembers(element));
    return set.add(replica, element);
  }

  /** An RWSet remembers what was removed, so that this may need room as well. */
  Mutation<? extends Crdt<?>> remove(Crdt<?> state, Value element, ReplicaId replica)
      throws RefusedException {
    if (state instanceof ORSet set) {
      return set.remove(element);
    }
    sizes.checkValue(element);
    RWSet set = (RWSet) state;
    roomFor(set.termCount(), set.remembers(element));
    return set.remove(replica, element);
  }

  private static void sameKind(SetAdd add, Optional<Value> present) throws RefusedException {
    if (add.oneKind()
        && present.isPresent()
        && present.get().kind() != add.element().kind()) {
      throw new RefusedException(
          Reason.WRONG_TYPE,
          "value",
          "the set holds elements of type "
              + present.get().kind().label()
              + ", not "
              + add.element().kind().label());
    }
  }

  private void roomFor(int size, boolean known) throws RefusedException {
    if (!known && size >= mostElements) {
      throw new RefusedException(
          Reason.LIMIT,
          "value",
          "element limit reached: the set has " + size + " elements, the limit is " + mostElements
              + " " + sizes.counts().refusedBy(Limit.ELEMENTS_PER_CRDT));
    }
  }
}
