package io.miso.node.engine.types;

import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.Dotted;
import io.miso.crdt.GSet;
import io.miso.crdt.ORSet;
import io.miso.crdt.RWSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CrdtState;
import io.miso.node.codec.parts.Forms;
import io.miso.node.codec.parts.StateReader;
import io.miso.node.codec.parts.StateWriter;
import io.miso.node.engine.types.UpdateRules.RefusedException;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.Question;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Update;
import io.miso.node.operation.Variants;
import io.miso.node.settings.Limit;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The sets. */
abstract class SetType<S extends Crdt<?>> implements DataType<S>, SetView<S> {

  private final UpdateHandler<S> add;
  private final UpdateHandler<S> addNew;
  private final @Nullable UpdateHandler<S> remove;
  private final @Nullable UpdateHandler<S> pop;

  /** @param remove null for a set that only grows */
  private SetType(UpdateHandler<S> add, @Nullable UpdateHandler<S> remove) {
    this.add = inStoredForm(add);
    this.addNew = reportingNew(add);
    this.remove = remove;
    this.pop = remove == null ? null : popping(remove);
  }

  /** Returns the visible elements in canonical order. */
  abstract List<Value> elements(S state);

  abstract int count(S state);

  @Override
  public List<Value> stored(S state) {
    return elements(state);
  }

  @Override
  public int storedCount(S state) {
    return count(state);
  }

  @Override
  public boolean isBlind(Update update) {
    return update instanceof Update.SetAdd addition && addition.variants().isEmpty();
  }

  @Override
  public final @Nullable UpdateHandler<S> handler(Update update) {
    if (!(update instanceof Update.OfSet set)) {
      return update instanceof Update.Pop ? pop : null;
    }
    return switch (set.kind()) {
      case ADD -> add;
      case ADD_NEW -> addNew;
      case REMOVE -> remove;
    };
  }

  @Override
  public boolean canExpire() {
    return true;
  }

  @Override
  public boolean hasFixedSize() {
    return false;
  }

  @Override
  public OperationResult read(S state) {
    return new OperationResult.Values(elements(state));
  }

  @Override
  public @Nullable OperationResult answer(S state, Question.What question) {
    if (!(question instanceof Question.OfCollection collection)) {
      return null;
    }
    return switch (collection.kind()) {
      case CONTAINS -> lookup(state).answer((Question.Contains) question);
      case COUNT -> new StepResult.Count(count(state));
      case RANGE -> pager(state).page((Question.Range) question);
    };
  }

  @Override
  public OptionalInt size(S state) {
    return OptionalInt.of(count(state));
  }

  @Override
  public SetView<S> asSet() {
    return this;
  }

  @Override
  public void describe(S state, JsonGenerator json) throws IOException {
    JsonValues.writeAll(elements(state), json);
  }

  @Override
  public Set<ReplicaId> replicaTable(S state) {
    return state.replicas();
  }

  /** Returns true if a stored element is in the set. Skips the lookup if the set stores no removals. */
  private boolean isVisible(S state, Value stored) {
    return storedCount(state) == count(state) || contains(state, stored);
  }

  private FormLookup lookup(S state) {
    return new FormLookup(element -> contains(state, element), () -> pager(state));
  }

  private Pager<Value> pager(S state) {
    return new Pager<>(
        stored(state),
        ((Dotted<?>) state).keyIndex(),
        Function.identity(),
        element -> isVisible(state, element));
  }

  /** Returns the form in which the set has an element, or else the element. */
  private Value storedForm(S state, Value element, Variants variants) {
    if (variants.isEmpty() || contains(state, element)) {
      return element;
    }
    List<Value> forms = lookup(state).forms(element, variants);
    return forms.isEmpty() ? element : forms.get(0);
  }

  /** Returns the handler that passes the stored form of an element to another one. */
  private UpdateHandler<S> inStoredForm(UpdateHandler<S> add) {
    return UpdateHandler.<S, Update.SetAdd>of(add.effect(), (state, update, replica, scope) -> {
      Update.SetAdd resolved = update.variants().isEmpty()
          ? update
          : new Update.SetAdd(
              storedForm(state, update.element(), update.variants()), update.oneKind());
      return add.apply(state, resolved, replica, scope);
    });
  }

  /** Returns the handler that adds like another one, and returns whether the element was new. */
  private UpdateHandler<S> reportingNew(UpdateHandler<S> add) {
    return UpdateHandler.<S, Update.SetAddNew>of(
        add.effect(),
        (state, update, replica, scope) -> add.apply(
            state,
            new Update.SetAdd(storedForm(state, update.element(), update.variants())),
            replica,
            scope),
        (update, before, after) -> new StepResult.Flag(
            !contains(before, storedForm(before, update.element(), update.variants()))));
  }

  /** Returns the handler that passes the first or last element to the handler of removals. */
  private UpdateHandler<S> popping(UpdateHandler<S> remove) {
    return UpdateHandler.<S, Update.Pop>of(
        remove.effect(),
        (state, update, replica, scope) -> {
          Value element = end(state, update.last());
          return element == null
              ? Handlers.unchanged((Crdt<?>) state)
              : remove.apply(state, new Update.SetRemove(element), replica, scope);
        },
        (update, before, after) -> new StepResult.Element(end(before, update.last())));
  }

  /** Returns the first or last element, or null if the set is empty. */
  private @Nullable Value end(S state, boolean last) {
    List<Value> stored = count(state) == 0 ? List.of() : stored(state);
    for (int step = 0; step < stored.size(); step++) {
      Value element = stored.get(last ? stored.size() - 1 - step : step);
      if (isVisible(state, element)) {
        return element;
      }
    }
    return null;
  }

  /** Checks an addition to a set that stores only its visible elements. */
  private static void checkAddition(
      Update.SetAdd add, Optional<Value> anyElement, int size, boolean isStored, WriteScope scope)
      throws RefusedException {
    Value element = add.element();
    scope.limits().checkValue(element);
    if (add.oneKind() && anyElement.isPresent() && anyElement.get().kind() != element.kind()) {
      throw new RefusedException(
          Reason.WRONG_TYPE,
          "value",
          "the set holds elements of type " + anyElement.get().kind().label() + ", not "
              + element.kind().label());
    }
    checkCapacity(size, isStored, scope.limits());
  }

  private static void checkCapacity(int size, boolean isStored, ValueLimits limits)
      throws RefusedException {
    int max = limits.limits().elementsPerCrdt();
    if (!isStored && size >= max) {
      throw new RefusedException(
          Reason.LIMIT,
          "value",
          "element limit reached: the set has " + size + " elements, the limit is " + max + " "
              + limits.counts().refusedBy(Limit.ELEMENTS_PER_CRDT));
    }
  }

  static final class GrowOnly extends SetType<GSet> {
    GrowOnly() {
      super(
          UpdateHandler.<GSet, Update.SetAdd>of(Effect.WRITE, (state, update, replica, scope) -> {
            checkAddition(
                update, state.anyElement(), state.size(), state.contains(update.element()), scope);
            return state.add(replica, update.element());
          }),
          null);
    }

    @Override
    List<Value> elements(GSet state) {
      return state.values();
    }

    @Override
    int count(GSet state) {
      return state.size();
    }

    @Override
    public boolean contains(GSet state, Value element) {
      return state.contains(element);
    }

    @Override
    public void forEachChanged(GSet before, GSet after, Consumer<Value> action) {
      after.forEachChanged(before, action);
    }

    @Override
    public void encode(GSet state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setGset(writer.causal(state.liveDots(), Forms.PLAIN));
    }

    @Override
    public GSet decode(CrdtState encoded, StateReader reader) {
      return reader.causal(encoded.getGset(), Forms.PLAIN, GSet::of);
    }
  }

  static final class AddWins extends SetType<ORSet> {
    AddWins() {
      super(
          UpdateHandler.<ORSet, Update.SetAdd>of(Effect.WRITE, (state, update, replica, scope) -> {
            checkAddition(
                update, state.anyElement(), state.size(), state.contains(update.element()), scope);
            return state.add(replica, update.element());
          }),
          UpdateHandler.<ORSet, Update.SetRemove>of(
              Effect.REMOVE, (state, update, replica, scope) -> state.remove(update.element())));
    }

    @Override
    List<Value> elements(ORSet state) {
      return state.values();
    }

    @Override
    int count(ORSet state) {
      return state.size();
    }

    @Override
    public boolean contains(ORSet state, Value element) {
      return state.contains(element);
    }

    @Override
    public void forEachChanged(ORSet before, ORSet after, Consumer<Value> action) {
      after.forEachChanged(before, action);
    }

    @Override
    public void encode(ORSet state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setOrSet(writer.causal(state.liveDots(), Forms.PLAIN));
    }

    @Override
    public ORSet decode(CrdtState encoded, StateReader reader) {
      return reader.causal(encoded.getOrSet(), Forms.PLAIN, ORSet::of);
    }
  }

  /** Stores removed elements, so the limits also apply to a removal. */
  static final class RemoveWins extends SetType<RWSet> {
    RemoveWins() {
      super(
          UpdateHandler.<RWSet, Update.SetAdd>of(
              Effect.WRITE,
              (state, update, replica, scope) ->
                  state.add(replica, checked(state, update.element(), scope))),
          UpdateHandler.<RWSet, Update.SetRemove>of(
              Effect.WRITE_REMOVAL,
              (state, update, replica, scope) ->
                  state.remove(replica, checked(state, update.element(), scope))));
    }

    @Override
    public boolean isBlind(Update update) {
      return false;
    }

    @Override
    List<Value> elements(RWSet state) {
      return VisibleKeys.of(state.remembered(), state.size(), state::contains);
    }

    @Override
    int count(RWSet state) {
      return state.size();
    }

    @Override
    public boolean contains(RWSet state, Value element) {
      return state.contains(element);
    }

    @Override
    public List<Value> stored(RWSet state) {
      return state.remembered();
    }

    @Override
    public int storedCount(RWSet state) {
      return state.termCount();
    }

    @Override
    public void forEachChanged(RWSet before, RWSet after, Consumer<Value> action) {
      after.forEachChanged(before, action);
    }

    @Override
    public void encode(RWSet state, StateWriter writer, CrdtState.Builder encoded) {
      encoded.setRwSet(writer.causal(state.liveDots(), Forms.MARKED));
    }

    @Override
    public RWSet decode(CrdtState encoded, StateReader reader) {
      return reader.causal(encoded.getRwSet(), Forms.MARKED, RWSet::of);
    }

    private static Value checked(RWSet state, Value element, WriteScope scope)
        throws RefusedException {
      scope.limits().checkValue(element);
      checkCapacity(state.termCount(), state.remembers(element), scope.limits());
      return element;
    }
  }
}
