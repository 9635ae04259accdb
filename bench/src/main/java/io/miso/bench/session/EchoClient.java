package io.miso.bench.session;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.miso.bench.comparison.Wait;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Group;
import io.miso.grpc.session.v1.Operations;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.SessionServiceGrpc;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Callers on a bare grpc-java stream, which gets their answers on the thread that reads them, the shortest way there is. */
public final class EchoClient implements AutoCloseable {
  private static final ClientFrame ONE = additions(1);
  private static final ClientFrame MANY = additions(SessionBenchmark.UNDER_WAY);

  /** A stream that lost an exchange ends the run instead of waiting for ever. */
  private static final int PATIENCE_S = 10;

  private final Queue<CompletableFuture<ServerFrame>> waiting = new ConcurrentLinkedQueue<>();
  private final ManagedChannel channel;
  private final StreamObserver<ClientFrame> stream;

  /** Frames that are sent as soon as the one before is answered. */
  private volatile int following;

  public EchoClient(int port) {
    channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .directExecutor()
        .build();
    stream = SessionServiceGrpc.newStub(channel).open(new StreamObserver<>() {
      @Override
      public void onNext(ServerFrame answer) {
        int left = following;
        if (left == 0) {
          waiting.remove().complete(answer);
        } else {
          following = left - 1;
          stream.onNext(MANY);
        }
      }

      @Override
      public void onError(Throwable failure) {
        throw new IllegalStateException("the echo stream failed", failure);
      }

      @Override
      public void onCompleted() {}
    });
  }

  private static ClientFrame additions(int count) {
    return ClientFrame.newBuilder()
        .setOperations(Operations.newBuilder()
            .addGroups(Group.newBuilder()
                .setFirst(100_000)
                .setConfirmed(99_999)
                .addAllAdditions(Collections.nCopies(count, 1L))))
        .build();
  }

  /** Sends what the SDK sends for one addition, and waits for the answer. Many may do so at a time. */
  public void exchange() throws InterruptedException {
    await(send(ONE));
  }

  /** Sends what the SDK sends for about so many additions where 800 are under way; answers how many that are a second. */
  double load(int additions) throws InterruptedException {
    int frames = Math.max(1, additions / SessionBenchmark.UNDER_WAY);
    following = frames - 1;
    long began = System.nanoTime();
    await(send(MANY));
    return frames * SessionBenchmark.UNDER_WAY / Wait.millisSince(began) * 1e3;
  }

  private synchronized Future<ServerFrame> send(ClientFrame frame) {
    CompletableFuture<ServerFrame> answer = new CompletableFuture<>();
    waiting.add(answer);
    stream.onNext(frame);
    return answer;
  }

  private void await(Future<ServerFrame> last) throws InterruptedException {
    while (true) {
      int left = following;
      try {
        last.get(PATIENCE_S, TimeUnit.SECONDS);
        return;
      } catch (TimeoutException | ExecutionException e) {
        if (left == following) {
          throw new IllegalStateException(
              "the echo stream did not respond for " + PATIENCE_S + " s", e);
        }
      }
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
