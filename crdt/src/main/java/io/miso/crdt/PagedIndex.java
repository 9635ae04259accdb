package io.miso.crdt;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.Row;
import java.util.List;

/** An index of a {@link PagedTable}. It keeps one leaf in memory, so a table creates one for each query. */
final class PagedIndex<W extends Write<W>> implements TableIndex<W> {
  /** The tree that an instance reads. */
  enum Order {
    KEY,
    SECONDARY,
    HASH
  }

  private final TableTrees<W> trees;
  private final Order order;
  private final List<Row> rows;

  PagedIndex(TableTrees<W> trees, Order order) {
    this.trees = trees;
    this.order = order;
    this.rows = switch (order) {
      case KEY -> trees.keys().tree().rows();
      case SECONDARY -> trees.secondary().tree().rows();
      case HASH -> trees.hashes().rows();
    };
  }

  @Override
  public int size() {
    return rows.size();
  }

  @Override
  public int rank(byte[] sortKey) {
    return switch (order) {
      case KEY -> trees.keys().rank(sortKey, trees::wholeKey);
      case SECONDARY -> trees.secondary().rank(sortKey, trees::wholeSecondaryKey);
      case HASH -> trees.hashes().rank(sortKey);
    };
  }

  @Override
  public ByteReader sortKey(int rank) {
    return rows.get(rank).key();
  }

  @Override
  public List<Live<W>> lives(int rank) {
    return trees.dots().lives(references(rank));
  }

  @Override
  public List<Dot> dots(int rank) {
    return trees.dots().dots(references(rank));
  }

  @Override
  public Value key(int rank) {
    Value whole = order == Order.KEY ? SortKeys.tryRead(sortKey(rank)) : null;
    return whole == null ? trees.dots().<W>nextLive(references(rank)).write().term() : whole;
  }

  private ByteReader references(int rank) {
    return (order == Order.HASH ? trees.keyRow(rows.get(rank)) : rows.get(rank)).value();
  }
}
