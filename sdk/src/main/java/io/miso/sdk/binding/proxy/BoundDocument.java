package io.miso.sdk.binding.proxy;

import io.miso.sdk.Document;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.Versioned;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.binding.PartEncoder;
import io.miso.sdk.binding.PlainValues;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The proxy of a document. */
record BoundDocument<T>(Place place, ElementType<T> type)
    implements Placed<Optional<T>>, Typed<T>, Document<T> {

  @Override
  public Optional<T> valueOf(OpResult whole) {
    return place.first(whole, type);
  }

  @Override
  public Optional<T> get() {
    return place.blocking().read(getAsync());
  }

  @Override
  public CompletionStage<Optional<T>> getAsync() {
    return place.ask(Place.WHOLE, this::valueOf);
  }

  @Override
  public <V> Optional<V> get(String path, ElementType<V> partType) {
    return place.blocking().read(getAsync(path, partType));
  }

  @Override
  public <V> CompletionStage<Optional<V>> getAsync(String path, ElementType<V> partType) {
    return place.ask(new Op.What.At(Patches.checked(path)), part -> place.first(part, partType));
  }

  @Override
  public Watch watch(Watcher<? super Optional<T>> watcher) {
    return place.watch(watcher, this::valueOf);
  }

  @Override
  public void set(T value) {
    place.blocking().write(setAsync(value));
  }

  @Override
  public CompletionStage<@Nullable Void> setAsync(T value) {
    return place.apply(Patches.one("set", "", PlainValues.of(type.encode(value))));
  }

  @Override
  public void setDefault(T value) {
    place.blocking().write(setDefaultAsync(value));
  }

  @Override
  public CompletionStage<@Nullable Void> setDefaultAsync(T value) {
    return place.apply(Patches.one("default", "", PlainValues.of(type.encode(value))));
  }

  @Override
  public void set(String path, @Nullable Object part) {
    place.blocking().write(setAsync(path, part));
  }

  @Override
  public CompletionStage<@Nullable Void> setAsync(String path, @Nullable Object part) {
    return place.apply(Patches.one("set", path, plain(path, part)));
  }

  @Override
  public void setDefault(String path, @Nullable Object part) {
    place.blocking().write(setDefaultAsync(path, part));
  }

  @Override
  public CompletionStage<@Nullable Void> setDefaultAsync(String path, @Nullable Object part) {
    return place.apply(Patches.one("default", path, plain(path, part)));
  }

  @Override
  public void remove(String path) {
    place.blocking().write(removeAsync(path));
  }

  @Override
  public CompletionStage<@Nullable Void> removeAsync(String path) {
    return place.apply(Patches.one("unset", path, null));
  }

  @Override
  public Number increment(String path, Number amount) {
    return place.blocking().write(incrementAsync(path, amount));
  }

  @Override
  public CompletionStage<Number> incrementAsync(String path, Number amount) {
    return place.change(
        Patches.one("increment", path, amount), sum -> sum.values().get(0).asNumber());
  }

  @Override
  public void append(String path, @Nullable Object part) {
    place.blocking().write(appendAsync(path, part));
  }

  @Override
  public CompletionStage<@Nullable Void> appendAsync(String path, @Nullable Object part) {
    return place.apply(Patches.one("append", path, plain(path, part)));
  }

  @Override
  public void insert(String path, int index, @Nullable Object part) {
    place.blocking().write(insertAsync(path, index, part));
  }

  @Override
  public CompletionStage<@Nullable Void> insertAsync(
      String path, int index, @Nullable Object part) {
    return place.apply(
        Patches.one("insert", Patches.checked(path) + "/" + index, plain(path, part)));
  }

  private @Nullable Object plain(String path, @Nullable Object part) {
    return part == null ? null : PartEncoder.plain(type, Patches.checked(path), part);
  }

  @Override
  public Optional<T> update(UnaryOperator<T> change) {
    return updateBlocking(null, change);
  }

  @Override
  public T update(T initial, UnaryOperator<T> change) {
    return updateBlocking(type.encode(initial), change).orElseThrow();
  }

  @Override
  public CompletionStage<Optional<T>> updateAsync(UnaryOperator<T> change) {
    return attempt(null, change, 1);
  }

  @Override
  public CompletionStage<T> updateAsync(T initial, UnaryOperator<T> change) {
    return attempt(type.encode(initial), change, 1).thenApply(Optional::orElseThrow);
  }

  /** Runs the function on the caller's thread, where it may block. */
  private Optional<T> updateBlocking(@Nullable Element initial, UnaryOperator<T> change) {
    for (int attempt = 1; attempt <= MAX_UPDATE_ATTEMPTS; attempt++) {
      Step<T> step = plan(place.blocking().read(readStored()), initial, change);
      if (step == null || place.blocking().write(tryWrite(step))) {
        return Optional.ofNullable(step).map(Step::result);
      }
    }
    throw contended();
  }

  private CompletionStage<Optional<T>> attempt(
      @Nullable Element initial, UnaryOperator<T> change, int number) {
    if (number > MAX_UPDATE_ATTEMPTS) {
      throw contended();
    }
    return readStored().thenCompose(stored -> {
      Step<T> step = plan(stored, initial, change);
      return step == null
          ? CompletableFuture.completedFuture(Optional.empty())
          : tryWrite(step)
              .thenCompose(isWritten -> isWritten
                  ? CompletableFuture.completedFuture(Optional.of(step.result))
                  : attempt(initial, change, number + 1));
    });
  }

  private CompletionStage<Versioned<Optional<Element>>> readStored() {
    if (place.way().isBatch()) {
      throw new IllegalStateException(
          "a batch cannot contain an update; read with getVersioned, and write paths after requireUnchanged");
    }
    return Conditions.read(place, whole -> place.first(whole, ElementType.ELEMENT));
  }

  /** The write that follows from one version of the document. */
  private record Step<T>(String version, Op patch, T result) {}

  /** Returns null if there is nothing to update. */
  private @Nullable Step<T> plan(
      Versioned<Optional<Element>> read, @Nullable Element initial, UnaryOperator<T> change) {
    Element stored = read.value().orElse(null);
    Element start = stored == null ? initial : stored;
    if (start == null) {
      return null;
    }
    T value = place.one(start, type);
    // Before the call, because the function may change its argument.
    Element old = type.encode(value);
    T result = Objects.requireNonNull(change.apply(value), "the update's function returned null");
    return new Step<>(read.version(), Patches.change(stored, old, result, type), result);
  }

  private CompletionStage<Boolean> tryWrite(Step<T> step) {
    return Conditions.passed(
        Conditions.changeIfUnchanged(place, step.version, step.patch, done -> done));
  }

  private MisoException contended() {
    return new MisoException.ConditionFailed(
        MisoException.ConditionFailed.Kind.UNCHANGED,
        place.root().name(),
        place + " changed during each of " + MAX_UPDATE_ATTEMPTS
            + " attempts to update it; try again, or write its paths instead");
  }
}
