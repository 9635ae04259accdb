package io.miso.node.endpoint;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.miso.node.MisoNode;
import io.miso.node.RealNodes;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A node behind a real socket, of one test or shared by those of one class: a static field with {@code @RegisterExtension}. */
final class ServedNode implements AfterAllCallback, AutoCloseable {
  static final String GCOUNTERS = "miso.middleware.GCounterService/";
  static final String PNCOUNTERS = "miso.middleware.PNCounterService/";
  static final String SETS = "miso.middleware.SetService/";
  static final String REGISTERS = "miso.middleware.MVRegisterService/";
  static final String MAPS = "miso.middleware.ORMapService/";
  static final String FLAGS = "miso.middleware.EWFlagService/";
  static final String OBJECTS = "miso.middleware.StatefulObjectService/";
  static final String FUNCTIONS =
      "miso.overlay.discovery.function.OverlayFunctionDiscoveryService/";
  static final String NODE_SERVICE = "miso.node.v1.NodeService/";
  static final String EXPIRY = "miso.node.v1.ExpiryService/";

  private final MisoNode node;
  private final WireClient client;
  private final AtomicInteger functions = new AtomicInteger();

  ServedNode() {
    this("");
  }

  /** Starts a node with additional settings. */
  ServedNode(String changed) {
    node = RealNodes.start(changed);
    client = WireClient.plain(node);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }

  @Override
  public void close() {
    client.close();
    node.close();
  }

  MisoNode node() {
    return node;
  }

  byte[] call(String method, Message request) {
    return client.call(method, request.toByteArray());
  }

  byte[] call(String method, byte[] request) {
    return client.call(method, request);
  }

  Status refusal(String method, Message request) {
    return client.refusal(method, request.toByteArray());
  }

  StatusRuntimeException failure(String method, byte[] request) {
    return client.failure(method, request);
  }

  Status refusal(String method, byte[] request) {
    return client.refusal(method, request);
  }

  /** Returns a request builder for a new function, which no other test uses. */
  WireRequests newFunction() {
    return new WireRequests("function-" + functions.incrementAndGet());
  }
}
