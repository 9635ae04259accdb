package io.miso.node.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.crdt.Document;
import io.miso.node.operation.Query;
import io.miso.node.storage.store.KeyRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Reads the candidates of one {@link Plan} in steps, and reports those that match. It is no snapshot: each document is checked as it is when its turn comes. */
final class Search {
  /** Most pages are small, and a read of the index costs time for each entry. */
  private static final int FIRST_READ = 32;

  final Plan plan;
  private final QueryScope scope;
  private final String function;
  private final Query query;
  private final Predicate<byte[]> isExcluded;
  private final BiConsumer<String, Document> found;
  private final Deque<Plan.Run> runs = new ArrayDeque<>();
  private final Deque<Index.Entry> entries = new ArrayDeque<>();
  private final Iterator<String> scanned;
  private final boolean isInIdOrder;

  /** The length of the start of the keys in {@link #entries}. */
  private int startLength;

  private boolean isRunUnfinished;
  private int readSize = FIRST_READ;
  private boolean isScanOver;
  private long examined;
  private byte[] position = {};

  /**
   * Prepares a search.
   *
   * @param from the lowest {@link #position} that the caller needs
   * @param isExcluded tests whether a sort key, and so all higher ones, are of no use
   */
  Search(
      QueryScope scope,
      String function,
      Query query,
      Plan plan,
      byte[] from,
      Predicate<byte[]> isExcluded,
      BiConsumer<String, Document> found) {
    this.scope = scope;
    this.function = function;
    this.query = query;
    this.plan = plan;
    this.isExcluded = isExcluded;
    this.found = found;
    this.isInIdOrder = Plan.orderOf(query).isEmpty();
    this.scanned = plan.index() != null
        ? Collections.emptyIterator()
        : scope
            .table
            .scans()
            .objectIdsFrom(
                function, query.idPrefix(), plan.isOrdered() ? new String(from, UTF_8) : "");
    for (Plan.Run run : plan.runs()) {
      byte[] lowest =
          query.isCount() ? from : SortKeys.concat(run.start(), plan.isOrdered() ? from : position);
      runs.add(new Plan.Run(run.start(), run.range().intersection(KeyRange.of(lowest, null))));
    }
  }

  boolean isDone() {
    return entries.isEmpty() && runs.isEmpty() && (isScanOver || !scanned.hasNext());
  }

  /** Returns the number of candidates so far. */
  long examined() {
    return examined;
  }

  /** Returns the sort key of the last candidate of a streaming plan. For a count, returns a key that rises in every plan. */
  byte[] position() {
    return position;
  }

  void step() {
    for (int work = 0; work < QueryScope.STEP && !isDone(); ) {
      Index index = plan.index();
      if (index == null) {
        String objectId = scanned.next();
        work += examine(new Index.Entry(objectId.getBytes(UTF_8), objectId));
      } else if (entries.isEmpty()) {
        read(index);
        work += FIRST_READ;
      } else {
        work += examine(entries.remove());
      }
    }
  }

  private void read(Index index) {
    Plan.Run run = runs.remove();
    Index.Page page = index.page(run.range(), readSize);
    entries.addAll(page.entries());
    startLength = run.start().length;
    KeyRange rest = page.rest();
    isRunUnfinished = rest != null;
    if (rest != null) {
      runs.addFirst(new Plan.Run(run.start(), rest));
      readSize = Math.min(QueryScope.STEP, 2 * readSize);
    }
  }

  /** Returns the work done. */
  private int examine(Index.Entry entry) {
    byte[] key = entry.key();
    position = query.isCount() ? key : Arrays.copyOfRange(key, startLength, key.length);
    if (plan.isOrdered() && isExcluded.test(position)) {
      endRun();
      return 1;
    }
    examined++;
    String objectId = entry.objectId();
    if (!objectId.startsWith(query.idPrefix())
        || (isInIdOrder && isExcluded.test(objectId.getBytes(UTF_8)))) {
      return 1;
    }
    Document document = scope.visible(QueryScope.keyOf(function, objectId, query.name()));
    if (document != null && Fields.of(document).match(query.filter())) {
      found.accept(objectId, document);
    }
    return QueryScope.workOf(document);
  }

  private void endRun() {
    isScanOver = true;
    entries.clear();
    if (isRunUnfinished) {
      runs.remove();
      isRunUnfinished = false;
    }
  }
}
