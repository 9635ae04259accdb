package io.miso.redis.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.identity.NodeClock;
import io.miso.redis.TestNode;
import io.miso.redis.context.ServerContext;
import io.miso.redis.context.ServerLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The turns of one connection. The test is its socket, its commands, its event loop and its clock. */
final class ConnectionTurnTest {
  private static final String PING = "*1\r\n$4\r\nPING\r\n";
  private static final int LONG_PIPELINE = 60_000;

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Commands commands = new Commands();
  private long nowMs;
  private Connections connections;

  @Test
  void slowCommands_endTheTurnAfter50Ms_andContinueInTheNext() throws IOException {
    commands.durationMs = 20;

    connections.add(new Pipeline(7)).ready(true);
    assertThat(commands.handled).isEqualTo(3);

    tasks.remove().run();
    assertThat(commands.handled).isEqualTo(6);
    tasks.remove().run();
    assertThat(commands.handled).isEqualTo(7);
    assertThat(tasks).isEmpty();
  }

  @Test
  void clientThatWaitsForTheNode_isNotReadFarAhead_andLosesNoRequest() throws IOException {
    Pipeline pipeline = new Pipeline(LONG_PIPELINE);
    Connection connection = connections.add(pipeline);
    commands.isReady = false;

    runUntilIdle(connection, pipeline);
    assertThat(connection.inputBytes()).isEqualTo(256 * 1024);

    commands.isReady = true;
    connection.resume();
    runUntilIdle(connection, pipeline);
    assertThat(commands.handled).isEqualTo(LONG_PIPELINE);
  }

  @Test
  void blockedClient_isReadFurther_soThatItsDisconnectionIsNoticed() throws IOException {
    Pipeline pipeline = new Pipeline(LONG_PIPELINE);
    Connection connection = connections.add(pipeline);
    commands.isReady = false;
    commands.isBlocked = true;

    runUntilIdle(connection, pipeline);

    assertThat(connection.inputBytes()).isEqualTo(LONG_PIPELINE * PING.length());
    assertThat(pipeline.isWatched).isTrue();
  }

  @Test
  void clientThatLeavesItsEndOpenAfterAllReplies_isNotReportedAsEvicted() throws IOException {
    Pipeline pipeline = new Pipeline(1);
    Connection connection = connections.add(pipeline);
    connection.closeAfterReplies();
    connection.ready(true);

    for (int second = 0; second < 10; second++) {
      assertThat(connection.bufferedBytes()).isPositive();
      connection.checkProgress();
    }

    assertThat(connection.bufferedBytes()).isZero();
    assertThat(connections.statistics().evictedClients.get()).isZero();
  }

  @BeforeEach
  void start() {
    ServerContext context = new ServerContext();
    context.start(TestNode.shared().node(), new Loop(), 0);
    connections = new Connections(context, connection -> commands);
  }

  @AfterEach
  void stop() {
    connections.abort();
  }

  private void runUntilIdle(Connection connection, Pipeline pipeline) {
    while (!tasks.isEmpty() || (pipeline.isWatched && pipeline.unread.hasRemaining())) {
      if (tasks.isEmpty()) {
        connection.ready(true);
      } else {
        tasks.remove().run();
      }
    }
  }

  private final class Loop implements ServerLoop {
    @Override
    public NodeClock clock() {
      return () -> nowMs;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Future<?> schedule(long delayMs, Runnable task) {
      throw new AssertionError("a turn needs no timer");
    }

    @Override
    public void cancelTimers() {}

    @Override
    public void servePeers() {}
  }

  private final class Commands implements RequestHandler {
    private boolean isReady = true;
    private boolean isBlocked;
    private long durationMs;
    private int handled;

    @Override
    public void handle(byte[][] request) {
      handled++;
      nowMs += durationMs;
    }

    @Override
    public boolean isReady() {
      return isReady;
    }

    @Override
    public boolean isBlocked() {
      return isBlocked;
    }

    @Override
    public boolean isRelayed() {
      return false;
    }

    @Override
    public boolean isAuthenticated() {
      return true;
    }

    @Override
    public void turnEnded(boolean isInputOver, boolean hasBacklog) {}

    @Override
    public long bufferedBytes() {
      return 0;
    }

    @Override
    public void closed() {}

    @Override
    public long maxBulkBytes() {
      return 100;
    }
  }

  private static final class Pipeline implements Endpoint {
    private final ByteBuffer unread;
    private boolean isWatched = true;

    private Pipeline(int requests) {
      unread = ByteBuffer.wrap(PING.repeat(requests).getBytes(US_ASCII));
    }

    @Override
    public boolean read(ByteBuffer target) {
      int count = Math.min(target.remaining(), unread.remaining());
      target.put(unread.array(), unread.position(), count);
      unread.position(unread.position() + count);
      return true;
    }

    @Override
    public void write(ByteBuffer source) {
      source.position(source.limit());
    }

    @Override
    public void watch(boolean reads, boolean writes) {
      isWatched = reads;
    }

    @Override
    public void attach(Connection connection) {}

    @Override
    public String remoteAddress() {
      return "client";
    }

    @Override
    public String localAddress() {
      return "node";
    }

    @Override
    public void shutdownOutput() {}

    @Override
    public void close() {}
  }
}
