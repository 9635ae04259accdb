package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageLimits;
import io.miso.crdt.page.PageTree;
import io.miso.crdt.page.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The live dots of a {@link PagedTable}, in one tree for each writer. Successive writes are adjacent, so they fill one page after the other. Immutable.
 *
 * <p>Indexes refer to a dot by the number of its writer and its sequence number. A writer keeps its number while it has a live dot.
 */
final class WriterTrees {
  static final WriterTrees EMPTY = new WriterTrees(new ReplicaId[0], new PageTree[0], 0);
  private static final PageTree NO_ROWS = PageTree.empty(PageTree.Shape.INDEX);

  // By number. The number of an empty tree is free.
  private final ReplicaId[] writers;
  private final PageTree[] trees;

  /** The sum of all live dots. */
  final long sum;

  private WriterTrees(ReplicaId[] writers, PageTree[] trees, long sum) {
    this.writers = writers;
    this.trees = trees;
    this.sum = sum;
  }

  private static PageTree.Shape shape(ReplicaId writer) {
    return new PageTree.Shape(
        PageLimits.PAGE_BYTES, row -> LiveCodec.decode(writer, row).sum());
  }

  /** Returns -1 for an unknown writer. */
  private int numberOf(ReplicaId writer) {
    int number = writers.length - 1;
    while (number >= 0 && !writers[number].equals(writer)) {
      number--;
    }
    return number;
  }

  PageTree tree(ReplicaId writer) {
    int number = numberOf(writer);
    return number < 0 ? NO_ROWS : trees[number];
  }

  List<PageTree> trees() {
    return List.of(trees);
  }

  long unsavedBytes() {
    long bytes = 0;
    for (PageTree tree : trees) {
      bytes += tree.unsavedBytes();
    }
    return bytes;
  }

  /** Returns the writers that have live dots, in ascending order. */
  List<ReplicaId> replicas() {
    List<ReplicaId> live = new ArrayList<>(writers.length);
    for (int i = 0; i < writers.length; i++) {
      if (trees[i].size() > 0) {
        live.add(writers[i]);
      }
    }
    Collections.sort(live);
    return live;
  }

  <W extends Write<W>> @Nullable Live<W> get(Dot dot) {
    Row row = tree(dot.replica()).get(LiveCodec.key(dot.sequence()));
    return row == null ? null : LiveCodec.decode(dot.replica(), row);
  }

  WriterTrees plus(Live<?> live) {
    ReplicaId writer = live.dot().replica();
    int number = numberOf(writer);
    return number < 0
        ? withWriter(writer).plus(live)
        : with(
            number,
            trees[number].insert(LiveCodec.key(live.key()), LiveCodec.encode(live), live.sum()));
  }

  WriterTrees minus(Live<?> live) {
    int number = numberOf(live.dot().replica());
    return with(number, trees[number].remove(LiveCodec.key(live.key()), live.sum()));
  }

  /** Removes live dots that are in dot order. */
  WriterTrees minusAll(List<? extends Live<?>> lives) {
    WriterTrees rest = this;
    for (int from = 0, until = 0; from < lives.size(); from = until) {
      ReplicaId writer = lives.get(from).dot().replica();
      List<byte[]> keys = new ArrayList<>();
      for (; until < lives.size() && lives.get(until).dot().replica().equals(writer); until++) {
        keys.add(LiveCodec.key(lives.get(until).key()));
      }
      List<? extends Live<?>> own = lives.subList(from, until);
      int number = numberOf(writer);
      rest = rest.with(
          number, trees[number].removeAll(keys, index -> own.get(index).sum()));
    }
    return rest;
  }

  private WriterTrees with(int number, PageTree tree) {
    PageTree[] changed = Arrays.copyOf(trees, trees.length);
    changed[number] = tree;
    return new WriterTrees(writers, changed, sum - trees[number].sum() + tree.sum());
  }

  private WriterTrees withWriter(ReplicaId writer) {
    int free = 0;
    while (free < trees.length && trees[free].size() > 0) {
      free++;
    }
    ReplicaId[] newWriters = Arrays.copyOf(writers, Math.max(writers.length, free + 1));
    PageTree[] newTrees = Arrays.copyOf(trees, newWriters.length);
    newWriters[free] = writer;
    newTrees[free] = PageTree.empty(shape(writer));
    return new WriterTrees(newWriters, newTrees, sum);
  }

  /** Encodes the references to some live dots. */
  byte[] references(List<? extends Live<?>> lives) {
    ByteWriter out = new ByteWriter(Integer.BYTES * lives.size());
    for (int i = 0; i < lives.size(); i++) {
      Dot dot = lives.get(i).dot();
      out.putVarint(numberOf(dot.replica())).putVarint(dot.sequence());
    }
    return out.toArray();
  }

  List<Dot> dots(ByteReader references) {
    List<Dot> dots = new ArrayList<>(1);
    while (references.remaining() > 0) {
      dots.add(new Dot(writers[references.readCount()], references.readVarint()));
    }
    return dots;
  }

  <W extends Write<W>> List<Live<W>> lives(ByteReader references) {
    List<Live<W>> lives = new ArrayList<>(1);
    while (references.remaining() > 0) {
      lives.add(nextLive(references));
    }
    return lives;
  }

  <W extends Write<W>> Live<W> nextLive(ByteReader references) {
    int number = references.readCount();
    Row row = trees[number].get(LiveCodec.key(references.readVarint()));
    return LiveCodec.decode(
        writers[number], requireNonNull(row, "an index refers to a removed dot"));
  }

  void writeRoots(PageFile file, ByteWriter out) {
    out.putVarint(writers.length);
    for (int i = 0; i < writers.length; i++) {
      file.writeRoot(trees[i], LiveCodec.writeReplica(out, writers[i]));
    }
  }

  static WriterTrees readRoots(PageFile file, ByteReader in) {
    ReplicaId[] writers = new ReplicaId[in.readCount()];
    PageTree[] trees = new PageTree[writers.length];
    long sum = 0;
    for (int i = 0; i < writers.length; i++) {
      writers[i] = LiveCodec.readReplica(in);
      trees[i] = file.readRoot(shape(writers[i]), in);
      sum += trees[i].sum();
    }
    return new WriterTrees(writers, trees, sum);
  }
}
