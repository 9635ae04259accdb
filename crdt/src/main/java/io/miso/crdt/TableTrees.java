package io.miso.crdt;

import static java.util.Objects.requireNonNull;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import io.miso.crdt.page.LeveledTree;
import io.miso.crdt.page.PageFile;
import io.miso.crdt.page.PageLimits;
import io.miso.crdt.page.PageTree;
import io.miso.crdt.page.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The trees of a {@link PagedTable}. The indexes follow from the dots, and change together with them, one key at a time.
 *
 * @param hashes the rows of {@link HashOrder}. A short key follows its hash, so that overwriting it changes no row. A long one is named by its first dot.
 */
record TableTrees<W extends Write<W>>(
    Layout<W> layout,
    WriterTrees dots,
    IndexTree keys,
    IndexTree secondary,
    LeveledTree hashes,
    int visibleKeys) {
  private static final int MAX_KEY_AFTER_HASH = 24;

  /** No sort key starts with this byte. */
  private static final byte BY_DOT = 0;

  private static final byte[] PRESENT = {0};

  /** The live dots of a key before or after a change, and whether readers see the key. */
  record Version<W extends Write<W>>(List<Live<W>> lives, boolean isVisible) {}

  static <W extends Write<W>> TableTrees<W> empty(Layout<W> layout) {
    return unindexed(layout, WriterTrees.EMPTY);
  }

  /** Returns trees that are valid only after {@link #indexing} each of the dots. */
  static <W extends Write<W>> TableTrees<W> unindexed(Layout<W> layout, WriterTrees dots) {
    return new TableTrees<>(layout, dots, IndexTree.EMPTY, IndexTree.EMPTY, LeveledTree.EMPTY, 0);
  }

  /** Adds one of the dots to the indexes. */
  TableTrees<W> indexing(Live<W> live, long timeMs) {
    Value key = live.write().term();
    byte[] sortKey = SortKeys.of(key);
    List<Live<W>> before = lives(key, sortKey);
    List<Live<W>> after = LiveTable.changed(before, List.of(), List.of(live));
    return with(dots, sortKey, version(before, timeMs), version(after, timeMs));
  }

  List<PageTree> all() {
    List<PageTree> all = new ArrayList<>(dots.trees());
    all.addAll(keys.tree().trees());
    all.addAll(secondary.tree().trees());
    all.addAll(hashes.trees());
    return all;
  }

  long unsavedBytes() {
    return dots.unsavedBytes()
        + keys.tree().unsavedBytes()
        + secondary.tree().unsavedBytes()
        + hashes.unsavedBytes();
  }

  List<Live<W>> lives(Value key, byte[] sortKey) {
    Row row = keys.candidate(sortKey);
    if (row == null) {
      return List.of();
    }
    List<Live<W>> lives = dots.lives(row.value());
    return !keys.hasLongKeys() || lives.get(0).write().term().equals(key) ? lives : List.of();
  }

  byte[] wholeKey(Row row) {
    return SortKeys.of(dots.<W>nextLive(row.value()).write().term());
  }

  byte[] wholeSecondaryKey(Row row) {
    return layout.secondaryKeys(dots.lives(row.value())).stream()
        .filter(row::isPrefixOf)
        .findAny()
        .orElseThrow();
  }

  /** Returns the row in the key index that belongs to a row of {@link #hashes}. */
  Row keyRow(Row hashRow) {
    ByteReader in = hashRow.key();
    in.readFixed(HashOrder.HASH_BYTES);
    byte[] key = in.readRest();
    if (key[0] == BY_DOT) {
      key = SortKeys.of(dots.<W>nextLive(new ByteReader(Arrays.copyOfRange(key, 1, key.length)))
          .write()
          .term());
    }
    return requireNonNull(keys.candidate(key));
  }

  Version<W> version(List<Live<W>> lives, long timeMs) {
    return new Version<>(lives, !lives.isEmpty() && layout.isVisible(lives, timeMs));
  }

  /** Updates the indexes for the change of one key, given the dots after it. */
  TableTrees<W> with(WriterTrees newDots, byte[] sortKey, Version<W> before, Version<W> after) {
    byte[] references = newDots.references(after.lives);
    IndexTree newKeys = before.lives.isEmpty()
        ? keys.insert(sortKey, references, this::wholeKey)
        : after.lives.isEmpty() ? keys.remove(sortKey) : keys.replace(sortKey, references);
    return new TableTrees<>(
        layout,
        newDots,
        merged(newKeys),
        secondaryWith(before.lives, after.lives, references),
        hashesWith(newDots, sortKey, before, after),
        visibleKeys(before, after));
  }

  /** Only the keys of scanned types arrive in random order. Lists and logs grow at their ends, where one tree costs less than levels. */
  private IndexTree merged(IndexTree index) {
    return layout.isScanned() ? index.merged(PageLimits.TOP_ROWS) : index;
  }

  /** Like {@link #with}, for a key whose dots stay the same. */
  TableTrees<W> withVisibility(byte[] sortKey, Version<W> before, Version<W> after) {
    return new TableTrees<>(
        layout,
        dots,
        keys,
        secondary,
        hashesWith(dots, sortKey, before, after),
        visibleKeys(before, after));
  }

  private int visibleKeys(Version<W> before, Version<W> after) {
    return visibleKeys + (after.isVisible ? 1 : 0) - (before.isVisible ? 1 : 0);
  }

  /** The old dots suffice to extend a neighbour: a key has at most one long row in each section. */
  private IndexTree secondaryWith(List<Live<W>> before, List<Live<W>> after, byte[] references) {
    IndexTree index = secondary;
    if (!before.isEmpty()) {
      for (byte[] key : layout.secondaryKeys(before)) {
        index = index.remove(key);
      }
    }
    if (!after.isEmpty()) {
      for (byte[] key : layout.secondaryKeys(after)) {
        index = merged(index.insert(key, references, this::wholeSecondaryKey));
      }
    }
    return index;
  }

  private LeveledTree hashesWith(
      WriterTrees newDots, byte[] sortKey, Version<W> before, Version<W> after) {
    if (!layout.isScanned()
        || (before.isVisible == after.isVisible && sortKey.length <= MAX_KEY_AFTER_HASH)) {
      return hashes;
    }
    LeveledTree rest =
        before.isVisible ? hashes.remove(hashKey(dots, sortKey, before.lives.get(0))) : hashes;
    return after.isVisible
        ? rest.insert(hashKey(newDots, sortKey, after.lives.get(0)), PRESENT)
            .merged(PageLimits.TOP_ROWS, false)
        : rest;
  }

  static byte[] hashKey(WriterTrees dots, byte[] sortKey, Live<?> first) {
    return sortKey.length <= MAX_KEY_AFTER_HASH
        ? HashOrder.startKey(first.termHash(), sortKey.length).putBytes(sortKey).toArray()
        : HashOrder.startKey(first.termHash(), Long.BYTES)
            .putByte(BY_DOT)
            .putBytes(dots.references(List.of(first)))
            .toArray();
  }

  /** The levels come last, and only if an index has any. */
  void writeRoots(PageFile file, ByteWriter out) {
    dots.writeRoots(file, out);
    keys.writeTop(file, out);
    secondary.writeTop(file, out);
    hashes.writeTop(file, out);
    out.putVarint(visibleKeys);
    List<LeveledTree> indexes = List.of(keys.tree(), secondary.tree(), hashes);
    if (indexes.stream().anyMatch(LeveledTree::hasLevels)) {
      indexes.forEach(index -> index.writeLevels(file, out));
    }
  }

  /** Reads all remaining bytes. */
  static <W extends Write<W>> TableTrees<W> readRoots(
      Layout<W> layout, PageFile file, ByteReader in) {
    WriterTrees dots = WriterTrees.readRoots(file, in);
    IndexTree keys = IndexTree.readTop(file, in);
    IndexTree secondary = IndexTree.readTop(file, in);
    LeveledTree hashes = LeveledTree.readTop(file, in);
    int visibleKeys = in.readCount();
    if (in.remaining() > 0) {
      keys = keys.readLevels(file, in);
      secondary = secondary.readLevels(file, in);
      hashes = hashes.readLevels(file, in);
    }
    return new TableTrees<>(layout, dots, keys, secondary, hashes, visibleKeys);
  }
}
