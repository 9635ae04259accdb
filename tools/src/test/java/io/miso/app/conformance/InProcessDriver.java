package io.miso.app.conformance;

import io.miso.app.conformance.driver.Commands;
import io.miso.sdk.Miso;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The driver of the Java SDK on a thread of the test. */
final class InProcessDriver implements Driver, AutoCloseable {
  private final Miso miso;
  private final Notifications notifications = new Notifications();
  private final Commands commands;
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private CompletableFuture<Map<String, @Nullable Object>> response = new CompletableFuture<>();

  InProcessDriver(Miso miso) {
    this.miso = miso;
    this.commands = new Commands(miso, line -> notifications.add(throughJson(line)));
  }

  @Override
  public void tell(Map<String, Object> command) {
    response = CompletableFuture.supplyAsync(() -> commands.perform(command), thread);
  }

  @Override
  public Answer answer() {
    Map<String, @Nullable Object> line =
        throughJson(response.orTimeout(1, TimeUnit.MINUTES).join());
    return new Answer(line.get("answer"), (Map<?, ?>) line.get("error"));
  }

  @Override
  public @Nullable Map<String, @Nullable Object> told(long watch) {
    return notifications.latest(watch);
  }

  /** Gives values the Java types that they have in the line of a process. */
  private static Map<String, @Nullable Object> throughJson(Map<String, ?> line) {
    return Protocol.read(Protocol.write(line));
  }

  @Override
  public void close() {
    thread.shutdown();
    miso.close();
  }
}
