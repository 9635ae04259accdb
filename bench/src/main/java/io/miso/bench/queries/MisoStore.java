package io.miso.bench.queries;

import static io.miso.sdk.Filter.field;

import io.miso.bench.comparison.Daemon;
import io.miso.bench.comparison.MeasuredProcess;
import io.miso.bench.comparison.Wait;
import io.miso.bench.load.Window;
import io.miso.sdk.Documents;
import io.miso.sdk.ElementType;
import io.miso.sdk.Miso;
import io.miso.sdk.QueryPage;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;

/** A daemon with a heap of 256 MB. It restarts after it is filled, so all its documents are on disk, and queries leave them there. */
final class MisoStore implements Store {
  private static final String NAME = "state";
  private static final int WRITES_IN_FLIGHT = 256;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  final double buildSeconds;
  private final Daemon daemon = new Daemon().withJavaOptions("-Xmx256m").withoutWarmUp();
  private final Miso miso;
  private final Documents<?> documents;

  MisoStore(int size) throws Exception {
    try (Miso writer = startAndConnect()) {
      fill(writer, size);
      long began = System.nanoTime();
      Documents<?> written = writer.documents(NAME, ElementType.OBJECT);
      Wait.until("the index is built", Duration.ofMillis(10), () -> written.createIndex("/group"));
      buildSeconds = Wait.millisSince(began) / 1e3;
    }
    miso = startAndConnect();
    documents = miso.documents(NAME, ElementType.OBJECT);
    Wait.until("the index is ready", Duration.ofMillis(10), () -> documents.createIndex("/group"));
  }

  /** A daemon without a warm-up is slow at first. */
  private Miso startAndConnect() throws IOException {
    return daemon.start().client(Daemon.FUNCTION).callTimeout(PATIENCE).connect();
  }

  private static void fill(Miso writer, int size) throws ExecutionException, InterruptedException {
    new Window(WRITES_IN_FLIGHT)
        .send(
            size,
            index -> writer
                .statefulObject(Store.id(index))
                .getDocument(NAME, ElementType.OBJECT)
                .setAsync(Store.document(index, size)));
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
    return daemon.process();
  }

  @Override
  public void close() {
    miso.close();
    daemon.close();
  }
}
