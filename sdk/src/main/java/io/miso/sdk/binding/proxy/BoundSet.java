package io.miso.sdk.binding.proxy;

import io.miso.sdk.ElementType;
import io.miso.sdk.GSet;
import io.miso.sdk.ORSet;
import io.miso.sdk.RWSet;
import io.miso.sdk.Scan;
import io.miso.sdk.SetChange;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The proxy for all set types. The interface of a grow-only set hides the removal methods. */
record BoundSet<E>(Place place, ElementType<E> type)
    implements Placed<Set<E>>, Typed<E>, GSet<E>, ORSet<E>, RWSet<E> {

  @Override
  public void add(E element) {
    place.blocking().write(addAsync(element));
  }

  @Override
  public CompletionStage<@Nullable Void> addAsync(E element) {
    return place.add(EvolvingType.formsOf(type, element), Op.AddElement::new, result -> null);
  }

  @Override
  public boolean addIfAbsent(E element) {
    return place.blocking().write(addIfAbsentAsync(element));
  }

  @Override
  public CompletionStage<Boolean> addIfAbsentAsync(E element) {
    return place.add(EvolvingType.formsOf(type, element), Op.AddNewElement::new, OpResult::flag);
  }

  @Override
  public Optional<E> pop() {
    return place.blocking().write(popAsync());
  }

  @Override
  public CompletionStage<Optional<E>> popAsync() {
    return Popping.pop(place, false, result -> place.first(result, type));
  }

  @Override
  public void remove(E element) {
    place.blocking().write(removeAsync(element));
  }

  @Override
  public CompletionStage<@Nullable Void> removeAsync(E element) {
    return place.remove(EvolvingType.formsOf(type, element), Op.RemoveElement::new, result -> null);
  }

  @Override
  public boolean contains(E element) {
    return place.blocking().read(containsAsync(element));
  }

  @Override
  public CompletionStage<Boolean> containsAsync(E element) {
    return place.contains(EvolvingType.formsOf(type, element));
  }

  @Override
  public int size() {
    return place.blocking().read(sizeAsync());
  }

  @Override
  public CompletionStage<Integer> sizeAsync() {
    return place.size();
  }

  @Override
  public Scan<E> scan() {
    return BoundScan.of(place, type);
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
    return place.watchWith(watcher, at -> new ToldSet.Whole<>(at, type, watcher));
  }

  @Override
  public Watch watchChanges(Watcher<? super SetChange<E>> watcher) {
    return place.watchWith(watcher, at -> new ToldSet.Changes<>(at, type, watcher));
  }

  @Override
  public Set<E> valueOf(OpResult whole) {
    return place.all(whole, type);
  }
}
