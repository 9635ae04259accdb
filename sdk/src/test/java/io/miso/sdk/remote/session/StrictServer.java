package io.miso.sdk.remote.session;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.grpc.session.v1.SessionServiceGrpc.SessionServiceImplBase;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullUnmarked;

/** A {@link StrictNode} on loopback, which can fall silent, break its streams, go away and come back at the same port. */
@NullUnmarked // what is missing fails the test
public final class StrictServer {

  private final Socket port;
  private final StrictNode node;
  private final List<AssertionError> offences = new ArrayList<>();
  private Server server;
  private boolean isSilent;
  private final List<Incoming> streams = new ArrayList<>();
  private int frames;

  private StrictServer(Socket port) throws IOException {
    this.port = port;
    this.node = new StrictNode();
    start();
  }

  public static StrictServer open() throws IOException {
    Socket reserved = new Socket();
    // Bound for as long as the test runs, and never listening: while no server is up, connections
    // are refused, and nobody else on this
    // machine is given the port.
    reserved.setReuseAddress(true);
    reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return new StrictServer(reserved);
  }

  /** A node that was stopped, at its old port, with what it held. */
  public void start() throws IOException {
    server = NettyServerBuilder.forAddress(port.getLocalSocketAddress())
        .addService(new Service())
        .build()
        .start();
  }

  /** Breaks all connections; the port stays reserved. */
  public void stop() throws InterruptedException {
    server.shutdownNow().awaitTermination();
  }

  /**
   * Stops, gives the port back, and tells what clients did wrong.
   *
   * @throws AssertionError if they did
   */
  public void close() throws IOException, InterruptedException {
    stop();
    port.close();
    synchronized (this) {
      for (AssertionError offence : offences) {
        throw offence;
      }
    }
  }

  public int port() {
    return port.getLocalPort();
  }

  public MisoBuilder client() {
    return client(port());
  }

  public static MisoBuilder client(int port) {
    return Miso.builder()
        .environment(Map.of())
        .host("127.0.0.1")
        .port(port)
        .function("sums")
        .replicaId("sums-1")
        .connectTimeout(Duration.ofSeconds(20))
        .callTimeout(Duration.ofSeconds(20));
  }

  public synchronized <T> T node(Function<StrictNode, T> question) {
    return question.apply(node);
  }

  public synchronized void change(Consumer<StrictNode> change) {
    change.accept(node);
  }

  /** Frames are applied, and not answered. */
  public synchronized void silence() {
    isSilent = true;
  }

  /** Answers what there is to answer, and from now on. */
  public synchronized void speak() {
    isSilent = false;
    streams.forEach(Incoming::answer);
  }

  /** Ends the streams with a status, each connection staying. */
  public synchronized void breakStreams(Status status) {
    List.copyOf(streams).forEach(stream -> stream.fail(status));
  }

  /** Waits until so many frames have arrived over all streams, greetings included. */
  public synchronized void awaitFrames(int count) throws InterruptedException {
    long giveUp = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (frames < count) {
      long left = TimeUnit.NANOSECONDS.toMillis(giveUp - System.nanoTime());
      if (left <= 0) {
        throw new AssertionError(frames + " frames arrived, not " + count);
      }
      wait(left);
    }
  }

  private final class Service extends SessionServiceImplBase {
    @Override
    public StreamObserver<ClientFrame> open(StreamObserver<ServerFrame> answers) {
      synchronized (StrictServer.this) {
        Incoming stream = new Incoming(answers);
        streams.add(stream);
        return stream;
      }
    }
  }

  private final class Incoming implements StreamObserver<ClientFrame> {
    private final StrictStream stream;
    private final StreamObserver<ServerFrame> answers;

    Incoming(StreamObserver<ServerFrame> answers) {
      this.stream = new StrictStream(node);
      this.answers = answers;
    }

    @Override
    public void onNext(ClientFrame frame) {
      synchronized (StrictServer.this) {
        if (stream.isOver()) {
          return;
        }
        try {
          stream.receive(frame);
        } catch (AssertionError offence) {
          offences.add(offence);
          fail(Status.INVALID_ARGUMENT.withDescription(String.valueOf(offence.getMessage())));
          return;
        }
        frames++;
        StrictServer.this.notifyAll();
        if (frame.hasHello() || !isSilent) {
          answer();
        }
        if (frame.hasFarewell()) {
          streams.remove(this);
          answers.onCompleted();
        }
      }
    }

    private void answer() {
      while (!stream.isOver() && stream.choices() > 0) {
        answers.onNext(stream.tellAll());
      }
    }

    private void fail(Status status) {
      stream.end();
      streams.remove(this);
      answers.onError(status.asRuntimeException());
    }

    @Override
    public void onError(Throwable broken) {
      synchronized (StrictServer.this) {
        stream.end();
        streams.remove(this);
      }
    }

    @Override
    public void onCompleted() {
      onError(Status.OK.asRuntimeException());
    }
  }
}
