package io.miso.node;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.node.engine.Databases;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.ReplyGate;
import io.miso.node.operation.SyncResult;
import io.miso.node.primary.Primaries;
import io.miso.node.replication.broadcast.Broadcasts;
import io.miso.node.security.Guard;
import io.miso.node.settings.ClientMemory;
import io.miso.node.settings.Names;
import io.miso.node.settings.NodeSettings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The node of a Redis server: a {@link MisoNode}, which documents the methods, or a simulated one. It is internal. */
public interface DatabaseHost {
  NodeSettings settings();

  String nodeId();

  NodeOperations operations();

  Databases databases();

  Guard guard();

  Names names();

  void pin(String function);

  boolean hasFunction(String function);

  Primaries primaries();

  /** Returns the gate for writes to a function's databases, or null if they wait for no near peer. */
  default @Nullable ReplyGate nearGate(String function) {
    return null;
  }

  Broadcasts broadcasts();

  CompletionStage<SyncResult> deliverWrites(List<ObjectKey> objects, int nodes, Duration timeout);

  CompletionStage<SyncResult> deliverToParent(List<ObjectKey> objects, int nodes, Duration timeout);

  List<FunctionState> redisParameters();

  void storeRedisParameters(FunctionState parameters);

  boolean isFull();

  long liveHeapBytes();

  long dataHeapBytes();

  ClientMemory clientMemory();

  boolean isShortOfDescriptors();
}
