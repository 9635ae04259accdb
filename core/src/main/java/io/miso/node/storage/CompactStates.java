package io.miso.node.storage;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CellBased;
import io.miso.crdt.CounterEntry;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Dot;
import io.miso.crdt.DotRange;
import io.miso.crdt.LWWRegister;
import io.miso.crdt.Lifetime;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Stamped;
import io.miso.crdt.Value;
import io.miso.crdt.WriteTimes;
import io.miso.node.codec.parts.ValueCodec;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The compact form of a counter, {@link LWWRegister} or {@link CellBased} type with one writer and at most one deadline, such as a
 * rate limit or a session. It takes a fraction of the time of a {@code CrdtState}. The writer's id
 * is stored beside it.
 *
 * <pre>
 * counter:  flags, write time, [lifetime], added, removed
 * register: flags, write time, [lifetime], first dot, further dots, timestamp, value
 * cells:    flags, write time, [lifetime], {@link CompactCells content}
 * lifetime: assignments, then as differences from the write time: deadline, keep until, start; deletions
 * </pre>
 */
final class CompactStates {
  private static final int REGISTER = 1;
  private static final int LIFETIME = 2;

  /** The register's value is a string. Any other value is a protobuf message. */
  private static final int TEXT = 4;

  private static final int CELLS = 8;

  private CompactStates() {}

  /** Returns the only replica that a state mentions, or null if the state has no compact form. */
  static @Nullable ReplicaId writerOf(Crdt<?> state) {
    ReplicaId writer = state.writeTimes().onlyReplica();
    if (writer == null || !hasOnly(writer, state.deadlines())) {
      return null;
    }
    if (state instanceof CellBased) {
      return CompactCells.fits(state, writer) ? writer : null;
    }
    if (state instanceof LWWRegister register) {
      DotRange dots = register.context().onlyRange();
      Dot live = register.onlyDot();
      return dots != null
              && live != null
              && dots.replica().equals(writer)
              && live.sequence() == dots.last()
          ? writer
          : null;
    }
    if (state instanceof PNCounter counter) {
      List<CounterEntry> additions = counter.additions();
      return additions.size() == 1
              && additions.get(0).replica().equals(writer)
              && counter.subtractions().isEmpty()
          ? writer
          : null;
    }
    return null;
  }

  private static boolean hasOnly(ReplicaId writer, Deadlines deadlines) {
    return deadlines.isEmpty()
        || (deadlines.lifetimes().size() == 1
            && deadlines.observed().isEmpty()
            && deadlines.lifetimes().get(0).assignmentsIfOnlyOf(writer) > 0);
  }

  /** Encodes a state for which {@link #writerOf} has returned the writer. */
  static void write(RecordBuffer out, Crdt<?> state, ReplicaId writer) {
    Stamped write = state instanceof LWWRegister register ? register.latest().orElseThrow() : null;
    boolean expires = !state.deadlines().isEmpty();
    long timeMs = state.writeTimes().get(writer);
    int withoutRegister = state instanceof CellBased ? CELLS : 0;
    int content = write == null
        ? withoutRegister
        : write.value() instanceof Value.Text ? REGISTER | TEXT : REGISTER;
    out.putByte(content | (expires ? LIFETIME : 0)).putVarint(timeMs);
    if (expires) {
      Lifetime lifetime = state.deadlines().lifetimes().get(0);
      out.putVarint(lifetime.assignmentsIfOnlyOf(writer))
          .putSigned(lifetime.deadlineMs() - timeMs)
          .putSigned(lifetime.keepUntilMs() - timeMs)
          .putSigned(lifetime.startMs() - timeMs)
          .putVarint(lifetime.deletions());
    }
    if (content == CELLS) {
      CompactCells.write(out, state);
      return;
    }
    if (write == null) {
      CounterEntry added = ((PNCounter) state).additions().get(0);
      out.putVarint(added.total()).putVarint(added.removed());
      return;
    }
    DotRange dots = Objects.requireNonNull(state.context().onlyRange());
    out.putVarint(dots.first()).putVarint(dots.last() - dots.first()).putVarint(write.stamp());
    if (write.value() instanceof Value.Text text) {
      out.putString(text.value());
    } else {
      out.putMessage(ValueCodec.encode(write.value()));
    }
  }

  /** Decodes a state. The bytes may come from a peer, so every invariant is checked. */
  static Crdt<?> read(byte[] encoded, ReplicaId writer) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded);
    try {
      int flags = in.readRawByte();
      long timeMs = in.readRawVarint64();
      if ((flags & ~(REGISTER | LIFETIME | TEXT | CELLS)) != 0 || timeMs <= 0) {
        throw new IOException("a compact state has invalid flags or no write time");
      }
      Deadlines deadlines = (flags & LIFETIME) == 0
          ? LWWRegister.empty().deadlines()
          : Deadlines.of(readLifetime(in, writer, timeMs));
      Crdt<?> content = readContent(in, writer, flags);
      if (!in.isAtEnd()) {
        throw new IOException("a compact state has trailing bytes");
      }
      return content.withMetadata(deadlines, WriteTimes.of(writer, timeMs));
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot decode a compact state: " + e.getMessage(), e);
    }
  }

  private static Crdt<?> readContent(CodedInputStream in, ReplicaId writer, int flags)
      throws IOException {
    if ((flags & CELLS) != 0) {
      return CompactCells.read(in, writer);
    }
    return (flags & REGISTER) == 0
        ? PNCounter.of(
            List.of(new CounterEntry(writer, in.readRawVarint64(), in.readRawVarint64())),
            List.of())
        : readRegister(in, writer, (flags & TEXT) != 0);
  }

  private static Lifetime readLifetime(CodedInputStream in, ReplicaId writer, long timeMs)
      throws IOException {
    return Lifetime.ofOneReplica(
        writer,
        in.readRawVarint64(),
        timeMs + in.readSInt64(),
        timeMs + in.readSInt64(),
        timeMs + in.readSInt64(),
        in.readRawVarint64());
  }

  private static LWWRegister readRegister(CodedInputStream in, ReplicaId writer, boolean isText)
      throws IOException {
    long first = in.readRawVarint64();
    DotRange dots = new DotRange(writer, first, first + in.readRawVarint64());
    long stamp = in.readRawVarint64();
    Value value = isText
        ? Value.of(in.readStringRequireUtf8())
        : ValueCodec.decode(io.miso.grpc.replication.v1.Value.parseFrom(in.readByteArray()));
    return LWWRegister.ofLast(dots, new Stamped(stamp, value));
  }
}
