package io.miso.bench.writers;

import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Uses a daemon through the Java SDK. The callers share one session, as the threads of a function do. */
final class SdkClient implements Client {
  private final Miso miso;
  private final StatefulObject object;
  private final Layout layout;
  private final Workload workload;

  SdkClient(int port, Api api, Workload workload, Optional<Path> token) {
    this.miso = Miso.builder()
        .environment(
            token.map(file -> Map.of("MISO_TOKEN_FILE", file.toString())).orElse(Map.of()))
        .host("127.0.0.1")
        .port(port)
        .function(FUNCTION)
        .connectTimeout(TIMEOUT)
        .callTimeout(TIMEOUT)
        .connect();
    this.object = miso.statefulObject();
    this.layout = api == Api.SDK ? new Layout.OneObject(object) : new Layout.ObjectPerKey(miso);
    this.workload = workload;
  }

  @Override
  public Runnable caller(Traffic traffic) {
    Caller caller = new SdkCaller(layout);
    return () -> traffic.send(caller);
  }

  @Override
  public void touch() {
    object.getPNCounter("barrier").add(1);
    object.deleteCrdt("barrier");
  }

  @Override
  public boolean sync(int peers) {
    return object.sync(TIMEOUT.dividedBy(4)).acknowledged().size() >= peers
        && miso.awaitData(TIMEOUT.dividedBy(4));
  }

  @Override
  public Set<String> keys() {
    return layout.keys().collect(Collectors.toSet());
  }

  @Override
  public Map<String, Entry> read(List<String> keys) {
    List<CompletionStage<Optional<Entry>>> reads =
        keys.stream().map(this::readEntry).toList();
    Map<String, Entry> entries = new HashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      String key = keys.get(i);
      reads.get(i).toCompletableFuture().join().ifPresent(entry -> entries.put(key, entry));
    }
    return entries;
  }

  /** Reads the TTL first, because a key that expires between the reads would otherwise seem to have none. */
  private CompletionStage<Optional<Entry>> readEntry(String key) {
    if (workload == Workload.SESSIONS) {
      LWWRegister<Element.Bytes> session =
          layout.object(key).getLWWRegister(layout.name(key), ElementType.BYTES);
      return session
          .expiresAtAsync()
          .thenCombine(
              session.getValueAsync(),
              (expiry, value) ->
                  value.map(bytes -> entry(HexFormat.of().formatHex(bytes.toArray()), expiry)));
    }
    PNCounter counter = layout.object(key).getPNCounter(layout.name(key));
    return counter
        .expiresAtAsync()
        .thenCombine(
            counter.getValueAsync(),
            (expiry, count) ->
                count == 0 ? Optional.empty() : Optional.of(entry(count.toString(), expiry)));
  }

  private static Entry entry(String value, Optional<Instant> expiry) {
    return new Entry(value, expiry.map(Instant::toEpochMilli).orElse(NO_TTL));
  }

  @Override
  public void close() {
    miso.close();
  }
}
