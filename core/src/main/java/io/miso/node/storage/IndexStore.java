package io.miso.node.storage;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CrdtType;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Scans;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the rows of the indexes on documents (docs/adr/0061-queries.md). Each commit also lists the indexed documents that it changes, until the rows include those changes. A
 * repair deletes all of this. Thread-safe.
 */
public final class IndexStore {
  /** Commit number: the documents that it has changed. The keys of rows start with a higher byte. */
  private static final byte CHANGES = 0;

  /** The documents that one commit has changed or removed. */
  public record Changes(long number, List<CrdtKey> documents) {}

  private final Storage storage;
  private final Keys keys;
  private final Map<String, Set<String>> indexedNames = new ConcurrentHashMap<>();

  /** The lists of the commit that is being staged, by function. Only the thread that commits uses it. */
  private final Map<String, RecordBuffer> staged = new LinkedHashMap<>();

  IndexStore(Storage storage, Keys keys) {
    this.storage = storage;
    this.keys = keys;
  }

  /** Returns the keys of a bounded range, each with a prefix. */
  public static KeyRange prefixed(byte[] prefix, KeyRange range) {
    return KeyRange.of(
        concat(prefix, range.from()), concat(prefix, Objects.requireNonNull(range.to())));
  }

  /** Returns the functions that have rows. Reads the disk. */
  public List<String> functions() {
    return storage.read(() -> {
      List<String> found = new ArrayList<>();
      KeyRange all = keys.all(Keys.Family.INDEX);
      for (Scans.Page first = Scans.page(storage.store(), all, 1);
          !first.entries().isEmpty(); ) {
        String function = Keys.functionOf(first.entries().get(0).getKey());
        found.add(function);
        byte[] next =
            Objects.requireNonNull(keys.all(Keys.Family.INDEX, function).to());
        first = Scans.page(storage.store(), KeyRange.of(next, all.to()), 1);
      }
      return found;
    });
  }

  public Rows rowsOf(String function) {
    return new Rows(function);
  }

  void beginStaging() {
    staged.clear();
  }

  /** Notes a replica that the next commit changes or removes. */
  void stage(CrdtKey key) {
    if (key.type() == CrdtType.DOCUMENT
        && indexedNames.getOrDefault(key.object().function(), Set.of()).contains(key.name())) {
      staged
          .computeIfAbsent(key.object().function(), function -> new RecordBuffer(0))
          .putString(key.object().objectId())
          .putString(key.name());
    }
  }

  /** Adds the noted documents to the write of a commit. */
  void finishStaging(long number, Batch batch) {
    if (!staged.isEmpty()) {
      staged.forEach((function, list) ->
          batch.put(concat(prefixOf(function), changes(number)), list.toArray()));
      staged.clear();
    }
  }

  private byte[] prefixOf(String function) {
    return keys.all(Keys.Family.INDEX, function).from();
  }

  private static byte[] changes(long number) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(CHANGES).putLong(number).array();
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length)
        .put(first)
        .put(second)
        .array();
  }

  /** The rows of one function, until the next repair. Its reads use the disk. */
  public final class Rows {
    private final String function;
    private final byte[] prefix;
    private final int epoch = storage.repairEpoch();

    /** The lists up to this number are deleted. Reads skip them, because the store still has their tombstones. */
    private volatile long deletedUpTo = -1;

    private Rows(String function) {
      this.function = function;
      this.prefix = prefixOf(function);
    }

    /** Returns true if a repair has deleted the rows. Check this after a read. */
    public boolean areLost() {
      return epoch != storage.repairEpoch();
    }

    /** Has commits list the changes of the documents with these names. */
    public void listChangesOf(Set<String> names) {
      indexedNames.compute(function, (same, before) -> names.isEmpty() ? null : Set.copyOf(names));
    }

    public byte @Nullable [] get(byte[] key) {
      byte[] stored = concat(prefix, key);
      return storage
          .read(() -> Optional.ofNullable(storage.store().get(stored)))
          .orElse(null);
    }

    /** See {@link Scans#page}. */
    public Scans.Page page(KeyRange range, int max) {
      Scans.Page page =
          storage.read(() -> Scans.page(storage.store(), prefixed(prefix, range), max));
      KeyRange rest = page.rest();
      return new Scans.Page(
          page.entries().stream()
              .map(row -> Map.entry(withoutPrefix(row.getKey()), row.getValue()))
              .toList(),
          rest == null ? null : KeyRange.of(withoutPrefix(rest.from()), range.to()));
    }

    /** Returns the first listed changes above a commit number; null if there are none. */
    public @Nullable Changes changesAfter(long number) {
      List<Changes> first = storage.read(() -> {
        List<Changes> found = new ArrayList<>(1);
        storage.store().scan(lists(number, Long.MAX_VALUE - 1), (key, list) -> {
          found.add(new Changes(Keys.sequenceOf(key), decode(list)));
          return false;
        });
        return found;
      });
      return first.isEmpty() ? null : first.get(0);
    }

    /**
     * Writes rows between two commits, and deletes the lists of changes that they include. Does not block.
     *
     * @param done must only send a message. It receives false if the write has to be repeated.
     */
    public void write(Batch rows, long includedNumber, Consumer<Boolean> done) {
      storage.runBetweenCommits(() -> {
        boolean isWritten = storage.writeIndexRows(batch -> {
          if (!areLost()) {
            rows.applyTo(new Prefixing(prefix, batch));
            Scans.forEach(
                storage.store(), lists(-1, includedNumber), (key, list) -> batch.delete(key));
          }
        });
        if (isWritten) {
          deletedUpTo = Math.max(includedNumber, deletedUpTo);
        }
        done.accept(isWritten);
      });
    }

    private KeyRange lists(long after, long last) {
      return prefixed(
          prefix, KeyRange.of(changes(Math.max(after, deletedUpTo) + 1), changes(last + 1)));
    }

    private List<CrdtKey> decode(byte[] list) throws IOException {
      List<CrdtKey> documents = new ArrayList<>();
      for (CodedInputStream in = CodedInputStream.newInstance(list); !in.isAtEnd(); ) {
        documents.add(new CrdtKey(
            new ObjectKey(function, in.readString()), in.readString(), CrdtType.DOCUMENT));
      }
      return documents;
    }

    private byte[] withoutPrefix(byte[] key) {
      return Arrays.copyOfRange(key, prefix.length, key.length);
    }
  }

  /** Fills a batch while no commit runs. */
  interface Stager {
    void stage(Batch batch) throws IOException;
  }

  private static final class Prefixing implements Batch.Target {
    private final byte[] prefix;
    private final Batch batch;

    private Prefixing(byte[] prefix, Batch batch) {
      this.prefix = prefix;
      this.batch = batch;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      batch.put(concat(prefix, key), value);
    }

    @Override
    public void delete(byte[] key) {
      batch.delete(concat(prefix, key));
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
      batch.deleteRange(prefixed(prefix, KeyRange.of(from, to)));
    }
  }
}
