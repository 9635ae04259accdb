package io.miso.bench.collections;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.report.Report;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.Miso;
import io.miso.sdk.ORMap;
import io.miso.sdk.StatefulObject;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/** Reads the collection that {@link Load} has written, through the Java SDK. */
final class Contents implements AutoCloseable {
  static final String FUNCTION = "redis";
  private static final int READS_IN_FLIGHT = 200;

  private final Miso miso;
  private final StatefulObject object;
  private final CollectionType type;
  private final String name;

  Contents(Daemon node, CollectionType type) {
    this.miso = node.client(FUNCTION).connect();
    this.object = miso.statefulObject("db0");
    this.type = type;
    this.name = type.toString();
  }

  StatefulObject object() {
    return object;
  }

  int size() {
    return switch (type) {
      case LOG -> object.getLog(name).size();
      case LIST -> object.getList(name).size();
      case HASH -> object.getORMap(name).size();
      case SET -> object.getORSet(name).size();
      case SORTED_SET -> object.getSortedSet(name).size();
    };
  }

  /** Throws unless each entry is present once and intact, and those of a log or list are in order. */
  void verify(int expected, Progress progress) {
    Report.require("the size", size(), expected);
    BitSet seen = new BitSet(expected);
    AtomicInteger count = new AtomicInteger();
    scan(number -> {
      if (type.isSequence()) {
        Report.require("the number of the next entry", number, count.get());
      }
      seen.set(number);
      progress.count("entries verified", count.incrementAndGet());
    });
    Report.require("the number of scanned entries", count.get(), expected);
    Report.require("the first missing entry", seen.nextClearBit(0), expected);
  }

  private void scan(IntConsumer numbers) {
    Consumer<Element.Bytes> entries = entry -> numbers.accept(Entries.numberOf(entry.toArray()));
    switch (type) {
      case LOG ->
        object
            .getLog(name, ElementType.BYTES)
            .scan()
            .forEach(entry -> entries.accept(entry.element()));
      case LIST -> object.getList(name, ElementType.BYTES).scan().forEach(entries);
      case HASH -> scanHash(numbers);
      case SET -> object.getORSet(name, ElementType.BYTES).scan().forEach(entries);
      case SORTED_SET ->
        object
            .getSortedSet(name, ElementType.BYTES)
            .scan()
            .forEach(
                each -> numbers.accept(Entries.numberOf(each.member().toArray(), each.score())));
    }
  }

  private void scanHash(IntConsumer numbers) {
    ORMap<String> hash = object.getORMap(name);
    Queue<CompletableFuture<Integer>> reads = new ArrayDeque<>();
    for (String field : hash.scanKeys()) {
      reads.add(hash.getLWWRegister(field, ElementType.BYTES)
          .getValueAsync()
          .thenApply(value -> Entries.numberOf(field, value.orElseThrow().toArray()))
          .toCompletableFuture());
      if (reads.size() == READS_IN_FLIGHT) {
        numbers.accept(reads.remove().join());
      }
    }
    reads.forEach(read -> numbers.accept(read.join()));
  }

  @Override
  public void close() {
    miso.close();
  }
}
