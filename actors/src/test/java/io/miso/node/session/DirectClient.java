package io.miso.node.session;

import io.miso.direct.DirectDialer;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.GroupResults;
import io.miso.grpc.session.v1.Hello;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.Redirect;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.node.MisoNode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;

/** A blocking client on a direct connection. */
final class DirectClient implements AutoCloseable {

  final SocketChannel channel;
  private final DataInputStream in;
  private final Deque<GroupResults> results = new ArrayDeque<>();

  DirectClient(MisoNode node) throws IOException {
    this(redirect(node));
  }

  DirectClient(Redirect redirect) throws IOException {
    channel = DirectDialer.connect(InetAddress.getLoopbackAddress(), redirect);
    channel.configureBlocking(true);
    in = new DataInputStream(Channels.newInputStream(channel));
  }

  static Hello.Builder hello() {
    return Hello.newBuilder().setProtocolVersion(1).setFunction("f").setSequence(true);
  }

  static Redirect redirect(MisoNode node) {
    return firstFrameOverGrpc(node, node.port()).getRedirect();
  }

  static ServerFrame firstFrameOverGrpc(MisoNode node, int dialledPort) {
    try (SessionClient grpc = new SessionClient(node)) {
      return grpc.say(ClientFrame.newBuilder().setHello(hello().setDialledPort(dialledPort)))
          .next();
    }
  }

  ServerFrame greet(Hello.Builder hello) throws IOException {
    send(ClientFrame.newBuilder().setHello(hello));
    return next();
  }

  void perform(Group.Builder... groups) throws IOException {
    Operations.Builder operations = Operations.newBuilder();
    for (Group.Builder group : groups) {
      operations.addGroups(group);
    }
    send(ClientFrame.newBuilder().setOperations(operations));
  }

  void send(ClientFrame.Builder frame) throws IOException {
    byte[] bytes = frame.build().toByteArray();
    send(bytes.length, bytes);
  }

  void send(int length, byte... bytes) throws IOException {
    channel.write(
        ByteBuffer.allocate(4 + bytes.length).putInt(length).put(bytes).flip());
  }

  ServerFrame next() throws IOException {
    return ServerFrame.parseFrom(in.readNBytes(in.readInt()));
  }

  GroupResults results() throws IOException {
    while (results.isEmpty()) {
      ServerFrame frame = next();
      if (!frame.hasResults()) {
        throw new AssertionError("expected results, got " + frame);
      }
      results.addAll(frame.getResults().getGroupsList());
    }
    return results.remove();
  }

  boolean isAtEnd() throws IOException {
    return in.read() < 0;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
