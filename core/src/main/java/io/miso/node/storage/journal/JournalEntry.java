package io.miso.node.storage.journal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ReplicaId;
import io.miso.node.codec.record.Encodable;
import io.miso.node.codec.record.RecordBuffer;
import io.miso.node.engine.replica.SessionRecords;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.storage.format.ReplicaCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one commit. An entry has one section per life and function, and each section can
 * be decoded alone. The replication log uses the same format, so a change to it also changes the protocol.
 *
 * <pre>
 * section: life, function, length, records
 * record:  object index (and the id, if the index is new), type and kind, name, {@link ReplicaCodec body}
 * </pre>
 */
public final class JournalEntry {

  /** How a record changes its replica. Only deltas are joins, so records must be replayed in order. */
  public enum Kind {
    /** Replaces the state. */
    STATE(0),
    /** Is joined into the state. */
    DELTA(1),
    /** Removes the replica; the record has no body. */
    REMOVAL(2),
    /** The same commit has replaced the replica's checkpoint; the record has no body. Peers never get it. */
    CHECKPOINT(3);

    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  /** Receives the records of an entry. */
  public interface Visitor {
    /** Receives one record. A removal has no body. */
    void record(long life, CrdtKey key, Kind kind, ReplicaCodec.@Nullable Body body)
        throws IOException;
  }

  /** Receives the records of {@link #addForPeers}. */
  public interface PeerVisitor {
    void record(CrdtKey key, Crdt<?> state, boolean isFull) throws IOException;
  }

  private static final int KIND_BITS = 2;
  private static final int MAX_EXPECTED_BYTES = 1 << 20;
  private static final List<Kind> KINDS =
      List.of(Kind.STATE, Kind.DELTA, Kind.REMOVAL, Kind.CHECKPOINT);

  private record SectionId(long life, String function) {}

  private static final class Section {
    private final SectionId id;
    private final RecordBuffer records;
    private final ReplicaCodec codec = new ReplicaCodec();
    private final Map<String, Integer> objects = new HashMap<>();

    private Section(SectionId id, RecordBuffer records) {
      this.records = records;
      this.id = id;
    }
  }

  private final Map<SectionId, Section> sections = new LinkedHashMap<>();
  private @Nullable Section current;
  private int deltas;
  private int expectedBytes;
  private boolean isNeeded;
  private int records;
  private final RecordBuffer buffer;

  public JournalEntry() {
    this(new RecordBuffer(0));
  }

  /** @param buffer is overwritten, and may be reused after {@link #encode} */
  public JournalEntry(RecordBuffer buffer) {
    this.buffer = buffer;
  }

  public int records() {
    return records;
  }

  public boolean isEmpty() {
    return sections.isEmpty() && !isNeeded;
  }

  /** Has the entry written even without records, because a change takes its position as its number. */
  public void keep() {
    isNeeded = true;
  }

  public int deltas() {
    return deltas;
  }

  public void addCheckpoint(long life, CrdtKey key) {
    begin(life, key, Kind.CHECKPOINT);
  }

  public void addRemoval(long life, CrdtKey key) {
    begin(life, key, Kind.REMOVAL);
  }

  public void add(
      long life,
      CrdtKey key,
      Kind kind,
      Encodable state,
      @Nullable ReplicaId writer,
      List<SessionRecords.Saved> sessions) {
    Section section = begin(life, key, kind);
    section.codec.write(section.records, state, writer, sessions);
    deltas += kind == Kind.DELTA ? 1 : 0;
  }

  /** Adds a record without the parts that concern only this node. */
  public void addForPeers(CrdtKey key, Encodable state, boolean isFull) {
    // The id of a default object alone is longer than a counter's delta.
    CrdtKey written = key.object().isDefault()
        ? new CrdtKey(new ObjectKey(key.object().function(), ""), key.name(), key.type())
        : key;
    add(0, written, isFull ? Kind.STATE : Kind.DELTA, state, null, List.of());
  }

  /** Has room made for about this many bytes of further records, which saves growing the buffer step by step. */
  public void expect(long bytes) {
    expectedBytes = (int) Math.min(MAX_EXPECTED_BYTES, bytes);
  }

  private Section begin(long life, CrdtKey key, Kind kind) {
    records++;
    String function = key.object().function();
    Section section = current;
    if (section == null || section.id.life() != life || !section.id.function().equals(function)) {
      section = sections.computeIfAbsent(
          new SectionId(life, function),
          id -> new Section(id, sections.isEmpty() ? buffer.clear() : new RecordBuffer(0)));
      current = section;
      section.records.reserve(expectedBytes);
      expectedBytes = 0;
    }
    String objectId = key.object().objectId();
    Integer index = section.objects.get(objectId);
    if (index == null) {
      section.records.putVarint(section.objects.size()).putString(objectId);
      section.objects.put(objectId, section.objects.size());
    } else {
      section.records.putVarint(index);
    }
    section.records.putVarint(key.type().number() << KIND_BITS | kind.code).putString(key.name());
    return section;
  }

  public byte[] encode() {
    List<RecordBuffer> parts = new ArrayList<>(2 * sections.size());
    for (Section section : sections.values()) {
      parts.add(new RecordBuffer(0)
          .putVarint(section.id.life())
          .putString(section.id.function())
          .putVarint(section.records.size()));
      parts.add(section.records);
    }
    return RecordBuffer.concat(parts);
  }

  /** The bodies are copies, so a visitor that keeps some does not keep the entry. */
  public static void decode(byte[] entry, Visitor visitor) throws IOException {
    decode(entry, null, visitor);
  }

  private static void decode(byte[] entry, byte @Nullable [] shared, Visitor visitor)
      throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(entry);
    while (!in.isAtEnd()) {
      SectionId id = readSectionId(in);
      int outerLimit = in.pushLimit(in.readRawVarint32());
      decodeSection(id, in, shared, visitor);
      in.popLimit(outerLimit);
    }
  }

  /** Returns the function of an entry's first section. */
  public static String firstFunction(ByteString entry) throws IOException {
    return readSectionId(entry.newCodedInput()).function();
  }

  private static SectionId readSectionId(CodedInputStream in) throws IOException {
    return new SectionId(in.readRawVarint64(), in.readString());
  }

  /** Decodes an entry from a peer, which no checksum vouches for. */
  public static void decodeForPeers(byte[] entry, PeerVisitor visitor) throws IOException {
    decodeUntrusted(entry, false, visitor);
  }

  /** Like {@link #decodeForPeers}, for a primary's commit. The visitor gets a removal as a full state that is empty. */
  public static void decodeForReplay(byte[] entry, PeerVisitor visitor) throws IOException {
    decodeUntrusted(entry, true, visitor);
  }

  private static void decodeUntrusted(byte[] entry, boolean hasRemovals, PeerVisitor visitor)
      throws IOException {
    try {
      decode(entry, entry, (life, key, kind, body) -> {
        if (hasRemovals && kind == Kind.REMOVAL) {
          visitor.record(key, key.type().empty(), true);
          return;
        }
        if (body == null || body.state() == null) {
          throw new IOException("a record has no state");
        }
        if (key.object().function().isEmpty()) {
          throw new IOException("a record has no function");
        }
        Crdt<?> state = body.state().get();
        if (state.type() != key.type()) {
          throw new IOException("a record has a state of another type");
        }
        visitor.record(key, state, kind == Kind.STATE);
      });
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new IOException("a record is invalid: " + e.getMessage(), e);
    }
  }

  private static void decodeSection(
      SectionId id, CodedInputStream in, byte @Nullable [] shared, Visitor visitor)
      throws IOException {
    ReplicaCodec codec = new ReplicaCodec();
    List<ObjectKey> objects = new ArrayList<>();
    while (!in.isAtEnd()) {
      int index = in.readRawVarint32();
      if (index == objects.size()) {
        objects.add(ObjectKey.of(id.function(), in.readString()));
      }
      int typeAndKind = in.readRawVarint32();
      Kind kind = KINDS.get(typeAndKind & ((1 << KIND_BITS) - 1));
      CrdtKey key = new CrdtKey(
          objects.get(index), in.readString(), CrdtType.ofNumber(typeAndKind >>> KIND_BITS));
      visitor.record(
          id.life(),
          key,
          kind,
          kind == Kind.REMOVAL || kind == Kind.CHECKPOINT
              ? null
              : codec.read(in, key.type(), shared));
    }
  }
}
