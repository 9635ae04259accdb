package io.miso.node.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.crdt.ArrayValue;
import io.miso.crdt.Value;
import io.miso.node.operation.SortField;
import io.miso.node.storage.IndexStore;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * This node's rows of one index. Each document has one entry with the {@link SortKeys} of the index's fields. An index of one field also has an entry for each element of an
 * array. A document's <i>term list</i> has the keys of its entries, so an update needs no earlier state of the document, and can be repeated.
 *
 * <p>Invariant: once the index is built, each document has its entries, or a change of it is pending. There may be further entries, so a query checks each document.
 */
final class Index {
  /** A larger array has one entry, which every test of its elements reads. */
  static final int MAX_ELEMENTS = 256;

  /** Number: whether the index is built, and its definition. */
  private static final byte CATALOG = 1;

  /** Number, section: the rows of an index. */
  private static final byte ROWS = 2;

  /** The sections. An entry ends with the object id, and its value is the length of that id. */
  private static final byte TERM_LISTS = 1;

  private static final byte VALUES = 2;
  private static final byte ELEMENTS = 3;
  private static final byte LARGE_ARRAYS = 4;

  private static final int PREFIX_BYTES = 1 + Integer.BYTES;

  /** @param key starts with the section */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Entry(byte[] key, String objectId) {}

  /** @param rest null if the range has no more entries */
  record Page(List<Entry> entries, @Nullable KeyRange rest) {}

  final IndexDefinition definition;

  /** Is not used again while the node runs, so that a dropped index leaves no rows to its successor. */
  final int number;

  private final IndexTable table;
  private final byte[] prefix;
  private boolean isBuilt;
  private boolean isDropped;

  private Index(IndexTable table, IndexDefinition definition, int number, boolean isBuilt) {
    this.table = table;
    this.definition = definition;
    this.number = number;
    this.isBuilt = isBuilt;
    this.prefix = key(ROWS, number);
  }

  /** Adds an index without entries. */
  static Index create(IndexTable table, IndexDefinition definition, int number) {
    Index index = new Index(table, definition, number, false);
    index.putCatalogRow();
    return index;
  }

  /** Returns the indexes that an earlier start has left. */
  static List<Index> load(IndexTable table) {
    List<Index> all = new ArrayList<>();
    for (KeyRange rest = KeyRange.prefix(new byte[] {CATALOG}); rest != null; ) {
      Scans.Page page = table.page(rest, IndexDefinition.MAX_COUNT);
      for (Map.Entry<byte[], byte[]> row : page.entries()) {
        List<byte[]> parts = unpack(row.getValue());
        List<String> texts =
            parts.stream().skip(1).map(text -> new String(text, UTF_8)).toList();
        all.add(new Index(
            table,
            new IndexDefinition(texts.get(0), SortField.parse(texts.subList(1, texts.size()))),
            ByteBuffer.wrap(row.getKey()).getInt(1),
            parts.get(0)[0] == 1));
      }
      rest = page.rest();
    }
    return all;
  }

  /** Returns the start of the entries that are sorted by the index's fields. */
  static byte[] values() {
    return new byte[] {VALUES};
  }

  /** Returns the starts of the entries of the documents whose array may have an element, in ascending order. Object ids follow them. */
  static List<byte[]> containing(Value element) {
    return List.of(elementTerm(element), new byte[] {LARGE_ARRAYS});
  }

  boolean isBuilt() {
    return isBuilt;
  }

  boolean isDropped() {
    return isDropped;
  }

  void setBuilt() {
    isBuilt = true;
    putCatalogRow();
  }

  void drop() {
    isDropped = true;
    table.delete(key(CATALOG, number));
    table.discard(KeyRange.prefix(prefix));
  }

  /** @param document null if the object has no such document */
  void update(String objectId, @Nullable Fields document) {
    byte[] id = objectId.getBytes(UTF_8);
    byte[] listKey = row(new byte[] {TERM_LISTS}, id);
    byte[] stored = table.get(listKey);
    NavigableSet<byte[]> terms = termsOf(document);
    byte[] list = terms.isEmpty() ? null : pack(List.copyOf(terms));
    if (Arrays.equals(stored, list)) {
      return;
    }
    for (byte[] before : stored == null ? List.<byte[]>of() : unpack(stored)) {
      if (!terms.remove(before)) {
        table.delete(row(before, id));
      }
    }
    byte[] idLength = ByteBuffer.allocate(Integer.BYTES).putInt(id.length).array();
    terms.forEach(added -> table.put(row(added, id), idLength));
    if (list == null) {
      table.delete(listKey);
    } else {
      table.put(listKey, list);
    }
  }

  /** Returns about {@code max} first entries of a range. */
  Page page(KeyRange range, int max) {
    Scans.Page rows = table.page(IndexStore.prefixed(prefix, range), max);
    List<Entry> entries = new ArrayList<>(rows.entries().size());
    for (Map.Entry<byte[], byte[]> row : rows.entries()) {
      byte[] key = withoutPrefix(row.getKey());
      int idLength = ByteBuffer.wrap(row.getValue()).getInt();
      entries.add(new Entry(key, new String(key, key.length - idLength, idLength, UTF_8)));
    }
    KeyRange rest = rows.rest();
    return new Page(
        entries, rest == null ? null : KeyRange.of(withoutPrefix(rest.from()), range.to()));
  }

  private NavigableSet<byte[]> termsOf(@Nullable Fields document) {
    NavigableSet<byte[]> terms = new TreeSet<>(Arrays::compareUnsigned);
    if (document == null) {
      return terms;
    }
    List<SortField> fields = definition.fields();
    terms.add(SortKeys.concat(values(), SortKeys.of(document, fields)));
    if (fields.size() == 1
        && document.get(fields.get(0).path()).orElse(null) instanceof ArrayValue array) {
      if (array.elements().size() > MAX_ELEMENTS) {
        terms.add(new byte[] {LARGE_ARRAYS});
      } else {
        array.elements().forEach(element -> terms.add(elementTerm(element)));
      }
    }
    return terms;
  }

  private static byte[] elementTerm(Value element) {
    return SortKeys.concat(new byte[] {ELEMENTS}, SortKeys.of(element, false));
  }

  private void putCatalogRow() {
    List<byte[]> parts = new ArrayList<>();
    parts.add(new byte[] {(byte) (isBuilt ? 1 : 0)});
    definition.texts().forEach(text -> parts.add(text.getBytes(UTF_8)));
    table.put(key(CATALOG, number), pack(parts));
  }

  private byte[] row(byte[] term, byte[] id) {
    return SortKeys.concat(SortKeys.concat(prefix, term), id);
  }

  private static byte[] withoutPrefix(byte[] row) {
    return Arrays.copyOfRange(row, PREFIX_BYTES, row.length);
  }

  private static byte[] key(byte kind, int number) {
    return ByteBuffer.allocate(PREFIX_BYTES).put(kind).putInt(number).array();
  }

  private static byte[] pack(List<byte[]> parts) {
    ByteBuffer packed = ByteBuffer.allocate(
        parts.stream().mapToInt(part -> Integer.BYTES + part.length).sum());
    parts.forEach(part -> packed.putInt(part.length).put(part));
    return packed.array();
  }

  private static List<byte[]> unpack(byte[] packed) {
    List<byte[]> parts = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(packed); in.hasRemaining(); ) {
      byte[] part = new byte[in.getInt()];
      in.get(part);
      parts.add(part);
    }
    return parts;
  }
}
