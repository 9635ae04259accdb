package io.miso.redis.rdb;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Encodes a stream in the layout that {@link StreamReader} describes. It holds one node of entries, or one group. */
final class StreamWriter extends RdbWriter {

  // A node ends with the entry that reaches one of Redis's default limits.
  private static final int NODE_ENTRIES = 100;
  private static final int NODE_BYTES = 4096;

  /** The flags and the two parts of the id. */
  private static final int ENTRY_HEADER_STRINGS = 3;

  private final Spool nodes;
  private final Spool groups;
  private final List<StreamValue.Entry> node = new ArrayList<>();
  private StreamValue.@Nullable Counters counters;
  private EntryId first = EntryId.MIN;
  private long nodeBytes;
  private long nodeCount;
  private long groupCount;
  private long size;

  StreamWriter(Spool nodes, Spool groups) {
    this.nodes = nodes;
    this.groups = groups;
  }

  @Override
  public void entry(StreamValue.Entry entry) {
    if (size == 0) {
      first = entry.id();
    }
    size++;
    node.add(entry);
    nodeBytes += entry.fields().stream().mapToLong(string -> string.length).sum();
    if (node.size() == NODE_ENTRIES || nodeBytes >= NODE_BYTES) {
      endNode();
    }
  }

  private void endNode() {
    EntryId base = node.get(0).id();
    List<byte[]> sharedNames = everyOther(node.get(0).fields(), 0);
    ListpackBuilder packed = new ListpackBuilder();
    packed.add(node.size());
    packed.add(0);
    packed.add(sharedNames.size());
    sharedNames.forEach(packed::add);
    packed.add(0);
    node.forEach(entry -> pack(packed, entry, base, sharedNames));
    Output out = new Output(nodes.stream());
    out.number(2L * Long.BYTES);
    fixedId(out, base);
    packed.writeTo(out);
    nodeCount++;
    node.clear();
    nodeBytes = 0;
  }

  private static void pack(
      ListpackBuilder packed, StreamValue.Entry entry, EntryId base, List<byte[]> sharedNames) {
    List<byte[]> names = everyOther(entry.fields(), 0);
    boolean isShared = Arrays.deepEquals(names.toArray(), sharedNames.toArray());
    packed.add(isShared ? Format.SAME_FIELDS : 0);
    packed.add(entry.id().ms() - base.ms());
    packed.add(entry.id().sequence() - base.sequence());
    if (isShared) {
      everyOther(entry.fields(), 1).forEach(packed::add);
      packed.add((long) ENTRY_HEADER_STRINGS + names.size());
    } else {
      packed.add(names.size());
      entry.fields().forEach(packed::add);
      packed.add(ENTRY_HEADER_STRINGS + 1L + entry.fields().size());
    }
  }

  private static List<byte[]> everyOther(List<byte[]> fields, int start) {
    return IntStream.range(0, fields.size() / 2)
        .mapToObj(index -> fields.get(2 * index + start))
        .toList();
  }

  @Override
  public void counters(StreamValue.Counters given) {
    counters = given;
  }

  @Override
  public void group(StreamValue.Group group) {
    Output out = new Output(groups.stream());
    name(out, group.name());
    id(out, group.lastRead());
    out.number(group.entriesRead());
    out.number(group.pending().size());
    for (StreamValue.Pending each : group.pending()) {
      fixedId(out, each.id());
      out.littleEndian(each.deliveredMs(), Long.BYTES);
      out.number(each.deliveries());
    }
    writeConsumers(out, group);
    groupCount++;
  }

  /** Also writes the owners that are no longer consumers, because Redis requires a consumer for each pending entry. */
  private static void writeConsumers(Output out, StreamValue.Group group) {
    Map<String, List<StreamValue.Pending>> owned =
        group.pending().stream().collect(Collectors.groupingBy(StreamValue.Pending::consumer));
    Map<String, Long> seenTimes = new TreeMap<>();
    group.consumers().forEach(each -> seenTimes.put(each.name(), each.seenMs()));
    group.pending().forEach(each -> seenTimes.putIfAbsent(each.consumer(), each.deliveredMs()));
    out.number(seenTimes.size());
    seenTimes.forEach((consumer, seenMs) -> {
      List<StreamValue.Pending> entries = owned.getOrDefault(consumer, List.of());
      name(out, consumer);
      out.littleEndian(seenMs, Long.BYTES);
      out.number(entries.size());
      entries.forEach(each -> fixedId(out, each.id()));
    });
  }

  @Override
  void writeTo(Output out) {
    StreamValue.Counters known = Objects.requireNonNull(counters);
    if (!node.isEmpty()) {
      endNode();
    }
    out.number(nodeCount);
    out.put(nodes);
    out.number(size);
    id(out, known.lastId());
    id(out, first);
    id(out, known.maxDeletedId());
    out.number(known.entriesAdded());
    out.number(groupCount);
    out.put(groups);
  }

  private static void name(Output out, String name) {
    out.string(name.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static void id(Output out, EntryId id) {
    out.number(id.ms());
    out.number(id.sequence());
  }

  private static void fixedId(Output out, EntryId id) {
    out.bigEndian(id.ms(), Long.BYTES);
    out.bigEndian(id.sequence(), Long.BYTES);
  }

  @Override
  Encoding encoding() {
    return Encoding.STREAM_WITH_COUNTERS;
  }
}
