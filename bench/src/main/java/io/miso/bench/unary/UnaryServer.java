package io.miso.bench.unary;

import com.typesafe.config.ConfigFactory;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.miso.grpc.common.CounterResponse;
import io.miso.grpc.middleware.CounterAddOrSubtractValueRequest;
import io.miso.grpc.middleware.PNCounterServiceGrpc;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A measured server in a JVM of its own: prints its port, serves until its standard input ends. */
public final class UnaryServer {
  /** What it prints before its port. */
  public static final String LISTENING = "listening on port ";

  private static final String NODE_SETTINGS = """
      miso.node-name = bench
      miso.grpc.host = "127.0.0.1"
      miso.grpc.port = 0
      miso.discovery.methods = []
      """;

  private UnaryServer() {}

  /** Takes one argument: {@code netty}, {@code bare}, {@code actor} or {@code node}. */
  public static void main(String[] args) throws IOException {
    Mode mode = Mode.of(args[0]);
    if (mode == Mode.NODE) {
      try (MisoNode node = startNode()) {
        serve(node.port());
      }
    } else if (mode == Mode.NETTY) {
      Server server = NettyServerBuilder.forAddress(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
          .directExecutor()
          .addService(new AtOnce())
          .build()
          .start();
      serve(server.getPort());
      server.shutdownNow();
    } else {
      try (ReferenceServer server = ReferenceServer.start(mode)) {
        serve(server.port());
      }
    }
  }

  /** A node that looks for no others and keeps its states in memory. */
  public static MisoNode startNode() {
    return MisoNode.start(NodeSettings.from(
        ConfigFactory.parseString(NODE_SETTINGS).withFallback(ConfigFactory.load())));
  }

  private static final class AtOnce extends PNCounterServiceGrpc.PNCounterServiceImplBase {
    @Override
    public void add(
        CounterAddOrSubtractValueRequest request, StreamObserver<CounterResponse> answer) {
      answer.onNext(CounterResponse.newBuilder()
          .setStatefulObjectBase(request.getStatefulObjectBase())
          .setValue(ReferenceServer.VALUE)
          .build());
      answer.onCompleted();
    }
  }

  private static void serve(int port) throws IOException {
    System.out.println(LISTENING + port);
    // The other end is held by whoever started this; it ends with them, however they end.
    while (System.in.read() >= 0) {}
  }
}
