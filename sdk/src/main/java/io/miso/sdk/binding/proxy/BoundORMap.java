package io.miso.sdk.binding.proxy;

import io.miso.sdk.Crdts;
import io.miso.sdk.ElementType;
import io.miso.sdk.MapChange;
import io.miso.sdk.MapValue;
import io.miso.sdk.ORMap;
import io.miso.sdk.Scan;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

final class BoundORMap<K> extends BoundCrdts<K> implements Placed<MapValue<K>>, Typed<K>, ORMap<K> {

  private final Place place;
  private final ElementType<K> keys;

  BoundORMap(Place place, ElementType<K> keys) {
    this.place = place;
    this.keys = keys;
  }

  @Override
  public Place place() {
    return place;
  }

  @Override
  public ElementType<K> type() {
    return keys;
  }

  @Override
  Place place(K key, CrdtKind kind) {
    return place.field(EvolvingType.formsOf(keys, key), kind);
  }

  @Override
  public void remove(K key) {
    place.blocking().write(removeAsync(key));
  }

  @Override
  public CompletionStage<@Nullable Void> removeAsync(K key) {
    return place.remove(EvolvingType.formsOf(keys, key), Op.RemoveKey::new, result -> null);
  }

  @Override
  public boolean contains(K key) {
    return place.blocking().read(containsAsync(key));
  }

  @Override
  public CompletionStage<Boolean> containsAsync(K key) {
    return place.contains(EvolvingType.formsOf(keys, key));
  }

  @Override
  public Crdts<K> lasting(Duration time) {
    return new BoundORMap<>(place.lasting(Placed.after(time)), keys);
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
  public Set<K> keys() {
    return place.blocking().read(keysAsync());
  }

  @Override
  public CompletionStage<Set<K>> keysAsync() {
    return getValueAsync().thenApply(MapValue::keys);
  }

  @Override
  public Scan<K> scanKeys() {
    return BoundScan.of(place, keys);
  }

  @Override
  public MapValue<K> getValue() {
    return place.blocking().read(getValueAsync());
  }

  @Override
  public CompletionStage<MapValue<K>> getValueAsync() {
    return place.ask(Place.WHOLE, this::valueOf);
  }

  @Override
  public Watch watch(Watcher<? super MapValue<K>> watcher) {
    return place.watchWith(watcher, at -> new ToldMap.Whole<>(at, keys, watcher));
  }

  @Override
  public Watch watchChanges(Watcher<? super MapChange<K>> watcher) {
    return place.watchWith(watcher, at -> new ToldMap.Changes<>(at, keys, watcher));
  }

  @Override
  public MapValue<K> valueOf(OpResult whole) {
    return new ReadMap<>(place, keys, whole.entries());
  }
}
