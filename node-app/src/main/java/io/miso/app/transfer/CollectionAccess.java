package io.miso.app.transfer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.miso.app.connection.ObjectNames;
import io.miso.app.export.Content;
import io.miso.app.export.Expiry;
import io.miso.app.export.MapView;
import io.miso.app.export.SeenNames;
import io.miso.app.export.SetView;
import io.miso.app.transfer.ObjectSnapshot.Reading;
import io.miso.app.value.TypedPlace;
import io.miso.app.value.ValueLines;
import io.miso.grpc.node.v1.AppendEntriesRequest;
import io.miso.grpc.node.v1.CollectionAddress;
import io.miso.grpc.node.v1.CollectionServiceGrpc;
import io.miso.grpc.node.v1.CollectionServiceGrpc.CollectionServiceBlockingStub;
import io.miso.grpc.node.v1.MergeRegistersRequest;
import io.miso.node.engine.types.ComputedList;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.TypeViews;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Element;
import io.miso.sdk.LogEntry;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.remote.session.ElementCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Reads the sorted sets, lists, logs and HyperLogLogs of one object completely, and writes what the SDK cannot: log ids and registers. */
record CollectionAccess(ObjectNames names) {

  /** The statuses with which a node refuses one value, and not the whole command. */
  private static final Set<Status.Code> REFUSALS = Set.of(
      Status.Code.INVALID_ARGUMENT,
      Status.Code.FAILED_PRECONDITION,
      Status.Code.RESOURCE_EXHAUSTED);

  /** So many elements tell the average size of a set's elements. */
  private static final int SAMPLE = 100;

  /** The heap of an element's message and objects, without its content. */
  private static final long ELEMENT_BYTES = 200;

  /** Returns true if a value is exported through the Redis port, which also keeps the consumer groups of a stream. */
  static boolean isRedisValue(StatefulObject object, CrdtEntry entry) {
    return TypeViews.named(entry.type()).isPresent()
        && (ValueLines.kind(entry.type()).isEmpty()
            || new ObjectKey(object.function(), object.id()).isDatabase());
  }

  /** Reads a value in pages. Returns nothing if it no longer exists. A sorted set, list or log is appended to {@code rows}, and the result is a view of them. */
  Optional<Reading> read(String name, CrdtKind kind, List<List<byte[]>> rows) {
    TypedPlace<String> place = new TypedPlace<>(names.object(), name, kind, name);
    try {
      // The time is read first, so that data which expires meanwhile does not look permanent.
      Optional<Instant> before = place.expiring().expiresAt();
      Optional<Content> content = content(place, rows);
      Optional<Instant> after = place.expiring().expiresAt();
      Optional<Instant> time =
          after.isEmpty() && before.isPresent() && !exists(name) ? before : after;
      return content.map(
          value -> new Reading.Shown(value, new Expiry(time, Map.of(), true), false));
    } catch (MisoException.WrongType
        | MisoException.LimitExceeded
        | MisoException.InvalidRequest e) {
      return Optional.of(new Reading.Untold(String.valueOf(e.getMessage())));
    }
  }

  /** Appends a set to {@code rows}, and returns a view of them. Returns nothing for a set that fits into a heap, which can be read as a snapshot instead. */
  Optional<Content> scanIfLarger(
      String name, CrdtKind kind, long heapBytes, List<List<byte[]>> rows) {
    var set = new TypedPlace<>(names.object(), name, kind, name).set();
    double average =
        set.scan().limit(SAMPLE).stream().mapToLong(Weight::of).average().orElse(0);
    if (set.size() * (average + ELEMENT_BYTES) <= heapBytes) {
      return Optional.empty();
    }
    int start = rows.size();
    set.scan().forEach(element -> rows.add(List.of(encode(element))));
    return Optional.of(
        new Content.Elements(new SetView<>(view(rows, start, row -> decode(row.get(0))))));
  }

  /** Returns a view of the rows from an index on, without those that are appended later. */
  private static <T> List<T> view(
      List<List<byte[]>> rows, int start, Function<List<byte[]>, T> convert) {
    return new ComputedList<>(rows.size() - start, index -> convert.apply(rows.get(start + index)));
  }

  private boolean exists(String name) {
    return !names.find(Set.of(name)).isEmpty();
  }

  private Optional<Content> content(TypedPlace<String> place, List<List<byte[]>> rows) {
    int start = rows.size();
    return switch (place.kind().family()) {
      case SORTED_SET -> {
        // A scan repeats a member whose score rises meanwhile.
        SeenNames seen = new SeenNames();
        for (var scored : place.sortedSet().scan()) {
          byte[] member = encode(scored.member());
          if (seen.add(member)) {
            rows.add(List.of(
                member,
                ByteBuffer.allocate(Double.BYTES).putDouble(scored.score()).array()));
          }
        }
        yield ifAny(
            view(
                rows,
                start,
                row -> Map.entry(decode(row.get(0)), ByteBuffer.wrap(row.get(1)).getDouble())),
            scores -> new Content.Scores(new MapView<>(scores)));
      }
      case LIST -> {
        place.list().scan().forEach(element -> rows.add(List.of(encode(element))));
        yield ifAny(view(rows, start, row -> decode(row.get(0))), Content.Sequence::new);
      }
      case LOG -> {
        place
            .log(0)
            .scan()
            .forEach(entry -> rows.add(
                List.of(entry.id().getBytes(StandardCharsets.UTF_8), encode(entry.element()))));
        yield ifAny(
            view(
                rows,
                start,
                row -> new LogEntry<>(
                    new String(row.get(0), StandardCharsets.UTF_8), decode(row.get(1)))),
            Content.Log::new);
      }
      case HYPER_LOG_LOG -> {
        ByteString registers =
            ask(stub -> stub.getRegisters(address(place.key()))).getRegisters();
        yield registers.isEmpty()
            ? Optional.empty()
            : Optional.of(new Content.Sketch(Element.of(registers.toByteArray())));
      }
      case COUNTER, FLAG, SET, REGISTER, MULTI_VALUE_REGISTER, MAP, DOCUMENT ->
        throw new IllegalArgumentException("not a collection: " + place.kind());
    };
  }

  private static byte[] encode(Element element) {
    return ElementCodec.encode(element).toByteArray();
  }

  private static Element decode(byte[] bytes) {
    CodedInputStream in = CodedInputStream.newInstance(bytes);
    // The node has limited the nesting already.
    in.setRecursionLimit(Integer.MAX_VALUE);
    try {
      return ElementCodec.decode(io.miso.grpc.session.v1.Value.parseFrom(in));
    } catch (IOException e) {
      throw new UncheckedIOException("a temporary file is damaged", e);
    }
  }

  private static <T> Optional<Content> ifAny(List<T> items, Function<List<T>, Content> content) {
    return items.isEmpty() ? Optional.empty() : Optional.of(content.apply(items));
  }

  /** Raises the registers of a HyperLogLog, and sets its expiry time if one is given. */
  void merge(String name, Content.Sketch sketch, Optional<Instant> expiresAt) {
    var unused = ask(stub -> stub.mergeRegisters(MergeRegistersRequest.newBuilder()
        .setAddress(address(name))
        .setRegisters(ByteString.copyFrom(sketch.registers().toArray()))
        .setExpiresAtMs(expiresAt.map(Instant::toEpochMilli).orElse(0L))
        .build()));
  }

  /** Appends those entries that are above the log's last id, and sets its expiry time if one is given. */
  void append(String name, List<LogEntry<Element>> entries, Optional<Instant> expiresAt) {
    AppendEntriesRequest.Builder request = AppendEntriesRequest.newBuilder()
        .setAddress(address(name))
        .setExpiresAtMs(expiresAt.map(Instant::toEpochMilli).orElse(0L));
    entries.forEach(entry -> request
        .addEntriesBuilder()
        .setId(entry.id())
        .setElement(ElementCodec.encode(entry.element())));
    var unused = ask(stub -> stub.appendEntries(request.build()));
  }

  private CollectionAddress address(String name) {
    return CollectionAddress.newBuilder()
        .setFunction(names.object().function())
        .setObjectId(names.object().id())
        .setName(name)
        .build();
  }

  private <T> T ask(Function<CollectionServiceBlockingStub, T> call) {
    return names.node().ask(CollectionServiceGrpc::newBlockingStub, stub -> {
      try {
        return call.apply(stub);
      } catch (StatusRuntimeException e) {
        if (REFUSALS.contains(e.getStatus().getCode())) {
          throw new MisoException.InvalidRequest(
              "value", String.valueOf(e.getStatus().getDescription()), e);
        }
        throw e;
      }
    });
  }
}
