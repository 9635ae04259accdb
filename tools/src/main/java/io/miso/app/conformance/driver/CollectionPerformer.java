package io.miso.app.conformance.driver;

import static io.miso.app.conformance.driver.Elements.element;

import io.miso.app.conformance.Protocol;
import io.miso.app.conformance.driver.Performer.Deed;
import io.miso.sdk.CrdtList;
import io.miso.sdk.CrdtLog;
import io.miso.sdk.CrdtSortedSet;
import io.miso.sdk.Element;
import io.miso.sdk.HyperLogLog;
import io.miso.sdk.ListScan;
import io.miso.sdk.LogEntry;
import io.miso.sdk.LogScan;
import io.miso.sdk.ScoredMember;
import io.miso.sdk.SortedSetScan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Executes commands on a sorted set, list, log or HyperLogLog. Scans block. */
final class CollectionPerformer {

  private CollectionPerformer() {}

  static CompletionStage<?> sortedSet(CrdtSortedSet<Element> set, Deed deed) {
    return switch (deed.verb()) {
      case "put" -> set.putAsync(member(deed), score(deed));
      case "add" -> set.addAsync(member(deed), score(deed)).thenApply(Protocol::number);
      case "remove" -> set.removeAsync(element(deed.value()));
      case "score" ->
        set.scoreAsync(element(deed.value()))
            .thenApply(score -> score.isPresent() ? Protocol.number(score.getAsDouble()) : null);
      case "rank" -> set.rankAsync(element(deed.value())).thenApply(CollectionPerformer::rank);
      case "reverseRank" ->
        set.reverseRankAsync(element(deed.value())).thenApply(CollectionPerformer::rank);
      case "size" -> set.sizeAsync();
      case "top" -> set.topAsync(count(deed)).thenApply(CollectionPerformer::pairs);
      case "bottom" -> set.bottomAsync(count(deed)).thenApply(CollectionPerformer::pairs);
      case "scan" -> scan(set, options(deed)).thenApply(CollectionPerformer::pairs);
      case "popMin" -> set.popMinAsync().thenApply(CollectionPerformer::popped);
      case "popMax" -> set.popMaxAsync().thenApply(CollectionPerformer::popped);
      default -> Performer.common(set, page -> pairs(page.items()), deed);
    };
  }

  static CompletionStage<?> list(CrdtList<Element> list, Deed deed) {
    return switch (deed.verb()) {
      case "pushBack" -> list.pushBackAsync(element(deed.value()));
      case "pushFront" -> list.pushFrontAsync(element(deed.value()));
      case "popFront" -> list.popFrontAsync().thenApply(Performer::value);
      case "popBack" -> list.popBackAsync().thenApply(Performer::value);
      case "size" -> list.sizeAsync();
      case "first" -> list.firstAsync(count(deed)).thenApply(Performer::values);
      case "last" -> list.lastAsync(count(deed)).thenApply(Performer::values);
      case "scan" -> scan(list, options(deed)).thenApply(Performer::values);
      default -> Performer.common(list, page -> Performer.values(page.items()), deed);
    };
  }

  static CompletionStage<?> log(CrdtLog<Element> log, Deed deed) {
    return switch (deed.verb()) {
      case "append" -> log.appendAsync(element(deed.value()));
      case "size" -> log.sizeAsync();
      case "latest" -> log.latestAsync(count(deed)).thenApply(CollectionPerformer::elements);
      case "scan" -> scan(log, options(deed)).thenApply(CollectionPerformer::elements);
      default -> Performer.common(log, page -> elements(page.items()), deed);
    };
  }

  static CompletionStage<?> hyperLogLog(HyperLogLog<Element> estimate, Deed deed) {
    return switch (deed.verb()) {
      case "add" -> estimate.addAsync(element(deed.value()));
      case "read" -> estimate.countAsync().thenApply(Protocol::number);
      default -> Performer.common(estimate, Protocol::number, deed);
    };
  }

  private static CompletionStage<List<ScoredMember<Element>>> scan(
      CrdtSortedSet<Element> set, Map<?, ?> options) {
    SortedSetScan<Element> scan = set.scan();
    if (options.containsKey("minScore")) {
      scan = scan.minScore(real(options.get("minScore")));
    }
    if (options.containsKey("maxScore")) {
      scan = scan.maxScore(real(options.get("maxScore")));
    }
    if (Boolean.TRUE.equals(options.get("reverse"))) {
      scan = scan.reverse();
    }
    if (options.get("limit") instanceof Number limit) {
      scan = scan.limit(limit.intValue());
    }
    return CompletableFuture.completedFuture(scan.stream().toList());
  }

  private static CompletionStage<List<Element>> scan(CrdtList<Element> list, Map<?, ?> options) {
    ListScan<Element> scan = list.scan();
    if (Boolean.TRUE.equals(options.get("reverse"))) {
      scan = scan.reverse();
    }
    if (options.get("limit") instanceof Number limit) {
      scan = scan.limit(limit.intValue());
    }
    return CompletableFuture.completedFuture(scan.stream().toList());
  }

  private static CompletionStage<List<LogEntry<Element>>> scan(
      CrdtLog<Element> log, Map<?, ?> options) {
    LogScan<Element> scan = log.scan();
    if (options.get("after") instanceof String id) {
      scan = scan.after(id);
    }
    if (Boolean.TRUE.equals(options.get("reverse"))) {
      scan = scan.reverse();
    }
    if (options.get("limit") instanceof Number limit) {
      scan = scan.limit(limit.intValue());
    }
    return CompletableFuture.completedFuture(scan.stream().toList());
  }

  static List<Object> pairs(List<ScoredMember<Element>> members) {
    return members.stream().map(CollectionPerformer::pair).toList();
  }

  static List<Object> elements(List<LogEntry<Element>> entries) {
    return Performer.values(entries.stream().map(LogEntry::element).toList());
  }

  private static Object pair(ScoredMember<Element> scored) {
    return List.of(Elements.value(scored.member()), Protocol.number(scored.score()));
  }

  private static @Nullable Object popped(Optional<ScoredMember<Element>> scored) {
    return scored.map(CollectionPerformer::pair).orElse(null);
  }

  private static @Nullable Object rank(OptionalInt rank) {
    return rank.isPresent() ? rank.getAsInt() : null;
  }

  private static Element member(Deed deed) {
    return element(((List<?>) Objects.requireNonNull(deed.value())).get(0));
  }

  private static double score(Deed deed) {
    return real(((List<?>) Objects.requireNonNull(deed.value())).get(1));
  }

  private static double real(@Nullable Object value) {
    return element(value).asNumber().doubleValue();
  }

  private static int count(Deed deed) {
    return Math.toIntExact(Elements.whole(deed.value()));
  }

  private static Map<?, ?> options(Deed deed) {
    return (Map<?, ?>) Objects.requireNonNull(deed.value());
  }
}
