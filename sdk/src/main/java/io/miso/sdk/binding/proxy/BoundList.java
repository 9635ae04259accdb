package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtList;
import io.miso.sdk.ElementType;
import io.miso.sdk.ListScan;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The proxy of a list. */
final class BoundList<E> extends BoundCollection<E> implements CrdtList<E>, Typed<E> {
  private final ElementType<E> type;

  BoundList(Place place, ElementType<E> type) {
    super(place);
    this.type = type;
  }

  @Override
  public ElementType<E> type() {
    return type;
  }

  @Override
  public int pushBack(E element) {
    return place.blocking().write(pushBackAsync(element));
  }

  @Override
  public CompletionStage<Integer> pushBackAsync(E element) {
    return push(element, false);
  }

  @Override
  public int pushFront(E element) {
    return place.blocking().write(pushFrontAsync(element));
  }

  @Override
  public CompletionStage<Integer> pushFrontAsync(E element) {
    return push(element, true);
  }

  @Override
  public Optional<E> popFront() {
    return place.blocking().write(popFrontAsync());
  }

  @Override
  public CompletionStage<Optional<E>> popFrontAsync() {
    return Popping.pop(place, false, result -> place.first(result, type));
  }

  @Override
  public Optional<E> popBack() {
    return place.blocking().write(popBackAsync());
  }

  @Override
  public CompletionStage<Optional<E>> popBackAsync() {
    return Popping.pop(place, true, result -> place.first(result, type));
  }

  @Override
  public List<E> first(int n) {
    return place.blocking().read(firstAsync(n));
  }

  @Override
  public CompletionStage<List<E>> firstAsync(int n) {
    return slices().limit(n).all();
  }

  @Override
  public List<E> last(int n) {
    return place.blocking().read(lastAsync(n));
  }

  @Override
  public CompletionStage<List<E>> lastAsync(int n) {
    return slices().reverse().limit(n).all().thenApply(this::reversed);
  }

  @Override
  public ListScan<E> scan() {
    return new Scanning<>(slices());
  }

  private CompletionStage<Integer> push(E element, boolean front) {
    return place.change(
        new Op.Push(type.encode(element), front), result -> Math.toIntExact(result.count()));
  }

  private List<E> reversed(List<E> elements) {
    List<E> copy = new ArrayList<>(elements);
    Collections.reverse(copy);
    return Collections.unmodifiableList(copy);
  }

  @Override
  E decode(OpResult.Item item) {
    return place.one(item.element(), type);
  }

  private record Scanning<E>(Slices<E> slices) implements ListScan<E> {

    @Override
    public ListScan<E> reverse() {
      return new Scanning<>(slices.reverse());
    }

    @Override
    public ListScan<E> limit(int n) {
      return new Scanning<>(slices.limit(n));
    }

    @Override
    public Iterator<E> iterator() {
      return slices.iterator();
    }
  }
}
