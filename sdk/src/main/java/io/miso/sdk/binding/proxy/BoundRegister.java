package io.miso.sdk.binding.proxy;

import io.miso.sdk.ElementType;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.MVRegister;
import io.miso.sdk.MaxRegister;
import io.miso.sdk.MinRegister;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The proxy for all register types that hold a single value. */
record BoundRegister<E>(Place place, ElementType<E> type)
    implements Placed<Optional<E>>, Typed<E>, LWWRegister<E>, MaxRegister<E>, MinRegister<E> {

  @Override
  public void assign(E value) {
    place.blocking().write(assignAsync(value));
  }

  @Override
  public CompletionStage<@Nullable Void> assignAsync(E value) {
    return type instanceof EvolvingType<E> evolving && place.kind() != CrdtKind.LWW_REGISTER
        ? Extremum.assign(place, evolving, value)
        : place.apply(new Op.Assign(type.encode(value)));
  }

  @Override
  public boolean assignIfAbsent(E value) {
    return place.blocking().write(assignIfAbsentAsync(value));
  }

  @Override
  public CompletionStage<Boolean> assignIfAbsentAsync(E value) {
    return place.change(new Op.AssignIfAbsent(type.encode(value)), OpResult::flag);
  }

  @Override
  public Optional<E> valueOf(OpResult whole) {
    return place.first(whole, type);
  }

  @Override
  public Optional<E> getValue() {
    return place.blocking().read(getValueAsync());
  }

  @Override
  public CompletionStage<Optional<E>> getValueAsync() {
    return place.ask(Place.WHOLE, this::valueOf);
  }

  @Override
  public Watch watch(Watcher<? super Optional<E>> watcher) {
    return place.watch(watcher, this::valueOf);
  }

  /** The proxy for a register that keeps all concurrently assigned values. */
  record Several<E>(Place place, ElementType<E> type)
      implements Placed<Set<E>>, Typed<E>, MVRegister<E> {

    @Override
    public void assign(E value) {
      place.blocking().write(assignAsync(value));
    }

    @Override
    public CompletionStage<@Nullable Void> assignAsync(E value) {
      return place.apply(new Op.Assign(type.encode(value)));
    }

    @Override
    public boolean assignIfAbsent(E value) {
      return place.blocking().write(assignIfAbsentAsync(value));
    }

    @Override
    public CompletionStage<Boolean> assignIfAbsentAsync(E value) {
      return place.change(new Op.AssignIfAbsent(type.encode(value)), OpResult::flag);
    }

    @Override
    public Set<E> valueOf(OpResult whole) {
      return place.all(whole, type);
    }

    @Override
    public Set<E> getValue() {
      return place.blocking().read(getValueAsync());
    }

    @Override
    public CompletionStage<Set<E>> getValueAsync() {
      return place.ask(Place.WHOLE, this::valueOf);
    }

    @Override
    public Watch watch(Watcher<? super Set<E>> watcher) {
      return place.watch(watcher, this::valueOf);
    }
  }
}
