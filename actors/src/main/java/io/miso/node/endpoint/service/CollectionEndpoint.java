package io.miso.node.endpoint.service;

import com.google.protobuf.ByteString;
import io.miso.crdt.CrdtType;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.LogId;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.AppendEntriesRequest;
import io.miso.grpc.node.v1.CollectionAddress;
import io.miso.grpc.node.v1.CollectionChanged;
import io.miso.grpc.node.v1.CollectionService;
import io.miso.grpc.node.v1.IdentifiedEntry;
import io.miso.grpc.node.v1.MergeRegistersRequest;
import io.miso.grpc.node.v1.Registers;
import io.miso.node.endpoint.call.Statuses;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.session.frame.Values;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The service with which export and import keep the registers of a HyperLogLog and the ids of a log. */
record CollectionEndpoint(CrdtCalls crdts, Requests requests) implements CollectionService {

  private static final int MAX_ENTRIES = 1_000;

  @Override
  public CompletionStage<Registers> getRegisters(CollectionAddress address) {
    return crdts.read(
        requests.crdt(address, CrdtType.HYPER_LOG_LOG),
        state -> state.isLive()
            ? Registers.newBuilder()
                .setRegisters(ByteString.copyFrom(((HyperLogLog) state).registers()))
                .build()
            : Registers.getDefaultInstance());
  }

  @Override
  public CompletionStage<CollectionChanged> mergeRegisters(MergeRegistersRequest request) {
    return write(
        requests.crdt(request.getAddress(), CrdtType.HYPER_LOG_LOG),
        new Update.MergeRegisters(Value.of(request.getRegisters().toByteArray())),
        request.getExpiresAtMs());
  }

  @Override
  public CompletionStage<CollectionChanged> appendEntries(AppendEntriesRequest request) {
    if (request.getEntriesCount() > MAX_ENTRIES) {
      throw Statuses.invalid("entries", "must be at most " + MAX_ENTRIES);
    }
    List<Update.AppendCopies.Entry> entries =
        request.getEntriesList().stream().map(CollectionEndpoint::entry).toList();
    return write(
        requests.crdt(request.getAddress(), CrdtType.LOG),
        new Update.AppendCopies(entries),
        request.getExpiresAtMs());
  }

  private static Update.AppendCopies.Entry entry(IdentifiedEntry entry) {
    LogId id = LogId.parse(entry.getId());
    if (id == null) {
      throw Statuses.invalid("entries.id", "must be an id such as 1700000000000-0");
    }
    try {
      return new Update.AppendCopies.Entry(id, Values.decode(entry.getElement()));
    } catch (IllegalArgumentException e) {
      throw Statuses.invalid("entries.element", String.valueOf(e.getMessage()));
    }
  }

  private CompletionStage<CollectionChanged> write(CrdtKey key, Update update, long expiresAtMs) {
    if (expiresAtMs < 0) {
      throw Statuses.invalid("expires_at_ms", "must be below 2^63");
    }
    return crdts.update(
        key,
        expiresAtMs == 0
            ? update
            : new Update.Lasting(update, new Update.Expire(expiresAtMs, false)),
        state -> CollectionChanged.getDefaultInstance());
  }
}
