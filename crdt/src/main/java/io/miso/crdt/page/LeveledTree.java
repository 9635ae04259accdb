package io.miso.crdt.page;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map for keys that arrive in random order. In one large {@link PageTree}, each insertion would read and write a page of its own.
 * Here it goes into a small top tree, and {@link #merged} moves rows in key order into ever larger {@linkplain Level levels}, as an LSM tree does.
 * Thread-safe.
 *
 * <p>Invariants: a key is in exactly one tree, where it is also replaced and removed, so there are no tombstones and ranks add up. No key is a prefix
 * of another.
 */
public final class LeveledTree {
  public static final LeveledTree EMPTY =
      new LeveledTree(PageTree.empty(PageTree.Shape.INDEX), new Level[0]);

  /** A truncated key keeps this many bytes after the first one that separates it from its neighbours, so a new neighbour rarely forces an extension. */
  public static final int SPARE_BYTES = 3;

  private static final int TOP = -1;
  private static final int MAX_REMEMBERED_BYTES = 1_024;

  /**
   * How a key relates to the rows.
   *
   * @param prefix the row whose key is equal to that key or a prefix of it, or null
   * @param keyBytes if there is no such row, a prefix of that key with this length may be inserted instead of it
   */
  public record Place(@Nullable Row prefix, int keyBytes) {
    static Place in(PageTree tree, byte[] key) {
      Neighbours neighbours = tree.neighbours(key);
      return new Place(neighbours.prefixOf(key), neighbours.commonBytes(key) + 1 + SPARE_BYTES);
    }

    Place and(Place other) {
      return new Place(prefix != null ? prefix : other.prefix, Math.max(keyBytes, other.keyBytes));
    }
  }

  /** The place of an absent key. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Vacancy(byte[] key, Place place) {}

  private final PageTree top;

  /** In the order of their capacities. The last one is not empty. */
  private final Level[] levels;

  /** A write looks its key up before it inserts it. Threads that race only repeat work. */
  private @Nullable Vacancy latest;

  private LeveledTree(PageTree top, Level[] levels) {
    this.top = top;
    this.levels = levels;
  }

  public int size() {
    int size = top.size();
    for (Level level : levels) {
      size += level.rows().size();
    }
    return size;
  }

  /** Returns the row with a key, or null. */
  public @Nullable Row get(byte[] key) {
    Row row = top.get(key);
    for (int i = 0; row == null && i < levels.length; i++) {
      row = levels[i].get(key);
    }
    return row;
  }

  /** Returns the number of rows up to and including a key. */
  static int rankAfter(PageTree tree, byte[] key) {
    return tree.rank(Arrays.copyOf(key, key.length + 1));
  }

  /** Finds the place of a key, whose array must not change. For most new keys that reads no rows of the levels. */
  public Place placeOf(byte[] key) {
    Vacancy known = latest;
    if (known != null && Arrays.equals(known.key, key)) {
      return known.place;
    }
    Place place = Place.in(top, key);
    for (int i = 0; place.prefix == null && i < levels.length; i++) {
      place = place.and(levels[i].placeOf(key));
    }
    if (place.prefix == null && key.length <= MAX_REMEMBERED_BYTES) {
      latest = new Vacancy(key, place);
    }
    return place;
  }

  /** Returns the number of rows below a key. */
  public int rank(byte[] key) {
    int rank = top.rank(key);
    for (Level level : levels) {
      rank += level.rows().rank(key);
    }
    return rank;
  }

  /** Returns a view of the rows in order. Reading a neighbour of the last row takes constant time. */
  public List<Row> rows() {
    if (levels.length == 0) {
      return top.rows();
    }
    PageTree[] trees = new PageTree[1 + levels.length];
    Arrays.setAll(trees, i -> i == 0 ? top : levels[i - 1].rows());
    return new MergedRows(trees);
  }

  /** Adds a row with a new key. A truncated key needs the length that {@link #placeOf} has found. */
  public LeveledTree insert(byte[] key, byte[] value) {
    return new LeveledTree(top.insert(key, value, 0), levels);
  }

  /** Replaces the value of an existing row. */
  public LeveledTree replace(byte[] key, byte[] value) {
    int holder = holderOf(key);
    return holder == TOP
        ? new LeveledTree(top.replace(key, value), levels)
        : with(holder, levels[holder].replace(key, value));
  }

  /** Removes an existing row. */
  public LeveledTree remove(byte[] key) {
    int holder = holderOf(key);
    return holder == TOP
        ? new LeveledTree(top.remove(key, 0), levels)
        : with(holder, levels[holder].removeAll(List.of(key)));
  }

  /** Removes existing rows, whose keys are distinct and in ascending order. */
  public LeveledTree removeAll(List<byte[]> keys) {
    List<byte[]> ofTop = new ArrayList<>();
    List<List<byte[]>> ofLevels = new ArrayList<>();
    for (int i = 0; i < levels.length; i++) {
      ofLevels.add(new ArrayList<>());
    }
    for (byte[] key : keys) {
      int holder = holderOf(key);
      (holder == TOP ? ofTop : ofLevels.get(holder)).add(key);
    }
    Level[] rest = new Level[levels.length];
    Arrays.setAll(rest, i -> levels[i].removeAll(ofLevels.get(i)));
    return new LeveledTree(top.removeAll(ofTop, index -> 0), withoutEmptyEnd(rest));
  }

  /** Returns the level of an existing key, or {@link #TOP}. It does not read the last tree. */
  private int holderOf(byte[] key) {
    if (levels.length == 0 || top.get(key) != null) {
      return TOP;
    }
    int holder = 0;
    while (holder < levels.length - 1 && levels[holder].get(key) == null) {
      holder++;
    }
    return holder;
  }

  private LeveledTree with(int index, Level level) {
    Level[] changed = levels.clone();
    changed[index] = level;
    return new LeveledTree(top, withoutEmptyEnd(changed));
  }

  private static Level[] withoutEmptyEnd(Level[] levels) {
    int length = levels.length;
    while (length > 0 && levels[length - 1].rows().size() == 0) {
      length--;
    }
    return length == levels.length ? levels : Arrays.copyOf(levels, length);
  }

  /**
   * Moves a bounded number of rows, and at least one, out of each tree that exceeds its capacity. Call it after each insertion.
   *
   * @param topRows the capacity of the top tree
   * @param hasTruncatedKeys false if all keys so far are whole
   */
  public LeveledTree merged(long topRows, boolean hasTruncatedKeys) {
    LeveledTree result = this;
    long capacity = topRows;
    for (int source = TOP; source < levels.length; source++) {
      if (result.rowsOf(source).size() > capacity) {
        result = result.moveDown(source, hasTruncatedKeys);
      }
      capacity *= PageLimits.LEVEL_GROWTH;
    }
    return result;
  }

  private PageTree rowsOf(int level) {
    return level == TOP ? top : levels[level].rows();
  }

  private LeveledTree moveDown(int source, boolean hasTruncatedKeys) {
    Level[] changed = Arrays.copyOf(levels, Math.max(levels.length, source + 2));
    Level target = source + 1 < levels.length ? levels[source + 1] : Level.EMPTY;
    List<Row> moved = target.nextRowsFrom(rowsOf(source));
    List<byte[]> keys = Row.keys(moved);
    changed[source + 1] = target.insertAll(moved, keys, hasTruncatedKeys);
    if (source == TOP) {
      return new LeveledTree(top.removeAll(keys, index -> 0), changed);
    }
    changed[source] = levels[source].removeAll(keys);
    return new LeveledTree(top, changed);
  }

  /** Returns all trees, including the filters. */
  public List<PageTree> trees() {
    List<PageTree> trees = new ArrayList<>(1 + 2 * levels.length);
    trees.add(top);
    for (Level level : levels) {
      trees.add(level.rows());
      trees.add(level.filter().segments());
    }
    return trees;
  }

  /** See {@link PageTree#unsavedBytes}. */
  public long unsavedBytes() {
    long bytes = top.unsavedBytes();
    for (Level level : levels) {
      bytes += level.rows().unsavedBytes() + level.filter().segments().unsavedBytes();
    }
    return bytes;
  }

  public boolean hasLevels() {
    return levels.length > 0;
  }

  /** Writes the link to the saved top tree. */
  public void writeTop(PageFile file, ByteWriter out) {
    file.writeRoot(top, out);
  }

  public static LeveledTree readTop(PageFile file, ByteReader in) {
    return new LeveledTree(file.readRoot(PageTree.Shape.INDEX, in), EMPTY.levels);
  }

  /** Writes the links to the saved levels. */
  public void writeLevels(PageFile file, ByteWriter out) {
    out.putVarint(levels.length);
    for (Level level : levels) {
      level.writeRoot(file, out);
    }
  }

  /** Adds the levels to the result of {@link #readTop}. */
  public LeveledTree readLevels(PageFile file, ByteReader in) {
    Level[] read = new Level[in.readCount()];
    Arrays.setAll(read, i -> Level.readRoot(file, in));
    return new LeveledTree(top, read);
  }
}
