package io.miso.node.codec.record;

import static io.miso.node.codec.record.StateDecoder.require;

import com.google.protobuf.CodedInputStream;
import io.miso.crdt.CausalContext;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORMap;
import io.miso.crdt.WriteTimes;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The fields of a map in the encoding of {@link StateEncoder}. A value shares the causal context of its map. An expiring field is a state of its own.
 *
 * <pre>
 * fields: count, (field, store, count, entry time minus the previous one*)*, count, (field, nested state)*
 * field:  type, tag, key
 * </pre>
 */
final class MapContent {

  private MapContent() {}

  static void write(ORMap map, StateEncoder encoder, RecordBuffer out) {
    Map<Field, Crdt<?>> entries = map.entries();
    out.putVarint(entries.size());
    entries.forEach((field, value) -> {
      writeField(field, encoder, out);
      encoder.writeStore(value);
      writeEntryTimes(WriteTimes.ofMapValue(value), out);
    });
    Map<Field, Crdt<?>> expiring = map.expiringFields();
    out.putVarint(expiring.size());
    expiring.forEach((field, value) -> {
      writeField(field, encoder, out);
      encoder.writeNested(value);
    });
  }

  private static void writeField(Field field, StateEncoder encoder, RecordBuffer out) {
    out.putByte(field.type().number());
    encoder.writeValue(field.key(), 0);
  }

  private static void writeEntryTimes(long[] timesMs, RecordBuffer out) {
    int count = Arrays.stream(timesMs).allMatch(timeMs -> timeMs == WriteTimes.UNKNOWN)
        ? 0
        : timesMs.length;
    out.putVarint(count);
    for (int i = 0; i < count; i++) {
      out.putSigned(timesMs[i] - (i == 0 ? 0 : timesMs[i - 1]));
    }
  }

  static ORMap read(CodedInputStream in, StateDecoder decoder, CausalContext context)
      throws IOException {
    NavigableMap<Field, Crdt<?>> entries = new TreeMap<>();
    for (long left = in.readRawVarint64(); left > 0; left--) {
      Field field = readField(in, decoder, entries);
      entries.put(field, withEntryTimes(in, decoder.readStore(field.type(), context)));
    }
    NavigableMap<Field, Crdt<?>> expiring = new TreeMap<>();
    for (long left = in.readRawVarint64(); left > 0; left--) {
      Field field = readField(in, decoder, expiring);
      expiring.put(field, decoder.readNested(field.type()));
    }
    return ORMap.of(entries, expiring, context);
  }

  private static Field readField(
      CodedInputStream in, StateDecoder decoder, NavigableMap<Field, Crdt<?>> earlier)
      throws IOException {
    CrdtType type = CrdtType.ofNumber(in.readRawByte());
    Field field = new Field(decoder.readValue(in.readRawByte()), type);
    require(
        earlier.isEmpty() || earlier.lastKey().compareTo(field) < 0,
        "the fields of a map are not in ascending order");
    return field;
  }

  private static Crdt<?> withEntryTimes(CodedInputStream in, Crdt<?> value) throws IOException {
    long count = in.readRawVarint64();
    if (count == 0) {
      return value;
    }
    long[] timesMs = new long[WriteTimes.ofMapValue(value).length];
    require(count == timesMs.length, "a map value has the wrong number of write times");
    for (int i = 0; i < timesMs.length; i++) {
      timesMs[i] = in.readSInt64() + (i == 0 ? 0 : timesMs[i - 1]);
      require(timesMs[i] >= 0, "a map value has a negative write time");
    }
    return WriteTimes.intoMapValue(value, timesMs);
  }
}
