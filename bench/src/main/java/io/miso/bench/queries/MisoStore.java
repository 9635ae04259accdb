package io.miso.bench.queries;

import static io.miso.sdk.Filter.field;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Wait;
import io.miso.bench.session.Outstanding;
import io.miso.sdk.Documents;
import io.miso.sdk.ElementType;
import io.miso.sdk.Miso;
import io.miso.sdk.QueryPage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** A daemon with a heap of 256 MB. It restarts after it is filled, so all its documents are on disk, and queries leave them there. */
final class MisoStore implements Store {
  private static final String NAME = "state";
  private static final int WRITES_IN_FLIGHT = 256;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  final double buildSeconds;
  private final MeasuredProcess daemon;
  private final Miso miso;
  private final Documents<?> documents;

  MisoStore(int size) throws Exception {
    Path directory = Daemon.directory().resolve("data");
    try (MeasuredProcess first = start(directory);
        Miso writer = connect(first)) {
      fill(writer, size);
      long began = System.nanoTime();
      Documents<?> written = writer.documents(NAME, ElementType.OBJECT);
      Wait.until("the index is built", Duration.ofMillis(10), () -> written.createIndex("/group"));
      buildSeconds = Wait.millisSince(began) / 1e3;
    }
    daemon = start(directory);
    miso = connect(daemon);
    documents = miso.documents(NAME, ElementType.OBJECT);
    Wait.until("the index is ready", Duration.ofMillis(10), () -> documents.createIndex("/group"));
  }

  private static MeasuredProcess start(Path directory) throws IOException {
    return Daemon.start(
        new ProcessBuilder(Daemon.command()),
        directory,
        Map.of("MISO_JAVA_OPTS", "-Xmx256m", "MISO_WARM_UP", "off"));
  }

  /** A daemon without a warm-up is slow at first. */
  private static Miso connect(MeasuredProcess daemon) {
    return Miso.builder()
        .environment(Map.of())
        .host("127.0.0.1")
        .port(daemon.port())
        .function("bench")
        .connectTimeout(PATIENCE)
        .callTimeout(PATIENCE)
        .connect();
  }

  private static void fill(Miso writer, int size) throws InterruptedException {
    AtomicInteger next = new AtomicInteger();
    var unused = new Outstanding(
            () -> {
              int index = next.getAndIncrement();
              return writer
                  .statefulObject(Store.id(index))
                  .getDocument(NAME, ElementType.OBJECT)
                  .setAsync(Store.document(index, size));
            },
            size)
        .run(WRITES_IN_FLIGHT);
  }

  @Override
  public int fetch(int group) {
    QueryPage<?> page = documents.where(field("/group").is(group)).page();
    if (!page.usedIndex()) {
      throw new IllegalStateException("the query has not used the index");
    }
    return page.matches().size();
  }

  @Override
  public MeasuredProcess server() {
    return daemon;
  }

  @Override
  public void close() {
    miso.close();
    daemon.close();
  }
}
