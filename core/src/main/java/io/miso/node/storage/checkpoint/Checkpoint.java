package io.miso.node.storage.checkpoint;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.operation.CrdtKey;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.pages.PageRoot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replica as of one journal position. The checkpoints of all types under a name share one value.
 *
 * @param body the {@code ReplicaCodec} encoding; it includes the state unless that has parts, and only its header if it has pages
 */
public record Checkpoint(
    CrdtKey key, Status status, CatalogEntry entry, Parts parts, ByteString body) {

  public enum Status {
    /** Need not be in memory. */
    INDEXED(0),
    /** Is loaded at startup. */
    RESIDENT(1),
    /** Has no state, because that was lost. It counts as indexed. */
    DAMAGED(2),
    /** Has no content, and need not be in memory. It counts as indexed. */
    TOMBSTONE(3);

    private final int code;

    Status(int code) {
      this.code = code;
    }
  }

  /**
   * The records of a large state: the whole state, and the deltas since, each in one part or in {@linkplain ChunkWriter chunks}. Parts never change, so a
   * reader needs no snapshot.
   *
   * @param positions identify the parts; empty for a small state
   * @param deltaWeight the weight of all deltas
   * @param lastWeight the weight of the last delta
   * @param pages replaces the parts of a large collection; otherwise null
   */
  public record Parts(
      List<Long> positions,
      long deltaWeight,
      long lastWeight,
      @Nullable PageRoot pages) {
    static final Parts NONE = new Parts(List.of(), 0, 0);

    Parts(List<Long> positions, long deltaWeight, long lastWeight) {
      this(positions, deltaWeight, lastWeight, null);
    }

    public Parts(PageRoot pages) {
      this(List.of(), 0, 0, pages);
    }
  }

  private static final int USUAL_HEADER_BYTES = 32;

  /** A flag beside the status. */
  private static final int HAS_PAGES = 0x10;

  private static final List<Status> STATUSES =
      List.of(Status.INDEXED, Status.RESIDENT, Status.DAMAGED, Status.TOMBSTONE);

  /** Returns the marker that replaces a lost state. It counts as what the state was, because a running engine has counted that. */
  public static Checkpoint damaged(CrdtKey key, CatalogEntry lost, boolean wasTombstone) {
    long dueMs =
        wasTombstone || lost.isOfLostTombstone() ? CatalogEntry.LOST_TOMBSTONE : Deadlines.NEVER;
    return new Checkpoint(
        key,
        Status.DAMAGED,
        new CatalogEntry(lost.position(), lost.digest(), dueMs),
        Parts.NONE,
        ByteString.EMPTY);
  }

  /** Returns what a replacement needs to know of an indexed checkpoint without parts. */
  public static Checkpoint summary(CrdtKey key, long dueMs) {
    return new Checkpoint(
        key, Status.INDEXED, new CatalogEntry(0, 0, dueMs), Parts.NONE, ByteString.EMPTY);
  }

  /** Returns true if a {@link #summary} can stand for all checkpoints of a name. */
  public static boolean isPlain(List<Checkpoint> ofName) {
    return ofName.size() == 1
        && ofName.get(0).status == Status.INDEXED
        && ofName.get(0).parts.positions().isEmpty()
        && ofName.get(0).parts.pages() == null;
  }

  public boolean isIndexed() {
    return status != Status.RESIDENT;
  }

  public boolean isTombstone() {
    return status == Status.TOMBSTONE || (isDamaged() && entry.isOfLostTombstone());
  }

  public boolean isDamaged() {
    return status == Status.DAMAGED;
  }

  public static @Nullable Checkpoint find(List<Checkpoint> ofName, CrdtType type) {
    for (Checkpoint each : ofName) {
      if (each.key.type() == type) {
        return each;
      }
    }
    return null;
  }

  /** Returns the checkpoints of a name with one type replaced, or removed if the replacement is null. */
  public static List<Checkpoint> replace(
      List<Checkpoint> ofName, CrdtType type, @Nullable Checkpoint replacement) {
    List<Checkpoint> next = new ArrayList<>(ofName.size() + 1);
    for (int i = 0; i < ofName.size(); i++) {
      if (ofName.get(i).key.type() != type) {
        next.add(ofName.get(i));
      }
    }
    if (replacement != null) {
      next.add(replacement);
    }
    return next;
  }

  static byte[] encode(List<Checkpoint> ofName) {
    RecordBuffer out = new RecordBuffer(USUAL_HEADER_BYTES + ofName.get(0).body.size());
    for (Checkpoint each : ofName) {
      int status = each.status.code | (each.parts.pages() == null ? 0 : HAS_PAGES);
      each.entry.writeTo(out.putByte(each.key.type().number()).putByte(status));
      writeParts(each.parts, out);
      out.putBytes(each.body);
    }
    return out.toArray();
  }

  public static List<Checkpoint> decode(Keys.Name name, byte[] value) throws IOException {
    List<Checkpoint> ofName = new ArrayList<>(1);
    CodedInputStream in = CodedInputStream.newInstance(value);
    while (!in.isAtEnd()) {
      CrdtKey key = new CrdtKey(name.object(), name.name(), CrdtType.ofNumber(in.readRawByte()));
      int status = in.readRawByte();
      ofName.add(new Checkpoint(
          key,
          STATUSES.get(status & ~HAS_PAGES),
          CatalogEntry.read(in),
          (status & HAS_PAGES) == 0
              ? readParts(in)
              : new Parts(new PageRoot(in.readRawVarint64(), in.readBytes())),
          in.readBytes()));
    }
    return ofName;
  }

  private static void writeParts(Parts parts, RecordBuffer out) {
    PageRoot pages = parts.pages();
    if (pages != null) {
      out.putVarint(pages.nextId()).putBytes(pages.links());
      return;
    }
    out.putVarint(parts.positions().size());
    if (!parts.positions().isEmpty()) {
      parts.positions().forEach(out::putVarint);
      out.putVarint(parts.deltaWeight()).putVarint(parts.lastWeight());
    }
  }

  private static Parts readParts(CodedInputStream in) throws IOException {
    int count = in.readRawVarint32();
    if (count == 0) {
      return Parts.NONE;
    }
    List<Long> positions = new ArrayList<>();
    while (positions.size() < count) {
      positions.add(in.readRawVarint64());
    }
    return new Parts(positions, in.readRawVarint64(), in.readRawVarint64());
  }
}
