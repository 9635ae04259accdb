package io.miso.node;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.actor.Lives;
import io.miso.node.engine.Databases;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.SyncResult;
import io.miso.node.primary.Primaries;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.security.Guard;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Names;
import io.miso.node.settings.NodeSettings;
import io.miso.node.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** A simulated node as its Redis server sees it. */
record SimulatedDatabaseHost(Lives lives, LocalOperations operations, Guard guard)
    implements DatabaseHost {
  @Override
  public NodeSettings settings() {
    return lives.settings();
  }

  @Override
  public String nodeId() {
    return lives.id().hex();
  }

  @Override
  public Databases databases() {
    return lives.objects().databases();
  }

  @Override
  public Names names() {
    return new Names(settings().limits().nameBytes(), lives.node().limits());
  }

  @Override
  public void pin(String function) {
    lives.node().uses().pin(function);
  }

  @Override
  public boolean hasFunction(String function) {
    return lives.node().uses().isKnown(function) || lives.table().has(function);
  }

  @Override
  public Primaries primaries() {
    return lives.node().primaries();
  }

  @Override
  public @Nullable ReplyGate nearGate(String function) {
    return lives.current().router().nearGate(function);
  }

  @Override
  public Broadcasts broadcasts() {
    return lives.node().replication().table().broadcasts();
  }

  @Override
  public CompletionStage<SyncResult> deliverWrites(
      List<ObjectKey> objects, int nodes, Duration timeout) {
    return operations.deliverWrites(objects, nodes, timeout);
  }

  @Override
  public CompletionStage<SyncResult> deliverToParent(
      List<ObjectKey> objects, int nodes, Duration timeout) {
    return operations.deliverToParent(objects, nodes, timeout);
  }

  @Override
  public List<FunctionState> redisParameters() {
    return lives.node().storage().map(Storage::redisParameters).orElse(List.of());
  }

  @Override
  public void storeRedisParameters(FunctionState parameters) {
    lives.node().storage().ifPresent(disk -> disk.storeRedisParameters(parameters));
  }

  @Override
  public boolean isFull() {
    return lives.heap().isFull();
  }

  @Override
  public long liveHeapBytes() {
    return lives.heap().liveBytes();
  }

  @Override
  public long dataHeapBytes() {
    return lives.heap().replicaBytes();
  }

  @Override
  public ClientMemory clientMemory() {
    return lives.heap().clients();
  }

  @Override
  public boolean isShortOfDescriptors() {
    return false;
  }
}
