package io.miso.app.export;

import java.util.AbstractList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The items of a long JSON array, which are the last rows of a spool when it is created. */
final class SpooledArray extends AbstractList<@Nullable Object> {
  private final SpooledRows rows;
  private final int start;
  private final int size;

  SpooledArray(SpooledRows rows, int start) {
    this.rows = rows;
    this.start = start;
    this.size = rows.size() - start;
  }

  @Override
  public @Nullable Object get(int index) {
    return JsonRows.decode(rows.get(start + Objects.checkIndex(index, size)));
  }

  @Override
  public int size() {
    return size;
  }
}
