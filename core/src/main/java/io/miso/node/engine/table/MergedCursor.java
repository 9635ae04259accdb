package io.miso.node.engine.table;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiFunction;

/**
 * Iterates over names in memory and on disk, in order and each once. It holds the names that were in
 * memory at its start, and one page of those on disk. It returns every name that exists throughout:
 * a replica that was not in memory at the start has a checkpoint from then on. Not thread-safe.
 */
final class MergedCursor implements Iterator<String> {
  /** Code point order, which is also the order of UTF-8 bytes. */
  static final Comparator<String> ORDER = (one, other) -> {
    int length = Math.min(one.length(), other.length());
    for (int i = 0; i < length; i++) {
      if (one.charAt(i) != other.charAt(i)) {
        return Integer.compare(one.codePointAt(i), other.codePointAt(i));
      }
    }
    return one.length() - other.length();
  };

  private static final int PAGE = 1_000;

  private final List<String> inMemory;
  private final BiFunction<String, Integer, List<String>> disk;
  private List<String> page;
  private int memoryIndex;
  private int pageIndex;

  /** @param disk returns at most so many names, from the given one on */
  MergedCursor(
      String from, Collection<String> inMemory, BiFunction<String, Integer, List<String>> disk) {
    this.inMemory = Arrays.asList(
        sorted(inMemory.stream().filter(name -> ORDER.compare(name, from) >= 0).toList()));
    this.disk = disk;
    this.page = disk.apply(from, PAGE);
  }

  /** Returns the distinct names in {@link #ORDER}. */
  static String[] sorted(Collection<String> names) {
    String[] all = names.toArray(new String[0]);
    // The natural order is much faster, and differs only for surrogates.
    Arrays.sort(all);
    Arrays.sort(all, ORDER);
    int distinct = 0;
    for (String name : all) {
      if (distinct == 0 || !name.equals(all[distinct - 1])) {
        all[distinct++] = name;
      }
    }
    return Arrays.copyOf(all, distinct);
  }

  /** Returns the lowest string above a name. */
  static String after(String name) {
    return name + '\0';
  }

  @Override
  public boolean hasNext() {
    if (pageIndex == PAGE) {
      page = disk.apply(after(page.get(PAGE - 1)), PAGE);
      pageIndex = 0;
    }
    return pageIndex < page.size() || memoryIndex < inMemory.size();
  }

  @Override
  public String next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    int order = pageIndex == page.size()
        ? -1
        : memoryIndex == inMemory.size()
            ? 1
            : ORDER.compare(inMemory.get(memoryIndex), page.get(pageIndex));
    String next = order <= 0 ? inMemory.get(memoryIndex) : page.get(pageIndex);
    memoryIndex += order <= 0 ? 1 : 0;
    pageIndex += order >= 0 ? 1 : 0;
    return next;
  }
}
