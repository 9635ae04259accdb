package io.miso.crdt;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The base of the types whose live dots each have a payload. Memory and encoded size grow with the
 * live dots, the replicas that ever wrote, and the gaps left by deltas still in flight. Removed
 * content leaves no per-element tombstones.
 */
abstract sealed class WritesCrdt<S extends WritesCrdt<S, W>, W extends Write<W>>
    extends CausalCrdt<S, Writes<W>> implements Dotted<W>
    permits GSet, ORSet, RWSet, MVRegister, LWWRegister, MaxRegister, MinRegister, EWFlag, DWFlag {

  WritesCrdt(Writes<W> store, CausalContext context, Deadlines deadlines, WriteTimes times) {
    super(store, context, deadlines, times);
  }

  /** Returns an instance of this type with decoded content. */
  final S rebuilt(Map<Dot, W> liveDots, CausalContext context) {
    liveDots.forEach((dot, write) -> requireNotNull(write.term()));
    return validated(Writes.of(liveDots), context);
  }

  /** Returns the mutation that replaces all live dots with a new one. */
  final Mutation<S> overwrite(ReplicaId replica, W write) {
    Live<W> only = store().dots().only();
    CausalContext superseded =
        only == null ? CausalContext.of(dots()) : CausalContext.of(only.dot());
    S state = overwritten(replica, write);
    CausalContext written = CausalContext.of(context().next(replica));
    return new Mutation<>(state, create(state.store(), superseded.join(written)));
  }

  /** Returns only the state of {@link #overwrite}. */
  final S overwritten(ReplicaId replica, W write) {
    requireNotNull(write.term());
    Dot dot = context().next(replica);
    return withContent(Writes.of(dot, write), context().join(CausalContext.of(dot)));
  }

  /** Returns the mutation that replaces some dots with a new one. */
  final Mutation<S> write(ReplicaId replica, W write, Collection<Dot> superseded) {
    requireNotNull(write.term());
    Dot dot = context().next(replica);
    CausalContext covered = superseded.isEmpty()
        ? CausalContext.of(dot)
        : CausalContext.of(superseded).join(CausalContext.of(dot));
    return mutation(Writes.of(dot, write), covered);
  }

  /** Returns the mutation that removes dots. */
  final Mutation<S> remove(Collection<Dot> dots) {
    return mutation(Writes.empty(), CausalContext.of(dots));
  }

  final Collection<Dot> dotsOf(Value value) {
    return store().dotsOf(value);
  }

  final List<Dot> dots() {
    return store().dots().toList();
  }

  @Override
  public final void forEachLive(BiConsumer<Dot, W> action) {
    store().dots().forEach(each -> action.accept(each.dot(), each.write()));
  }

  /**
   * Calls the action for each value that was written or removed since {@code before}, possibly
   * twice. The cost is about proportional to the number of such values.
   */
  public final void forEachChanged(S before, Consumer<Value> action) {
    store().forEachChangedKey(before.store(), action);
  }

  /** Returns an unmodifiable copy of the live dots and their payloads, in dot order. */
  public final Map<Dot, W> liveDots() {
    return store().toMap();
  }

  static void requireNotNull(Value value) {
    if (value instanceof Value.Null) {
      throw new IllegalArgumentException("null is allowed only inside an array or an object");
    }
  }
}
