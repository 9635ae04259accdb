package io.miso.app.transfer;

import io.miso.app.export.Content;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.EntryId;
import io.miso.app.export.SeenNames;
import io.miso.app.export.SetView;
import io.miso.app.transfer.Changes.Change;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.LogEntry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the changes that make a sorted set, list, log or HyperLogLog match a file; see {@link Difference}.
 *
 * @param notes notified if the CRDT will not match the file
 */
record CollectionDifference(
    CollectionAccess access,
    ExportedCrdt crdt,
    boolean isExact,
    Consumer<Change> changes,
    Consumer<String> notes) {

  /** Half of the node's limit, because entries with the same id must be in one request. */
  private static final int MAX_ENTRIES = 500;

  private static final long MAX_BYTES = 1 << 20;

  /** Returns whether the wanted value can be reached only by deleting the present one. */
  static boolean needsDeletion(Content present, Content wanted) {
    if (present instanceof Content.Sequence list) {
      return !startsWith(((Content.Sequence) wanted).all(), list.all());
    }
    if (present instanceof Content.Log log) {
      return !startsWith(((Content.Log) wanted).all(), log.all());
    }
    return present instanceof Content.Sketch sketch && exceeds(sketch, (Content.Sketch) wanted);
  }

  /** @param present null if the node has no value */
  void find(@Nullable Content present) {
    // These writes are not part of the batch that sets the TTL, so a new value gets it at once.
    Optional<Instant> firstExpiry = present == null ? crdt.expiry().crdt() : Optional.empty();
    if (crdt.content() instanceof Content.Scores wanted) {
      scores(present instanceof Content.Scores scores ? scores.all() : Map.of(), wanted.all());
    } else if (crdt.content() instanceof Content.Sequence wanted) {
      list(present instanceof Content.Sequence list ? list.all() : List.of(), wanted.all());
    } else if (crdt.content() instanceof Content.Log wanted) {
      log(present instanceof Content.Log log ? log.all() : List.of(), wanted.all(), firstExpiry);
    } else if (crdt.content() instanceof Content.Sketch wanted
        && (present == null || exceeds(wanted, (Content.Sketch) present))) {
      direct(wanted.registers().length(), () -> access.merge(crdt.name(), wanted, firstExpiry));
    }
  }

  private void scores(Map<Element, Double> present, Map<Element, Double> wanted) {
    putScores(present, wanted);
    if (isExact) {
      present.keySet().stream()
          .filter(SetView.lookup(wanted.keySet()).negate())
          .forEach(member -> changes.accept(Change.of(
              weight(member),
              crdts -> crdts.getSortedSet(crdt.name(), ElementType.ELEMENT).removeAsync(member))));
    }
  }

  private void putScores(Map<Element, Double> present, Map<Element, Double> wanted) {
    SeenNames pairs = new SeenNames();
    present.forEach((member, score) -> pairs.add(member, score));
    wanted.forEach((member, score) -> {
      if (present.isEmpty() || !pairs.contains(member, score)) {
        changes.accept(Change.of(
            weight(member),
            crdts -> crdts.getSortedSet(crdt.name(), ElementType.ELEMENT).putAsync(member, score)));
      }
    });
  }

  private void list(List<Element> present, List<Element> wanted) {
    if (!startsWith(wanted, present)) {
      notes.accept(
          "stays as it is, because the list has other elements. Use --exact to replace it");
      return;
    }
    for (Element element : wanted.subList(present.size(), wanted.size())) {
      changes.accept(Change.of(
          weight(element),
          crdts -> crdts.getList(crdt.name(), ElementType.ELEMENT).pushBackAsync(element)));
    }
  }

  private void log(
      List<LogEntry<Element>> present, List<LogEntry<Element>> wanted, Optional<Instant> expiry) {
    EntryId last = present.isEmpty() ? EntryId.MIN : id(present.get(present.size() - 1));
    int older = (int) wanted.stream().filter(entry -> !id(entry).isAfter(last)).count();
    if (!containsAll(present, wanted.subList(0, older))) {
      notes.accept(
          "does not get the entries that are older than its last one. Use --exact to replace it");
    }
    for (int next = older; next < wanted.size(); ) {
      List<LogEntry<Element>> part = new ArrayList<>();
      long bytes = 0;
      while (next < wanted.size()
          && ((part.size() < MAX_ENTRIES && bytes < MAX_BYTES)
              || wanted.get(next).id().equals(wanted.get(next - 1).id()))) {
        bytes += Weight.of(wanted.get(next));
        part.add(wanted.get(next++));
      }
      direct(bytes, () -> access.append(crdt.name(), part, expiry));
    }
  }

  /** Compares two lists that ascend by id. It holds only the entries of one id. */
  private static boolean containsAll(List<LogEntry<Element>> all, List<LogEntry<Element>> some) {
    Set<LogEntry<Element>> ofId = new HashSet<>();
    EntryId current = null;
    int next = 0;
    for (LogEntry<Element> entry : some) {
      EntryId id = id(entry);
      if (!id.equals(current)) {
        current = id;
        ofId.clear();
        for (; next < all.size() && !id(all.get(next)).isAfter(id); next++) {
          if (id(all.get(next)).equals(id)) {
            ofId.add(all.get(next));
          }
        }
      }
      if (!ofId.contains(entry)) {
        return false;
      }
    }
    return true;
  }

  /** Emits an idempotent write that does not go through the batch. */
  private void direct(long bytes, Runnable write) {
    changes.accept(Change.of(bytes, batch -> {
      write.run();
      return CompletableFuture.completedFuture(null);
    }));
  }

  private long weight(Element element) {
    return Weight.of(crdt.name()) + Weight.of(element);
  }

  private static EntryId id(LogEntry<Element> entry) {
    return Objects.requireNonNull(EntryId.parse(entry.id()));
  }

  private static boolean startsWith(List<?> list, List<?> start) {
    return list.size() >= start.size() && list.subList(0, start.size()).equals(start);
  }

  /** Returns true if one sketch has a higher register than another. */
  private static boolean exceeds(Content.Sketch one, Content.Sketch other) {
    byte[] mine = one.registers().toArray();
    byte[] theirs = other.registers().toArray();
    return IntStream.range(0, mine.length).anyMatch(i -> mine[i] > theirs[i]);
  }
}
