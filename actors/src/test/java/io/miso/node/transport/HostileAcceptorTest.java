package io.miso.node.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.RecordedLog;
import io.miso.node.TestNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Seeds where something else listens than a node: they are dialled again and again, told of once, and harm nobody. */
final class HostileAcceptorTest {
  private static final int DIALS = 4;
  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  /** What it does with a connection. */
  enum Manner {
    SENDS_GARBAGE {
      @Override
      void treat(Socket socket) throws IOException {
        byte[] garbage = new byte[5_000];
        new Random(1).nextBytes(garbage);
        socket.getOutputStream().write(garbage);
      }
    },
    SAYS_NOTHING {
      @Override
      void treat(Socket socket) throws IOException {
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      }
    },
    NEVER_READS {
      @Override
      void treat(Socket socket) {}
    },
    HANGS_UP {
      @Override
      void treat(Socket socket) throws IOException {
        socket.close();
      }
    },
    SPEAKS_HTTP_1 {
      @Override
      void treat(Socket socket) throws IOException {
        socket.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(US_ASCII));
        socket.close();
      }
    };

    abstract void treat(Socket socket) throws IOException;
  }

  private final RecordedLog log = new RecordedLog();

  @ParameterizedTest
  @EnumSource(Manner.class)
  @Tag("long")
  void seedThatIsNoNode_isToldOfOnce_andTheNodeServesAndFindsOthers(Manner manner)
      throws Exception {
    CountDownLatch dialled = new CountDownLatch(DIALS);
    try (SocketServer acceptor = new SocketServer(socket -> {
          dialled.countDown();
          manner.treat(socket);
        });
        MisoNode node = MisoNode.start(TestNodes.settings("""
            node-name = under-test
            grpc.port = 0
            discovery.methods = [config]
            peers.handshake-timeout = 300 ms
            discovery.seeds = ["127.0.0.1:%d"]
            """.formatted(acceptor.port())))) {
      log.await("seed 127.0.0.1:" + acceptor.port() + " is unreachable");
      assertThat(dialled.await(60, TimeUnit.SECONDS)).as("dialled again").isTrue();

      NodeCalls.add(node, COUNTER);
      assertThat(log.about("127.0.0.1:" + acceptor.port())).hasSize(1);
      assertThat(log.lines()).noneMatch(line -> line.startsWith("ERROR"));
    } finally {
      log.close();
    }
  }
}
