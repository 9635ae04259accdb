package io.miso.sdk.binding.proxy;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.Page;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.Binding;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Forms;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.watch.Told;
import io.miso.sdk.binding.watch.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The location of a proxy's value: a CRDT, or a map field nested in it.
 *
 * @param path the map fields to descend into, outermost first; empty for the CRDT itself
 * @param renewal the expiry time that each write to a field also sets, or null for none
 * @param unresolved null unless a key of the path may be stored in another form
 */
record Place(
    Way way,
    CrdtRef root,
    List<Op.Field> path,
    @Nullable Renewal renewal,
    @Nullable Key unresolved) {

  /** The forms that the last key of a path may have in its map. */
  record Key(Place map, Forms forms) {}

  /**
   * The expiry time that a map field gets whenever its content is written.
   *
   * @param level the nesting depth of the field's map; 0 for a top-level map
   */
  record Renewal(int level, Op.Expire end) {}

  /** Creates a place whose writes set no expiry time. */
  Place(Way way, CrdtRef root, List<Op.Field> path) {
    this(way, root, path, null, null);
  }

  static final Op.What WHOLE = new Op.What.Whole();
  static final Op.What COUNT = new Op.What.Count();

  static Place of(Way way, CrdtRef crdt) {
    return new Place(way, crdt, List.of());
  }

  /** Returns a view of this map in which each write sets the written field's expiry time. */
  Place lasting(Op.Expire end) {
    return with(new Renewal(path.size(), end));
  }

  Place with(@Nullable Renewal other) {
    return new Place(way, root, path, other, unresolved);
  }

  /** Returns this place with another way of sending its operations. */
  Place via(Way other) {
    return new Place(other, root, path, renewal, unresolved);
  }

  /** Returns this place outside any batch or delivery. */
  Place direct() {
    Key key = unresolved == null ? null : new Key(unresolved.map().direct(), unresolved.forms());
    return new Place(new Way(way), root, path, renewal, key);
  }

  /** Returns the place of a field of this map. */
  Place field(Element key, CrdtKind kind) {
    return field(Forms.of(key), kind);
  }

  /** Returns the place of a field whose key has one of these forms. */
  Place field(Forms forms, CrdtKind kind) {
    List<Op.Field> longer = new ArrayList<>(path);
    longer.add(new Op.Field(forms.current(), kind));
    return new Place(
        way, root, List.copyOf(longer), renewal, isCertain(forms) ? null : new Key(this, forms));
  }

  private boolean isCertain(Forms forms) {
    return unresolved == null && forms.isSingle();
  }

  <T extends @Nullable Object> CompletionStage<T> change(Op op, Function<OpResult, T> answer) {
    return unresolved == null
        ? way.perform(root, inMaps(op), answer)
        : perform(at -> at.inMaps(op), answer);
  }

  /** Writes an element in the form in which it is stored, or in its first form if it is absent. */
  <T extends @Nullable Object> CompletionStage<T> change(
      Forms forms, Function<Element, Op> op, Function<OpResult, T> answer) {
    return withStored(forms, 1, (at, form) -> at.inMaps(op.apply(form)), answer);
  }

  /** Adds to a set. If possible, the node finds the stored form as part of the write. */
  <T extends @Nullable Object> CompletionStage<T> add(
      Forms forms, BiFunction<Element, Forms.Variants, Op> op, Function<OpResult, T> answer) {
    return forms.isDescribed() && way.binding.findsVariants()
        ? change(op.apply(forms.current(), forms.variants()), answer)
        : change(forms, form -> op.apply(form, Forms.Variants.NONE), answer);
  }

  /** Removes all stored forms of an element or key. */
  <T extends @Nullable Object> CompletionStage<T> remove(
      Forms forms, Function<Element, Op> op, Function<OpResult, T> answer) {
    return withStored(forms, Integer.MAX_VALUE, (at, form) -> at.inMaps(op.apply(form)), answer);
  }

  private <T extends @Nullable Object> CompletionStage<T> withStored(
      Forms forms, int maxForms, BiFunction<Place, Element, Op> op, Function<OpResult, T> answer) {
    if (isCertain(forms)) {
      return way.perform(root, op.apply(this, forms.current()), answer);
    }
    return planned(
        at -> Lookup.stored(at, forms)
            .thenApply(found ->
                found.stream().limit(maxForms).map(form -> op.apply(at, form)).toList()),
        answer);
  }

  /** Performs the operation that a function returns for the resolved place. */
  <T extends @Nullable Object> CompletionStage<T> perform(
      Function<Place, Op> op, Function<OpResult, T> answer) {
    return unresolved == null
        ? way.perform(root, op.apply(this), answer)
        : planned(at -> CompletableFuture.completedFuture(List.of(op.apply(at))), answer);
  }

  /** Performs the operations that a function plans for the resolved place. */
  <T extends @Nullable Object> CompletionStage<T> planned(
      Function<Place, CompletionStage<List<Op>>> plan, Function<OpResult, T> answer) {
    return way.performPlan(root, Lookup.at(this, plan), answer);
  }

  /** Wraps a write in one update for each level of the path. */
  Op inMaps(Op op) {
    Op outer = op;
    for (int level = path.size() - 1; level >= 0; level--) {
      if (renewal != null && renewal.level() == level) {
        outer = renewed(outer, renewal.end());
      }
      outer = new Op.UpdateField(path.get(level), outer);
    }
    return outer;
  }

  /** Adds the expiry time to the operation, if it writes content. */
  static Op renewed(Op op, Op.Expire end) {
    return op.takesTtl() ? new Op.Lasting(op, end) : op;
  }

  /** Performs a write that has no return value. */
  CompletionStage<@Nullable Void> apply(Op op) {
    return change(op, answer -> null);
  }

  /** Adds to a counter and returns its new value. */
  CompletionStage<Long> count(long amount) {
    return change(new Op.Add(amount), OpResult::count);
  }

  <T> CompletionStage<T> ask(Op.What what, Function<OpResult, T> answer) {
    return perform(at -> new Op.Read(at.path, what), answer);
  }

  /** Asks about an element in the form in which it is stored. */
  <T> CompletionStage<T> ask(
      Forms forms, Function<Element, Op.What> what, Function<OpResult, T> answer) {
    return withStored(forms, 1, (at, form) -> new Op.Read(at.path, what.apply(form)), answer);
  }

  /** Reads the whole value and sets its expiry time. */
  <T> CompletionStage<T> readAndRenew(Op.Expire end, Function<OpResult, T> answer) {
    return perform(at -> new Op.ReadAndRenew(new Op.Read(at.path, WHOLE), end), answer);
  }

  /**
   * Watches this place.
   *
   * @param read converts a read result to the watcher's value
   */
  <V> Watch watch(Watcher<? super V> watcher, Function<OpResult, V> read) {
    return watchWith(watcher, at -> new Told.Value<V>(at.path, kind(), watcher, read));
  }

  /** Watches this place, once its keys are resolved. */
  Watch watchWith(Watcher<?> watcher, Function<Place, Told<?>> told) {
    Function<Place, Watch> start = at -> way.watch(new Binding.Scope.One(root), told.apply(at));
    if (unresolved == null || way.isBatch()) {
      return start.apply(this);
    }
    CompletableFuture<Place> resolved = Lookup.resolve(this).toCompletableFuture();
    CompletionStage<Watch> started = resolved.thenApply(start);
    started.whenComplete((watch, failure) -> {
      // Any other failure means that the watch or its client was closed.
      if (failure != null && failure.getCause() instanceof MisoException reason) {
        watcher.ended(reason);
      }
    });
    return () -> {
      resolved.cancel(false);
      started.thenAccept(Watch::close);
    };
  }

  CompletionStage<Boolean> contains(Forms forms) {
    return ask(forms, Op.What.Contains::new, OpResult::flag);
  }

  CompletionStage<Integer> size() {
    return ask(COUNT, answer -> Math.toIntExact(answer.count()));
  }

  /** For the blocking form of a call; see {@link Way#blocking}. */
  Way blocking() {
    return way.blocking();
  }

  CrdtKind kind() {
    return path.isEmpty() ? root.kind() : path.get(path.size() - 1).kind();
  }

  /** Decodes the values of a result to the caller's element type. */
  <E> Set<E> all(OpResult result, ElementType<E> type) {
    return all(result.values(), type);
  }

  <E> Set<E> all(Collection<Element> elements, ElementType<E> type) {
    Set<E> values = new LinkedHashSet<>();
    for (Element element : elements) {
      values.add(one(element, type));
    }
    return Collections.unmodifiableSet(values);
  }

  <E> Optional<E> first(OpResult result, ElementType<E> type) {
    List<Element> values = result.values();
    return values.isEmpty() ? Optional.empty() : Optional.of(one(values.get(0), type));
  }

  /** Decodes the value of a sorted set, list or log. */
  static <T> Page<T> page(OpResult result, Function<OpResult.Item, T> decode) {
    OpResult.Items page = result.page();
    return new Page<>(page.items().stream().map(decode).toList(), page.size());
  }

  /** @throws MisoException.WrongType if the element cannot be decoded as this type */
  <E> E one(Element element, ElementType<E> type) {
    try {
      return type.decode(element);
    } catch (MisoException.WrongType e) {
      throw new MisoException.WrongType(this + ": " + e.getMessage(), e);
    }
  }

  /** For messages: {@code ORSet 'name'}, with the keys that lead into it. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(kind().label()).append(" '").append(root.name()).append('\'');
    path.forEach(field -> text.append(" / ").append(field.key()));
    return text.toString();
  }

  /**
   * Sends a proxy's operations to the node, and lets callers wait for them. By default, each
   * operation is sent separately and completes without waiting for peers. Subclasses change that.
   */
  static class Way {

    /** Added to each wait, so that the binding's more informative timeout fires first. */
    private static final Duration GRACE = Duration.ofMillis(500);

    final Binding binding;
    private final Watches watches;
    final Duration callTimeout;
    final CallOrder order;

    Way(Binding binding, Watches watches) {
      this.binding = binding;
      this.watches = watches;
      this.callTimeout = binding.callTimeout();
      this.order = new CallOrder();
    }

    /** Creates another way to the same node. */
    Way(Way direct) {
      this.binding = direct.binding;
      this.watches = direct.watches;
      this.callTimeout = direct.callTimeout;
      this.order = direct.order;
    }

    /** See {@link Binding#perform}. */
    <T extends @Nullable Object> CompletionStage<T> perform(
        CrdtRef crdt, Op op, Function<OpResult, T> answer) {
      return order.isIdle() ? send(crdt, op, answer) : order.next(() -> send(crdt, op, answer));
    }

    /** Performs operations that depend on a {@link Lookup}. The result is that of the first one. */
    <T extends @Nullable Object> CompletionStage<T> performPlan(
        CrdtRef crdt, CompletionStage<List<Op>> plan, Function<OpResult, T> answer) {
      return order
          .after(
              plan,
              ops -> Lookup.all(
                  ops.stream().map(op -> send(crdt, op, Function.identity())).toList()))
          .thenApply(results -> answer.apply(results.get(0)));
    }

    /** Passes an operation to the binding, after all earlier calls. */
    <T extends @Nullable Object> CompletionStage<T> send(
        CrdtRef crdt, Op op, Function<OpResult, T> answer) {
      return binding.perform(crdt, op, answer);
    }

    /** Returns true if operations are only queued, so that a result cannot lead to another one. */
    boolean isBatch() {
      return false;
    }

    /** Returns a way that queues its operations in a batch, and otherwise treats them like this one. */
    Way through(Gathering batch) {
      return batch;
    }

    /** Starts a watch. */
    Watch watch(Binding.Scope scope, Told<?> told) {
      return watches.begin(binding, scope, told);
    }

    /**
     * Prepares a blocking call and returns this object. Call it before submitting the operation, so
     * that nothing is applied if the caller cannot wait.
     *
     * @throws IllegalStateException if blocking calls are not allowed here
     */
    Way blocking() {
      binding.expectBlockingCall();
      return this;
    }

    /** Waits for a write. Without a response, the write may or may not have been applied. */
    final <T extends @Nullable Object> T write(CompletionStage<T> stage) {
      return await(stage, callTimeout, true);
    }

    /** Waits for a write, with the timeout extended by {@code longer}. */
    final <T extends @Nullable Object> T write(CompletionStage<T> stage, Duration longer) {
      return await(stage, callTimeout.plus(longer), true);
    }

    /** Waits for a read-only call. */
    final <T> T read(CompletionStage<T> stage) {
      return await(stage, callTimeout, false);
    }

    /** Waits for a read-only call, with the timeout extended by {@code longer}. */
    final <T> T read(CompletionStage<T> stage, Duration longer) {
      return await(stage, callTimeout.plus(longer), false);
    }

    private static <T extends @Nullable Object> T await(
        CompletionStage<T> stage, Duration timeout, boolean changes) {
      try {
        return stage.toCompletableFuture().get(timeout.plus(GRACE).toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw noAnswer("interrupted while waiting for the response", e, changes);
      } catch (TimeoutException e) {
        throw noAnswer("no response within " + timeout.toMillis() + " ms", e, changes);
      } catch (ExecutionException e) {
        throw thrown(e.getCause());
      }
    }

    private static MisoException noAnswer(String reason, Exception cause, boolean changes) {
      return changes
          ? new MisoException.Unconfirmed(reason, cause)
          : new MisoException.Unavailable(reason, cause);
    }

    /**
     * Returns the exception to throw, with the caller's stack trace. Its cause shows where the
     * response was received.
     */
    private static RuntimeException thrown(@Nullable Throwable cause) {
      Throwable origin = cause instanceof CompletionException wrapper ? wrapper.getCause() : cause;
      if (origin instanceof MisoException failure) {
        failure.fillInStackTrace();
        return failure;
      }
      return new IllegalStateException("the call failed with an unexpected exception", origin);
    }
  }
}
