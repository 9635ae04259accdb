package io.miso.openfaas;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.miso.sdk.Miso;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URL;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Shuts the function down in step with the watchdog.
 *
 * <p>The watchdog forwards SIGTERM immediately, accepts requests for another {@code healthcheck_interval}, and exits after the last
 * response, which stops the container. The function therefore keeps serving until the watchdog closes its port. It also holds one request
 * to itself open, which keeps the container alive until the function has unregistered from the daemon.
 */
final class Shutdown implements HttpHandler, Runnable {

  private static final int STEP_MILLIS = 100;
  private static final int UNREGISTERING_SECONDS = 3;

  private final Miso miso;
  private final Requests requests;
  private final int watchdog;
  private final String path = "/" + UUID.randomUUID();
  private final CountDownLatch unregistered = new CountDownLatch(1);

  Shutdown(Miso miso, Requests requests, int watchdog) {
    this.miso = miso;
    this.requests = requests;
    this.watchdog = watchdog;
  }

  String path() {
    return path;
  }

  /** Holds the function's own request open until the function has unregistered. */
  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      unregistered.await();
      exchange.sendResponseHeaders(204, -1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void run() {
    try {
      leave();
    } catch (InterruptedException | RuntimeException e) {
      e.printStackTrace();
    } finally {
      // The JVM would otherwise exit with 143, which the watchdog treats as a crash.
      Runtime.getRuntime().halt(0);
    }
  }

  private void leave() throws InterruptedException {
    Thread own = new Thread(this::holdWatchdog);
    own.start();
    while (isWatchdogOpen()) {
      Thread.sleep(STEP_MILLIS);
    }
    // Give the last accepted request time to arrive.
    Thread.sleep(STEP_MILLIS);
    while (requests.areInFlight()) {
      Thread.sleep(STEP_MILLIS);
    }
    unregister();
    miso.close();
    unregistered.countDown();
    own.join();
  }

  private void holdWatchdog() {
    try {
      new URL("http", InetAddress.getLoopbackAddress().getHostAddress(), watchdog, path)
          .openConnection(Proxy.NO_PROXY)
          .getInputStream()
          .close();
    } catch (IOException e) {
      System.err.println(
          "Cannot reach the watchdog, so the container may stop before the shutdown completes: "
              + e.getMessage());
    }
  }

  private boolean isWatchdogOpen() {
    try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), watchdog)) {
      return probe.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private void unregister() throws InterruptedException {
    try {
      miso.statefulObject()
          .unregisterServerlessFunctionAsync()
          .toCompletableFuture()
          .get(UNREGISTERING_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      System.err.println(
          "Cannot unregister from the MISO daemon; the registration will expire instead: " + e);
    }
  }
}
