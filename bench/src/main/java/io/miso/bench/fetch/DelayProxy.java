package io.miso.bench.fetch;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Forwards TCP connections to a loopback port, and delays their bytes in both directions. Its threads end with the process. */
final class DelayProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(DelayProxy::daemon);
  private final int target;
  private final long oneWayMs;

  DelayProxy(int target, long oneWayMs) throws IOException {
    this.target = target;
    this.oneWayMs = oneWayMs;
    daemon(this::accept).start();
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
        daemon(() -> forward(client, server)).start();
        daemon(() -> forward(server, client)).start();
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        System.err.println("the delay proxy has stopped: " + e);
      }
    }
  }

  private void forward(Socket from, Socket to) {
    byte[] buffer = new byte[64 * 1024];
    try {
      to.setTcpNoDelay(true);
      for (int count = from.getInputStream().read(buffer);
          count > 0;
          count = from.getInputStream().read(buffer)) {
        byte[] bytes = Arrays.copyOf(buffer, count);
        later(() -> to.getOutputStream().write(bytes));
      }
    } catch (IOException closed) {
      // Passed on below, like an orderly end.
    }
    later(to::close);
  }

  private interface Output {
    void run() throws IOException;
  }

  /** A write fails only if the socket is closed, which the opposite direction then passes on. */
  private void later(Output output) {
    var unused = timer.schedule(
        () -> {
          output.run();
          return null;
        },
        oneWayMs,
        TimeUnit.MILLISECONDS);
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "delay-proxy");
    thread.setDaemon(true);
    return thread;
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
