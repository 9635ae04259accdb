package io.miso.openfaas;

import com.openfaas.model.IHandler;
import com.sun.net.httpserver.HttpServer;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.WhileAway;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** The process that the watchdog starts: an HTTP server that passes requests to the function's handler. */
public final class Main {

  private static final String HANDLER = "com.openfaas.function.Handler";
  private static final int WAITING_CONNECTIONS = 1_000;
  private static final int THREADS = 200;
  private static final int DEFAULT_MAX_BODY_BYTES = 32 << 20;

  /** How long a request waits for the daemon. Shorter than {@code exec_timeout}, so that the caller gets a 503 with the reason. */
  private static final Duration DAEMON_TIMEOUT = Duration.ofSeconds(15);

  private Main() {}

  public static void main(String[] arguments) {
    try {
      start(System.getenv());
    } catch (Throwable e) {
      System.err.println("The function failed to start:");
      (e instanceof InvocationTargetException ? e.getCause() : e).printStackTrace();
      // The SDK's threads would otherwise keep a process alive that serves no requests.
      System.exit(1);
    }
  }

  private static void start(Map<String, String> environment)
      throws IOException, ReflectiveOperationException {
    // Disable Nagle's algorithm, which delays small responses.
    System.setProperty("sun.net.httpserver.nodelay", "true");
    URI upstream = URI.create(environment.getOrDefault("upstream_url", "http://127.0.0.1:8082"));
    HttpServer server = HttpServer.create(
        new InetSocketAddress(upstream.getHost(), upstream.getPort()), WAITING_CONNECTIONS);
    // The socket now queues connections, so report the function as healthy. With suppress_lock, the
    // watchdog leaves the lock file to the function.
    Files.write(Path.of(environment.getOrDefault("TMPDIR", "/tmp"), ".lock"), new byte[0]);

    Miso miso = Miso.builder()
        .function(FunctionName.of(
            environment, Files.readString(Path.of("/proc/sys/kernel/hostname")).strip()))
        .whileAway(WhileAway.buffer(10_000, DAEMON_TIMEOUT))
        .build();
    Requests requests = new Requests(handler(miso), maxBodyBytes(environment));
    Shutdown shutdown =
        new Shutdown(miso, requests, Integer.parseInt(environment.getOrDefault("port", "8080")));
    server.createContext("/", requests);
    server.createContext(shutdown.path(), shutdown);
    server.setExecutor(Executors.newFixedThreadPool(THREADS));
    Runtime.getRuntime().addShutdownHook(new Thread(shutdown));
    server.start();
  }

  private static int maxBodyBytes(Map<String, String> environment) {
    String text = environment.getOrDefault("MAX_BODY_BYTES", "").strip();
    if (text.isEmpty()) {
      return DEFAULT_MAX_BODY_BYTES;
    }
    if (!text.matches("[0-9]{1,9}")) {
      throw new IllegalArgumentException(
          "MAX_BODY_BYTES must be a number from 0 to 999999999, not '" + text + "'");
    }
    return Integer.parseInt(text);
  }

  /** Creates the handler. Its constructor may take the function's {@link StatefulObject}, a {@link Miso}, both, or nothing. */
  private static IHandler handler(Miso miso) throws ReflectiveOperationException {
    Constructor<?>[] constructors = Class.forName(HANDLER).getConstructors();
    if (constructors.length != 1) {
      throw new IllegalArgumentException(
          HANDLER + " must have exactly one public constructor, but has " + constructors.length);
    }
    Object[] arguments = Stream.of(constructors[0].getParameterTypes())
        .map(type -> argument(type, miso))
        .toArray();
    if (constructors[0].newInstance(arguments) instanceof IHandler handler) {
      return handler;
    }
    throw new IllegalArgumentException(HANDLER + " must implement " + IHandler.class.getName());
  }

  private static Object argument(Class<?> type, Miso miso) {
    if (type == StatefulObject.class) {
      return miso.statefulObject();
    }
    if (type == Miso.class) {
      return miso;
    }
    throw new IllegalArgumentException("the constructor of " + HANDLER + " takes a "
        + type.getName() + ", but only StatefulObject and Miso are supported");
  }
}
