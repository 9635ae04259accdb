package io.miso.sdk.binding.proxy;

import io.miso.sdk.CrdtSortedSet;
import io.miso.sdk.ElementType;
import io.miso.sdk.ScoredMember;
import io.miso.sdk.SortedSetScan;
import io.miso.sdk.binding.EvolvingType;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/** The proxy of a sorted set. */
final class BoundSortedSet<E> extends BoundCollection<ScoredMember<E>>
    implements CrdtSortedSet<E>, Typed<E> {
  private final ElementType<E> type;

  BoundSortedSet(Place place, ElementType<E> type) {
    super(place);
    this.type = type;
  }

  @Override
  public ElementType<E> type() {
    return type;
  }

  @Override
  public boolean put(E member, double score) {
    return place.blocking().write(putAsync(member, score));
  }

  @Override
  public CompletionStage<Boolean> putAsync(E member, double score) {
    Arguments.score("score", score);
    return place.change(
        EvolvingType.formsOf(type, member), form -> new Op.SetScore(form, score), OpResult::flag);
  }

  @Override
  public double add(E member, double amount) {
    return place.blocking().write(addAsync(member, amount));
  }

  @Override
  public CompletionStage<Double> addAsync(E member, double amount) {
    Arguments.score("score", amount);
    return place.change(
        EvolvingType.formsOf(type, member),
        form -> new Op.AddScore(form, amount),
        result -> result.values().get(0).asNumber().doubleValue());
  }

  @Override
  public boolean remove(E member) {
    return place.blocking().write(removeAsync(member));
  }

  @Override
  public CompletionStage<Boolean> removeAsync(E member) {
    return place.remove(EvolvingType.formsOf(type, member), Op.RemoveElement::new, OpResult::flag);
  }

  @Override
  public OptionalDouble score(E member) {
    return place.blocking().read(scoreAsync(member));
  }

  @Override
  public CompletionStage<OptionalDouble> scoreAsync(E member) {
    return place.ask(
        EvolvingType.formsOf(type, member),
        form -> new Op.What.Member(form, false),
        result ->
            result.page().items().stream().mapToDouble(OpResult.Item::score).findFirst());
  }

  @Override
  public OptionalInt rank(E member) {
    return place.blocking().read(rankAsync(member));
  }

  @Override
  public CompletionStage<OptionalInt> rankAsync(E member) {
    return position(member, false);
  }

  @Override
  public OptionalInt reverseRank(E member) {
    return place.blocking().read(reverseRankAsync(member));
  }

  @Override
  public CompletionStage<OptionalInt> reverseRankAsync(E member) {
    return position(member, true);
  }

  @Override
  public List<ScoredMember<E>> top(int n) {
    return place.blocking().read(topAsync(n));
  }

  @Override
  public CompletionStage<List<ScoredMember<E>>> topAsync(int n) {
    return slices().reverse().limit(n).all();
  }

  @Override
  public List<ScoredMember<E>> bottom(int n) {
    return place.blocking().read(bottomAsync(n));
  }

  @Override
  public CompletionStage<List<ScoredMember<E>>> bottomAsync(int n) {
    return slices().limit(n).all();
  }

  @Override
  public SortedSetScan<E> scan() {
    return new Scanning<>(slices());
  }

  @Override
  public Optional<ScoredMember<E>> popMin() {
    return place.blocking().write(popMinAsync());
  }

  @Override
  public CompletionStage<Optional<ScoredMember<E>>> popMinAsync() {
    return pop(false);
  }

  @Override
  public Optional<ScoredMember<E>> popMax() {
    return place.blocking().write(popMaxAsync());
  }

  @Override
  public CompletionStage<Optional<ScoredMember<E>>> popMaxAsync() {
    return pop(true);
  }

  private CompletionStage<OptionalInt> position(E member, boolean reverse) {
    return place.ask(
        EvolvingType.formsOf(type, member),
        form -> new Op.What.Member(form, reverse),
        result -> result.page().items().stream().mapToInt(OpResult.Item::rank).findFirst());
  }

  private CompletionStage<Optional<ScoredMember<E>>> pop(boolean last) {
    return Popping.pop(
        place, last, result -> result.page().items().stream().findFirst().map(this::decode));
  }

  @Override
  ScoredMember<E> decode(OpResult.Item item) {
    return new ScoredMember<>(place.one(item.element(), type), item.score());
  }

  private record Scanning<E>(Slices<ScoredMember<E>> slices) implements SortedSetScan<E> {

    @Override
    public SortedSetScan<E> minScore(double score) {
      return new Scanning<>(
          slices.scores(Arguments.score("min_score", score), slices.slice().maxScore()));
    }

    @Override
    public SortedSetScan<E> maxScore(double score) {
      return new Scanning<>(
          slices.scores(slices.slice().minScore(), Arguments.score("max_score", score)));
    }

    @Override
    public SortedSetScan<E> reverse() {
      return new Scanning<>(slices.reverse());
    }

    @Override
    public SortedSetScan<E> limit(int n) {
      return new Scanning<>(slices.limit(n));
    }

    @Override
    public Iterator<ScoredMember<E>> iterator() {
      return slices.iterator();
    }
  }
}
